// The quiet hours of single weekdays. They replace the usual ones on their day.

import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { session } from "../../store/session.js";
import { Check, Form } from "../ui/form.js";
import { toast } from "../ui/toast.js";
import { savePreference, setPreference, zoneNote } from "./pause.js";
import { browserZone } from "./zone.js";
/** @import { QuietDay } from "../../api/types.js" */

const DAYS = ["Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"];
const ALL_DAY = { from: "00:00", to: "24:00" };
const NEVER = { from: "00:00", to: "00:00" };
const KINDS = { usual: "As usual", all: "Quiet all day", never: "Never quiet", hours: "Other hours" };

/** @param {string} day */
const keyOf = (day) => day.slice(0, 3).toLowerCase();

/** @param {QuietDay | undefined} hours */
function kindOf(hours) {
  if (!hours) return "usual";
  if (hours.from === hours.to) return "never";
  return hours.from === ALL_DAY.from && hours.to === ALL_DAY.to ? "all" : "hours";
}

/** @param {{ day: string, saved?: QuietDay }} props */
function Day({ day, saved }) {
  const [kind, setKind] = useState(kindOf(saved));
  const { from, to } = kindOf(saved) === "hours" && saved || { from: "22:00", to: "08:00" };
  const onChange = (/** @type {any} */ event) => setKind(event.target.value);
  /** A field for times has no 24:00. @param {string} end @param {string} value */
  const time = (end, value) => {
    const input = { type: "time", name: `${keyOf(day)}-${end}`, required: true, "aria-label": `${day}, ${end}` };
    return h("span", { class: "input s" }, h("input", { ...input, defaultValue: value.replace("24:", "00:") }));
  };
  const options = Object.entries(KINDS).map(([value, label]) => h("option", { value }, label));
  return h(
    "div",
    { class: "quiet-day" },
    h("label", null, day, h("select", { class: "button", name: keyOf(day), value: kind, onChange }, options)),
    kind === "hours" && h("div", { class: "hours" }, time("from", from), time("to", to)),
  );
}

/** @param {Record<string, string>} fields */
async function send(fields) {
  const days = DAYS.map(keyOf).filter((key) => fields[key] !== "usual").map((key) => {
    const typed = { from: fields[`${key}-from`], to: fields[`${key}-to`] };
    return [key, fields[key] === "all" ? ALL_DAY : fields[key] === "never" ? NEVER : typed];
  });
  await savePreference({
    quiet_days: days.length ? { time_zone: browserZone(), days: Object.fromEntries(days) } : null,
  });
  toast("Your quiet days are saved.");
}

export function QuietDays() {
  const saved = session.value?.quiet_days;
  const weekend = { time_zone: browserZone(), days: { sat: ALL_DAY, sun: ALL_DAY } };
  const onChange = () => setPreference({ quiet_days: saved ? null : weekend });
  const label = "Treat some weekdays differently";
  return [
    h(Check, { name: "quiet-days", label, hint: "For example, a quiet weekend.", checked: Boolean(saved), onChange }),
    saved && h(
      Form,
      { testid: "quiet-days", action: "Save days", quiet: true, send },
      h("div", { class: "field" }, DAYS.map((day) => h(Day, { day, saved: saved.days[keyOf(day)] }))),
      zoneNote(saved.time_zone),
    ),
  ];
}
