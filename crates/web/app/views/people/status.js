// A person's status: its emoji beside a name, or its whole text.

import { Emoji, isEmoji } from "../../emoji/view.js";
import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { isSameDay, lastMoment, showClock, showWeekday } from "../../lib/time.js";
import { person } from "../../store/people.js";
import { EMOJI_NAME } from "../../text/emoji-names.js";

const NAMED = new RegExp(`:(${EMOJI_NAME}):`, "u");
const PICTURE =
  /(?:\p{Regional_Indicator}{2}|\p{Extended_Pictographic}(?:\u200d\p{Extended_Pictographic}|\p{Emoji_Modifier}|\ufe0f)*)/u;
const FIRST_EMOJI = new RegExp(`^(?:${NAMED.source}|${PICTURE.source})`, "u");

/** "until 3:00 PM". An end at midnight names the day before. @param {string} end */
export function showUntil(end) {
  const isMidnight = !isSameDay(end, lastMoment(end));
  const day = showWeekday(lastMoment(end));
  const time = showClock(end);
  if (isSameDay(lastMoment(end), Date.now())) return isMidnight ? t("until midnight") : t("until {time}", { time });
  return isMidnight ? t("until {day}", { day }) : t("until {day}, {time}", { day, time });
}

/** The text, with pictures for the names of emoji. @param {string} status */
export const statusText = (status) =>
  status.split(NAMED).map((part, index) => index % 2 ? h(Emoji, { name: part }) : part);

/** The emoji with which the status begins, or a speech bubble. Nothing without a status. @param {{ handle: string }} props */
export function StatusMark({ handle }) {
  const { status, status_until } = person(handle);
  if (!status) return null;
  const [first = "💬", name] = FIRST_EMOJI.exec(status) ?? [];
  const title = status_until ? `${status} (${showUntil(status_until)})` : status;
  const marks = {
    role: "img",
    title,
    "aria-label": t("Status: {status}", { status: title }),
    "data-testid": "status-mark",
  };
  return h("span", { class: "status-mark", ...marks }, !name ? first : isEmoji(name) ? h(Emoji, { name }) : "💬");
}
