// The admin's screen. A tab has one or more pages, and the address names the page.

import { h } from "../../lib/dom.js";
import { useEffect } from "../../lib/hooks.js";
import { showNumber, t } from "../../lib/language.js";
import { isAdmin, session } from "../../store/session.js";
import { Machines } from "../machines/screen.js";
import { onDemand } from "../ui/on-demand.js";
import { Empty, Screen } from "../ui/screen.js";
import { Apps } from "./apps.js";
import { Audit } from "./audit.js";
import { Channels } from "./channels.js";
import { Data } from "./data.js";
import { DeliveryErrors } from "./delivery.js";
import { Groups } from "./groups.js";
import { People } from "./people.js";
import { SignInRules } from "./sign-in.js";
import { Storage } from "./storage.js";
import { Team } from "./team.js";
import { loadTotals, totalOf } from "./totals.js";
import { Webhooks } from "./webhooks.js";
/** @import { Component } from "../../lib/dom.js" */
/** @import { Route } from "../../store/router.js" */

/** @typedef {{ name: string, label: string, View: Component<any> }} Page */
/** @typedef {{ label: string, pages: Page[] }} Tab */

const OnCall = onDemand(() => import("../on-call/settings.js").then(({ OnCallSettings }) => OnCallSettings));

/** @type {Tab[]} */
const TABS = [
  {
    label: t("People"),
    pages: [
      { name: "people", label: t("Accounts"), View: People },
      { name: "groups", label: t("Groups"), View: Groups },
    ],
  },
  { label: t("Channels"), pages: [{ name: "channels", label: t("Channels"), View: Channels }] },
  {
    label: t("Integrations"),
    pages: [
      { name: "apps", label: t("Apps"), View: Apps },
      { name: "webhooks", label: t("Webhooks"), View: Webhooks },
      { name: "on-call", label: t("On call"), View: OnCall },
    ],
  },
  { label: t("Team"), pages: [{ name: "team", label: t("Team"), View: Team }] },
  {
    label: t("Security"),
    pages: [
      { name: "sign-in", label: t("Sign-in"), View: SignInRules },
      { name: "audit", label: t("Audit log"), View: Audit },
    ],
  },
  {
    label: t("Server"),
    pages: [
      { name: "cluster", label: t("Cluster"), View: Machines },
      { name: "storage", label: t("Storage"), View: Storage },
      { name: "data", label: t("Backup and import"), View: Data },
    ],
  },
];

/** @param {string} name of a page @param {string} label @param {string | null} current @param {number} [total] */
const link = (name, label, current, total) =>
  h(
    "a",
    { href: `/admin/${name}`, "aria-current": current },
    label,
    Boolean(total) && h("span", { class: "meta" }, showNumber(total ?? 0)),
  );

/** @param {{ open: Tab }} props */
function Tabs({ open }) {
  useEffect(() => {
    loadTotals();
    // Translated tabs may be wider than a phone.
    document.querySelector(".tabs [aria-current]")?.scrollIntoView({ block: "nearest", inline: "center" });
  }, [open]);

  const links = TABS.map((tab) => {
    const [{ name }] = tab.pages;
    return link(name, tab.label, tab === open ? "true" : null, totalOf(name));
  });
  return h("nav", { class: "tabs of-admin", "aria-label": t("Admin") }, links);
}

/** @param {{ tab: Tab, open: Page }} props */
const Pages = ({ tab, open }) =>
  tab.pages.length > 1 && h(
    "nav",
    { class: "admin-pages", "aria-label": tab.label },
    tab.pages.map((page) => link(page.name, page.label, page === open ? "page" : null)),
  );

/** @param {{ route: Route }} props */
export function Admin({ route: { screen: name, parts: [wanted] } }) {
  if (!isAdmin()) {
    const text = session.value?.cluster === "closed"
      ? t("Ask an admin to invite people or to create webhooks.")
      : t("Sign-in is off: anybody can take any username, so there are no accounts to manage.");
    return h(Screen, { name, title: t("Admin") }, h(Empty, { icon: "shield", title: t("Only for admins"), text }));
  }

  const isWanted = (/** @type {Page} */ page) => page.name === wanted;
  const tab = TABS.find(({ pages }) => pages.some(isWanted)) ?? TABS[0];
  const page = tab.pages.find(isWanted) ?? tab.pages[0];
  return h(
    Screen,
    { name, title: t("Admin"), tabs: h(Tabs, { open: tab }), wide: true },
    h(Pages, { tab, open: page }),
    h(DeliveryErrors, null),
    h(page.View, null),
  );
}
