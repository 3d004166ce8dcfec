// A message of the outbox: it is being sent, waits, or has failed.

import { h, memo } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { showClock } from "../../lib/time.js";
import { discard, stopTrying, tryAgain } from "../../store/outbox.js";
import { nameOf, people } from "../../store/people.js";
import { typed } from "../../text/escape.js";
import { withUsernames } from "../../text/typed-names.js";
import { insertText } from "../composer/composer.js";
import { spokenText, Text } from "../text/text.js";
import { MessageAvatar, MessageHead } from "./author.js";
/** @import { Entry } from "../../store/outbox.js" */

/** @param {Entry} entry */
function edit(entry) {
  const { channel, thread, text } = entry;
  insertText({ channel, thread: thread ?? undefined }, typed(text));
  discard(entry);
}

/** @param {Entry} entry */
function waiting(entry) {
  const stop = h("button", { type: "button", class: "link", onClick: () => stopTrying(entry) }, "Stop trying");
  return h(
    "p",
    { class: "status" },
    icon("clock"),
    h("span", { class: "grow" }, `${entry.reason}. It is safe on this device. `, entry.canStop && stop),
  );
}

/** @param {Entry} entry */
const failed = (entry) => [
  h("p", { class: "status", role: "alert" }, icon("alert"), h("span", { class: "grow" }, entry.reason)),
  h("div", { class: "row" }, [
    h("button", { type: "button", class: "button s", onClick: () => tryAgain(entry) }, icon("retry"), "Try again"),
    h("button", { type: "button", class: "button s", onClick: () => edit(entry) }, "Edit"),
    h("button", { type: "button", class: "button s", onClick: () => discard(entry) }, "Discard"),
  ]),
];

/** The people that the page knows give a preview of the mentions. @param {Entry} entry */
const shownText = ({ text, hasNames }) => hasNames ? withUsernames(text, people.values()).text : text;

export const PendingRow = memo((/** @type {{ entry: Entry, isContinued: boolean }} */ { entry, isContinued }) => {
  const { user, state, at } = entry;
  const text = shownText(entry);
  const message = { user, posted_at: new Date(at).toISOString() };
  const hasHead = !isContinued || state === "failed";
  const note = state === "failed" ? "failed" : "not sent yet";
  return h(
    "article",
    {
      class: `message ${state === "failed" ? "failed" : `pending ${state}`}${hasHead ? "" : " continued"}`,
      tabindex: -1,
      "aria-label": `${nameOf(user)}, ${showClock(at)}, ${spokenText(text.slice(0, 200))}, ${note}`,
      "data-testid": "message",
      "data-state": state,
      "data-starred": false,
    },
    hasHead && h(MessageAvatar, { message }),
    h(
      "div",
      { class: "body" },
      hasHead && h(MessageHead, { message }),
      h(Text, { text, after: state === "sending" && h("span", { class: "receipt late" }, "Sending") }),
      state === "waiting" && waiting(entry),
      state === "failed" && failed(entry),
    ),
  );
});
