// Lets the gateway copy the files of a forward. Each copy keeps its idempotency key, so a further try doubles nothing.

import { ApiError, ask } from "../../api/client.js";
import { newKey, retryKey } from "../../api/retry.js";
import { t } from "../../lib/language.js";
import { contentPath } from "./describe.js";
/** @import { Attached } from "./describe.js" */

/** By the target and the source. @typedef {Map<string, { key: string, id?: string }>} Copies */

/** The cluster removes an incomplete file after this time. */
const COPY_MS = 30 * 60_000;

/**
 * Gives the ids of the copies. The message of an error is a sentence for the user.
 * @param {Attached[]} files @param {string} channel
 * @param {{ copies: Copies, signal: AbortSignal, onFile: (number: number) => void }} watch
 */
export async function copyFiles(files, channel, { copies, signal, onFile }) {
  /** @type {string[]} */
  const ids = [];
  for (const { id, name } of files) {
    const copy = copies.get(`${channel} ${id}`) ?? { key: newKey() };
    copies.set(`${channel} ${id}`, copy);
    if (copy.id) {
      ids.push(copy.id);
      continue;
    }

    onFile(ids.length + 1);
    const options = { key: copy.key, body: { channel }, signal, timeoutMs: COPY_MS };
    const response = await ask("POST", `${contentPath(id)}/copies`, options).catch(() => null);
    signal.throwIfAborted();
    copy.key = retryKey(copy.key, response);
    if (response?.status !== 201) {
      const reason = new ApiError(response).message;
      throw new Error(t("Nothing was forwarded, because {name} could not be copied. {reason}", { name, reason }));
    }

    copy.id = response.body.file.id;
    ids.push(response.body.file.id);
  }
  return ids;
}
