// The composer's part of Later: "Send later", `/remind`, and the line about messages that will go out.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { showClock } from "../../lib/time.js";
import { draft, dropText, setDraft } from "../../store/drafts.js";
import { later, remindOf, schedule } from "../../store/later.js";
import { go } from "../../store/router.js";
import { resolveNamesNow, tellOfUnknown } from "../../store/typed-names.js";
import { escape } from "../../text/escape.js";
import { filesToSend } from "../files/drafts.js";
import { chooseTime } from "../later/times.js";
import { toast } from "../ui/toast.js";
import { mayNotifyAll, messageOf } from "./outgoing.js";
import { readReminder } from "./remind.js";
/** @import { Place } from "../../store/drafts.js" */

/** The day is part of an English sentence, so it does not follow the browser's language. @param {Date | string} at */
function inWords(at) {
  const date = new Date(at);
  const days = Math.round((new Date(at).setHours(12, 0, 0, 0) - new Date().setHours(12, 0, 0, 0)) / 86_400_000);
  const named = date.toLocaleDateString(
    "en",
    days > 0 && days < 7 ? { weekday: "long" } : { month: "long", day: "numeric" },
  );
  return `${["today", "tomorrow"][days] ?? `on ${named}`} at ${showClock(at)}`;
}

/** The draft stays until the cluster has the message. Tells whether it has. @param {Element} anchor @param {Place} place @param {boolean} broadcast */
export async function sendLater(anchor, place, broadcast) {
  const at = await chooseTime(anchor, "send");
  const [{ text: typed }, { files, names }] = [draft(place), filesToSend(place)];
  if (!at || !await mayNotifyAll(place, typed, broadcast)) return false;
  const { text, unknown } = await resolveNamesNow(escape(typed.trim() ? messageOf(typed) : names));
  await schedule({ ...place, text, broadcast: broadcast || undefined, files: files.length ? files : undefined }, at);
  setDraft(place, { files: draft(place).files.filter(({ id }) => !files.includes(id)) });
  dropText(place, typed);
  tellOfUnknown(unknown);
  return true;
}

/** @param {string} words behind `/remind` */
export async function remind(words) {
  if (!later.peek()) throw new Error("Reminders need an account, and a server whose upgrade is finished.");
  if (words.trim() === "list") return go("/later/reminders");
  const { text, at } = readReminder(words, new Date());
  await remindOf(escape(text), at);
  toast(`You will be reminded ${inWords(at)}.`);
}

/** @param {{ waiting: { at: string }[] }} props soonest first */
export function ScheduledLine({ waiting: [first, ...others] }) {
  const start = others.length ? `${others.length + 1} messages go out later, the first` : "1 message goes out";
  return h(
    "p",
    { class: "scheduled-line row meta", role: "status", "data-testid": "scheduled-line" },
    icon("clock", "s"),
    h("span", null, `${start} ${inWords(first.at)}. `, h("a", { class: "link", href: "/later/scheduled" }, "Show")),
  );
}
