// Enters and leaves a call: starts all that belongs to a stay, and tells why it has ended.
//
// At `pagehide`, the web app saves its seat in session storage and does not hang up. It rejoins only after a reload by
// the same user within 30 s, and sends the stored `client`, because the server would otherwise take it for another
// device.

import { during } from "../../lib/during.js";
import { t } from "../../lib/language.js";
import { holdReload } from "../../lib/reload.js";
import { signal } from "../../lib/signal.js";
import { callHere, calls, isCallNear, isStageOpen, keepSeat, loadCalls } from "../../store/calls.js";
import { beforePageEnd, endCaptures } from "../../store/captures.js";
import { notify } from "../../store/notice.js";
import { openChannel } from "../../store/router.js";
import { me } from "../../store/session.js";
import { CLIENT } from "../../store/signals.js";
import { holdAudio } from "./audio.js";
import { holdScreen } from "./awake.js";
import { announcePictures, hasPicture, watchCompany } from "./company.js";
import { callDevices } from "./devices.js";
import { isFloating, offerFloating } from "./floating.js";
import { followRoster, people, sharing, stay } from "./roster.js";
import { chime } from "./sounds.js";
import { playVoices } from "./speaker.js";
import { Stay } from "./stay.js";

/**
 * The devices to begin with. A page that returns after a reload has the `client` of its seat.
 * @typedef {{ microphone?: boolean, camera?: boolean, client?: string, hadPicture?: boolean }} Entry
 */

/** With this many people in a call, a newcomer would interrupt them. */
const TALKING_MIN = 2;
/** @type {Record<string, string>} */
const ENDINGS = {
  removed: t("You are out of the call, because you can no longer write in its conversation."),
  elsewhere: t("You have joined a call on another device."),
  call_elsewhere: t("You have joined a call on another device."),
  call_ended: t("The call has ended."),
  deserted: t("The call has ended."),
  unanswered: t("Nobody has answered. The call has ended."),
};

/** The size of the cameras on the stage. Without a stage, it is that of the dock. */
export const stageView = signal("small");
/** The call that the web app has given up. */
export const dropped = signal(/** @type {Stay | null} */ (null));
const isHidden = signal(document.hidden);

/** They end the parts of the stay. @type {(() => void)[]} */
const stops = [];

/** The server sends only the videos that the web app shows. */
function view() {
  const inPage = isHidden.value ? "none" : stageView.value;
  return isFloating.value && inPage !== "large" ? "medium" : inPage;
}

/** A person who joins during a presentation has come to see it. */
function showPresentation() {
  if (sharing.peek() && sharing.peek() !== me() && openChannel() === callHere.peek()) isStageOpen.value = true;
}

/** @param {Stay} own @param {Entry} entry */
function begin(own, { microphone, camera, hadPicture }) {
  callHere.value = own.key;
  isCallNear.value = true;
  stops.push(
    holdReload(),
    holdAudio(),
    during(() => !isHidden.value, holdScreen),
    followRoster(own),
    watchCompany(own),
    playVoices(() => own.link.value?.voices ?? []),
    offerFloating(leave),
    during(() => people.value.length, showPresentation),
  );

  const talking = calls.peek(own.key)?.call.people.filter((user) => user !== me()) ?? [];
  if (microphone ?? talking.length < TALKING_MIN) callDevices.turnOn("microphone");
  if (camera) callDevices.turnOn("camera");
  if (hadPicture) announcePictures();
}

/**
 * Resolves when the web app has left the call. It throws if the server refuses.
 * @param {string} key @param {string} [id] @param {Entry} [entry]
 */
export async function enter(key, id, entry = {}) {
  if (!globalThis.RTCPeerConnection) throw new Error(t("This browser has calls turned off. Use another one."));
  leave();
  // On an iPhone, a second capture silences the first.
  endCaptures();

  const own = new Stay({ key, id, client: entry.client ?? CLIENT, resumes: Boolean(entry.client) }, view);
  begin(own, entry);
  const reason = await own.run().finally(() => {
    if (stay.peek() !== own) return;
    leave();
    loadCalls();
  });

  if (reason === "left") return;
  chime(reason === "lost" ? "lost" : "leave");
  if (reason === "lost") dropped.value = own;
  else notify(ENDINGS[reason]);
}

export function leave() {
  stay.peek()?.end();
  for (const stop of stops.splice(0)) stop();
  callDevices.closeAll();
  callHere.value = "";
  isStageOpen.value = false;
  dropped.value = null;
}

/** The web app cannot know whether a reload follows. So it keeps its seat, and does not hang up. */
export function leaveForNow() {
  const own = stay.peek();
  if (own?.id) {
    const { key, id, client } = own;
    keepSeat({ key, id, client, microphone: callDevices.isOn("microphone"), hadPicture: hasPicture() });
    own.part();
  }
  leave();
}

addEventListener("visibilitychange", () => isHidden.value = document.hidden, true);
// The page sends this event to itself when its user has lost access.
beforePageEnd.add(({ isTrusted }) => isTrusted ? leaveForNow() : leave());
