// The kinds of device that a person can add. Each says which phones it suits.

import { request } from "../../api/client.js";
import { subscribeToRings } from "../../install/push.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { enumerated, t } from "../../lib/language.js";
import { isAdmin } from "../../store/session.js";
import { IPHONE, useNotifications } from "../account/notifications.js";
import { openDialog } from "../ui/dialog.js";
import { Field, Form } from "../ui/form.js";
import { attempt } from "../ui/toast.js";
import { DEVICES_API, wayRow } from "./devices.js";
import { button } from "./parts.js";
/** @import { RingSetup } from "../../api/types.js" */
/** @import { Child, Props } from "../../lib/dom.js" */
/** @import { IconName } from "../../lib/icons.js" */

/** @param {{ kind: string, name: string }} device @param {{ label: string, name: string } & Props} field */
const askAndAdd = (device, field) =>
  openDialog({ title: device.name, class: "narrow" }, (close) => {
    const send = (/** @type {Record<string, string>} */ fields) =>
      request("POST", DEVICES_API, { ...device, [field.name]: fields[field.name].trim() }).then(close);
    return h(
      Form,
      { testid: "ring-device-form", action: t("Add"), cancel: close, send },
      h(Field, { required: true, spellcheck: false, autocapitalize: "none", ...field }),
    );
  }).closed;

/** Anybody who guesses a topic can read it, so the web app suggests a random one. @param {string[]} servers */
const topicField = (servers) => ({
  label: t("Address of the topic"),
  name: "url",
  type: "url",
  value: `${servers[0].replace(/\/$/, "")}/${crypto.getRandomValues(new Uint32Array(4)).join("")}`,
  hint: enumerated(servers),
});

/** @param {{ setup: RingSetup, onAdded: () => unknown }} props */
export function DeviceKinds({ setup: { pushover, ntfy_servers }, onAdded }) {
  const notifications = useNotifications();
  const [busy, setBusy] = useState("");
  /** @param {IconName} sign @param {string} name @param {Child} text @param {false | ((name: string) => Promise<unknown>)} add */
  const offer = (sign, name, text, add) => {
    const run = async () => {
      if (busy || !add) return;

      setBusy(name);
      if (await attempt(add(name))) await onAdded();
      setBusy("");
    };
    const props = {
      class: "button s",
      disabled: !add,
      "aria-busy": busy === name,
      "aria-label": `${t("Add")}: ${name}`,
    };
    return wayRow({ sign, name, text }, button(t("Add"), run, props));
  };
  const addBrowser = async () => {
    if (!notifications.isOn) await notifications.toggle();
    if (Notification.permission !== "granted") {
      throw new Error(t("Your browser blocks notifications. Allow them in its settings for this site."));
    }
    await subscribeToRings();
  };

  const turnOn = isAdmin()
    ? h("a", { class: "link", href: "/admin/on-call" }, t("Set it up first."))
    : t("An admin must set it up first.");
  return h(
    "ul",
    { class: "box on-call-list", "aria-label": t("Add a device") },
    offer(
      "phone",
      t("The ntfy app"),
      t("For Android. It is free, and needs no account."),
      (name) => request("POST", DEVICES_API, { kind: "ntfy", name }),
    ),
    offer(
      "phone",
      t("Pushover"),
      [t("For iPhone and Android. This paid app can ring a muted phone."), !pushover && [" ", turnOn]],
      pushover && ((name) => askAndAdd({ kind: "pushover", name }, { label: t("User key"), name: "key" })),
    ),
    offer(
      "device",
      t("This browser"),
      notifications.refusal || [t("By web push, which cannot ring a muted phone."), " ", IPHONE],
      notifications.isPossible && addBrowser,
    ),
    ntfy_servers.length > 0 &&
      offer(
        "phone",
        t("ntfy on another server"),
        enumerated(ntfy_servers),
        (name) => askAndAdd({ kind: "ntfy", name }, topicField(ntfy_servers)),
      ),
  );
}
