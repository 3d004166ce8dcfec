// Reads the words behind `/remind`, in Slack's English forms and the browser's time zone.
// deno-lint-ignore-file texts/untranslated

import { t } from "../../lib/language.js";

// The command understands only English, so its examples stay English.
const USAGE = t('Write, for example, "{full}", "{time}", "{day}" or "{both}".', {
  full: "/remind me to call Ada in 20 minutes",
  time: "… at 3pm",
  day: "… tomorrow",
  both: "… on Friday at 9",
});
const AHEAD_MAX_MS = 365 * 86_400_000;
const MORNING = 9;
const WEEKDAYS = ["sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday"];
const MONTHS = "january february march april may june july august september october november december".split(" ");
/** @type {Record<string, number>} */
const UNIT_MS = { s: 1_000, m: 60_000, h: 3_600_000 };
const COUNTS = ["one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"];

/** @param {string[]} names */
const anyOf = (names) => names.flatMap((name) => [name, name.slice(0, 3)]).join("|");

const SPAN = `in (?<count>\\d{1,6} ?|(?:half an|an?|${COUNTS.join("|")}) )` +
  "(?<unit>s(?:ec(?:ond)?s?)?|m(?:in(?:ute)?s?)?|h(?:(?:ou)?rs?)?|d(?:ays?)?|w(?:eeks?)?)" +
  "(?:,? (?:and )?(?<minutes>\\d{1,2}) ?m(?:in(?:ute)?s?)?)?";
const DAY = `(?:(?<near>today|tomorrow|next week)|(?:on |next |this )?(?<weekday>${anyOf(WEEKDAYS)})|` +
  `on (?<month>${anyOf(MONTHS)}) (?<date>\\d{1,2})(?:st|nd|rd|th)?|on (?<iso>\\d{4}-\\d\\d-\\d\\d))`;
const CLOCK = "at (?:(?<noon>noon)|(?<hour>\\d{1,2})(?:[:.](?<minute>\\d\\d))? ?(?<half>[ap]m)?)";
/** The longer forms come first. */
const FORMS = [`${SPAN} ${CLOCK}`, `${DAY} ${CLOCK}`, `${CLOCK} ${DAY}`, SPAN, DAY, CLOCK];
const PATTERNS = FORMS.flatMap((form) => [`^(?<text>.+?) ${form}[.!]?$`, `^${form},? (?<text>.+)$`])
  .map((pattern) => new RegExp(pattern, "is"));
const ONLY_TIME = new RegExp(`^(?:${FORMS.join("|").replace(/\?<\w+>/g, "?:")})$`, "i");

/** @typedef {Record<string, string | undefined>} Parts */

/** Without "am" or "pm", 1 to 6 mean the afternoon. @param {Parts} parts */
function clockOf({ noon, hour, minute = "0", half }) {
  if (!hour) return [noon ? 12 : MORNING, 0];
  const hours = Number(hour);
  if (Number(minute) > 59 || hours > (half ? 12 : 23)) {
    throw new Error(`${t("There is no such time of day.")} ${USAGE}`);
  }
  const isAfternoon = half ? half === "pm" : /^[1-6]$/.test(hour);
  return [half || isAfternoon ? hours % 12 + (isAfternoon ? 12 : 0) : hours, Number(minute)];
}

/** @param {Parts} parts */
function countOf({ count = "" }) {
  const word = count.trim();
  return Number(word) || (word === "half an" ? 0.5 : word[0] === "a" ? 1 : COUNTS.indexOf(word) + 1);
}

/** @param {Parts} parts @param {Date} now */
function daysAhead(parts, now) {
  const { unit, near, weekday } = parts;
  const until = (/** @type {number} */ day) => (day - now.getDay() + 6) % 7 + 1;
  if (unit) return countOf(parts) * (unit[0] === "w" ? 7 : 1);
  if (weekday) return until(WEEKDAYS.findIndex((name) => name.startsWith(weekday)));
  return near === "next week" ? until(1) : Number(near === "tomorrow");
}

/** @param {Parts} parts @param {Date} now */
function timeOf(parts, now) {
  const { unit = "", near, weekday, month, date, iso, hour, noon, half } = parts;
  const hasClock = Boolean(hour || noon);
  const moreMs = Number(parts.minutes ?? 0) * UNIT_MS.m;
  if (unit[0] in UNIT_MS) return new Date(hasClock ? NaN : now.getTime() + countOf(parts) * UNIT_MS[unit[0]] + moreMs);
  if (moreMs) return new Date(NaN);
  const [hours, minutes] = unit && !hasClock ? [now.getHours(), now.getMinutes()] : clockOf(parts);
  const ahead = (/** @type {number} */ days, later = 0) =>
    new Date(now.getFullYear(), now.getMonth(), now.getDate() + days, hours + later, minutes);
  if (iso || month) {
    const [year, number, day] = iso?.split("-").map(Number) ??
      [now.getFullYear(), MONTHS.findIndex((name) => name.startsWith(month ?? "")) + 1, Number(date)];
    const [first, next] = [year, year + 1].map((one) => new Date(one, number - 1, day, hours, minutes));
    const at = iso || first > now ? first : next;
    return at.getMonth() === number - 1 ? at : new Date(NaN);
  }
  if (unit || weekday || (near && near !== "today")) return ahead(daysAhead(parts, now));
  const mayBeEvening = !half && /^([7-9]|1[01])$/.test(hour ?? "");
  return [ahead(0), ahead(0, mayBeEvening ? 12 : 0)].find((at) => at > now) ?? ahead(near ? 0 : 1);
}

/** It throws a sentence for the user. @param {string} words behind the command @param {Date} now */
export function readReminder(words, now) {
  const rest = words.trim().replace(/^me\s+/i, "");
  if (/^[@＠#＃]/.test(words.trim())) {
    throw new Error(t('You can remind only yourself. For others, write a message and choose "Send later".'));
  }
  const groups = PATTERNS.map((pattern) => pattern.exec(rest)?.groups).find(Boolean);
  if (/\bevery (other |week)?(day|week|month|year|\w+day|\d)/i.test(rest)) {
    throw new Error(t("A reminder comes once. Name one day or time."));
  }
  if (!groups || ONLY_TIME.test(rest)) throw new Error(`${t("A reminder needs a text and a time.")} ${USAGE}`);
  const at = timeOf(Object.fromEntries(Object.entries(groups).map(([name, part]) => [name, part?.toLowerCase()])), now);
  if (Number.isNaN(at.getTime())) throw new Error(`${t("There is no such time.")} ${USAGE}`);
  if (at <= now) throw new Error(t("That time has passed. Name a later one."));
  if (at.getTime() - now.getTime() > AHEAD_MAX_MS) throw new Error(t("A reminder can be at most a year ahead."));
  return { text: groups.text.replace(/^(to|that|about) /i, "").replace(/^["“](.+)["”]$/s, "$1"), at };
}
