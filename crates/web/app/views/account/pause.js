// The pause of notifications.

import { request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { isSameDay, showClock, showDay } from "../../lib/time.js";
import { isPaused } from "../../store/quiet.js";
import { loadSession, session } from "../../store/session.js";
import { openMenu } from "../ui/menu.js";
import { thenReload } from "../ui/saving.js";
import { attempt, toast } from "../ui/toast.js";

const MINUTE_MS = 60_000;

/** @param {object} patch */
export const savePreference = (patch) => thenReload(request("PATCH", "/v1/me/notifications", patch), loadSession);

/** @param {object} patch */
const setPreference = (patch) => attempt(savePreference(patch));

/** 9 o'clock in this many days. @param {number} days */
function morning(days) {
  const day = new Date();
  day.setDate(day.getDate() + days);
  return day.setHours(9, 0, 0, 0);
}

/** @param {string} until */
const pausedText = (until) =>
  isSameDay(until, Date.now())
    ? t("Notifications are paused until {time}.", { time: showClock(until) })
    : t("Notifications are paused until {time} on {day}.", { time: showClock(until), day: showDay(until) });

/** @param {number} time */
async function pauseUntil(time) {
  const paused_until = new Date(time).toISOString();
  if (await setPreference({ paused_until })) toast(pausedText(paused_until));
}

export const resume = async () =>
  await setPreference({ paused_until: null }) && toast(t("Notifications are on again."));

/** @param {Element | null} anchor */
export const openPauseMenu = (anchor) =>
  openMenu(anchor, {
    label: t("Pause notifications"),
    items: [
      { label: t("For 30 minutes"), run: () => pauseUntil(Date.now() + 30 * MINUTE_MS) },
      { label: t("For 1 hour"), run: () => pauseUntil(Date.now() + 60 * MINUTE_MS) },
      { label: t("For 2 hours"), run: () => pauseUntil(Date.now() + 120 * MINUTE_MS) },
      { label: t("Until tomorrow"), run: () => pauseUntil(morning(1)) },
      { label: t("Until next week"), run: () => pauseUntil(morning((8 - new Date().getDay()) % 7 || 7)) },
    ],
  });

export function Pause() {
  const isOn = isPaused(session.value);
  const onClick = (/** @type {any} */ event) => isOn ? resume() : openPauseMenu(event.currentTarget);
  const button = { type: "button", class: "button", "aria-haspopup": isOn ? null : "menu", onClick };
  return [
    isOn && h("p", null, pausedText(session.value?.paused_until ?? "")),
    h("div", { class: "buttons" }, h("button", button, isOn ? t("Resume notifications") : t("Pause notifications"))),
  ];
}
