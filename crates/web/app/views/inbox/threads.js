// The threads that the user follows. The one that last needed the user comes first.

import { h } from "../../lib/dom.js";
import { newItems, summary } from "../../store/inbox.js";
import { message } from "../../store/messages.js";
import { follow } from "../conversation/follow.js";
import { useMessages } from "../search/hits.js";
import { counted, More } from "../ui/pages.js";
import { Empty, Screen } from "../ui/screen.js";
import { useWatch } from "../ui/watch.js";
import { Card } from "./card.js";
import { Cards } from "./cards.js";
import { NoInbox } from "./inbox.js";

function List() {
  const list = useMessages("/v1/threads", {});
  useWatch(({ type, message }) => type === "inbox_changed" || Boolean(message?.thread), list.reload);
  const card = (/** @type {string} */ id) => {
    const first = message(id);
    const unread = newItems.value.filter(({ thread }) => thread === id).length;
    const run = async () => await follow(id, false) && list.edit((all) => all.filter((other) => other !== id));
    return first && h(Card, {
      key: id,
      group: { key: id, ids: [id], channel: first.channel, reason: "thread" },
      actions: [{ label: "Unfollow", icon: "mute", key: "u", run }],
      note: ` · ${counted(first.reply_count ?? 0, "reply", "replies")}`,
      unread,
    });
  };
  const text = "You follow the threads that you begin, answer or are mentioned in.";
  return [
    list.isEmpty && h(Empty, { icon: "thread", title: "You follow no threads", text }),
    list.items.length > 0 && h(Cards, { hints: [["U", "Unfollow"]] }, [...new Set(list.items)].map(card)),
    h(More, { list, label: "Show older ones" }),
  ];
}

export function Threads() {
  const props = { name: "threads", title: "Threads" };
  return summary.value ? h(Screen, props, h(List)) : h(NoInbox, props);
}
