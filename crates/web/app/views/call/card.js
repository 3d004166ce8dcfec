// A call in the list of messages: running, ended or missed.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { enumerated, t } from "../../lib/language.js";
import { callHere, callService, isStageOpen } from "../../store/calls.js";
import { isDirect } from "../../store/channels.js";
import { nameOf } from "../../store/people.js";
import { me } from "../../store/session.js";
import { localText, NO_TITLE } from "../text/stock.js";
import { Line } from "../text/text.js";
import { Avatar } from "../ui/avatar.js";
import { CheckButton } from "./controls.js";
import { joinCall } from "./entrance.js";
import { firstName, showLength, useLength } from "./words.js";
/** @import { CallState, Message } from "../../api/types.js" */

/** @typedef {{ message: Message, call: CallState }} Props */

const FACES_MAX = 5;

/** @param {string[]} people */
const faces = (people) =>
  people.length > 0 && h(
    "span",
    {
      class: "faces",
      role: "img",
      "aria-label": enumerated(people.map(nameOf)),
      title: enumerated(people.map(nameOf)),
    },
    people.slice(0, FACES_MAX).map((handle) => h(Avatar, { key: handle, handle, size: "xs" })),
    people.length > FACES_MAX && h("span", { class: "meta" }, `+${people.length - FACES_MAX}`),
  );

/** @param {Props} props */
function Running({ message: { channel, id, text, posted_at: postedAt }, call }) {
  const isIn = callHere.value === channel;
  const onClick = () => isIn ? isStageOpen.value = true : joinCall(channel, id);
  return h(
    "div",
    { class: "call-card", "data-testid": "call", "data-state": "running" },
    h("span", { class: "tile" }, icon("call")),
    h(
      "div",
      { class: "grow" },
      h("b", { class: "cut" }, h(Line, { text: localText({ text, call }) })),
      h("p", { class: "meta" }, t("Call · {length}", { length: useLength(Date.parse(postedAt)) })),
    ),
    faces(call.people),
    callService.value !== "off" &&
      h("button", { type: "button", class: "button primary", onClick }, isIn ? t("Open") : t("Join|a call")),
    h(CheckButton, { channel }),
  );
}

/** @param {Props} props */
function Ended({ message: { channel, user, text, posted_at: postedAt }, call }) {
  const isMissed = isDirect(channel) && user !== me() && !call.people.includes(me());
  const isUnanswered = isDirect(channel) && call.people.length < 2;
  const length = showLength(Date.parse(call.ended_at ?? "") - Date.parse(postedAt));
  const words = isMissed
    ? t("Missed call from {name}", { name: firstName(user) })
    : isUnanswered
    ? t("No answer")
    : t("Call ended · {length}", { length });
  return h(
    "p",
    { class: "call-ended", "data-testid": "call", "data-state": isMissed ? "missed" : "ended" },
    icon("call", "s"),
    text !== NO_TITLE && h("b", null, h(Line, { text })),
    words,
    !isUnanswered && faces(call.people),
    isMissed && callService.value !== "off" &&
      h("button", { type: "button", class: "link", onClick: () => joinCall(channel) }, t("Call back")),
  );
}

/** @param {Props} props */
export const CallCard = (props) => h(props.call.ended_at ? Ended : Running, props);
