// Creates a reminder or a scheduled message only once, also if the user repeats it after a lost response and a reload.

import { request } from "../api/client.js";
import { isTransient, KEY_AGE_MAX_MS, newKey } from "../api/retry.js";
import { read, write } from "./keep.js";
import { me } from "./session.js";
/** @import { KnownPath } from "../api/routes.js" */

/** @typedef {{ id: string, key: string, at: number }} Creation */

/** Those without a response, while the cluster knows their keys. */
const unanswered = () =>
  read(`creations:${me()}`, /** @type {Creation[]} */ ([])).filter(({ at }) => Date.now() - at < KEY_AGE_MAX_MS);

/** @param {string} id @param {Creation} [creation] none removes it */
function keep(id, creation) {
  const all = [...unanswered().filter((other) => other.id !== id), ...creation ? [creation] : []];
  write(`creations:${me()}`, all.length ? all : undefined);
}

/** Stands for a request, so that the browser keeps none of its text. @param {string} text */
const digestOf = (text) => [...text].reduce((sum, sign) => Math.imul(sum, 31) + Number(sign.codePointAt(0)) | 0, 0);

/**
 * A POST that adds something each time. If the user repeats it for lack of a response, it keeps its key.
 * @template {string} Path
 * @param {KnownPath<"POST", Path>} path @param {unknown} body
 */
export async function create(path, body) {
  const id = String(digestOf(JSON.stringify([path, body])));
  const kept = unanswered().find((one) => one.id === id) ?? { id, key: newKey(), at: Date.now() };
  keep(id, kept);

  const options = { key: kept.key };
  await request("POST", path, body, options).catch((error) => {
    keep(id, isTransient(error) ? { ...kept, key: options.key } : undefined);
    throw error;
  });
  keep(id);
}
