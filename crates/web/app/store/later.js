// The user's saved messages, their reminders, and scheduled messages. Saving waits in the queue.
// The other writes throw an `ApiError`.

import { ask, exactChannelApi, request } from "../api/client.js";
import { t } from "../lib/language.js";
import { signal, Table } from "../lib/signal.js";
import { browserZone } from "../lib/time.js";
import { coalesced } from "./batch.js";
import { readList } from "./changes.js";
import { create } from "./create.js";
import { keepLoaded } from "./events.js";
import { defineAction, Guesses } from "./queue.js";
import { isShared } from "./session.js";
/** @import { Later, Repeat, Scheduled } from "../api/types.js" */
/** @import { Place } from "./drafts.js" */
/** @import { Kind } from "./queue.js" */

/** A repeat in the time zone of this device. @typedef {Omit<Repeat, "time_zone">} Rule */

/** Null while the cluster has no reminders: it is open. */
export const later = signal(/** @type {Later | null} */ (null));
/** Soonest first. It also has the reminders with a text. One with a failure waits for its author. */
export const scheduled = signal(/** @type {Scheduled[]} */ ([]));
/** The time of each saved message's reminder, or "". A row depends only on its own message. @type {Table<string>} */
const marks = new Table();
/** Whether a message will be saved, while that waits in the queue. @type {Guesses<boolean>} */
const saving = new Guesses();

/** The lists that the server has sent. @type {Table<boolean>} */
const known = new Table();

/** Until then, an empty list says nothing. */
export const isLaterKnown = () => !isShared() || Boolean(known.get("later") && known.get("scheduled"));

const loadLater = coalesced(async () => {
  /** @type {Later | null} */
  const next = later.value = isShared() ? await readList("later") : null;
  const times = new Map(next?.saved.map((id) => [id, ""]));
  for (const { message, at } of next?.reminders ?? []) times.set(message, at ?? "");
  for (const id of marks.keys()) if (!times.has(id)) marks.delete(id);
  times.forEach((at, id) => marks.set(id, at));
  known.set("later", true);
});

export const loadScheduled = coalesced(async () => {
  /** @type {Scheduled[]} */
  const all = [];
  for (let cursor = ""; isShared();) {
    const page = await readList("scheduled", cursor);
    all.push(...page?.scheduled ?? []);
    if (!(cursor = page?.has_more && page.next)) break;
  }
  scheduled.value = all.sort((a, b) => Date.parse(a.at) - Date.parse(b.at));
  known.set("scheduled", true);
});

keepLoaded(["later_changed", "inbox_changed", "messages_moved"], loadLater);
keepLoaded(["later_changed"], loadScheduled);

/** @param {string} id */
export const isSaved = (id) => saving.get(id) ?? marks.get(id) !== undefined;

/** Whether the server's lists may still have a message that the user has taken off. @param {string} id */
export const isLeaving = (id) => saving.get(id) === false;

/** The time of a message's reminder, until it is due. @param {string} id */
export const reminderOf = (id) => !isLeaving(id) && marks.get(id) || undefined;

/** With `at`, it also sets the reminder. @type {Kind<{ id: string, isOn: boolean, at?: string }>} */
const SAVED = {
  subject: ({ id }) => id,
  send: ({ id, isOn, at }, key) =>
    at
      ? ask("PUT", `/v1/messages/${id}/reminder`, { key, body: { at } })
      : ask(isOn ? "PUT" : "DELETE", `/v1/messages/${id}/saved`, { key }),
  show: ({ id, isOn }, ended) => saving.show(id, isOn, ended),
  settle: () => loadLater(),
  failure: ({ isOn }, reason) =>
    isOn
      ? t("A message was not saved for later. {reason}", { reason })
      : t("A message was not removed from Later. {reason}", { reason }),
};
const setSaved = defineAction("saved", SAVED);

/** @param {string} id @param {string} [at] the time of a reminder */
export const save = (id, at) => void setSaved({ id, isOn: true, at });

/** It also removes the message's reminder. Gives the function that brings both back. @param {string} id */
export function unsave(id) {
  const at = reminderOf(id);
  setSaved({ id, isOn: false });
  return () => save(id, at);
}

/** It also saves the message. Null removes only the reminder. @param {string} id @param {Date | null} at */
export const remind = (id, at) =>
  request(at ? "PUT" : "DELETE", `/v1/messages/${id}/reminder`, at ? { at } : undefined).then(loadLater);

/** Whether it is a message that will go out, and no reminder. @param {Scheduled} one */
export const isWaitingMessage = ({ channel, reminder, failure }) => Boolean(channel) && !reminder && !failure;

/** The messages that will go out there, soonest first. @param {Place} place */
export const scheduledIn = ({ channel, thread }) =>
  scheduled.value.filter((one) =>
    one.channel === channel && (one.thread ?? "") === (thread ?? "") && isWaitingMessage(one)
  );

/** `files` are ids. @param {Place & { text: string, broadcast?: boolean, files?: string[] }} message @param {Date} at */
export const schedule = ({ channel, ...message }, at) =>
  create(`${exactChannelApi(channel)}/scheduled`, { ...message, at }).then(() => void loadScheduled());

/** A reminder without a message. @param {{ text: string, at: Date, channel?: string, repeat?: Rule }} reminder */
export const remindOf = ({ repeat, channel, ...reminder }) =>
  create("/v1/reminders", {
    ...reminder,
    channel: channel && `#${channel}`,
    repeat: repeat && { ...repeat, time_zone: browserZone() },
  }).then(
    () => void loadScheduled(),
  );
