// The people and the pictures of the call, as the playing connection tells them.
//
// People keep the order in which the web app first saw them. After a move or a fault, each returns at their own pace.
// So a missing person stays for 10 s after a new connection, marked as weak, and so does their screen.
// The same holds for a person who vanishes with a weak connection.

import { computed, effect, signal } from "../../lib/signal.js";
import { me } from "../../store/session.js";
import { NO_SLOTS } from "./connection.js";
import { callDevices } from "./devices.js";
/** @import { Connection, Person, Present } from "./connection.js" */
/** @import { Stay } from "./stay.js" */

const SETTLE_MS = 10_000;

export const stay = signal(/** @type {Stay | null} */ (null));
/** Null unless one plays. */
export const connection = computed(() => stay.value?.link.value ?? null);
export const phase = computed(() =>
  connection.value ? "connected" : stay.value?.wasConnected ? "reconnecting" : "connecting"
);
export const speaking = computed(() => connection.value?.speaking.value ?? []);
export const slots = computed(() => connection.value?.slots.value ?? NO_SLOTS);
export const people = signal(/** @type {Person[]} */ ([]));
export const others = computed(() => people.value.map(({ user }) => user).filter((user) => user !== me()));
export const sharing = signal(/** @type {string | null} */ (null));
/** Of those whose camera arrives. */
const lastSpeaker = signal("");

/** @param {string} user */
export const cameraOf = (user) => connection.value?.cameras[slots.value.cameras.indexOf(user)];
export const sharedScreen = () => slots.value.screen ? connection.value?.screen : undefined;

/** The one picture for a small place: another person's screen, or else the camera of the last speaker. */
export const featured = computed(() => {
  const screen = sharedScreen();
  if (screen && sharing.value && sharing.value !== me()) return { user: sharing.value, stream: screen };

  for (const user of [lastSpeaker.value, ...others.value]) {
    const stream = cameraOf(user);
    if (stream) return { user, stream };
  }
  return null;
});

/** @param {Person[]} list @param {string | null} user */
const find = (list, user) => list.find((person) => person.user === user);

/** @param {Present} present @param {boolean} keepsMissing */
function show(present, keepsMissing) {
  const known = people.peek();
  const missing = (/** @type {Person} */ person) => keepsMissing ? [{ ...person, weak: true }] : [];
  people.value = [
    ...known.flatMap((person) => find(present.people, person.user) ?? missing(person)),
    ...present.people.filter(({ user }) => !find(known, user)),
  ];

  const sharer = sharing.peek();
  if (sharer === me() && present.sharing && present.sharing !== me()) callDevices.turnOff("screen");
  sharing.value = present.sharing ?? (keepsMissing && !find(present.people, sharer) ? sharer : null);
}

function followSpeaker() {
  const seen = speaking.value.filter(cameraOf);
  if (seen.length && !seen.includes(lastSpeaker.peek())) lastSpeaker.value = seen[0];
}

/** Returns the function that ends it. @param {Stay} own */
export function followRoster(own) {
  const isSettling = signal(false);
  let timer = 0;
  /** @type {{ link: Connection, people: Person[] } | undefined} */
  let last;
  const followPeople = () => {
    const link = own.link.value;
    const present = link?.present.value;
    if (!link || !present) return;

    if (last && (last.link !== link || last.people.some(({ user, weak }) => weak && !find(present.people, user)))) {
      isSettling.value = true;
      clearTimeout(timer);
      timer = setTimeout(() => isSettling.value = false, SETTLE_MS);
    }
    last = { link, people: present.people };
    show(present, isSettling.value || own.isMoving.value);
  };

  stay.value = own;
  const stops = [effect(followPeople), effect(followSpeaker)];
  return () => {
    stops.forEach((stop) => stop());
    clearTimeout(timer);
    stay.value = null;
    people.value = [];
    sharing.value = null;
    lastSpeaker.value = "";
  };
}
