// The screen Later: saved messages, reminders, scheduled messages and drafts.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { summary } from "../../store/inbox.js";
import { later } from "../../store/later.js";
import { tabLink } from "../inbox/cards.js";
import { Screen } from "../ui/screen.js";
import { countDrafts, Drafts } from "./drafts.js";
import { allReminders, Reminders } from "./reminders.js";
import { Saved } from "./saved.js";
import { Scheduled, waiting } from "./scheduled.js";
/** @import { Route } from "../../store/router.js" */

/** An open cluster has only drafts, and one with an unfinished upgrade has no timers. */
const tabs = () =>
  [
    summary.value && { name: "", label: t("Saved|messages"), count: later.value?.saved.length ?? 0, view: Saved },
    later.value && { name: "reminders", label: t("Reminders"), count: allReminders().length, view: Reminders },
    later.value && { name: "scheduled", label: t("Scheduled|messages"), count: waiting().length, view: Scheduled },
    { name: "drafts", label: t("Drafts"), count: countDrafts(), view: Drafts },
  ].flatMap((tab) => tab ?? []);

/** @param {{ route: Route }} props */
export function Later({ route }) {
  const all = tabs();
  const current = all.find(({ name }) => name === route.parts[0]) ?? all[0];
  const links = all.map(({ name, label, count }) =>
    tabLink(name ? `/later/${name}` : "/later", label, name === current.name, count)
  );
  return h(
    Screen,
    {
      name: "later",
      title: t("Later"),
      tabs: h("nav", { class: "tabs", "aria-label": t("Kind") }, links),
      tools: summary.value && h("span", { class: "meta only-you" }, icon("lock", "s"), t("Only you see this")),
    },
    h(current.view, { key: current.name }),
  );
}
