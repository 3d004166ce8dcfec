// Tells by tones who comes and goes, and closes the devices when nobody else is there.
//
// A direct call ends with its unanswered ring. When the others leave it, the devices close at once.
// The web app leaves 30 s later, because the cause may be a reload. If one of them returns, so does the microphone.
// The camera returns only within 10 s, because a person soon stops expecting it. A screen needs a new click.
// In any call, devices that have been open for 60 s without another person close until the next click.

import { during } from "../../lib/during.js";
import { t } from "../../lib/language.js";
import { effect, signal } from "../../lib/signal.js";
import { calls, RETURN_MS } from "../../store/calls.js";
import { isDirect } from "../../store/channels.js";
import { notify } from "../../store/notice.js";
import { me } from "../../store/session.js";
import { callDevices } from "./devices.js";
import { others, people, phase } from "./roster.js";
import { chime, keepRinging } from "./sounds.js";
/** @import { Stay } from "./stay.js" */

const ALONE_MS = 60_000;
const CAMERA_RETURN_MS = 10_000;

/** Whether the call has rung, and nobody has come since. */
export const hasRung = signal(false);
/** With "paused", the microphone returns with the others. With "held", the camera returns. @typedef {"alone" | "paused" | "held"} Cause */
/** Why the web app has closed the devices. */
export const closure = signal(/** @type {Cause | null} */ (null));

const isAlone = () => people.value.length > 0 && !others.value.length;
export const hasPicture = () => callDevices.isOn("camera") || callDevices.isOn("screen");
export const announcePictures = () => notify(t("Your camera and your screen stay off until you turn them on."));

/** For `during`. @param {number} ms @param {() => void} work */
const after = (ms, work) => () => {
  const timer = setTimeout(work, ms);
  return () => clearTimeout(timer);
};

/** @param {Cause} cause */
function closeDevices(cause) {
  if (callDevices.isAnyOpen()) closure.value = cause;
  callDevices.closeAll();
}

/** Returns the function for the moment when somebody comes. @param {string[]} departed */
function pause(departed) {
  const hadMicrophone = callDevices.isOn("microphone");
  const hadScreen = callDevices.isOn("screen");
  const hadPicture = hasPicture();
  const withoutCamera = hadMicrophone ? "paused" : "alone";
  closeDevices(callDevices.isOn("camera") ? "held" : withoutCamera);

  const timer = setTimeout(() => {
    if (closure.peek() === "held") closure.value = withoutCamera;
  }, CAMERA_RETURN_MS);

  return () => {
    clearTimeout(timer);
    const cause = closure.peek();
    if (cause !== "paused" && cause !== "held") return;
    closure.value = "alone";
    if (!others.value.some((user) => departed.includes(user))) return;

    if (hadMicrophone) callDevices.turnOn("microphone");
    if (cause === "held") callDevices.turnOn("camera");
    if (cause === "held" && hadScreen) notify(t("Your screen is not shared"));
    if (cause === "paused" && hadPicture) announcePictures();
  };
}

/** Returns the function that ends it. @param {Stay} stay */
export function watchCompany(stay) {
  const logged = () => calls.get(stay.key)?.call;
  const isRinging = () => logged()?.ringing.some(({ user }) => user !== me());
  const isDeserted = () => isDirect(stay.key) && isAlone() && !isRinging();
  // A ring also ends when its person joins, and the log can tell that before the connection does.
  const isUnanswered = () => isDeserted() && hasRung.value && logged()?.people.every((user) => user === me());

  /** @type {string[]} */
  let before = [];
  const departed = signal(before);
  const followOthers = () => {
    const now = others.value;
    if (now.some((user) => !before.includes(user))) chime("join");
    else if (now.length < before.length) chime("leave");

    if (before.length && !now.length) departed.value = before;
    hasRung.value = !now.length && (Boolean(isRinging()) || hasRung.peek());
    before = now;
  };

  const stops = [
    effect(followOthers),
    during(() => phase.value === "reconnecting" && people.value.length, () => void chime("lost")),
    during(() => isAlone() && isRinging(), () => keepRinging("calling")),
    during(isUnanswered, () => stay.end("unanswered")),
    during(isDeserted, after(RETURN_MS, () => stay.end("deserted"))),
    during(() => isDirect(stay.key) && isAlone() && departed.value.length, () => pause(departed.peek())),
    during(() => isAlone() && callDevices.isAnyOpen(), after(ALONE_MS, () => closeDevices("alone"))),
    during(() => callDevices.isAnyOpen(), () => void (closure.value = null)),
  ];
  return () => {
    closure.value = null;
    hasRung.value = false;
    stops.forEach((stop) => stop());
  };
}
