// Stores the user's changes of the sidebar. They show at once, and are applied again if another device was quicker.

import { reasonOf, request } from "../api/client.js";
import { backOff, isTransient } from "../api/retry.js";
import { coalesced } from "./batch.js";
import { isJoined } from "./joined.js";
import { patched } from "./layout.js";
import { notify } from "./notice.js";
import { folded } from "./preferences.js";
import { layoutWith, loadSections, stored, unsaved } from "./sidebar.js";
/** @import { Change, Section } from "./sidebar.js" */

const CONVERSATIONS_MAX = 2_000;

/** A conversation that the user has left keeps its place for a return, while there is room. @param {Section[]} sections */
const fitted = (sections) =>
  sections.flatMap(({ channels }) => channels).length > CONVERSATIONS_MAX
    ? sections.map((one) => ({ ...one, channels: one.channels.filter(isJoined) }))
    : sections;

/** Throws the `ApiError` of a lasting refusal. @param {Change[]} changes */
async function write(changes) {
  for (let failures = 1;; failures += 1) {
    try {
      await request("PUT", "/v1/me/sidebar", {
        sections: fitted(layoutWith(changes)),
        revision: stored.peek()?.revision,
      });
      return await loadSections();
    } catch (thrown) {
      const error = Object(thrown);
      const isOutdated = error.code === "changed_meanwhile";
      if (!isOutdated && !isTransient(error)) throw error;
      if (!isOutdated || failures > 1) await backOff(failures);
      await loadSections();
    }
  }
}

const save = coalesced(async () => {
  const changes = unsaved.peek();
  if (changes.length) await write(changes).catch((error) => notify(reasonOf(error)));
  unsaved.value = unsaved.peek().slice(changes.length);
});

/** @param {Change[]} changes */
export function arrange(...changes) {
  unsaved.value = [...unsaved.peek(), ...changes];
  save();
}

/** @param {string} id @param {boolean} isFolded */
export function setFolded(id, isFolded) {
  if (stored.peek()) return arrange(patched(id, { folded: isFolded }));
  folded.value = [...folded.value.filter((other) => other !== id), ...isFolded ? [id] : []];
}
