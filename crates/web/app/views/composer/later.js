// The composer's part of Later: "Send later", and the line about messages that will go out.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { language, locale, plural, t } from "../../lib/language.js";
import { daysAgo, showClock } from "../../lib/time.js";
import { draft, dropText, setDraft } from "../../store/drafts.js";
import { schedule } from "../../store/later.js";
import { resolveNamesNow, warnOfUnknown } from "../../store/typed-names.js";
import { warnOfUnnotified } from "../../store/unreached.js";
import { escape } from "../../text/escape.js";
import { filesToSend } from "../files/drafts.js";
import { chooseTime } from "../times/times.js";
import { mayNotifyAll, textToSend } from "./outgoing.js";
/** @import { Place } from "../../store/drafts.js" */

/** The coming week's days go by their names. @param {Date | string} at */
function partsOf(at) {
  const ahead = -daysAgo(at);
  const isNear = ahead > 0 && ahead < 7;
  const day = new Date(at).toLocaleDateString(
    language === "en" ? "en" : locale,
    isNear ? { weekday: "long" } : { month: "long", day: "numeric" },
  );
  return { ahead, isNear, day, time: showClock(at) };
}

/** @param {number} count @param {Date | string} at of the first message */
function scheduledText(count, at) {
  const { ahead, isNear, day, time } = partsOf(at);
  if (ahead === 0) {
    return plural(
      count,
      "{count} message goes out today at {time}.",
      "{count} messages go out later, the first today at {time}.",
      { time },
    );
  }
  if (ahead === 1) {
    return plural(
      count,
      "{count} message goes out tomorrow at {time}.",
      "{count} messages go out later, the first tomorrow at {time}.",
      { time },
    );
  }
  if (isNear) {
    return plural(
      count,
      "{count} message goes out on {weekday} at {time}.",
      "{count} messages go out later, the first on {weekday} at {time}.",
      { weekday: day, time },
    );
  }
  return plural(
    count,
    "{count} message goes out on {date} at {time}.",
    "{count} messages go out later, the first on {date} at {time}.",
    { date: day, time },
  );
}

/** The draft stays until the cluster has the message. Tells whether it has. @param {Element} anchor @param {Place} place @param {boolean} broadcast */
export async function sendLater(anchor, place, broadcast) {
  const at = await chooseTime(anchor, "send");
  const { text: typed } = draft(place);
  const { files, names } = filesToSend(place);
  if (!at || !await mayNotifyAll(place, typed, broadcast)) return false;
  const { text, unknown } = await resolveNamesNow(escape(typed.trim() ? textToSend(typed) : names));
  await schedule({ ...place, text, broadcast: broadcast || undefined, files: files.length ? files : undefined }, at);
  setDraft(place, { files: draft(place).files.filter(({ id }) => !files.includes(id)) });
  dropText(place, typed);
  warnOfUnknown(unknown);
  warnOfUnnotified(place.channel, text);
  return true;
}

/** @param {{ waiting: { at: string }[] }} props soonest first */
export function ScheduledLine({ waiting: [first, ...others] }) {
  const text = scheduledText(others.length + 1, first.at);
  return h(
    "p",
    { class: "scheduled-line row meta", role: "status", "data-testid": "scheduled-line" },
    icon("clock", "s"),
    h("span", null, text, " ", h("a", { class: "link", href: "/later/scheduled" }, t("Show"))),
  );
}
