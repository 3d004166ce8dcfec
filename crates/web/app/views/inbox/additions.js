// The inbox's items that tell the user of channels to which somebody has added them.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { additions, dismissAddition } from "../../store/additions.js";
import { labelOf } from "../../store/channels.js";
import { nameOf } from "../../store/people.js";
import { channelPath } from "../../store/router.js";
import { showWhen } from "../times/when.js";
import { actionButton } from "./card.js";
/** @import { Addition } from "../../api/types.js" */

/** @param {Addition} addition */
function item({ channel, user, at }) {
  const text = t("{name} added you to {channel}", { name: nameOf(user), channel: labelOf(channel) });
  const run = () => dismissAddition(channel);
  return h(
    "article",
    { key: channel, class: "item", "aria-label": text, "data-testid": "addition" },
    h(
      "div",
      { class: "top" },
      h(
        "a",
        { class: "where", href: channelPath(channel) },
        icon("people"),
        h("b", { class: "cut" }, text),
        h("time", { class: "meta wide-only", datetime: at }, showWhen(at)),
      ),
      h(
        "div",
        { class: "acts" },
        actionButton({ label: t("Done|mark an item"), icon: "check", key: "", isMain: true, run }),
      ),
    ),
  );
}

export const Additions = () =>
  additions.value.length > 0 && h("div", { class: "inbox additions" }, additions.value.map(item));
