// Brings the store to life: from the snapshot at once, and then from the server.

import { endPauses, link } from "../api/client.js";
import { Socket } from "../api/socket.js";
import { guarded } from "../lib/dom.js";
import { connection, isPageOld, loadCluster } from "./connection.js";
import { hearEvent, hearReset, onEvent } from "./events.js";
import { loadInbox } from "./inbox.js";
import { reloadJoined } from "./joined.js";
import { resumeOutbox } from "./outbox.js";
import { learnPerson } from "./people.js";
import { openChannel } from "./router.js";
import { loadSession, me, restart, session } from "./session.js";
import { CLIENT, hearSignal, reportSoon, startSignals } from "./signals.js";
import { restoreSnapshot, saveSnapshot } from "./snapshot.js";
import { loadPositions } from "./unread.js";

const SAVE_EVERY_MS = 10_000;
const CLUSTER_EVERY_MS = 30_000;

/** @type {Socket | undefined} */
let socket;

export function connectNow() {
  socket?.connectNow();
  endPauses();
}

/** @param {string} version */
function connect(version) {
  const line = socket = new Socket({
    event: hearEvent,
    signal: hearSignal,
    reset: hearReset,
    signedOut: () => link.onUnauthorized(),
    status(status) {
      if (JSON.stringify(status) !== JSON.stringify(connection.peek())) connection.value = status;
    },
    hello({ page, user }) {
      // Another tab has signed in as somebody else.
      if (user && user !== me()) return restart();
      isPageOld.value = Boolean(page) && page !== version;
      loadCluster();
      loadInbox();
      reportSoon();
    },
  }, CLIENT);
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
  session.subscribe(() => {
    const { user, display_name, picture } = session.peek() ?? {};
    if (!user || socket) return;
    learnPerson({ handle: user, display_name, picture });
    connect(version);
    loadPositions();
    reloadJoined();
    resumeOutbox();
    keepSnapshots();
    startSignals(openChannel);
    setInterval(() => document.hidden || connection.peek().state !== "live" || loadCluster(), CLUSTER_EVERY_MS);
  });
  guarded(restoreSnapshot);
  loadSession();
}
