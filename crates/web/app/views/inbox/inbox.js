// The inbox: the new items by their reasons, and the lists "Later" and "Done".

import { h } from "../../lib/dom.js";
import { useRef, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { showDay } from "../../lib/time.js";
import { markDone, newItems, summary } from "../../store/inbox.js";
import { message } from "../../store/messages.js";
import { wantsNotifications } from "../../store/preferences.js";
import { isShared } from "../../store/session.js";
import { useMessages } from "../search/hits.js";
import { confirmed } from "../ui/dialog.js";
import { counted, More } from "../ui/pages.js";
import { Empty, Screen } from "../ui/screen.js";
import { useWatch } from "../ui/watch.js";
import { Card } from "./card.js";
import { Cards } from "./cards.js";
import { groupsOf, steadied } from "./groups.js";
import { save, setMark } from "./marks.js";
/** @import { Route } from "../../store/router.js" */
/** @import { Action } from "./card.js" */
/** @import { Group, Listed } from "./groups.js" */

const PAGE = 20;

/** @type {{ name: string, label: string, has?: (item: Listed) => boolean }[]} */
const TABS = [
  { name: "", label: "All", has: () => true },
  { name: "mentions", label: "Mentions", has: ({ reason }) => reason === "mention" || reason === "everyone" },
  { name: "threads", label: "Threads", has: ({ reason }) => reason === "reply" },
  { name: "direct", label: "Direct", has: ({ reason }) => reason === "direct" },
  { name: "saved", label: "Later" },
  { name: "done", label: "Done" },
];

/** @param {Group[]} groups @param {(group: Group) => Action[]} actionsOf */
function byDay(groups, actionsOf) {
  let last = "";
  return groups.flatMap((group) => {
    const postedAt = message(group.ids[group.ids.length - 1])?.posted_at;
    const day = postedAt ? showDay(postedAt) : last;
    const title = day === last ? [] : [h("h2", { key: `day ${group.key}`, class: "group-title" }, last = day)];
    return [...title, h(Card, { key: group.key, group, actions: actionsOf(group) })];
  });
}

/** "Later" takes the card out of the new ones. @param {Group} group @returns {Action[]} */
const newActions = ({ ids }) => [
  { label: "Save for later", icon: "clock", key: "s", run: async () => await save(ids.slice(0, 1)) && markDone(ids) },
  { label: "Done", icon: "check", key: "e", run: () => markDone(ids) },
];

/** The card that has the focus and a box for an answer. If it went by itself, the user's next key would hit another card. */
function answeredKey() {
  const card = document.activeElement?.closest("[data-group]");
  return card?.querySelector(".write") && card.getAttribute("data-group");
}

/** @param {{ items: Listed[] }} props */
function New({ items }) {
  const [count, setCount] = useState(PAGE);
  const groups = groupsOf(items);
  const shown = useRef(/** @type {Group[]} */ ([]));
  const dismissed = useRef("");
  if (document.activeElement?.closest(".write")) dismissed.current = "";
  const answered = answeredKey();
  const isKept = answered && answered !== dismissed.current;
  shown.current = isKept ? steadied(shown.current, groups.slice(0, count), answered) : groups.slice(0, count);
  /** @type {(group: Group) => Action[]} */
  const actionsOf = (group) =>
    newActions(group).map((action) => ({
      ...action,
      run() {
        dismissed.current = group.key;
        return action.run();
      },
    }));
  if (!shown.current.length) {
    const text = "Mentions, direct messages and replies in your threads stay here until you have seen them.";
    return h(Empty, { icon: "inbox", title: "You are all caught up", text });
  }
  const more = h(
    "button",
    { type: "button", class: "button", onClick: () => setCount(count + PAGE) },
    "Show older ones",
  );
  return [
    h(Cards, { hints: [["S", "Later"], ["E", "Done"]] }, byDay(shown.current, actionsOf)),
    groups.length > count && h("div", { class: "more-rows" }, more),
  ];
}

/** @param {{ mark: "saved" | "done" }} props */
function Marked({ mark }) {
  const list = useMessages("/v1/inbox", { list: mark });
  useWatch(({ type }) => type === "inbox_changed", list.reload);
  const [label, title, text] = mark === "saved"
    ? ["Done", "Nothing is saved", "Save a message for later to find it here. Only you see this list."]
    : ["Undo", "Nothing is done yet", "Messages that you mark as done are listed here."];
  /** @type {(group: Group) => Action[]} */
  const actionsOf = ({ ids }) => {
    const run = async () => await setMark(ids, mark, false) && list.edit((all) => all.filter((id) => id !== ids[0]));
    return [{ label, icon: mark === "saved" ? "check" : "retry", key: "e", run }];
  };
  const groups = groupsOf(list.items.flatMap((id) => message(id) ?? []).map((one) => ({ ...one, reason: mark })));
  return [
    list.isEmpty && h(Empty, { icon: mark === "saved" ? "clock" : "ok", title, text }),
    groups.length > 0 && h(Cards, { hints: [["E", label]] }, byDay(groups, actionsOf)),
    h(More, { list, label: "Show older ones" }),
  ];
}

/** @param {Listed[]} items */
async function markAll(items) {
  const text = `${counted(items.length, "message")} will move to Done.`;
  if (await confirmed({ title: "Mark all as done?", text, action: "Mark as done" })) {
    markDone(items.map(({ id }) => id));
  }
}

/** Stands for the inbox and the threads where the cluster has none. @param {{ name: string, title: string }} props */
export function NoInbox(props) {
  const text = isShared()
    ? "It appears once the cluster answers, and an operator has finished its upgrade."
    : "It needs accounts. Ask your admin to switch sign-in on.";
  return h(
    Screen,
    props,
    h("div", { class: "late" }, h(Empty, { icon: "inbox", title: "There is no inbox yet", text })),
  );
}

/** @param {{ route: Route }} props */
export function Inbox({ route }) {
  if (!summary.value) return h(NoInbox, { name: "inbox", title: "Inbox" });
  const current = TABS.find(({ name }) => name === route.query.get("tab")) ?? TABS[0];
  const links = TABS.map(({ name, label, has }) => {
    const count = has ? newItems.value.filter(has).length : 0;
    const props = {
      href: name ? `/inbox?tab=${name}` : "/inbox",
      "aria-current": name === current.name ? "page" : null,
    };
    return h("a", props, label, count > 0 && h("span", { class: "meta" }, count > 99 ? "99+" : count));
  });
  const items = current.has && newItems.value.filter(current.has);
  const all = { type: "button", class: "tool worded", onClick: () => markAll(items ?? []) };
  return h(
    Screen,
    {
      name: "inbox",
      title: "Inbox",
      tabs: h("nav", { class: "tabs", "aria-label": "Kind" }, links),
      tools: items?.length ? h("button", all, icon("ok"), "Mark all as done") : null,
    },
    !wantsNotifications.value && !current.name &&
      h(
        "p",
        { class: "meta" },
        "This device is silent. ",
        h("a", { class: "link", href: "/settings/notifications" }, "Turn on notifications"),
      ),
    items
      ? h(New, { key: current.name, items })
      : h(Marked, { key: current.name, mark: current.name === "saved" ? "saved" : "done" }),
  );
}
