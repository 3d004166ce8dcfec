// The layout: the sidebar, the open screen, and the parts that belong to no screen.

import { h, memo } from "../../lib/dom.js";
import { useEffect } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { hasInbox } from "../../store/inbox.js";
import { goHome, openChannel, route } from "../../store/router.js";
import { hasOnCall, me, session } from "../../store/session.js";
import { onCallViews } from "../alerts/entrance.js";
import { CallPart, returnToCall } from "../call/entrance.js";
import { allNew, isSidebarOpen, newText, useHome } from "../ui/back.js";
import { OpenClusterBar } from "../ui/open-cluster.js";
import { Announcer } from "./announcer.js";
import { showCaptures } from "./captures.js";
import { ConnectionBar } from "./connection.js";
import { Home, Visit } from "./home.js";
import { Consent, Invitation, JoinTeam, RingLink, screenOf, SignIn, Unsubscribe } from "./routes.js";
import { otherScreens } from "./rows.js";
import { Sidebar } from "./sidebar.js";
import { UnsentBar } from "./unsent.js";
/** @import { IconName } from "../../lib/icons.js" */

/** Without a mouse, the sidebar stands between the start of the page and its content. @param {Event} event */
function skip(event) {
  event.preventDefault();
  const region = [...document.querySelectorAll(".panes > *")].findLast((pane) => pane.getClientRects().length);
  const target = region?.querySelector("[data-testid=composer]") ?? region;
  if (!(target instanceof HTMLElement)) return;
  if (target === region) target.tabIndex = -1;
  target.focus();
}

/** The main places of a phone. A conversation needs the room for its composer. */
function Dock() {
  const here = isSidebarOpen.value ? "" : route.value.screen;
  if (here === "c") return null;
  const count = allNew.value > 0 &&
    h("span", { class: "count", role: "img", "aria-label": newText(allNew.value) }, allNew.value);
  const link = (/** @type {string} */ screen, /** @type {IconName} */ sign, /** @type {string} */ label) =>
    h(
      "a",
      { href: `/${screen}`, "aria-current": here === screen ? "page" : null },
      icon(sign),
      label,
      screen === "inbox" && count,
      screen === "alerts" && onCallViews()?.count(),
    );
  return h(
    "nav",
    { class: "dock", "aria-label": t("Main|navigation") },
    h(
      "button",
      { type: "button", "aria-current": here ? null : "page", onClick: goHome },
      icon("home"),
      t("Home|screen"),
      !hasInbox() && count,
    ),
    hasInbox()
      ? [
        link("inbox", "inbox", t("Inbox")),
        hasOnCall() && link("alerts", "siren", t("Alerts")),
        link("threads", "thread", t("Threads")),
        link("later", "later", t("Later")),
      ]
      : otherScreens().map(({ screen, sign, label }) => link(screen, sign, label)),
  );
}

const Panes = memo(() => {
  const { screen } = route.value;
  const key = openChannel();
  const isHome = !screen || (screen === "c" && !key);
  return h(
    "div",
    { class: "panes", id: "content" },
    isHome ? h(Home, { key: route.value.path }) : h(screenOf(screen), { key: screen, route: route.value }),
    key && h(Visit, { name: key }),
  );
});

function Frame() {
  const isOpen = useHome();
  return h(
    "div",
    { class: isOpen ? "app home" : "app" },
    h("a", { class: "skip button", href: "#content", onClick: skip }, t("Skip to content")),
    h(Sidebar),
    h(
      "div",
      { class: "workspace" },
      h(OpenClusterBar),
      h(ConnectionBar),
      h(UnsentBar),
      onCallViews()?.dock(),
      // deno-lint-ignore texts/untranslated
      h(CallPart, { part: "Dock" }),
      h(Panes),
    ),
    h(Dock),
    // deno-lint-ignore texts/untranslated
    h(CallPart, { part: "Notices" }),
    onCallViews()?.ringer(),
    h(Announcer),
  );
}

/** Until the session is known. `index.html` has the same frame, so nothing moves when the script begins. */
function EmptyFrame() {
  const pane = h("div", { class: "pane" }, h("div", { class: "bar" }, h("span", { class: "loading-title" })));
  return h(
    "div",
    { class: "app" },
    h("div", { class: "sidebar" }),
    h("div", { class: "workspace" }, h(ConnectionBar), h("div", { class: "panes" }, pane)),
  );
}

export function App() {
  useEffect(showCaptures, []);
  useEffect(returnToCall, []);

  const { screen, hash } = route.value;
  if (!session.value) return h(EmptyFrame);
  if (screen === "invite" && (hash || !me())) return h(Invitation, { route: route.value });
  if (screen === "join" && !me()) return h(JoinTeam, { route: route.value });
  if (screen === "unsubscribe") return h(Unsubscribe, { route: route.value });
  if (screen === "ring") return h(RingLink, { key: hash, route: route.value });
  if (screen === "oauth" && me()) return h(Consent, { route: route.value });
  return me() ? h(Frame) : h(SignIn, { route: route.value });
}
