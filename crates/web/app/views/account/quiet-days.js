// The quiet hours of single weekdays. They replace the usual ones on their day.

import { h } from "../../lib/dom.js";
import { locale, t } from "../../lib/language.js";
import { browserZone } from "../../lib/time.js";
import { session } from "../../store/session.js";
import { Setting } from "../ui/setting.js";
import { savePreference } from "./pause.js";
import { hourFields, NIGHT, zoneNote } from "./quiet-hours.js";
/** @import { QuietDay } from "../../api/types.js" */

const DAYS = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
const ALL_DAY = { from: "00:00", to: "24:00" };
const NEVER = { from: "00:00", to: "00:00" };
const KINDS = [
  { value: "usual", label: t("As usual") },
  { value: "all", label: t("Quiet all day"), hours: ALL_DAY },
  { value: "never", label: t("Never quiet"), hours: NEVER },
  { value: "hours", label: t("Other hours"), hours: NIGHT },
];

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

/** @param {object} change */
const saveDays = (change) =>
  savePreference({ quiet_days: { time_zone: browserZone(), ...session.value?.quiet_days, ...change } });

/** @param {string} day @param {object | undefined} change none for the usual hours */
function saveDay(day, change) {
  const days = { ...session.value?.quiet_days?.days };
  if (change) days[day] = { ...days[day], ...change };
  else delete days[day];

  return Object.keys(days).length ? saveDays({ days }) : savePreference({ quiet_days: null });
}

/** @param {{ day: string, saved?: QuietDay }} props */
function Day({ day, saved }) {
  const weekday = nameOfDay(day);
  const labels = { from: t("{weekday}, from", { weekday }), to: t("{weekday}, to", { weekday }) };
  const save = (/** @type {string} */ kind) => saveDay(day, KINDS.find(({ value }) => value === kind)?.hours);
  return [
    h(Setting, { name: day, kind: "select", label: weekday, choices: KINDS, value: kindOf(saved), save }),
    saved && kindOf(saved) === "hours" && hourFields(`${day}-`, labels, saved, (change) => saveDay(day, change)),
  ];
}

export function QuietDays() {
  const saved = session.value?.quiet_days;
  return [
    h(Setting, {
      name: "quiet-days",
      kind: "switch",
      label: t("Treat some weekdays differently"),
      hint: saved ? zoneNote(saved.time_zone, saveDays) : t("For example, a quiet weekend."),
      value: Boolean(saved),
      save: (isOn) => isOn ? saveDays({ days: { sat: ALL_DAY, sun: ALL_DAY } }) : savePreference({ quiet_days: null }),
    }),
    saved && DAYS.map((day) => h(Day, { day, saved: saved.days[day] })),
  ];
}
