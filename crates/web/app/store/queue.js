// The one queue for small actions, such as a reaction, a star or "Done". Each shows at once, and waits for the server.
//
// 1. An action is stored under its account before its first request, and keeps its idempotency key across reloads.
// 2. The actions go out one after the other. A later one replaces a waiting one with the same subject.
// 3. An action names ids. So it covers nothing that has arrived while it waited.
// 4. A refused or expired action is taken back, and a notice names it.
//
// Messages have the outbox. An action on an alert never waits: a late one would silence an alert that rings again.

import { ApiError } from "../api/client.js";
import { backOff, KEY_AGE_MAX_MS, newKey, retryKey, staysQueued } from "../api/retry.js";
import { t } from "../lib/language.js";
import { isCut } from "../lib/network.js";
import { holdPage } from "../lib/reload.js";
import { effect, Table, untracked } from "../lib/signal.js";
import { askToPersist, names, read, write } from "./keep.js";
import { notify } from "./notice.js";
import { confirmed, me } from "./session.js";
/** @import { ApiResponse } from "../api/client.js" */

/** Release 5 kept one list for each of these kinds, under the plural of its name. */
const OLD_KINDS = ["reaction", "vote", "deletion"];

/**
 * @template Fields
 * @typedef {object} Kind
 * @property {(fields: Fields) => string} [subject] Without it, no action replaces another.
 * @property {(fields: Fields, key: string) => Promise<ApiResponse>} send makes one attempt with this idempotency key
 * @property {(fields: Fields, ended: Promise<unknown>) => unknown} show shows the guess until `ended`
 * @property {(fields: Fields, isStored: boolean) => unknown} settle reads the server's state, before the guess ends
 * @property {(fields: Fields, reason: string) => string} failure the notice
 */
/** As the browser stores it. @typedef {{ kind: string, fields: any, key: string, at: number }} Action */
/** @typedef {{ action: Action, kind: Kind<any>, name: string, key: string, isKept: boolean, end: (body?: any) => void }} Entry */

/** @type {Table<Kind<any>>} */
const kinds = new Table();
/** The oldest first. @type {Entry[]} */
let line = [];
let isRunning = false;
let lastAt = 0;

const prefix = () => `action:${me()}:`;

/** Each action has its own stored value, so two tabs never overwrite each other's. @param {Action} action */
const nameOf = ({ kind, fields, key }) => `${prefix()}${kind}:${kinds.peek(kind)?.subject?.(fields) ?? key}`;

/** @param {string} name */
const storedUnder = (name) => read(name, /** @type {Action | null} */ (null));

/**
 * Gives the function that takes such an action. Its promise has the server's response, or nothing after a failure.
 * Stored actions outlast a release, so the name and the fields of a kind must stay readable.
 * @template Fields
 * @param {string} name @param {Kind<Fields>} kind
 * @returns {(fields: Fields) => Promise<any>}
 */
export function defineAction(name, kind) {
  kinds.set(name, kind);
  return (fields) => {
    lastAt = Math.max(Date.now(), lastAt + 1);
    const action = { kind: name, fields, key: newKey(), at: lastAt };
    // If the storage is full, the replaced action must not stay there.
    write(nameOf(action), undefined);
    return add(action, kind, write(nameOf(action), action));
  };
}

/** @param {Action} action @param {Kind<any>} kind @param {boolean} isKept */
function add(action, kind, isKept) {
  const name = nameOf(action);
  const replaced = line.find((entry) => entry.name === name);
  replaced?.end();

  const ended = new Promise((end) => {
    const entry = { action, kind, name, key: action.key, isKept, end };
    line = [...line.filter((other) => other !== replaced), entry].sort((a, b) => a.action.at - b.action.at);
  });
  if (!isKept) ended.then(holdPage());
  kind.show(action.fields, ended);

  run();
  return ended;
}

/** The next action does not wait for the read. @param {Entry} entry @param {{ body?: unknown, reason?: string }} result */
async function finish(entry, { body, reason }) {
  const { action: { fields, key }, kind, name } = entry;
  if (!line.includes(entry)) return;

  line = line.filter((other) => other !== entry);
  if (storedUnder(name)?.key === key) write(name, undefined);
  if (reason) notify(kind.failure(fields, reason));

  try {
    await kind.settle(fields, body !== undefined);
  } finally {
    entry.end(body);
  }
}

/** Tries an action once. It stays in the line if another try may succeed. @param {Entry} entry @returns {Promise<ApiResponse | null | void>} */
async function send(entry) {
  const { action, kind, name, key, isKept } = entry;
  // Another tab has sent or replaced it.
  if (isKept && storedUnder(name)?.key !== action.key) return void finish(entry, {});
  // Such an old action could also undo what the user has done elsewhere since.
  if (Date.now() - action.at >= KEY_AGE_MAX_MS) return void finish(entry, { reason: t("It has waited too long.") });

  const response = await kind.send(action.fields, key).catch(() => null);
  entry.key = retryKey(key, response);
  if (response && !staysQueued(response)) {
    finish(entry, response.status < 400 ? { body: response.body } : { reason: new ApiError(response).message });
  }
  return response;
}

async function run() {
  if (isRunning) return;
  isRunning = true;
  await confirmed;

  for (let failures = 0; line.length;) {
    const [entry] = line;
    const response = await send(entry);
    failures = line.includes(entry) ? failures + 1 : 0;
    if (!failures) continue;

    askToPersist();
    await backOff(failures, response || null);
  }
  isRunning = false;
}

/** @param {string} kind */
function convertOld(kind) {
  const list = `${kind}s:${me()}`;
  const old = read(list, /** @type {{ at: number }[]} */ ([]));
  const areKept = old.map(({ at, ...fields }) => {
    const action = { kind, fields, key: newKey(), at };
    return (storedUnder(nameOf(action))?.at ?? -1) >= at || write(nameOf(action), action);
  });
  if (old.length && areKept.every(Boolean)) write(list, undefined);
}

/** Takes up the actions of an earlier visit, and of a tab that may close. Their keys make a second sender harmless. */
function resume() {
  for (const kind of OLD_KINDS) if (kinds.peek(kind)) convertOld(kind);

  const stored = names().filter((name) => name.startsWith(prefix())).flatMap((name) => storedUnder(name) ?? []);
  for (const action of stored.sort((a, b) => a.at - b.at)) {
    const kind = kinds.peek(action.kind);
    lastAt = Math.max(lastAt, action.at);
    if (kind && !line.some((entry) => entry.action.key === action.key)) add(action, kind, true);
  }
}

effect(() => {
  kinds.keys();
  isCut.value;
  if (me()) untracked(resume);
});

/** The values that waiting actions show. Of two actions with one key, the later one counts. @template Value */
export class Guesses {
  /** @type {Table<{ value: Value }>} */
  #all = new Table();

  /** @param {string} key */
  get(key) {
    return this.#all.get(key)?.value;
  }

  /** @param {string} key */
  forget(key) {
    this.#all.delete(key);
  }

  /** @param {string} key @param {Value} value @param {Promise<unknown>} ended */
  async show(key, value, ended) {
    const guess = { value };
    this.#all.set(key, guess);
    await ended;
    if (this.#all.peek(key) === guess) this.#all.delete(key);
  }
}
