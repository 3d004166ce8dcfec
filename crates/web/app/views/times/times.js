// Asks for the time of a reminder or of a scheduled message.

import { dayOf } from "../../lib/days.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { browserZone, showClock } from "../../lib/time.js";
import { openDialog } from "../ui/dialog.js";
import { Field, Form } from "../ui/form.js";
import { openMenu } from "../ui/menu.js";
import { presets } from "./presets.js";
/** @import { Item } from "../ui/menu.js" */

const AHEAD_MAX_MS = 365 * 86_400_000;
const TITLES = { remind: t("Remind me"), send: t("Send later") };

/** The fields `day` and `time` of a form. They begin with the next full hour. */
export function TimeFields() {
  const [now] = useState(Date.now());
  const nextHour = new Date(new Date(now).setMinutes(60));
  const days = { value: dayOf(nextHour), min: dayOf(now), max: dayOf(now + AHEAD_MAX_MS) };
  const value = `${String(nextHour.getHours()).padStart(2, "0")}:00`;
  const hint = t("Your time zone is {zone}.", { zone: browserZone().replaceAll("_", " ") });

  return [
    h(Field, { label: t("Day"), name: "day", type: "date", required: true, ...days }),
    h(Field, { label: t("Time|of day"), name: "time", type: "time", required: true, value, hint }),
  ];
}

/** The time of `TimeFields`. It throws if that has passed. @param {Record<string, string>} fields */
export function timeIn({ day, time }) {
  const at = new Date(`${day}T${time}`);
  if (!(at.getTime() > Date.now())) throw new Error(t("That time has passed. Choose a later one."));
  return at;
}

/** @param {"remind" | "send"} kind */
async function askForTime(kind) {
  /** @type {Date | undefined} */
  let chosen;
  await openDialog({ title: TITLES[kind], testid: "choose-time", class: "narrow" }, (close) => {
    const send = (/** @type {Record<string, string>} */ fields) => {
      chosen = timeIn(fields);
      return Promise.resolve(close());
    };
    return h(
      Form,
      { action: kind === "send" ? t("Schedule") : t("Set the reminder"), send, cancel: close },
      h(TimeFields, null),
    );
  }).closed;
  return chosen;
}

/**
 * Gives no time if the user chooses none, or one of the `further` items.
 * @param {Element | null} anchor @param {"remind" | "send"} kind @param {Item[]} further
 * @returns {Promise<Date | undefined>}
 */
export async function chooseTime(anchor, kind, further = []) {
  /** @type {Date | Promise<Date | undefined> | undefined} */
  let chosen;
  const offered = presets(kind, new Date()).map(({ label, at }) => ({
    label,
    hint: h("span", { class: "meta" }, showClock(at)),
    run: () => chosen = at,
  }));
  await openMenu(anchor, {
    label: TITLES[kind],
    testid: "times",
    align: "end",
    head: () => h("h2", { class: "meta menu-title" }, TITLES[kind]),
    items: [...offered, "-", { label: t("Choose a time…"), run: () => chosen = askForTime(kind) }, ...further],
  }).closed;
  return chosen;
}
