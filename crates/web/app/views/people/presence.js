// The signs of presence: the dot on an avatar, and the line that says who is typing.

import { h } from "../../lib/dom.js";
import { nameOf, person } from "../../store/people.js";
import { isShared } from "../../store/session.js";
import { isActive, typingIn } from "../../store/signals.js";
import { Avatar } from "../ui/avatar.js";
/** @import { Place } from "../../store/drafts.js" */

/** An avatar, with a dot while its person is active, and else with a ring. @param {{ handle: string, size?: "xs" | "s" | "l" }} props */
export const Face = (props) =>
  h(
    "span",
    { class: "face" },
    h(Avatar, props),
    isActive(props.handle)
      ? h("span", { class: "dot", role: "img", "aria-label": "Active" })
      : isShared() && person(props.handle).kind !== "bot" && h("span", { class: "dot off" }),
  );

/** Screen readers skip it, because it would interrupt them often. @param {{ place: Place }} props */
export function Typing({ place }) {
  const names = typingIn(place).map(nameOf);
  const who = names.length > 2 ? "Several people" : names.join(" and ");
  return names.length > 0 &&
    h(
      "p",
      { class: "typing meta cut", "aria-hidden": true, "data-testid": "typing" },
      h("bdi", null, who),
      names.length > 1 ? " are typing…" : " is typing…",
    );
}
