// The signs of presence: the dot on an avatar, and the line that says who is typing.

import { h } from "../../lib/dom.js";
import { rich, t } from "../../lib/language.js";
import { nameOf, person } from "../../store/people.js";
import { isShared } from "../../store/session.js";
import { isActive, typingIn } from "../../store/signals.js";
import { Avatar } from "../ui/avatar.js";
/** @import { Child } from "../../lib/dom.js" */
/** @import { Place } from "../../store/drafts.js" */

/** An avatar, with a dot while its person is active, and else with a ring. @param {{ handle: string, size?: "xs" | "s" | "l" }} props */
export const Face = (props) =>
  h(
    "span",
    { class: "face" },
    h(Avatar, props),
    isActive(props.handle)
      ? h("span", { class: "dot", role: "img", "aria-label": t("Active|presence") })
      : isShared() && person(props.handle).kind !== "bot" && h("span", { class: "dot off" }),
  );

/** @param {string[]} names */
function typingText([name, other, third]) {
  const bdi = (/** @type {Child} */ text) => h("bdi", null, text);
  if (third) return rich("<bdi>Several people</bdi> are typing…", { bdi });
  return other
    ? rich("<bdi>{name} and {other}</bdi> are typing…", { name, other, bdi })
    : rich("{name} is typing…", { name: bdi(name) });
}

/** Screen readers skip it, because it would interrupt them often. @param {{ place: Place }} props */
export function Typing({ place }) {
  const names = typingIn(place).map(nameOf);
  return names.length > 0 &&
    h(
      "p",
      { class: "typing meta cut", "aria-hidden": true, "data-testid": "typing" },
      typingText(names),
    );
}
