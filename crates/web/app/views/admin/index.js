// The admin's screen and its tabs.

import { h } from "../../lib/dom.js";
import { useEffect } from "../../lib/hooks.js";
import { isAdmin, session } from "../../store/session.js";
import { Empty, Screen } from "../ui/screen.js";
import { Apps } from "./apps.js";
import { Audit } from "./audit.js";
import { Channels } from "./channels.js";
import { DeliveryTroubles } from "./delivery.js";
import { Groups } from "./groups.js";
import { People } from "./people.js";
import { SignInRules } from "./sign-in.js";
import { Storage } from "./storage.js";
import { Team } from "./team.js";
import { loadTotals, totalOf } from "./totals.js";
import { Webhooks } from "./webhooks.js";
/** @import { Route } from "../../store/router.js" */

/** The first tabs list what the team has. A rule separates them from the settings. */
const LISTS = 3;
const TABS = [
  { name: "people", label: "People", View: People },
  { name: "groups", label: "Groups", View: Groups },
  { name: "channels", label: "Channels", View: Channels },
  { name: "apps", label: "Apps", View: Apps },
  { name: "webhooks", label: "Webhooks", View: Webhooks },
  { name: "team", label: "Team", View: Team },
  { name: "sign-in", label: "Sign-in", View: SignInRules },
  { name: "storage", label: "Storage", View: Storage },
  { name: "audit", label: "Audit log", View: Audit },
];

/** @param {{ current: string }} props */
function Tabs({ current }) {
  useEffect(() => {
    loadTotals();
    // A phone has no room for all tabs.
    document.querySelector(".tabs [aria-current]")?.scrollIntoView({ block: "nearest", inline: "center" });
  }, [current]);
  const link = (/** @type {{ name: string, label: string }} */ { name, label }) => {
    const total = totalOf(name);
    return h(
      "a",
      { href: `/admin/${name}`, "aria-current": name === current ? "page" : null },
      label,
      Boolean(total) && h("span", { class: "meta" }, total?.toLocaleString()),
    );
  };
  const [lists, others] = [TABS.slice(0, LISTS).map(link), TABS.slice(LISTS).map(link)];
  return h("nav", { class: "tabs", "aria-label": "Admin" }, lists, h("span", { class: "divider" }), others);
}

/** @param {{ route: Route }} props */
export function Admin({ route: { screen: name, parts: [tab] } }) {
  if (!isAdmin()) {
    const text = session.value?.cluster === "closed"
      ? "Ask an admin to invite people or to create webhooks."
      : "This cluster is open: anybody can take any username, so there are no accounts to manage.";
    return h(Screen, { name, title: "Admin" }, h(Empty, { icon: "shield", title: "Only for admins", text }));
  }
  const current = TABS.find((one) => one.name === tab) ?? TABS[0];
  const tabs = h(Tabs, { current: current.name });
  return h(Screen, { name, title: "Admin", tabs, wide: true }, h(DeliveryTroubles, null), h(current.View, null));
}
