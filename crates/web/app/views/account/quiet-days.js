// The quiet hours of single weekdays. They replace the usual ones on their day.

import { browserZone } from "../../lib/days.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { locale, t } from "../../lib/language.js";
import { session } from "../../store/session.js";
import { Check, Form } from "../ui/form.js";
import { toast } from "../ui/toast.js";
import { savePreference, setPreference, zoneNote } from "./pause.js";
/** @import { QuietDay } from "../../api/types.js" */

const DAYS = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
const ALL_DAY = { from: "00:00", to: "24:00" };
const NEVER = { from: "00:00", to: "00:00" };
const KINDS = { usual: t("As usual"), all: t("Quiet all day"), never: t("Never quiet"), hours: t("Other hours") };

/** @param {string} day */
function nameOfDay(day) {
  // The year 2024 began on a Monday.
  return new Date(2024, 0, 1 + DAYS.indexOf(day)).toLocaleDateString(locale, { weekday: "long" });
}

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
  const name = nameOfDay(day);
  const labels = { from: t("{weekday}, from", { weekday: name }), to: t("{weekday}, to", { weekday: name }) };
  /** A field for times has no 24:00. @param {"from" | "to"} end @param {string} value */
  const time = (end, value) => {
    const input = { type: "time", name: `${day}-${end}`, required: true, "aria-label": labels[end] };
    return h("span", { class: "input s" }, h("input", { ...input, defaultValue: value.replace("24:", "00:") }));
  };
  const options = Object.entries(KINDS).map(([value, label]) => h("option", { value }, label));
  return h(
    "div",
    { class: "quiet-day" },
    h("label", null, name, h("select", { class: "button", name: day, value: kind, onChange }, options)),
    kind === "hours" && h("div", { class: "hours" }, time("from", from), time("to", to)),
  );
}

/** @param {Record<string, string>} fields */
async function send(fields) {
  const days = DAYS.filter((key) => fields[key] !== "usual").map((key) => {
    const typed = { from: fields[`${key}-from`], to: fields[`${key}-to`] };
    return [key, fields[key] === "all" ? ALL_DAY : fields[key] === "never" ? NEVER : typed];
  });
  await savePreference({
    quiet_days: days.length ? { time_zone: browserZone(), days: Object.fromEntries(days) } : null,
  });
  toast(t("Your quiet days are saved."));
}

export function QuietDays() {
  const saved = session.value?.quiet_days;
  const weekend = { time_zone: browserZone(), days: { sat: ALL_DAY, sun: ALL_DAY } };
  const onChange = () => setPreference({ quiet_days: saved ? null : weekend });
  const label = t("Treat some weekdays differently");
  return [
    h(Check, {
      name: "quiet-days",
      label,
      hint: t("For example, a quiet weekend."),
      checked: Boolean(saved),
      onChange,
    }),
    saved && h(
      Form,
      { testid: "quiet-days", action: t("Save days"), quiet: true, send },
      h("div", { class: "field" }, DAYS.map((day) => h(Day, { day, saved: saved.days[day] }))),
      zoneNote(saved.time_zone),
    ),
  ];
}
