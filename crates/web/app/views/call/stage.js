// The call in the place of its conversation: the shared screen, the people, and the controls.

import { h } from "../../lib/dom.js";
import { useEffect, useRef } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { plural, t } from "../../lib/language.js";
import { calls, isStageOpen } from "../../store/calls.js";
import { isDirect, partnersOf } from "../../store/channels.js";
import { nameOf } from "../../store/people.js";
import { channelPath, go, route } from "../../store/router.js";
import { me } from "../../store/session.js";
import { Avatar } from "../ui/avatar.js";
import {
  CameraButton,
  FloatButton,
  focusCallButton,
  iconTool,
  LeaveButton,
  MuteButton,
  ShareButton,
} from "./controls.js";
import { openDeviceMenu } from "./device-menu.js";
import { callDevices } from "./devices.js";
import { statusText } from "./dock.js";
import { openInvitation } from "./invite.js";
import { cameraOf, people, phase, sharedScreen, sharing, slots, speaking } from "./roster.js";
import { stageView } from "./session.js";
import { sign } from "./signs.js";
import { Mirror, Video } from "./video.js";
import { callTitle, firstName, useLength } from "./words.js";
/** @import { Child } from "../../lib/dom.js" */
/** @import { Person } from "./connection.js" */

/** @param {{ person: Person }} props */
function Tile({ person: { user, microphone, weak } }) {
  const isOwn = user === me();
  const ownTrack = isOwn ? callDevices.tracks.value.camera : null;
  const stream = cameraOf(user);
  const speaks = speaking.value.includes(user);
  const notes = [isOwn ? t("You") : nameOf(user), !microphone && t("muted|microphone"), weak && t("weak connection")];
  return h(
    "figure",
    {
      class: speaks ? "camera speaks" : "camera",
      "aria-label": notes.filter(Boolean).join(", "),
      "data-testid": "tile",
      "data-user": user,
    },
    ownTrack
      ? h(Mirror, { track: ownTrack })
      : stream
      ? h(Video, { stream, label: t("Camera") })
      : h(Avatar, { handle: user }),
    h(
      "figcaption",
      null,
      weak && sign("weak"),
      !microphone ? sign("muted") : speaks && sign("speaks"),
      h("bdi", { class: "cut" }, isOwn ? t("You") : firstName(user)),
    ),
  );
}

/** @param {{ user: string }} props */
function Screen({ user }) {
  const title = user === me() ? t("Your screen") : t("{name}’s screen", { name: firstName(user) });
  const stream = sharedScreen();
  const enlarge = (/** @type {Event} */ { currentTarget }) =>
    /** @type {Element} */ (currentTarget).closest("figure")?.querySelector("video")?.requestFullscreen?.();
  // One's own screen would show itself without end.
  const note = user === me() ? t("The others see your screen.") : t("The screen is on its way.");
  return h(
    "figure",
    { class: "shared", "data-testid": "shared-screen" },
    h(
      "figcaption",
      null,
      sign("screen"),
      h("span", { class: "grow cut" }, title),
      stream && iconTool(t("Full screen"), sign("expand"), enlarge),
    ),
    user !== me() && h(Video, { stream, label: title }),
    !stream && h("p", { class: "muted" }, note),
  );
}

function Problem() {
  const [title, text] = phase.value === "reconnecting"
    ? [t("Reconnecting…"), t("Nobody hears you now.")]
    : slots.value.paused
    ? [t("Your connection is weak"), t("Cameras are paused to keep the sound clear. They come back by themselves.")]
    : [];
  return title && h("p", { class: "call-trouble" }, h("b", null, title), " ", text);
}

/** @param {string} size */
function useView(size) {
  useEffect(() => {
    stageView.value = size;
    return () => stageView.value = "small";
  }, [size]);
}

/** The stage closes for any other screen, and for a click on its own conversation. Its thread may open beside it. */
function useClosing() {
  useEffect(() => {
    let last = route.peek();
    const unsubscribe = route.subscribe(() => {
      const next = route.peek();
      if (next.parts[0] !== last.parts[0] || next.query.get("thread") === last.query.get("thread")) {
        isStageOpen.value = false;
      }
      last = next;
    });
    return unsubscribe;
  }, []);
}

/** @param {string} word @param {Child} picture @param {() => unknown} onClick @param {boolean} [isPressed] */
const tool = (word, picture, onClick, isPressed) =>
  h(
    "button",
    {
      type: "button",
      class: "tool worded",
      "aria-label": word,
      "aria-pressed": isPressed === undefined ? null : String(isPressed),
      onClick,
    },
    picture,
    h("span", { class: "wide-only" }, word),
  );

/** @param {{ channel: string }} props */
function Bar({ channel: key }) {
  const id = calls.get(key)?.id;
  const length = useLength(id ? 1_000 * Number(id) : Date.now());
  const count = people.value.length;
  const isComplete = isDirect(key) && count > partnersOf(key).length;
  const hasThread = Boolean(id) && route.value.query.get("thread") === id;
  const minimise = () => {
    isStageOpen.value = false;
    focusCallButton();
  };
  return h(
    "header",
    { class: "bar" },
    h(
      "div",
      { class: "names" },
      h("h1", { class: "cut" }, icon("call"), callTitle(key)),
      h(
        "p",
        { class: "topic cut" },
        count > 1 ? `${plural(count, "{count} person", "{count} people")} · ${length}` : statusText(),
      ),
    ),
    id && !isComplete && tool(isDirect(key) ? t("Ring again") : t("Invite"), icon("people"), () => openInvitation(key)),
    id && tool(t("Thread"), icon("thread"), () => go(channelPath(key, null, hasThread ? null : id)), hasThread),
    h(FloatButton),
    tool(t("Minimise"), sign("shrink"), minimise),
  );
}

/** @param {{ channel: string }} props */
export function CallStage({ channel: key }) {
  const all = people.value.length ? people.value : [{ user: me(), microphone: true, camera: false, weak: false }];
  const pane = useRef(/** @type {HTMLElement | null} */ (null));
  useView(sharing.value || all.length > 9 ? "small" : all.length > 2 ? "medium" : "large");
  useClosing();
  useEffect(() => pane.current?.focus(), []);
  const columns = Math.ceil(Math.sqrt(all.length));
  const devices = {
    type: "button",
    class: "button round",
    title: t("Devices"),
    "aria-label": t("Devices"),
    "aria-haspopup": "menu",
  };
  return h(
    "main",
    {
      class: "pane stage",
      ref: pane,
      tabindex: -1,
      "aria-label": callTitle(key),
      "data-testid": "stage",
      "data-state": phase.value,
    },
    h(Bar, { channel: key }),
    h(
      "div",
      { class: "floor" },
      sharing.value && h(Screen, { user: sharing.value }),
      h(
        "div",
        {
          class: sharing.value ? "cameras strip" : `cameras columns-${columns}`,
          tabindex: sharing.value ? 0 : null,
          role: "group",
          "aria-label": t("People"),
        },
        all.map((person) => h(Tile, { key: person.user, person })),
      ),
      h(Problem),
    ),
    h(
      "div",
      { class: "call-controls" },
      h(MuteButton),
      h(CameraButton),
      h(ShareButton),
      h("button", { ...devices, onClick: openDeviceMenu }, icon("settings")),
      h(LeaveButton),
    ),
  );
}
