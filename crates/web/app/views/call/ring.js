// The card of a call that rings for the user. The log has the ring, so it stops on all devices at once.

import { request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { enumerated, t } from "../../lib/language.js";
import { callHere, calls } from "../../store/calls.js";
import { isDirect, labelOf, partnersOf } from "../../store/channels.js";
import { levelOf } from "../../store/inbox.js";
import { nameOf } from "../../store/people.js";
import { isQuiet } from "../../store/quiet.js";
import { channelPath, go } from "../../store/router.js";
import { me, session } from "../../store/session.js";
import { Avatar } from "../ui/avatar.js";
import { attempt } from "../ui/toast.js";
import { CheckButton, focusCallButton } from "./controls.js";
import { joinCall } from "./entrance.js";
import { ringPath } from "./invite.js";
import { keepRinging } from "./sounds.js";
import { firstName } from "./words.js";

/** @param {{ channel: string, id: string, by: string }} props */
function Ring({ channel: key, id, by }) {
  useEffect(() => keepRinging("ring"), []);
  const others = isDirect(key) ? partnersOf(key).filter((user) => user !== by).map(firstName) : [];
  const title = !isDirect(key)
    ? t("{name} invites you to a call in {channel}", { name: nameOf(by), channel: labelOf(key) })
    : others.length
    ? t("{name} is calling you and {others}", { name: nameOf(by), others: enumerated(others) })
    : t("{name} is calling", { name: nameOf(by) });
  const note = callHere.value ? t("You leave your present call") : t("You join with the camera off");
  const accept = () => {
    go(channelPath(key));
    joinCall(key, id);
    focusCallButton();
  };
  return h(
    "section",
    { class: "call-notice", "aria-label": title, "data-testid": "ring" },
    h(
      "div",
      { class: "row", role: "alert" },
      h(Avatar, { handle: by }),
      h("div", null, h("b", null, title), h("p", { class: "meta" }, note)),
    ),
    h(
      "div",
      { class: "row choices" },
      h(
        "button",
        { type: "button", class: "button", onClick: () => attempt(request("DELETE", ringPath(key, me()))) },
        t("Not now|join a call"),
      ),
      h("button", { type: "button", class: "button primary", onClick: accept }, icon("call"), t("Join|a call")),
      h(CheckButton, { channel: key }),
    ),
  );
}

export const Rings = () =>
  !isQuiet(session.value) && calls.keys().map((key) => {
    const running = calls.get(key);
    const ring = running?.call.ringing.find(({ user }) => user === me());
    const isWanted = callHere.value !== key && levelOf(key) !== "mute";
    return running && ring && isWanted && h(Ring, { key, channel: key, id: running.id, by: ring.by });
  });
