// Keeps the text of drafts the same on all of a person's devices.
//
// 1. Each draft remembers its base: the text and the revision that this device has last agreed on with the cluster.
// 2. A save names that revision, and the cluster refuses it if another device was quicker.
// 3. A line of the base goes if either device has sent, deleted or changed it.
// 4. All other lines stay, first this device's and then the other's, and their common start stands once.
// 5. In doubt, text stays: a first save that arrives after the removal of its draft brings the text back.

/** @import { Base, Draft, Place } from "./drafts.js" */
/** @typedef {Place & { text: string, revision: unknown, saved_at: string }} Stored */
/**
 * `list` gives null if the cluster keeps no drafts. `save` gives "conflict", "refused", or the new revision. It throws
 * without a response.
 * @typedef {object} Ports
 * @property {() => Place[]} places Those with a text or a base.
 * @property {(place: Place) => Draft} get
 * @property {(place: Place, fields: Partial<Draft>) => void} set
 * @property {() => Promise<Stored[] | null>} list
 * @property {(place: Place, text: string, revision: unknown) => Promise<"conflict" | "refused" | { revision: unknown }>} save
 */

const UNANSWERED_MAX = 5;
/** @type {Base} */
const NO_BASE = { text: "", revision: null, unanswered: [] };

/** @param {Place} place */
const keyOf = ({ channel, thread }) => `${channel} ${thread ?? ""}`;

/** @param {Draft} draft */
const textOf = ({ text }) => text.trim() ? text : "";

/** A text without the lines of the base that the other text no longer has. @param {string} text @param {string} base @param {string} other */
function remainder(text, base, other) {
  const lines = text.split("\n");
  const kept = new Set(other.split("\n"));
  for (const line of base ? base.split("\n") : []) {
    if (!kept.has(line) && lines.includes(line)) lines.splice(lines.indexOf(line), 1);
  }
  return lines.join("\n").replace(/^\n+/, "");
}

/** Rules 3 and 4. @param {string} base @param {string} mine @param {string} theirs */
export function merged(base, mine, theirs) {
  if (mine === base || mine === theirs) return theirs;
  if (theirs === base) return mine;
  const [own, other] = [remainder(mine, base, theirs), remainder(theirs, base, mine)];
  if (other.startsWith(own)) return other;
  if (own.startsWith(other)) return own;
  const [first, second] = [own.split("\n"), other.split("\n")];
  return [...first, ...second.slice(second.findIndex((line, at) => line !== first[at]))].join("\n");
}

export class DraftSync {
  /** The places to save. Another tab saves what is typed there. @type {Map<string, Place>} */
  #due = new Map();
  #isStale = true;
  #ports;

  /** @param {Ports} ports */
  constructor(ports) {
    this.#ports = ports;
  }

  /** @param {Place} place */
  noteChange(place) {
    this.#due.set(keyOf(place), place);
  }

  /** The cluster's drafts may have changed. */
  noteEvent() {
    this.#isStale = true;
  }

  /** Reads if that is needed, and with `saves` stores the changes. Runs must not overlap. It throws without a response. @param {boolean} saves */
  async run(saves) {
    while (this.#isStale || (saves && this.#due.size)) {
      if (this.#isStale) {
        if (!await this.#read()) return;
      } else await this.#save([...this.#due.values()][0]);
    }
  }

  get hasChanges() {
    return this.#due.size > 0;
  }

  async #read() {
    const { places, get, list } = this.#ports;
    const revisions = () => new Map(places().map((place) => [keyOf(place), get(place).base?.revision]));
    const before = revisions();
    this.#isStale = false;
    const stored = await list();
    if (!stored) return !(this.#isStale = true);
    const now = revisions();
    const byKey = new Map(stored.map((one) => [keyOf(one), one]));
    for (const { channel, thread } of [...stored, ...places().filter((place) => !byKey.has(keyOf(place)))]) {
      const key = keyOf({ channel, thread });
      // Another tab has saved meanwhile, so the response may be the older one.
      if ((before.get(key) ?? null) !== (now.get(key) ?? null)) this.#isStale = true;
      else this.#learn({ channel, thread: thread ?? undefined }, byKey.get(key));
    }
    return true;
  }

  /** @param {Place} place @param {Stored | undefined} stored */
  #learn(place, stored) {
    const { text: theirs = "", revision = null, saved_at = "" } = stored ?? {};
    const draft = this.#ports.get(place);
    const base = draft.base ?? NO_BASE;
    if (revision === base.revision) return;
    const mine = textOf(draft);
    const isOwn = base.unanswered.includes(theirs);
    const text = isOwn ? mine : merged(base.text, mine, theirs);
    const changed = text === mine ? {} : { text, savedAt: Date.parse(saved_at) || Date.now() };
    this.#ports.set(place, { ...changed, base: stored && { text: theirs, revision, unanswered: [] } });
    if (text !== theirs) this.noteChange(place);
  }

  /** @param {Place} place */
  async #save(place) {
    const { get, set, save } = this.#ports;
    const text = textOf(get(place));
    const base = get(place).base ?? NO_BASE;
    this.#due.delete(keyOf(place));
    if (text === base.text && !base.unanswered.length) return;
    // The save may take effect without a response. Its text must not count as another device's then.
    set(place, { base: { ...base, unanswered: [...new Set([...base.unanswered, text])].slice(-UNANSWERED_MAX) } });
    const response = await save(place, text, base.revision).catch((error) => {
      this.noteChange(place);
      throw error;
    });
    if (response === "conflict") {
      this.noteChange(place);
      this.noteEvent();
    }
    if (typeof response === "object") set(place, { base: text ? { text, ...response, unanswered: [] } : undefined });
    else set(place, { base: base === NO_BASE || (response === "refused" && !text) ? undefined : base });
  }
}
