// The team's apps, and their messages that only this user sees. The list of apps loads at its first use.

import { ApiError, ask } from "../api/client.js";
import { isTransient } from "../api/retry.js";
import { t } from "../lib/language.js";
import { signal } from "../lib/signal.js";
import { session } from "./session.js";
import { CLIENT } from "./signals.js";
/** @import { AppOffer, AppShortcut } from "../api/types.js" */
/** @import { Place } from "./drafts.js" */

/** @typedef {Place & { id: string, user: string, text: string, extras?: any, seal: string, posted_at: string }} Ephemeral */

const EPHEMERALS_MAX = 100;
const INPUTS = ["pointermove", "click", "keydown"];

/** Null until it is loaded. */
export const apps = signal(/** @type {AppOffer[] | null} */ (null));
const ephemerals = signal(/** @type {Ephemeral[]} */ ([]));
/** The last one that arrived or changed. */
export const lastEphemeral = signal(/** @type {Ephemeral | null} */ (null));
/** The last update of a modal. The shell passes each one on. */
export const viewUpdate = signal(/** @type {any} */ (null));

/** @type {Promise<boolean> | null} */
let loading = null;
let isUsed = false;

async function read() {
  const response = await ask("GET", "/v1/commands").catch(() => null);
  loading = null;
  if (!response || isTransient(response)) return false;
  const next = response.body.apps ?? [];
  if (JSON.stringify(next) !== JSON.stringify(apps.peek())) apps.value = next;
  return true;
}

/** Tells whether the server has responded. */
export function loadApps() {
  isUsed = true;
  return loading ??= read();
}

/** A running read may be older than the change. */
const refreshApps = () => void (isUsed && Promise.resolve(loading).then(loadApps));

/** A change may have been missed. The list is read at the user's next input, so a reconnection costs nothing. */
export function doubtApps() {
  if (isUsed && !apps.peek()) refreshApps();
  else if (isUsed) { for (const type of INPUTS) addEventListener(type, endDoubt, true); }
}

function endDoubt() {
  for (const type of INPUTS) removeEventListener(type, endDoubt, true);
  refreshApps();
}

/** @param {string} type "global" or "message" */
export const shortcutsOf = (type) =>
  (apps.value ?? []).flatMap((app) => app.shortcuts.filter((one) => one.type === type).map((one) => ({ ...one, app })));

export const allCommands = () => (apps.value ?? []).flatMap((app) => app.commands.map((one) => ({ ...one, app })));

/**
 * Waits for the app's response, or throws. It never retries, because the app may have acted.
 * @param {string} type @param {object} fields @returns {Promise<import("../api/types.js").InteractionResult>}
 */
export async function interact(type, fields) {
  // The server's 401 would reload the page.
  if (!session.peek()?.account) throw new Error(t("Apps work only for people with an account. Ask for an invitation."));
  const response = await ask("POST", "/v1/interactions", { body: { client: CLIENT, type, ...fields } }).catch(() =>
    null
  );
  if (response?.status !== 200) throw new ApiError(response);
  return response.body;
}

/** @param {AppShortcut & { app: AppOffer }} shortcut @param {string} [message] */
export const runShortcut = ({ app, callback_id }, message) =>
  interact("shortcut", { app: app.name, callback_id, message });

/** @param {Place} place */
export const ephemeralsIn = ({ channel, thread }) =>
  ephemerals.value.filter((one) => one.channel === channel && (one.thread ?? "") === (thread ?? ""));

/** @param {{ id: string }} ephemeral */
export function dropEphemeral({ id }) {
  ephemerals.value = ephemerals.peek().filter((one) => one.id !== id);
}

/** Its id is a time in seconds, like the id of a message. @param {Ephemeral} update */
function hearEphemeral(update) {
  const added = { ...update, posted_at: new Date(Number(update.id) * 1000).toISOString() };
  ephemerals.value = [...ephemerals.peek().filter((one) => one.id !== update.id), added].slice(-EPHEMERALS_MAX);
  lastEphemeral.value = added;
}

/** @type {Record<string, ((update: any) => void) | undefined>} */
export const APP_SIGNALS = {
  ephemeral: hearEphemeral,
  ephemeral_deleted: dropEphemeral,
  view: (update) => viewUpdate.value = update,
  apps_changed: refreshApps,
};

/** @param {string} name with its slash, in lower case */
export const isOfApp = (name) => allCommands().some(({ command }) => command === name);
