// The quiet hours of each day.

import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { browserZone } from "../../lib/time.js";
import { session } from "../../store/session.js";
import { serialized } from "../ui/saving.js";
import { Setting } from "../ui/setting.js";
import { attempt } from "../ui/toast.js";
import { savePreference } from "./pause.js";

export const NIGHT = { from: "22:00", to: "08:00" };

/** @typedef {(change: object) => Promise<unknown>} Save */

/** @param {string} saved @param {Save} save */
export function zoneNote(saved, save) {
  const zone = browserZone();
  const change = { type: "button", class: "link", onClick: () => attempt(serialized(() => save({ time_zone: zone }))) };
  return [
    t("Time zone: {zone}.", { zone: saved }),
    " ",
    saved !== zone && h("button", change, t("Change it to {zone}", { zone })),
  ];
}

/** @param {string} prefix of the names @param {typeof NIGHT} labels @param {typeof NIGHT} hours @param {Save} save */
export function hourFields(prefix, labels, hours, save) {
  const field = (/** @type {"from" | "to"} */ end) =>
    h(Setting, {
      name: prefix + end,
      kind: "text",
      label: labels[end],
      input: { type: "time", required: true },
      // A field for times has no 24:00.
      value: hours[end].replace("24:", "00:"),
      save: (time) => save({ [end]: time }),
    });
  return h("div", { class: "setting-pair" }, field("from"), field("to"));
}

/** @type {Save} */
const saveHours = (change) =>
  savePreference({ quiet_hours: { ...NIGHT, time_zone: browserZone(), ...session.value?.quiet_hours, ...change } });

export function QuietHours() {
  const hours = session.value?.quiet_hours;
  return [
    h(Setting, {
      name: "quiet",
      kind: "switch",
      label: t("Be quiet at the same hours each day"),
      hint: hours && zoneNote(hours.time_zone, saveHours),
      value: Boolean(hours),
      save: (isOn) => isOn ? saveHours({}) : savePreference({ quiet_hours: null }),
    }),
    hours && hourFields("", { from: t("From|time of day"), to: t("To|time of day") }, hours, saveHours),
  ];
}
