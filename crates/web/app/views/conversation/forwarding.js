// Posts a forward. The gateway first copies the files. Nothing is posted if a copy fails, or if the dialog closes meanwhile.
//
// The cluster refuses the post if the source no longer has the text that the user saw.
// It does not check the source's files, or whether it still grows, so the web app reads it first.

import { ApiError, ask, exactChannelApi } from "../../api/client.js";
import { newKey, retryKey } from "../../api/retry.js";
import { t } from "../../lib/language.js";
import { join, openConversation } from "../../store/joined.js";
import { isGrowing } from "../../store/streams.js";
import { addMessage } from "../../store/timelines.js";
import { resolveNamesNow, warnOfUnknown } from "../../store/typed-names.js";
import { warnOfUnnotified } from "../../store/unreached.js";
import { escape } from "../../text/escape.js";
import { copyFiles } from "../files/copies.js";
import { NO_COMMENT } from "../text/stock.js";
/** @import { Message } from "../../store/messages.js" */
/** @import { Copies } from "../files/copies.js" */

/** A person has no `key` until there is a conversation. @typedef {{ id: string, title: string, key?: string, handle?: string }} Target */

/**
 * The state of one dialog's tries. `keys` are by request, so that a second press after a lost response doubles nothing.
 * `onChange` shows a newer state of the source.
 * @typedef {{ keys: Map<string, string>, copies: Copies, signal: AbortSignal,
 *   onFile: (number: number) => void, onChange: (source: Message) => void }} Tries
 */

/** The store may have missed an edit, so this asks the server. @param {Message} shown @param {Tries} tries */
async function requireUnchanged(shown, { signal, onChange }) {
  const response = await ask("GET", `/v1/messages/${encodeURIComponent(shown.id)}`, { signal }).catch(() => null);
  signal.throwIfAborted();

  const source = /** @type {Message | undefined} */ (response?.body.message);
  if (!source) throw new ApiError(response);
  if (source.deleted_at) throw new Error(t("The message was deleted."));
  if (isGrowing(source)) throw new Error(t("The message is still being written. Forward it when it is complete."));

  const hasFiles = (shown.files ?? []).every(({ id }) => source.files?.some((file) => file.id === id));
  if (hasFiles && source.text === shown.text) return;

  onChange(source);
  throw new Error(t("The message has changed. Read it again before you forward it."));
}

/** A change of the source explains a failed copy best. @param {Message} message @param {string} channel @param {Tries} tries */
async function copiesOf(message, channel, tries) {
  if (!message.files?.length) return undefined;

  try {
    return await copyFiles(message.files, channel, tries).finally(() => tries.onFile(0));
  } catch (error) {
    await requireUnchanged(message, tries);
    throw error;
  }
}

/**
 * The outbox would mark the target as read, so this posts by itself. It throws after a failure.
 * @param {Message} message @param {Target} target @param {string} comment @param {Tries} tries
 */
export async function postForward(message, target, comment, tries) {
  const { keys, copies } = tries;
  const { text, unknown } = await resolveNamesNow(escape(comment.trim()));
  const channel = target.key ?? await openConversation([target.handle ?? ""]);
  const files = await copiesOf(message, channel, tries);
  await requireUnchanged(message, tries);

  const identity = `${channel} ${files} ${text}`;
  const key = keys.get(identity) ?? newKey();
  keys.set(identity, key);

  const body = { text: text || NO_COMMENT, forward: message.id, forward_text: message.text, files };
  const response = await ask("POST", `${exactChannelApi(channel)}/messages`, { key, body }).catch(() => null);
  keys.set(identity, retryKey(key, response));
  // Copies without a message expire.
  if (response?.body.code === "file_not_found") copies.clear();
  if (response?.body.code === "source_changed") await requireUnchanged(message, tries);
  if (!response?.body.message) throw new ApiError(response);

  addMessage(response.body.message, { copies: response.copies, storedAt: Date.now() });
  warnOfUnknown(unknown);
  warnOfUnnotified(channel, response.body.message.text, { posted: response.body.message });
  join(channel).catch(() => {});
}
