// The user's changes of stored messages. They show at once, and are taken back if the server refuses them.
// All but an edit wait in the queue.

import { ask, request, withQuery } from "../api/client.js";
import { t } from "../lib/language.js";
import { reread, withOptimisticUpdate } from "./messages.js";
import { defineAction } from "./queue.js";
import { isAdmin, me, session } from "./session.js";
import { isGrowing } from "./streams.js";
/** @import { Message } from "./messages.js" */
/** @import { Kind } from "./queue.js" */

/** With their pauses, these attempts outlast the election of a primary. */
const EDIT_ATTEMPTS = 6;

/** `name` is that of a reaction, or the id of a file. @typedef {{ id: string, name?: string, isOn?: boolean }} Change */

/**
 * @param {string} name
 * @param {Pick<Kind<Change>, "send" | "failure"> & { guess: (message: Message, change: Change) => Message }} kind
 */
const defineChange = (name, { guess, ...kind }) =>
  defineAction(name, {
    ...kind,
    subject: ({ id, name = "" }) => `${id}:${name}`,
    show: (change, ended) => withOptimisticUpdate(change.id, (message) => guess(message, change), () => ended),
    // The response may be older than an event.
    settle: ({ id }) => reread(id),
  });

/** @param {Message} message */
const canChange = (message) => Boolean(session.value?.edits) && !message.deleted_at && !message.isDeleting;

/** @param {Message} message */
export const canEdit = (message) =>
  canChange(message) && message.user === me() && !isGrowing(message) && !message.poll?.voters && !message.alert;

/** @param {Message} message */
export const canDelete = (message) =>
  canChange(message) && (message.user === me() || isAdmin()) && (!message.alert || message.alert.state === "resolved");

const setStar = defineChange("star", {
  send: ({ id, isOn }, key) => ask(isOn ? "PUT" : "DELETE", `/v1/messages/${id}/star`, { key }),
  guess(message, { isOn }) {
    const others = message.starred_by.filter((handle) => handle !== me());
    return { ...message, starred_by: isOn ? [...others, me()].sort() : others };
  },
  failure: ({ isOn }, reason) =>
    isOn ? t("The message was not pinned. {reason}", { reason }) : t("Your pin was not removed. {reason}", { reason }),
});

/** @param {{ id: string }} message @param {boolean} isOn */
export const star = ({ id }, isOn) => void setStar({ id, isOn });

/** @param {Message} message @param {string} name */
const reactionOf = ({ reactions }, name) => reactions?.find((reaction) => reaction.name === name);

/** @param {Message} message @param {Change} change */
function withReaction(message, { name = "", isOn }) {
  const old = reactionOf(message, name) ?? { name, count: 0, users: [] };
  if (old.users.includes(me()) === isOn) return message;

  const users = isOn ? [...old.users, me()] : old.users.filter((handle) => handle !== me());
  const all = old.count ? message.reactions : [...message.reactions, old];
  const next = all.map((one) => (one === old ? { name, users, count: old.count + (isOn ? 1 : -1) } : one));
  return { ...message, reactions: next.filter(({ count }) => count) };
}

const setReaction = defineChange("reaction", {
  send: ({ id, name, isOn }, key) =>
    ask(isOn ? "PUT" : "DELETE", withQuery(`/v1/messages/${id}/reactions`, { name }), { key }),
  guess: withReaction,
  failure: ({ name = "", isOn }, reason) =>
    isOn
      ? t("Your reaction :{name}: was not added. {reason}", { name, reason })
      : t("Your reaction :{name}: was not removed. {reason}", { name, reason }),
});

/** @param {{ id: string }} message @param {string} name @param {boolean} isOn @returns {Promise<{ message: Message } | undefined>} */
export const react = ({ id }, name, isOn) => setReaction({ id, name, isOn });

/** A reaction of many people does not name all. If adding it changes nothing, the user had given it. @param {Message} message @param {string} name */
export async function toggleReaction(message, name) {
  const old = reactionOf(message, name);
  const isOn = !old?.users.includes(me());
  const response = await react(message, name, isOn);
  const now = response && reactionOf(response.message, name);
  if (isOn && now && !now.users.includes(me()) && now.count === old?.count) await react(message, name, false);
}

/**
 * It throws an `ApiError`, so that the editor can keep the text.
 * @param {Message} message @param {{ text: string, edited_at?: string | null, extras?: object | null }} body
 */
export function editMessage({ id }, body) {
  const write = async () => {
    try {
      await request("PATCH", `/v1/messages/${id}`, body, { attempts: EDIT_ATTEMPTS });
    } catch (error) {
      // A request without a response may have taken effect.
      reread(id);
      throw error;
    }
    await reread(id);
  };
  return withOptimisticUpdate(id, (message) => ({ ...message, text: body.text }), write);
}

const dropPreview = defineChange("preview", {
  send: ({ id }, key) => ask("DELETE", `/v1/messages/${id}/preview`, { key }),
  guess: (message) => ({ ...message, preview: undefined }),
  failure: (_, reason) => t("A preview was not removed. {reason}", { reason }),
});

/** @param {{ id: string }} message */
export const removePreview = ({ id }) => void dropPreview({ id });

const dropMessage = defineChange("deletion", {
  send: ({ id }, key) => ask("DELETE", `/v1/messages/${id}`, { key }),
  guess: (message) => ({ ...message, isDeleting: true }),
  failure: (_, reason) => t("A message was not deleted. {reason}", { reason }),
});

/** The message shows until the server has deleted it, because the others can still read it. @param {{ id: string }} message */
export const deleteMessage = ({ id }) => void dropMessage({ id });

const dropFile = defineChange("file", {
  send: ({ id, name }, key) => ask("DELETE", `/v1/messages/${id}/files/${name}`, { key }),
  guess: (message) => ({ ...message, isRemovingFile: true }),
  failure: (_, reason) => t("A file was not removed. {reason}", { reason }),
});

/** The file shows until the server has removed it. @param {{ id: string }} message @param {string} file */
export const removeFile = ({ id }, file) => void dropFile({ id, name: file });
