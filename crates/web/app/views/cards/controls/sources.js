// The things that a menu offers: the app's options, people, or conversations.

import { h } from "../../../lib/dom.js";
import { icon } from "../../../lib/icons.js";
import { t } from "../../../lib/language.js";
import {
  findChannel,
  iconOf,
  isDirect,
  isGenerated,
  isPrivate,
  labelOf,
  partnersOf,
  searchChannels,
  titleOf,
} from "../../../store/channels.js";
import { joined } from "../../../store/joined.js";
import { findPerson, nameOf, searchPeople } from "../../../store/people.js";
import { fold } from "../../../text/found.js";
import { slackId } from "../../../text/ids.js";
import { plain } from "../blocks.js";
import { listOf } from "../extras.js";
import { markupOf, stringOf } from "../markup.js";
import { Line } from "../../text/text.js";
import { personLine } from "../../ui/people-picker.js";
import { optionsOf } from "./values.js";
/** @import { Child } from "../../../lib/dom.js" */
/** @import { ControlProps } from "./surface.js" */

/** An item is an option of the app, or a Slack id. @typedef {{ item: any, content: Child }} Found */

const MATCHES_MAX = 20;
const OPTIONS_MAX = 200;
const QUERY_LENGTH_DEFAULT = 3;

/** A text object in one line. @param {any} text */
export const wordsOf = (text) => text?.type === "mrkdwn" ? h(Line, { text: markupOf(text) }) : plain(text);

/** @param {string | undefined} key */
export const conversationId = (key) => !key || isGenerated(key) ? key : slackId("C", key);

/** @param {any} item */
export const idOf = (item) => stringOf(item.value ?? item);

/** @param {any} item */
export function nameOfItem(item) {
  if (typeof item !== "string") return plain(item.text);
  const key = item.startsWith("U") ? findPerson(item)?.handle : findChannel(item)?.name;
  return !key ? t("Unknown") : item.startsWith("U") ? nameOf(key) : labelOf(key);
}

/** The number of letters that the app wants before it is asked. @param {any} element */
export const lettersNeeded = ({ type, min_query_length: count }) =>
  !type.includes("external") ? 0 : typeof count === "number" ? count : QUERY_LENGTH_DEFAULT;

/** @param {any} menu @param {string} typed @returns {Found[]} */
function options(menu, typed) {
  const matches = optionsOf(menu).filter(({ option }) => fold(plain(option.text)).includes(fold(typed)));
  return matches.slice(0, OPTIONS_MAX).map(({ option, group }) => ({
    item: option,
    content: [
      h("span", { class: "grow" }, plain(option.text), h("span", { class: "meta" }, plain(option.description))),
      group && h("span", { class: "meta" }, plain(group)),
    ],
  }));
}

/** @param {string} q @param {AbortSignal} signal @param {boolean} [skipsBots] @returns {Promise<Found[]>} */
async function people(q, signal, skipsBots) {
  const { users } = await searchPeople({ q, limit: MATCHES_MAX }, signal);
  const wanted = users.filter(({ kind }) => !skipsBots || kind !== "bot");
  return wanted.map(({ handle }) => ({ item: slackId("U", handle), content: personLine(handle) }));
}

/** A person stands for the direct conversation with them. @param {any} filter @param {string} q @param {AbortSignal} signal */
async function conversations(filter, q, signal) {
  const kinds = listOf(filter?.include);
  const has = (/** @type {string} */ kind) => !kinds.length || kinds.includes(kind);
  const own = [...joined.peek()].filter((key) =>
    isPrivate(key) && (isDirect(key) ? has("mpim") && partnersOf(key).length > 1 : has("private")) &&
    fold(titleOf(key)).includes(fold(q))
  );
  const open = has("public") ? (await searchChannels({ q, limit: MATCHES_MAX }, signal)).channels : [];
  const found = [...open.map(({ name }) => name), ...own.slice(0, MATCHES_MAX)].map((key) => (
    { item: conversationId(key), content: [icon(iconOf(key)), h("b", { class: "cut" }, h("bdi", null, titleOf(key)))] }
  ));
  return [...found, ...has("im") ? await people(q, signal, filter?.exclude_bot_users) : []];
}

/** @param {ControlProps} props @param {string} typed @param {AbortSignal} signal @returns {Promise<Found[]>} */
export async function findItems({ part, surface }, typed, signal) {
  const { element } = part;
  if (element.type.includes("static")) return options(element, typed);
  if (element.type.includes("users")) return people(typed, signal);
  if (element.type.includes("channels")) return conversations({ include: ["public"] }, typed, signal);
  if (element.type.includes("conversations")) return conversations(element.filter, typed, signal);
  return typed.length < lettersNeeded(element) ? [] : options(await surface.options(part, typed), "");
}
