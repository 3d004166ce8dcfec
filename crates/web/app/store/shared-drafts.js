// Connects the drafts of this browser with the cluster's. Only a cluster with accounts keeps drafts.

import { ApiError, ask, channelApi } from "../api/client.js";
import { isTransient, newKey } from "../api/retry.js";
import { coalesced } from "./batch.js";
import { readList } from "./changes.js";
import { connection } from "./connection.js";
import { DraftSync } from "./draft-sync.js";
import { draft, keptPlaces, lastTyped, storeDraft } from "./drafts.js";
import { keepLoaded } from "./events.js";
/** @import { Ports, Stored } from "./draft-sync.js" */

/** Each save is a replicated write, so it waits for a pause. */
const SAVE_AFTER_MS = 2_000;
const RETRY_AFTER_MS = 10_000;

async function list() {
  /** @type {Stored[]} */
  const all = [];
  for (let cursor = "";;) {
    const page = await readList("drafts", cursor);
    if (!page?.drafts) return null;
    all.push(...page.drafts);
    if (!(cursor = page.has_more && page.next)) return all;
  }
}

/** @type {Ports["save"]} */
async function save({ channel, thread }, text, revision) {
  const body = { text, thread: thread ?? undefined, revision };
  const response = await ask("PUT", `${channelApi(channel)}/draft`, { key: newKey(), body });
  if (response.status < 300) return { revision: response.body.revision ?? null };
  if (response.body.code === "changed_meanwhile") return "conflict";
  if (isTransient(response)) throw new ApiError(response);
  // The draft stays on this device.
  return "refused";
}

const sync = new DraftSync({ places: keptPlaces, get: draft, set: storeDraft, list, save });
/** Set while the user types. @type {number | undefined} */
let timer;

const run = coalesced(() => sync.run(timer === undefined).catch(() => saveAfter(RETRY_AFTER_MS)));

function saveNow() {
  clearTimeout(timer);
  timer = undefined;
  if (sync.hasChanges) run();
}

/** @param {number} ms */
function saveAfter(ms) {
  clearTimeout(timer);
  timer = setTimeout(saveNow, ms);
}

export function syncDrafts() {
  keptPlaces().forEach((place) => sync.noteChange(place));
  keepLoaded(["drafts_changed"], () => {
    sync.noteEvent();
    run();
  });

  lastTyped.subscribe(() => {
    const place = lastTyped.peek();
    sync.noteChange(place);
    // Another device must not go on offering a text that was sent.
    saveAfter(draft(place).text ? SAVE_AFTER_MS : 0);
  });

  // A save that has failed without a network would otherwise wait for its retry.
  connection.subscribe(() => connection.peek().state === "live" && saveNow());
  for (const type of ["online", "blur", "pagehide", "visibilitychange"]) addEventListener(type, saveNow);
}
