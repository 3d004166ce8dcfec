// The user's changes of stored messages. Most show at once, and are taken back if the server refuses them.

import { reasonOf, request, withQuery } from "../api/client.js";
import { t } from "../lib/language.js";
import { reread, withOptimisticUpdate } from "./messages.js";
import { notify } from "./notice.js";
import { confirmed, isAdmin, me, session } from "./session.js";
import { isGrowing } from "./streams.js";
import { keptDeletions, keptReactions } from "./unanswered.js";
/** @import { Guess, Message } from "./messages.js" */

/** With their pauses, these attempts outlast the election of a primary. */
const ATTEMPTS = 6;

/** The last change of each message. The next one waits for it, so that the order stays. @type {Map<string, Promise<unknown>>} */
const last = new Map();

/**
 * @param {string} id @param {Guess} guess @param {string} method @param {string} path @param {unknown} [body]
 * @returns {Promise<{ message: Message }>}
 */
function change(id, guess, method, path, body, attempts = ATTEMPTS) {
  const done = (last.get(id) ?? Promise.resolve()).then(() =>
    request(method, `/v1/messages/${id}${path}`, body, attempts)
  );
  /** @type {Promise<unknown>} */
  const ended = done.catch(() => {}).then(() => last.get(id) === ended && last.delete(id));
  last.set(id, ended);
  return withOptimisticUpdate(id, guess, async () => {
    // The cluster decides: a request without an answer may have taken effect, and an answer may be older than an event.
    const answer = await done.catch((error) => {
      reread(id);
      throw error;
    });
    await reread(id);
    return answer;
  });
}

/** @param {unknown} error */
const report = (error) => notify(reasonOf(error));

/** @param {Message} message */
const canChange = (message) => Boolean(session.value?.edits) && !message.deleted_at && !message.isDeleting;

/** @param {Message} message */
export const canEdit = (message) =>
  canChange(message) && message.user === me() && !isGrowing(message) && !message.poll?.voters && !message.alert;

/** @param {Message} message */
export const canDelete = (message) =>
  canChange(message) && (message.user === me() || isAdmin()) && (!message.alert || message.alert.state === "resolved");

/** @param {Message} message @param {boolean} isOn */
export async function star({ id }, isOn) {
  /** @type {Guess} */
  const guess = (message) => {
    const others = message.starred_by.filter((handle) => handle !== me());
    return { ...message, starred_by: isOn ? [...others, me()].sort() : others };
  };
  await change(id, guess, isOn ? "PUT" : "DELETE", "/star").catch(report);
}

/** @param {Message} message @param {string} name */
const reactionOf = ({ reactions }, name) => reactions?.find((reaction) => reaction.name === name);

confirmed.then(() => {
  keptReactions.expire();
  for (const one of keptReactions.all()) react(one, one.name, one.isOn, one.at);

  if (keptDeletions.expire()) tellUndeleted();
  for (const one of keptDeletions.all()) deleteMessage(one, one.at);
});

/** It waits for the server, also across a reload. @param {{ id: string }} message @param {string} name @param {boolean} isOn */
export function react({ id }, name, isOn, at = Date.now()) {
  const reaction = { id, name, isOn, at };
  keptReactions.add(reaction);
  /** @type {Guess} */
  const guess = (message) => {
    const old = reactionOf(message, name) ?? { name, count: 0, users: [] };
    if (old.users.includes(me()) === isOn) return message;
    const users = isOn ? [...old.users, me()] : old.users.filter((handle) => handle !== me());
    const all = old.count ? message.reactions : [...message.reactions, old];
    const next = all.map((one) => (one === old ? { name, users, count: old.count + (isOn ? 1 : -1) } : one));
    return { ...message, reactions: next.filter(({ count }) => count) };
  };
  return change(id, guess, isOn ? "PUT" : "DELETE", withQuery("/reactions", { name }), undefined, Infinity)
    .catch((error) => {
      const values = { name, reason: reasonOf(error) };
      notify(
        isOn
          ? t("Your reaction :{name}: was not added. {reason}", values)
          : t("Your reaction :{name}: was not removed. {reason}", values),
      );
    })
    .finally(() => keptReactions.remove(reaction));
}

/** A reaction of many people does not name all. If adding it changes nothing, the user had given it. @param {Message} message @param {string} name */
export async function toggleReaction(message, name) {
  const old = reactionOf(message, name);
  const isOn = !old?.users.includes(me());
  const answer = await react(message, name, isOn);
  const now = answer && reactionOf(answer.message, name);
  if (isOn && now && !now.users.includes(me()) && now.count === old?.count) await react(message, name, false);
}

/**
 * It throws an `ApiError`, so that the editor can keep the text.
 * @param {Message} message @param {{ text: string, edited_at?: string | null, extras?: object | null }} body
 */
export const editMessage = ({ id }, body) =>
  change(id, (message) => ({ ...message, text: body.text }), "PATCH", "", body);

/** @param {Message} message */
export const removePreview = ({ id }) =>
  change(id, (message) => ({ ...message, preview: undefined }), "DELETE", "/preview").catch(report);

function tellUndeleted(reason = "") {
  notify(t("A message was not deleted. {reason}", { reason }));
}

/**
 * It waits for the server, also across a reload. The message shows until then, because the others can still read it.
 * @param {{ id: string }} message
 */
export async function deleteMessage({ id }, at = Date.now()) {
  const deletion = { id, at };
  keptDeletions.add(deletion);
  await change(id, (message) => ({ ...message, isDeleting: true }), "DELETE", "", undefined, Infinity)
    .catch((error) => tellUndeleted(reasonOf(error)));
  keptDeletions.remove(deletion);
}

/** The file shows until the server has removed it. @param {Message} message @param {string} file */
export const removeFile = ({ id }, file) => change(id, (message) => message, "DELETE", `/files/${file}`).catch(report);
