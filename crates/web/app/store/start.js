// Brings the store to life: from the snapshot at once, and then from the server.

import { link } from "../api/client.js";
import { endPauses } from "../api/retry.js";
import { Socket } from "../api/socket.js";
import { guarded } from "../lib/dom.js";
import { isCut } from "../lib/network.js";
import { hearStatus } from "./agents.js";
import { APP_SIGNALS, doubtApps } from "./apps.js";
import { refreshChannel } from "./channels.js";
import { connection, isPageOld, loadCluster, needsCluster, socket, watchHealth } from "./connection.js";
import { hearEvent, hearReset, loadOwn, onEvent } from "./events.js";
import { loadInbox, summary } from "./inbox.js";
import { isJoined, isJoinedKnown, joined, loadJoined } from "./joined.js";
import { named } from "./named.js";
import { resumeOutbox } from "./outbox.js";
import { followPeople, learnPerson, refollowPeople } from "./people.js";
import { openChannel } from "./router.js";
import {
  confirmed,
  firstTry,
  isShared,
  isWaiting,
  loadSession,
  me,
  restart,
  session,
  sessionPosition,
} from "./session.js";
import { syncDrafts } from "./shared-drafts.js";
import { CLIENT, hearPresent, hearSignal, reportSoon, startSignals } from "./signals.js";
import { followAccess, restoreSnapshot, saveSnapshot } from "./snapshot.js";
import { resetTimelines } from "./timelines.js";
import { startPositions } from "./unread.js";

const SAVE_EVERY_MS = 10_000;
const SPREAD_MS = 3_000;
/** The web app goes on without a session after this silence, and without a socket after `GATE_MS`. */
const SILENCE_MS = 3_000;
const GATE_MS = 1_000;
/** @type {typeof APP_SIGNALS} */
const SIGNALS = { ...APP_SIGNALS, agent_status: hearStatus, present: hearPresent };

/** @type {(value?: unknown) => void} */
let openGate = () => {};

export function connectNow() {
  socket.peek()?.connectNow();
  endPauses();
}

/** Signals have no position, so a new line does not bring those that were missed. @param {boolean} isStart */
function catchUp(isStart) {
  if (needsCluster(isStart)) loadCluster();
  reportSoon();
  doubtApps();
}

/** @param {string} version */
function connect(version) {
  let [greetings, followed] = [0, named.peek()];
  // Without a primary, the session has no position, and only assumes that the user has an account.
  const canFilter = isShared() && (sessionPosition() || summary.peek());
  const line = new Socket({
    event: hearEvent,
    signal: (update) => (SIGNALS[update.type] ?? hearSignal)(update),
    reset: () => [loadSession(), hearReset()],
    gap: (key) => isJoined(key) || resetTimelines(key),
    settingRefused: refollowPeople,
    signedOut: () => link.onUnauthorized(),
    status(status) {
      isCut.value = status.state === "offline";
      if (JSON.stringify(status) !== JSON.stringify(connection.peek())) connection.value = status;
    },
    hello({ page, user }) {
      // Another tab has signed in as somebody else.
      if (user && user !== me()) return restart();
      followPeople();
      openGate();
      // The session was read while the cluster had no primary.
      if (isShared() && !sessionPosition()) loadSession();
      isPageOld.value = Boolean(page) && page !== version;
      // After the death of a gateway, thousands of pages come back at once.
      if (greetings) setTimeout(() => catchUp(false), (1 + Math.random() * 2) * SPREAD_MS);
      else catchUp(true);
      if (greetings++ && !summary.peek()) loadInbox();
    },
  }, { client: CLIENT, position: sessionPosition(), channels: canFilter ? followed : null });
  socket.value = line;
  // The web app has heard nothing of these channels meanwhile.
  const refreshNamed = () => {
    if (!isJoinedKnown.peek()) return;
    for (const key of named.peek()) if (!followed.includes(key) && !joined.peek().has(key)) refreshChannel(key);
    followed = named.peek();
  };
  named.subscribe(() => {
    line.follow(named.peek());
    refreshNamed();
  });
  isJoinedKnown.subscribe(refreshNamed);
  const useMachines = () => session.peek()?.machine_names && import("./machines.js").then(({ start }) => start(line));
  // After a reload, only the snapshot may know of the names, because the team's address is silent.
  if (!useMachines()) confirmed.then(() => void useMachines());
  link.carrier = (method, path, options) => line.carry(method, path, options);
}

function keepSnapshots() {
  followAccess();
  setInterval(() => document.hidden || saveSnapshot(), SAVE_EVERY_MS);
  addEventListener("pagehide", saveSnapshot);
  // A phone ends a hidden tab without a word.
  document.addEventListener("visibilitychange", () => document.hidden && saveSnapshot());
  onEvent(({ type }) => type === "message_deleted" && document.hidden && setTimeout(saveSnapshot, SAVE_EVERY_MS));
}

/** @param {string} version the version of the web app's files */
export function startStore(version) {
  let isStarted = false;
  // The events begin at the session's position, so no read may be older. The first reads also wait for the socket,
  // which saves each of them a connection.
  const silent = new Promise((resolve) => setTimeout(() => isWaiting.peek() || resolve(null), SILENCE_MS));
  const tried = Promise.race([firstTry, silent]);
  link.gate = new Promise((resolve) => openGate = resolve).then(() => void (link.gate = null));
  tried.then(() => isShared() && sessionPosition() ? setTimeout(openGate, GATE_MS) : openGate());

  session.subscribe(() => {
    const { user, display_name, picture } = session.peek() ?? {};
    if (!user || isStarted) return;
    isStarted = true;
    learnPerson({ handle: user, display_name, picture });
    tried.then(() => connect(version));
    startPositions(loadJoined);
    loadOwn();
    resumeOutbox();
    keepSnapshots();
    startSignals(openChannel);
    watchHealth();
  });
  confirmed.then(() => isShared() && syncDrafts());
  guarded(restoreSnapshot);
  loadSession();
}
