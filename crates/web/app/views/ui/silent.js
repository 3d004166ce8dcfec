// The hint for a device that a push would not reach.

import { device, pushError } from "../../install/push.js";
import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { wantsNotifications } from "../../store/preferences.js";
import { me } from "../../store/session.js";

/** @param {string} text @param {string} action */
const hint = (text, action) =>
  h(
    "p",
    { class: "meta", "data-testid": "silent" },
    text,
    " ",
    h("a", { class: "link", href: "/settings/notifications" }, action),
  );

export function SilentHint() {
  const isOn = wantsNotifications.value && globalThis.Notification?.permission === "granted";
  if (!isOn) return hint(t("Notifications are off."), t("Turn on notifications"));

  const getsPushes = device.value?.user === me() && !pushError.value;
  return !getsPushes && hint(t("Notifications are off while Lockstep is closed."), t("Check the notifications"));
}
