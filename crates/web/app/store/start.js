// Brings the store to life: from the snapshot at once, and then from the server.

import { endPauses, link } from "../api/client.js";
import { Socket } from "../api/socket.js";
import { guarded } from "../lib/dom.js";
import { hearStatus } from "./agents.js";
import { APP_SIGNALS, refreshApps } from "./apps.js";
import { refreshChannel } from "./channels.js";
import { connection, isPageOld, keepCluster, loadCluster } from "./connection.js";
import { hearEvent, hearReset, onEvent } from "./events.js";
import { loadGroups, loadGroupsSoon } from "./groups.js";
import { loadInbox, summary } from "./inbox.js";
import { isJoined, joined, reloadJoined } from "./joined.js";
import { named } from "./named.js";
import { resumeOutbox } from "./outbox.js";
import { learnPerson } from "./people.js";
import { openChannel } from "./router.js";
import { confirmed, firstTry, isShared, loadSession, me, restart, session, sessionPosition } from "./session.js";
import { CLIENT, hearSignal, reportSoon, startSignals } from "./signals.js";
import { restoreSnapshot, saveSnapshot } from "./snapshot.js";
import { resetTimelines } from "./timelines.js";
import { loadPositions } from "./unread.js";

const SAVE_EVERY_MS = 10_000;
const SPREAD_MS = 3_000;
const GATE_MS = 1_000;

/** @type {Socket | undefined} */
let socket;
/** @type {(value?: unknown) => void} */
let openGate = () => {};

export function connectNow() {
  socket?.connectNow();
  endPauses();
}

/** @param {string} version */
function connect(version) {
  let [greetings, followed] = [0, named.peek()];
  // A cluster whose upgrade is not finished gives the session no position, and would refuse the channels.
  const canFilter = isShared() && (sessionPosition() || summary.peek());
  const line = socket = new Socket({
    event: hearEvent,
    signal: (news) => (news.type === "agent_status" ? hearStatus : APP_SIGNALS[news.type] ?? hearSignal)(news),
    reset: () => [loadSession(), loadGroupsSoon(), hearReset()],
    gap: (key) => isJoined(key) || resetTimelines(key),
    signedOut: () => link.onUnauthorized(),
    status(status) {
      if (JSON.stringify(status) !== JSON.stringify(connection.peek())) connection.value = status;
    },
    hello({ page, user }) {
      // Another tab has signed in as somebody else.
      if (user && user !== me()) return restart();
      openGate();
      // The session was read while the cluster had no primary.
      if (isShared() && !sessionPosition()) loadSession();
      isPageOld.value = Boolean(page) && page !== version;
      // After the death of a gateway, thousands of pages come back at once.
      setTimeout(
        () => [loadCluster(), reportSoon(), refreshApps()],
        greetings ? (1 + Math.random() * 2) * SPREAD_MS : 0,
      );
      if (greetings++ && !summary.peek()) loadInbox();
    },
  }, { client: CLIENT, position: sessionPosition(), channels: canFilter ? followed : null });
  named.subscribe(() => {
    line.follow(named.peek());
    // The page has heard nothing of these channels meanwhile.
    for (const key of named.peek()) if (!followed.includes(key) && !joined.peek().has(key)) refreshChannel(key);
    followed = named.peek();
  });
  const useMachines = () => session.peek()?.machine_names && import("./machines.js").then(({ start }) => start(line));
  // After a reload, only the snapshot may know of the names, because the team's address is silent.
  if (!useMachines()) confirmed.then(() => void useMachines());
  link.carrier = (method, path, options) => line.carry(method, path, options);
}

function keepSnapshots() {
  setInterval(() => document.hidden || saveSnapshot(), SAVE_EVERY_MS);
  addEventListener("pagehide", saveSnapshot);
  // A phone ends a hidden page without a word.
  document.addEventListener("visibilitychange", () => document.hidden && saveSnapshot());
  onEvent(({ type }) => type === "message_deleted" && document.hidden && setTimeout(saveSnapshot, SAVE_EVERY_MS));
}

/** @param {string} version the version of the page's files */
export function startStore(version) {
  let isStarted = false;
  // The events begin at the session's position, so no read may be older. The first reads also wait for the socket,
  // which saves each of them a connection.
  const late = new Promise((resolve) => setTimeout(resolve, GATE_MS));
  const tried = Promise.race([firstTry, late]);
  link.gate = Promise.race([new Promise((resolve) => openGate = resolve), late]).then(() => void (link.gate = null));
  tried.then(() => isShared() && sessionPosition() || openGate());
  session.subscribe(() => {
    const { user, display_name, picture } = session.peek() ?? {};
    if (!user || isStarted) return;
    isStarted = true;
    learnPerson({ handle: user, display_name, picture });
    tried.then(() => connect(version));
    loadInbox();
    loadPositions();
    loadGroups();
    reloadJoined();
    resumeOutbox();
    keepSnapshots();
    startSignals(openChannel);
    keepCluster();
  });
  guarded(restoreSnapshot);
  loadSession();
}
