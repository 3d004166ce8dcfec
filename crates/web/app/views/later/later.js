// The screen Later: saved messages, reminders, scheduled messages and drafts.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { summary } from "../../store/inbox.js";
import { isLaterKnown, later } from "../../store/later.js";
import { tabLink } from "../inbox/cards.js";
import { Loading } from "../ui/loading.js";
import { Screen } from "../ui/screen.js";
import { countDrafts, Drafts } from "./drafts.js";
import { allReminders, Reminders } from "./reminders.js";
import { Saved } from "./saved.js";
import { Scheduled, waiting } from "./scheduled.js";
/** @import { Child } from "../../lib/dom.js" */
/** @import { Route } from "../../store/router.js" */

const Waiting = () => h(Loading, {});
const mayHaveTimers = () => later.value || !isLaterKnown();
/** @param {() => Child} view */
const onceKnown = (view) => isLaterKnown() ? view : Waiting;

/** A cluster without accounts has only drafts. */
const tabs = () =>
  [
    summary.value && { name: "", label: t("Saved|messages"), count: later.value?.saved.length ?? 0, view: Saved },
    mayHaveTimers() &&
    { name: "reminders", label: t("Reminders"), count: allReminders().length, view: onceKnown(Reminders) },
    mayHaveTimers() &&
    { name: "scheduled", label: t("Scheduled|messages"), count: waiting().length, view: onceKnown(Scheduled) },
    { name: "drafts", label: t("Drafts"), count: countDrafts(), view: Drafts },
  ].flatMap((tab) => tab || []);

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
      // The counts widen the tabs, so the open one must come into view again.
      tabs: h("nav", { key: String(isLaterKnown()), class: "tabs", "aria-label": t("Kind") }, links),
      tools: summary.value && h("span", { class: "meta only-you" }, icon("lock", "s"), t("Only you see this")),
    },
    h(current.view, { key: current.name }),
  );
}
