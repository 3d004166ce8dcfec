// The user of this tab, and the team.
//
// Signing out removes all stored values and notifies the other tabs. When a session merely expires, drafts and unsaved
// edits move to the tab's session storage, and return at the same user's next sign-in. An admin's password is never
// stored: `askAsAdmin` keeps it in memory for 5 minutes, and `askWithPassword` always asks.

import { fetchHere, getOrNull, link, machine, untilRepeat } from "../api/client.js";
import { backoffMs, pause } from "../api/retry.js";
import { isCut } from "../lib/network.js";
import { signal } from "../lib/signal.js";
import {
  forgetAll,
  forgetTab,
  guardWrites,
  isReadOnly,
  makeReadOnly,
  moveToTab,
  onOtherTab,
  read,
  SNAPSHOT,
  takeFromTab,
  write,
} from "./keep.js";
/** @import { Session as Plain } from "../api/types.js" */

/** @typedef {Plain & { team?: string | null, picture?: string | null }} Session */

/** The handle of the user who is signed in. Older releases write `true`. Its removal tells other tabs of a sign-out. */
const SIGNED_IN = "signed-in";
/** In a browser without storage, the missing value means nothing. */
let wasSignedIn = Boolean(read(SIGNED_IN, false));

/** Null until the server or the snapshot has provided it. */
export const session = signal(/** @type {Session | null} */ (null));

/** The user's handle, or "" before the sign-in. After that it never changes: another user gets a new page. */
export const me = () => session.value?.user ?? "";
export const isAdmin = () => session.value?.admin ?? false;
export const isGuest = () => session.value?.reach === "guest";
/** Whether an on-call team exists. Guests take no part in on-call. */
export const hasOnCall = () => Boolean(session.value?.on_call) && !isGuest();
export const teamName = () => session.value?.team || "Lockstep";
/** Whether the cluster keeps memberships and read positions. In an open one, anybody could use the same name. */
export const isShared = () => session.value?.cluster === "closed" && session.value.account;

let confirm = () => {};
/** Resolves when the server has confirmed that the browser is signed in as `me()`. @type {Promise<void>} */
export const confirmed = new Promise((resolve) => confirm = resolve);

/** The position in the log at which the server has read the session, or "". */
let position = "";
export const sessionPosition = () => position;
let tried = () => {};
/** Resolves after the first try to load the session. @type {Promise<void>} */
export const firstTry = new Promise((resolve) => tried = resolve);

/** Closes the devices, and ends each hold. Otherwise the browser would offer to stay on a page that is signed out. */
export const releasePage = () => dispatchEvent(new Event("pagehide"));

/** Starts anew, because the user was signed out or is another one. Unsent text stays in the browser. */
export function restart() {
  releasePage();
  write(SNAPSHOT, undefined);
  makeReadOnly();
  location.reload();
}

/** @param {Session} next */
export function setSession(next) {
  link.user = next.user ?? "";
  session.value = next;
}

/** Whether a busy gateway lets this tab wait for its turn. */
export const isWaiting = signal(false);
let isAdmitted = false;

/** Asks for the session. The first read of a page load takes a place in the gateway's line, and waits for its turn. */
async function askUntilAdmitted() {
  for (let arrival = "first";;) {
    const isArriving = !isAdmitted && !machine.peek();
    const headers = isArriving ? { "Lockstep-Arrival": arrival } : undefined;
    const response = await fetchHere("/v1/session", { headers, signal: untilRepeat() }).catch(() => null);
    isAdmitted ||= Boolean(response?.ok);
    isWaiting.value = isArriving && !isAdmitted && response?.status === 429;
    if (!response || !isWaiting.peek()) return response;

    const seconds = Number(response.headers.get("Retry-After")) || 1;
    const hasPlace = (await response.json().catch(() => null))?.code === "wait_your_turn";
    // The gateway holds the first request only briefly, so that the web app can tell its user.
    const isBrief = hasPlace && arrival === "first" && seconds === 1;
    if (!isBrief) await pause(seconds * 1_000 * (1 + Math.random() / 2));
    if (hasPlace) arrival = "again";
  }
}

/** Asks who is signed in, until there is a response. It names no user, so that the cookie decides. */
export async function loadSession() {
  for (let failures = 1;; failures += 1) {
    const response = await askUntilAdmitted();
    /** @type {Session | null} */
    const received = response?.ok ? await response.json().catch(() => null) : null;
    const receipt = ["Lockstep-View", "Lockstep-Index"].map((name) => response?.headers.get(name));
    position = receipt.every(Boolean) ? receipt.join("-") : "";
    tried();
    // For a user who is signed in, the socket tells this.
    if (!me()) isCut.value = !response || response.status >= 500;
    if (received) {
      const old = session.peek();
      // Without a primary, the response has no position, and only defaults for the account and its settings.
      const next = !position && old?.user === received.user && old?.cluster === received.cluster ? old : received;
      // A new guest must not keep what the web app has read for the member.
      const isOther = old?.user !== next.user || old?.cluster !== next.cluster ||
        isGuest() !== (next.reach === "guest");
      if (old?.user && isOther) return restart();
      if (next.user && write(SIGNED_IN, next.user)) wasSignedIn = true;
      setSession(next);
      if (next.user) confirm();
      return;
    }
    await pause(Math.min(backoffMs(failures), 2_000));
  }
}

export async function loadTeam() {
  const team = await getOrNull("/v1/team");
  if (team && session.value) session.value = { ...session.value, team: team.name, on_call: team.on_call };
}

/**
 * The server does not say whether a session has expired or its account was removed. So the user's texts wait in this tab
 * for the next sign-in, and end with the tab.
 * @param {string} kind the start of their names @param {(name: string) => void} onReturn
 */
export function parkWithoutSession(kind, onReturn = () => {}) {
  session.subscribe(() => {
    if (me()) takeFromTab(`${kind}:${me()}:`).forEach(onReturn);
    else if (session.peek()?.cluster === "closed") moveToTab(`${kind}:`);
  });
}

async function followSignOut() {
  if (read(SIGNED_IN, false)) return;
  if (!me()) return forgetTab();
  await forgetAll();
  releasePage();
  location.reload();
}

/** A frozen tab wakes up before it hears of a sign-out. By then, the browser may even belong to the next user. */
function ownsBrowser() {
  const owner = read(SIGNED_IN, /** @type {string | boolean} */ (false));
  return !wasSignedIn || !me() || owner === true || owner === me();
}

guardWrites((name) => name === SIGNED_IN || ownsBrowser());
link.onUnauthorized = restart;
onOtherTab((name) => name === SIGNED_IN && followSignOut());
// Back can bring a page out of the browser's memory, where it has heard no event.
addEventListener("pageshow", ({ persisted }) => {
  if (!persisted) return;
  if (isReadOnly()) location.reload();
  else if (wasSignedIn) followSignOut();
});

/** @typedef {{ user: string, extras?: { username?: unknown } | null }} Signed */

/** A webhook or a bridge posts under a name of its own, also if it uses a person's account. @param {Signed} message */
export const hasSenderName = ({ extras }) => typeof extras?.username === "string";

/** Whether the user has written a message, so that it is never new for them. @param {Signed | null | undefined} message */
export const isOwnWriting = (message) => message?.user === me() && !hasSenderName(message);
