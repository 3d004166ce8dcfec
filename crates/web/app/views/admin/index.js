// The admin's screen and its tabs.

import { h } from "../../lib/dom.js";
import { isAdmin, session } from "../../store/session.js";
import { Empty, Screen } from "../ui/screen.js";
import { Apps } from "./apps.js";
import { Audit } from "./audit.js";
import { DeliveryTroubles } from "./delivery.js";
import { People } from "./people.js";
import { SignInRules } from "./sign-in.js";
import { Storage } from "./storage.js";
import { Team } from "./team.js";
import { Webhooks } from "./webhooks.js";
/** @import { Route } from "../../store/router.js" */

const TABS = [
  { name: "people", label: "People", View: People },
  { name: "apps", label: "Apps", View: Apps },
  { name: "webhooks", label: "Webhooks", View: Webhooks },
  { name: "team", label: "Team", View: Team },
  { name: "sign-in", label: "Sign-in", View: SignInRules },
  { name: "storage", label: "Storage", View: Storage },
  { name: "audit", label: "Audit log", View: Audit },
];

/** @param {{ route: Route }} props */
export function Admin({ route: { screen: name, parts: [tab] } }) {
  if (!isAdmin()) {
    const text = session.value?.cluster === "closed"
      ? "Ask an admin to invite people or to create webhooks."
      : "This cluster is open: anybody can take any username, so there are no accounts to manage.";
    return h(Screen, { name, title: "Admin" }, h(Empty, { icon: "shield", title: "Only for admins", text }));
  }
  const current = TABS.find((one) => one.name === tab) ?? TABS[0];
  const links = TABS.map((one) =>
    h("a", { href: `/admin/${one.name}`, "aria-current": one === current ? "page" : null }, one.label)
  );
  const tabs = h("nav", { class: "tabs", "aria-label": "Admin" }, links);
  return h(Screen, { name, title: "Admin", tabs, wide: true }, h(DeliveryTroubles, null), h(current.View, null));
}
