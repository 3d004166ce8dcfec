// The rights of an assistant: the state of the form, and the terms that the server gets.

import { dayOf } from "../../lib/days.js";
import { plural, t } from "../../lib/language.js";
/** @import { Assistant, AssistantTerms } from "../../api/types.js" */

/**
 * Without `days`, the access ends with the day `date`. `kept` is an earlier end, which holds while its day is chosen.
 * @typedef {{ write: boolean, where: "chosen" | "public" | "all", channels: string[], days: number | null, date: string, kept?: string }} Choice
 */

export const DAY_MS = 86_400_000;
const CHANNELS_MAX = 50;
export const DAYS_MAX = 365;

/** @type {Choice} */
export const FIRST_CHOICE = { write: false, where: "chosen", channels: [], days: 30, date: "" };

/** @param {Assistant} assistant @returns {Choice} */
export const choiceOf = ({ write, channels, public_only, ends_at }) => ({
  write,
  where: public_only ? "public" : channels ? "chosen" : "all",
  channels: channels ?? [],
  days: null,
  date: dayOf(ends_at),
  kept: ends_at,
});

/** It is NaN without a date. @param {Choice} choice */
export function endOf({ days, date, kept }, now = Date.now()) {
  if (days) return now + days * DAY_MS;
  return Date.parse(kept && dayOf(kept) === date ? kept : `${date}T23:59:59`);
}

/** It throws a sentence for the person if the choice is incomplete. @param {Choice} choice @returns {AssistantTerms} */
export function termsOf(choice, now = Date.now()) {
  const { write, where, channels } = choice;
  const end = endOf(choice, now);
  if (where === "chosen" && !channels.length) throw new Error(t("Choose at least one conversation."));
  if (where === "chosen" && channels.length > CHANNELS_MAX) {
    throw new Error(
      plural(CHANNELS_MAX, "Choose at most {count} conversation.", "Choose at most {count} conversations."),
    );
  }
  if (!(end > now && end <= now + (DAYS_MAX + 1.5) * DAY_MS)) throw new Error(t("Choose a date within the next year."));

  const ends_at = new Date(end).toISOString();
  if (where === "public") return { write, channels: [], public_only: true, ends_at };
  return { write, channels: where === "all" ? null : channels, ends_at };
}

/** @param {string} policy "off", "all", or hosts with commas between them @param {string} host */
export const allows = (policy, host) => policy === "all" || (policy !== "off" && policy.split(", ").includes(host));
