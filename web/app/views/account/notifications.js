// The offer to turn on the browser's notifications. The page asks for the permission nowhere else.

import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { wantsNotifications } from "../../store/preferences.js";
import { Check } from "../ui/form.js";

const WHAT = "For direct messages, mentions and replies in your threads, while this page is open.";

const isPossible = () => "Notification" in window && isSecureContext;

export function useNotifications() {
  const [refusal, setRefusal] = useState(
    isPossible() ? "" : "Your browser allows this only for addresses with https://.",
  );
  const [isAsking, setAsking] = useState(false);
  const isOn = wantsNotifications.value && isPossible() && Notification.permission === "granted";
  const toggle = async () => {
    setAsking(!isOn);
    const isGranted = !isOn && await Notification.requestPermission() === "granted";
    wantsNotifications.value = isGranted;
    setAsking(false);
    setRefusal(isOn || isGranted ? "" : "Your browser blocks notifications. Allow them in its settings for this site.");
  };
  return { isOn: isOn || isAsking, isPossible: isPossible(), refusal, toggle };
}

export function NotificationChoice() {
  const { isOn, isPossible, refusal, toggle } = useNotifications();
  return [
    h(Check, {
      name: "notices",
      label: "Show notifications",
      hint: WHAT,
      checked: isOn,
      disabled: !isPossible,
      onChange: toggle,
    }),
    h("p", { class: refusal ? "muted" : "unseen", role: "status" }, refusal),
  ];
}
