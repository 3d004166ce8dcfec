// The inbox's tab with the user's messages to which others have reacted.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { listed, t } from "../../lib/language.js";
import { labelOf } from "../../store/channels.js";
import { message } from "../../store/messages.js";
import { nameOf } from "../../store/people.js";
import { channelPath } from "../../store/router.js";
import { me } from "../../store/session.js";
import { useMessages } from "../search/hits.js";
import { More } from "../ui/pages.js";
import { Empty } from "../ui/screen.js";
import { inOrder, useSteady } from "../ui/steady.js";
import { useWatch } from "../ui/watch.js";
import { Card } from "./card.js";
import { Cards } from "./cards.js";
import { cardName, reactableMessages } from "./shown.js";

const NAMES_MAX = 3;

/** @param {{ id: string }} props */
function Reacted({ id }) {
  const found = message(id);
  if (!found) return null;

  const { channel, thread } = found;
  const others = [...new Set(found.reactions?.flatMap(({ users }) => users))].filter((user) => user !== me());
  const names = listed(others.slice(0, NAMES_MAX).map(nameOf), others.length);
  const where = [
    icon("smile"),
    h("span", { class: "cut" }, h("b", null, h("bdi", null, labelOf(channel))), names && [" · ", names]),
  ];
  const card = { name: id, label: cardName(labelOf(channel), id), href: channelPath(channel, id), where, actions: [] };
  return h(Card, { ...card, place: { channel, thread: thread ?? id } }, reactableMessages([id]));
}

export function Reactions() {
  const list = useMessages("/v1/inbox", { list: "reactions" });
  useWatch(({ type, message }) => type.startsWith("reaction_") && message?.user === me(), list.reload);

  const ids = useSteady(list.items, inOrder);
  const text = t("When somebody reacts to one of your messages, you see it here. Reactions do not notify you.");
  return [
    list.isEmpty && h(Empty, { icon: "smile", title: t("No reactions yet"), text }),
    ids.length > 0 && h(Cards, { hints: [] }, ids.map((id) => h(Reacted, { key: id, id }))),
    h(More, { list, label: t("Show older ones") }),
  ];
}
