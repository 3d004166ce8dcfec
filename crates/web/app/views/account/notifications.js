// The settings of notifications, and the offer to turn them on. The web app asks for the permission nowhere else.

import { isInstalled, wayToInstall } from "../../install/app.js";
import { pushError, ringDevice } from "../../install/push.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { playsSound, wantsNotifications } from "../../store/preferences.js";
import { isShared } from "../../store/session.js";
import { ErrorNote } from "../ui/form.js";
import { FactRow, ofBrowser, Setting } from "../ui/setting.js";
import { Devices } from "./devices.js";
import { Email } from "./email.js";
import { InstallButton } from "./install.js";
import { Keywords } from "./keywords.js";
import { setting } from "./parts.js";
import { Pause } from "./pause.js";
import { QuietDays } from "./quiet-days.js";
import { QuietHours } from "./quiet-hours.js";

const WHAT = t("For direct messages, mentions and replies in your threads.");
const BLOCKED = t("Your browser blocks notifications. Allow them in its settings for this site.");
export const IPHONE = t(
  "On an iPhone or iPad, first add this page to the Home Screen: tap Share, then Add to Home Screen.",
);

// deno-lint-ignore texts/untranslated
const isPossible = () => "Notification" in window && isSecureContext;

export function useNotifications() {
  const [refusal, setRefusal] = useState(
    isPossible()
      ? ""
      : isSecureContext
      ? `${t("This browser has no notifications.")} ${IPHONE}`
      : t("Your browser allows this only for addresses with https://."),
  );
  const [isAsking, setAsking] = useState(false);
  const isOn = wantsNotifications.value && isPossible() && Notification.permission === "granted";
  const toggle = async () => {
    setAsking(!isOn);
    const isGranted = !isOn && await Notification.requestPermission() === "granted";
    // A wish that outlasted its permission must change, so that the subscription follows.
    wantsNotifications.value = false;
    wantsNotifications.value = isGranted;
    setAsking(false);
    setRefusal(isOn || isGranted ? "" : BLOCKED);
    return isGranted;
  };
  return { isOn: isOn || isAsking, isPossible: isPossible(), refusal, toggle };
}

function NotificationChoice() {
  const { isOn, isPossible, refusal, toggle } = useNotifications();
  const save = async (/** @type {boolean} */ next) => {
    if (await toggle() !== next) throw new Error(BLOCKED);
  };
  const ask = (/** @type {boolean} */ next) =>
    !next && Boolean(ringDevice.value) && {
      title: t("Turn off notifications?"),
      text: t("If you turn this off, alerts no longer ring here while Lockstep is closed."),
      action: t("Turn off"),
      danger: true,
    };
  return [
    h(Setting, {
      kind: "switch",
      name: "notices",
      label: t("Show notifications"),
      hint: isPossible ? WHAT : refusal,
      value: isOn,
      disabled: !isPossible,
      ask,
      save,
      isLocal: true,
    }),
    isOn && pushError.value &&
    h(ErrorNote, null, t("Notifications arrive only while Lockstep is open. {reason}", { reason: pushError.value })),
  ];
}

const Sound = () =>
  h(Setting, {
    ...ofBrowser("sound", playsSound),
    kind: "switch",
    label: t("Play a sound"),
    hint: t("For notifications while Lockstep is open. Calls and alerts ring in any case."),
  });

function Installation() {
  const text = isInstalled()
    ? t("It is installed.")
    : wayToInstall()
    ? t("It gets an icon and a window of its own.")
    : t("If your browser can install it, its menu says “Install” or “Add to Home Screen”.");
  return h(FactRow, { icon: "phone", title: t("Lockstep as an app"), text }, h(InstallButton, null));
}

export const NotificationSettings = () => [
  setting(t("Notifications"), t("For this browser."), h(NotificationChoice, null), h(Sound, null)),
  setting(t("Install the app"), null, h(Installation, null)),
  isShared() && [
    setting(
      t("Devices"),
      t("They get a notification while you are away, even if Lockstep is closed."),
      h(Devices, null),
    ),
    setting(t("Keywords"), t("A message with one of these counts like a mention of you."), h(Keywords, null)),
    setting(t("Pause|noun"), t("No notifications and no emails. Your inbox keeps everything."), h(Pause, null)),
    setting(t("Quiet hours"), t("A pause that comes back each day."), h(QuietHours, null), h(QuietDays, null)),
    setting(t("Email"), t("For missed messages, and for a lost password."), h(Email, null)),
  ],
];
