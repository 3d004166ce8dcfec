// The examples beside the search.

import { today } from "../../lib/days.js";
import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { me } from "../../store/session.js";

export function tips() {
  const tip = (/** @type {string} */ example, /** @type {string} */ meaning) =>
    h("div", null, h("dt", null, example), h("dd", { class: "meta" }, meaning));
  return h(
    "div",
    { class: "tips" },
    h("h2", null, t("Type to narrow it down")),
    h(
      "dl",
      null,
      tip(`from:${me()}`, t("Written by a person, or from:me")),
      tip(`from:"${t("Ann Alpha|example of a name")}"`, t("A name with spaces needs quotes")),
      tip("in:#general", t("In a channel")),
      tip(`in:@${t("name|of a person")}`, t("In a direct message")),
      tip(`before:${today().slice(0, 8)}01`, t("Before a day. Also after: and on:")),
      tip("on:yesterday", t("On that day. Also on:today")),
      tip(`during:${today().slice(0, 7)}`, t("In a month or a year")),
      tip("has:file", t("With a file or an image")),
      tip("has:link", t("With a link. Also has:pin and is:thread")),
      tip(`"${t("exact words")}"`, t("This phrase, in this order")),
      tip("deploy -staging", t('Without a word, or -"a phrase"')),
      tip("deploy OR release", t("With either word")),
      tip("depl", t("Words that begin like this")),
    ),
  );
}
