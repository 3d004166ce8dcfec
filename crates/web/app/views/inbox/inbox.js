// The inbox: the new items by their reasons, all past mentions, the reactions, and the list "Done".

import { h } from "../../lib/dom.js";
import { useRef, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { plural, t } from "../../lib/language.js";
import { additions } from "../../store/additions.js";
import { inboxItems, isReminder, summary, undoDone } from "../../store/inbox.js";
import { later } from "../../store/later.js";
import { message } from "../../store/messages.js";
import { useMessages } from "../search/hits.js";
import { confirmed } from "../ui/dialog.js";
import { LETTERS } from "../ui/letters.js";
import { More, moreButton } from "../ui/pages.js";
import { Empty, Screen } from "../ui/screen.js";
import { SilentHint } from "../ui/silent.js";
import { inOrder, useSteady } from "../ui/steady.js";
import { useWatch } from "../ui/watch.js";
import { doneAction, finishCard, finishCards, remindActions, saveAction } from "./actions.js";
import { Additions } from "./additions.js";
import { useArrivals, WithWaiting } from "./arrivals.js";
import { Cards, NoInbox, tabLink } from "./cards.js";
import { groupsOf, steadied } from "./groups.js";
import { underHeadings } from "./item.js";
import { Reactions } from "./reactions.js";
/** @import { Route } from "../../store/router.js" */
/** @import { Action } from "./card.js" */
/** @import { Group, Listed } from "./groups.js" */

const PAGE = 20;

/** @type {{ name: string, label: string, has?: (item: Listed) => boolean }[]} */
const TABS = [
  { name: "", label: t("All"), has: () => true },
  { name: "mentions", label: t("Mentions"), has: ({ reason }) => ["mention", "keyword", "everyone"].includes(reason) },
  { name: "threads", label: t("Threads"), has: ({ reason }) => reason === "reply" },
  { name: "direct", label: t("Direct|messages"), has: ({ reason }) => reason === "direct" },
  { name: "reactions", label: t("Reactions") },
  { name: "done", label: t("Done|state") },
];

/** @param {Group} group @returns {Action[]} */
const newActions = (group) => [
  ...isReminder(group) ? remindActions(group) : [saveAction(group)],
  doneAction(() => finishCard(group)),
];

/** The card that has the focus and a box for a reply. If it went by itself, the user's next key would hit another card. */
function answeredKey() {
  const card = document.activeElement?.closest("[data-group]");
  return card?.querySelector(".write") && card.getAttribute("data-group");
}

/** @param {string[]} ids @param {string} reason */
const groupsFor = (ids, reason) => groupsOf(ids.flatMap((id) => message(id) ?? []).map((one) => ({ ...one, reason })));

/** `past` are cards that are not new. They stand below all new ones. @param {{ items: Listed[], waiting: Set<string>, past?: Group[] }} props */
function New({ items, waiting, past = [] }) {
  const [count, setCount] = useState(PAGE);
  const groups = groupsOf(items.filter(({ id }) => !waiting.has(id)));
  const wanted = groups.length > count ? groups.slice(0, count) : [...groups, ...past];
  const shown = useRef(/** @type {Group[]} */ ([]));
  const dismissed = useRef("");
  if (document.activeElement?.closest(".write")) dismissed.current = "";
  const answered = answeredKey();
  const isKept = answered && answered !== dismissed.current;
  shown.current = isKept ? steadied(shown.current, wanted, answered) : wanted;
  /** @type {(group: Group) => Action[]} */
  const actionsOf = (group) =>
    past.includes(group) ? [saveAction(group)] : newActions(group).map((action) => ({
      ...action,
      run(button) {
        dismissed.current = group.key;
        return action.run(button);
      },
    }));
  if (!shown.current.length) {
    const text = t("Mentions, direct messages and replies in your threads stay here until you have seen them.");
    return h(Empty, { icon: "inbox", title: t("You are all caught up"), text });
  }
  const titleOf = (/** @type {Group} */ group) =>
    past.includes(group) ? t("Read|state") : isReminder(group) && t("Due|reminders");
  return [
    h(
      Cards,
      { hints: [[LETTERS.save, t("Later")], [LETTERS.done, t("Done|mark an item")]] },
      underHeadings(shown.current, actionsOf, titleOf),
    ),
    groups.length > count && moreButton(t("Show older ones"), () => setCount(count + PAGE)),
  ];
}

/** @param {{ items: Listed[], waiting: Set<string> }} props */
function Mentions({ items, waiting }) {
  const list = useMessages("/v1/inbox", { list: "mentions" });
  useWatch(({ type }) => type === "inbox_changed" || type === "conversation_read", list.reload);
  const read = useSteady(list.items, inOrder).filter((id) => !items.some((item) => item.id === id));
  // With its old key, a dismissed card would move down, and the next one would not get the focus.
  // deno-lint-ignore texts/untranslated
  const past = groupsFor(read, "mention").map((group) => ({ ...group, key: `read ${group.key}` }));
  return [
    (items.length > 0 || list.isCurrent) && h(New, { items, waiting, past }),
    h(More, { list, label: t("Show older mentions") }),
  ];
}

function Done() {
  const list = useMessages("/v1/inbox", { list: "done" });
  useWatch(({ type }) => type === "inbox_changed", list.reload);
  const undo = (/** @type {string} */ id) => {
    undoDone(id, message(id)?.channel);
    list.edit((all) => all.filter((other) => other !== id));
  };
  /** @type {(group: Group) => Action[]} */
  const actionsOf = (
    { ids },
  ) => [{ label: t("Undo"), icon: "retry", key: LETTERS.unread, isMain: true, run: () => undo(ids[0]) }];
  const groups = groupsFor(useSteady(list.items, inOrder), "done");
  const text = t("Messages that you mark as done are listed here.");
  return [
    list.isEmpty && h(Empty, { icon: "ok", title: t("Nothing is done yet"), text }),
    groups.length > 0 && h(Cards, { hints: [[LETTERS.unread, t("Undo")]] }, underHeadings(groups, actionsOf)),
    h(More, { list, label: t("Show older ones") }),
  ];
}

/** @param {Listed[]} items */
async function markAll(items) {
  const text = plural(items.length, "{count} message will move to Done.", "{count} messages will move to Done.");
  if (!items.length || !await confirmed({ title: t("Mark all as done?"), text, action: t("Mark as done") })) return;

  finishCards(groupsOf(items));
}

/** @param {{ route: Route }} props */
export function Inbox({ route }) {
  return summary.value ? h(Tabs, { route }) : h(NoInbox, { name: "inbox", title: t("Inbox") });
}

/** @param {{ route: Route }} props */
function Tabs({ route }) {
  const current = TABS.find(({ name }) => name === route.query.get("tab")) ?? TABS[0];
  const links = TABS.map(({ name, label, has }) =>
    tabLink(
      name ? `/inbox?tab=${name}` : "/inbox",
      label,
      name === current.name,
      (has ? inboxItems.value.filter(has).length : 0) + (name ? 0 : additions.value.length),
    )
  );
  const items = current.has && inboxItems.value.filter(current.has);
  const arrivals = useArrivals(items?.map(({ id }) => id) ?? [], current.name);
  const { waiting } = arrivals;
  const all = {
    type: "button",
    class: "tool worded",
    "aria-label": t("Mark all as done"),
    onClick: () => markAll(items?.filter(({ id }) => arrivals.isSettled(id, performance.now())) ?? []),
  };
  // Past mentions came with the same version of the cluster as reminders.
  const List = current.name === "mentions" && later.value ? Mentions : New;
  const isOnlyAdditions = !current.name && !items?.length && additions.value.length > 0;
  const Past = current.name === "reactions" ? Reactions : Done;
  return h(
    Screen,
    {
      name: "inbox",
      title: t("Inbox"),
      tabs: h("nav", { class: "tabs", "aria-label": t("Kind") }, links),
      tools: [
        h("a", { class: "tool worded", href: "/unread" }, icon("unread"), t("All unread")),
        Boolean(items?.length) && h("button", all, icon("ok"), h("span", { class: "roomy" }, t("Mark all as done"))),
      ],
    },
    !current.name && [h(SilentHint), h(Additions)],
    items
      ? !isOnlyAdditions && h(WithWaiting, { key: current.name, count: waiting.size }, h(List, { items, waiting }))
      : h(Past),
  );
}
