// Posts a forward. The gateway first copies the files. Nothing is posted if a copy fails, or if the dialog closes meanwhile.
//
// The cluster copies the text that the source has at the post, and a post cannot name the text that it expects.
// So the page reads the source just before, and deletes a copy of an edit that came between the two requests.

import { ApiError, ask, channelApi, newKey, request } from "../../api/client.js";
import { t } from "../../lib/language.js";
import { join, openConversation } from "../../store/joined.js";
import { isGrowing } from "../../store/streams.js";
import { addMessage } from "../../store/timelines.js";
import { resolveNamesNow, tellOfUnknown } from "../../store/typed-names.js";
import { escape } from "../../text/escape.js";
import { copyFiles } from "../files/copies.js";
import { NO_COMMENT } from "../text/stock.js";
/** @import { Message } from "../../store/messages.js" */
/** @import { Copies } from "../files/copies.js" */

/** A person has no `key` until there is a conversation. @typedef {{ id: string, title: string, key?: string, handle?: string }} Target */

/**
 * The state of one dialog's tries. `keys` are by request, so that a second press after a lost answer doubles nothing.
 * `shown` has each state of the source that the user has sent under the key. `onChange` shows a newer one.
 * @typedef {{ keys: Map<string, { key: string, shown: Message[] }>, copies: Copies, signal: AbortSignal,
 *   onFile: (number: number) => void, onChange: (source: Message) => void }} Tries
 */

/** @param {string} id */
const messageApi = (id) => `/v1/messages/${encodeURIComponent(id)}`;

/** The store may have missed an edit, so this asks the server. @param {Message} shown @param {Tries} tries */
async function requireUnchanged(shown, { signal, onChange }) {
  const answer = await ask("GET", messageApi(shown.id), { signal }).catch(() => null);
  signal.throwIfAborted();

  /** @type {Message | undefined} */
  const source = answer?.body.message;
  if (!source) throw new ApiError(answer);
  if (source.deleted_at) throw new Error(t("The message was deleted."));
  if (isGrowing(source)) throw new Error(t("The message is still being written. Forward it when it is complete."));

  const hasFiles = (shown.files ?? []).every(({ id }) => source.files?.some((file) => file.id === id));
  if (hasFiles && source.text === shown.text) return;

  onChange(source);
  throw new Error(t("The message has changed. Read it again before you forward it."));
}

/** The cluster adds an inner copy to its comment as a quote, and may cut the end. @param {string} copy @param {Message} source */
function isCopyOf(copy, { text, forwarded: inner }) {
  if (!inner) return copy === text;
  if (text === NO_COMMENT) return copy === inner.text;
  return `${text}\n> @${inner.user}: ${inner.text.replaceAll("\n", "\n> ")}`.startsWith(copy);
}

/** @param {string} id of a forward with a text that the user has not seen */
async function withdraw(id) {
  try {
    await request("DELETE", messageApi(id));
  } catch {
    throw new Error(
      t("The message changed at the last moment, and its new text was sent. Delete the forward if necessary."),
    );
  }
}

/**
 * The outbox would mark the target as read, so this posts by itself. It throws after a failure.
 * @param {Message} message @param {Target} target @param {string} comment @param {Tries} tries
 */
export async function postForward(message, target, comment, tries) {
  const { id, files: sources } = message;
  const { keys, copies, onFile } = tries;
  const { text, unknown } = await resolveNamesNow(escape(comment.trim()));
  const channel = target.key ?? await openConversation([target.handle ?? ""]);
  const files = sources?.length ? await copyFiles(sources, channel, tries).finally(() => onFile(0)) : undefined;
  await requireUnchanged(message, tries);

  const identity = `${channel} ${files} ${text}`;
  const { key, shown: earlier } = keys.get(identity) ?? { key: newKey(), shown: [] };
  const shown = [...earlier, message];
  keys.set(identity, { key, shown });

  const body = { text: text || NO_COMMENT, forward: id, files };
  const answer = await ask("POST", `${channelApi(channel)}/messages`, { key, body }).catch(() => null);
  if (answer?.body.code === "aborted") keys.delete(identity);
  // Copies without a message expire.
  if (answer?.body.code === "file_not_found") copies.clear();
  if (!answer?.body.message) throw new ApiError(answer);

  const copy = answer.body.message.forwarded;
  if (copy && !shown.some((source) => isCopyOf(copy.text, source))) {
    await withdraw(answer.body.message.id);
    keys.delete(identity);
    copies.clear();
    await requireUnchanged(message, tries).catch(() => {});
    throw new Error(
      t("The message changed at the last moment, so the forward was deleted. Somebody may have seen it."),
    );
  }

  addMessage(answer.body.message, { copies: answer.copies, storedAt: Date.now() });
  tellOfUnknown(unknown);
  join(channel).catch(() => {});
}
