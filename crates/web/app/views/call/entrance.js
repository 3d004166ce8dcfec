// The parts of calls that belong to the first load: the button above a conversation, and the way to all others.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { lazy } from "../../lib/lazy.js";
import { callHere, calls, callService, isCallNear, isStageOpen } from "../../store/calls.js";
import { channel, isDirect, partnersOf } from "../../store/channels.js";
import { isAdmin, me } from "../../store/session.js";
import { attempt } from "../ui/toast.js";

export const callViews = lazy(() => import("./views.js"), "views/call/call.css");

/** @param {string} key @param {string} [id] the call that is meant */
export const joinCall = (key, id) => attempt(import("./views.js").then(({ join }) => join(key, id)));

/** @param {{ channel: string }} props */
export function CallButton({ channel: key }) {
  const { archived, read_only: isReadOnly } = channel(key);
  const isAlone = isDirect(key) && partnersOf(key)[0] === me();
  if (callService.value === "off" || archived || (isReadOnly && !isAdmin()) || isAlone) return null;
  const running = calls.get(key);
  const isIn = callHere.value === key;
  const word = isIn ? t("Open") : running ? t("Join|a call") : t("Call");
  const props = {
    type: "button",
    class: isIn || running ? "tool worded call live" : "tool worded call",
    "aria-label": isIn ? t("Open the call") : running ? t("Join the call") : t("Start a call"),
    // The code is then there at the click.
    onPointerEnter: callViews,
    onClick: () => isIn ? isStageOpen.value = true : joinCall(key, running?.id),
  };
  return h("button", props, icon("call"), h("span", { class: "wide-only" }, word));
}

/** @param {{ part: "Dock" | "Notices" }} props */
export function CallPart({ part }) {
  const views = isCallNear.value && callViews();
  return views && h(views[part]);
}
