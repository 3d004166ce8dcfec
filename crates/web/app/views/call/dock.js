// The call while one reads elsewhere: at the foot of the sidebar, and at the top of a phone. The styles show one of them.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { enumerated, plural, t } from "../../lib/language.js";
import { callHere, calls } from "../../store/calls.js";
import { labelOf } from "../../store/channels.js";
import { me } from "../../store/session.js";
import { hasRung } from "./company.js";
import { CameraButton, FloatButton, LeaveButton, MuteButton, openStage, ShareButton } from "./controls.js";
import { featured, people, phase, sharing, speaking } from "./roster.js";
import { sign } from "./signs.js";
import { Video } from "./video.js";
import { firstName } from "./words.js";

/** One line about what is going on. */
export function statusText() {
  if (phase.value !== "connected") return phase.value === "connecting" ? t("Connecting…") : t("Nobody hears you now");
  const [speaker] = speaking.value.filter((user) => user !== me());
  const rings = calls.get(callHere.value)?.call.ringing ?? [];
  if (sharing.value) {
    return sharing.value === me()
      ? t("You share your screen")
      : t("{name} shares a screen", { name: firstName(sharing.value) });
  }
  if (speaker) return t("{name} is speaking", { name: firstName(speaker) });
  if (people.value.length > 1) return plural(people.value.length, "{count} person", "{count} people");
  if (rings.length) return t("Calling {names}…", { names: enumerated(rings.map(({ user }) => firstName(user))) });
  return hasRung.value ? t("No answer") : t("Only you are here");
}

/** A camera or a screen shows without a click. */
function Picture() {
  if (!featured.value) return null;
  const { user, stream } = featured.value;
  return h(
    "figure",
    { class: "camera", "data-testid": "call-picture" },
    h(
      "button",
      { type: "button", class: "enlarge", "aria-label": t("Expand the call"), onClick: openStage },
      h(Video, { stream, label: firstName(user) }),
    ),
    h(FloatButton),
    h("figcaption", null, h("bdi", { class: "cut" }, firstName(user))),
  );
}

export function CallDock() {
  if (!callHere.value) return null;
  const isLost = phase.value === "reconnecting";
  return h(
    "section",
    {
      class: isLost ? "call-dock waiting" : "call-dock",
      "aria-label": t("Call|noun"),
      "data-testid": "call-dock",
      "data-state": phase.value,
    },
    h(Picture),
    h(
      "header",
      null,
      icon(isLost ? "retry" : "call"),
      h(
        "div",
        { class: "grow" },
        h("b", { class: "cut" }, isLost ? t("Reconnecting…") : labelOf(callHere.value)),
        // A warning must keep its end, where Japanese and German have the "not".
        h("p", { class: isLost ? "meta" : "meta cut" }, statusText()),
      ),
      h("button", {
        type: "button",
        class: "tool",
        title: t("Expand"),
        "aria-label": t("Expand the call"),
        onClick: openStage,
      }, sign("expand")),
    ),
    h("div", { class: "row" }, h(MuteButton), h(CameraButton), h(ShareButton), h(LeaveButton)),
  );
}
