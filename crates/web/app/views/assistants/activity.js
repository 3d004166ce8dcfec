// The list of the last things that the user's assistants did.

import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { showSince, showWhole } from "../../lib/time.js";
import { labelOf } from "../../store/channels.js";
import { channelPath } from "../../store/router.js";
import { describeAction } from "./deeds.js";
/** @import { Assistant, AssistantActivity } from "../../api/types.js" */

const FOLDED_MAX = 6;

/** @param {AssistantActivity & { name: string }} one */
function row(one) {
  const { at, name, tool, channel, message } = one;

  const href = tool === "schedule_message" ? "/later/scheduled" : channel && message && channelPath(channel, message);
  const sentence = describeAction(one, channel ? labelOf(channel) : "", {
    assistant: h("b", null, h("bdi", null, name)),
    a: (text) => href ? h("a", { class: "link", href }, text) : text,
  });
  return h(
    "li",
    null,
    h("time", { class: "meta", datetime: at, title: showWhole(at) }, showSince(at)),
    h("span", null, sentence),
  );
}

/** @param {{ assistants: Assistant[] }} props */
export function Activity({ assistants }) {
  const [isOpen, setOpen] = useState(false);
  const all = assistants.flatMap(({ name, activity }) => activity.map((one) => ({ ...one, name })))
    .sort((a, b) => Date.parse(b.at) - Date.parse(a.at));
  if (!all.length) return h("p", { class: "muted" }, t("Nothing yet."));
  const toggle = { type: "button", class: "link", "aria-expanded": isOpen, onClick: () => setOpen(!isOpen) };
  return [
    h(
      "ul",
      { class: "doings", "data-testid": "assistant-activity" },
      (isOpen ? all : all.slice(0, FOLDED_MAX)).map(row),
    ),
    all.length > FOLDED_MAX && h("p", null, h("button", toggle, isOpen ? t("Show less") : t("Show all"))),
  ];
}
