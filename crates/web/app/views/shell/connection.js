// The bar that reports a wait at the start, a lost connection, or a page that needs a reload.

import { h, memo } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { rich, t } from "../../lib/language.js";
import { isIncomplete } from "../../lib/lazy.js";
import { isOffline } from "../../lib/network.js";
import { connection, gateways, isPageOld } from "../../store/connection.js";
import { route } from "../../store/router.js";
import { isWaiting, session } from "../../store/session.js";
import { connectNow } from "../../store/start.js";
/** @import { Child } from "../../lib/dom.js" */

/** @param {string} host */
const isLocal = (host) => ["localhost", "127.0.0.1", "[::1]"].includes(host);

/** The same path at the other gateways. On one machine, the host stays as it was typed, since cookies belong to it. */
function otherGateways() {
  // Behind a proxy, the only gateway has another address than the web app.
  if (gateways.value.length < 2) return null;

  const links = gateways.value.flatMap(({ name, url }) => {
    if (!/^https?:/.test(url) || !URL.canParse(url)) return [];
    const other = new URL(route.value.address, url);
    if (isLocal(other.hostname) && isLocal(location.hostname)) other.hostname = location.hostname;
    return other.host === location.host ? [] : [h("a", { href: other.href }, name)];
  });
  const servers = links.map((link, at) => [at > 0 && " ", link]);
  return links.length > 0 && [" ", rich("Continue at {servers}", { servers })];
}

/** @param {import("../../lib/icons.js").IconName} sign @param {Child} text @param {string} [action] @param {() => void} [onClick] */
const line = (sign, text, action, onClick) => [
  icon(sign),
  h("span", { class: "grow" }, text),
  action && h("button", { type: "button", onClick }, action),
];

function content() {
  if (isWaiting.value) return line("info", t("Many people are arriving right now. You will be connected in a moment."));
  if (!session.value && isOffline()) {
    return line("offline", t("The server is unreachable."), t("Try now"), connectNow);
  }

  const { state, isDown } = connection.value;
  if (state === "live" && isPageOld.value) {
    return line("info", t("A new version of Lockstep is available."), t("Reload"), () => location.reload());
  }
  if (state === "live" && isIncomplete.value && !isOffline()) {
    return line("info", t("A part of this page did not load."), t("Reload"), () => location.reload());
  }
  if (!isDown) return null;
  if (state === "offline") {
    const hints = [
      " ",
      t("You see an earlier state."),
      " ",
      t("Keep writing. Your messages go out when you are back."),
    ];
    const kept = h("span", { class: "tall-only" }, hints);
    const text = navigator.onLine
      ? [h("b", null, t("The server is unreachable.")), kept, otherGateways()]
      : [h("b", null, t("You are offline.")), kept];
    return line("offline", text, t("Try now"), connectNow);
  }
  return line("retry", h("b", null, t("Connecting …")), t("Try now"), connectNow);
}

export const ConnectionBar = memo(() => {
  const parts = content();
  const attributes = { "data-testid": "connection", "data-state": connection.value.state, role: "status" };
  return h("div", { class: parts ? "offline" : "unseen", ...attributes }, parts);
});
