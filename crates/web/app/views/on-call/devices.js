// The rows of the devices that alerts ring, and the steps that connect the ntfy app.

import { request } from "../../api/client.js";
import { ringDevice } from "../../install/push.js";
import { isTouch } from "../../lib/device.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { rich, t } from "../../lib/language.js";
import { showWhen } from "../times/when.js";
import { copy } from "../ui/form.js";
import { chosenMark } from "../ui/menu.js";
import { qrCode } from "../ui/qr.js";
import { attempt } from "../ui/toast.js";
import { actionsButton, button, mayRemove, said } from "./parts.js";
/** @import { RingDevice } from "../../api/types.js" */
/** @import { Child, Props } from "../../lib/dom.js" */
/** @import { IconName } from "../../lib/icons.js" */

export const DEVICES_API = "/v1/me/ring-devices";

/** @param {{ sign: IconName, name: string, text: Child, below?: Child } & Props} way @param {...Child} controls */
export const wayRow = ({ sign, name, text, below, ...row }, ...controls) =>
  h(
    "li",
    { class: "on-call-way", ...row },
    h("span", { class: "tile" }, icon(sign)),
    h("div", { class: "grow" }, h("b", null, h("bdi", null, name)), h("p", { class: "meta" }, text)),
    h("div", { class: "row" }, controls),
    below,
  );

/** @param {RingDevice} device */
function stateOf({ gone, failing, silent, tested, counts, rang_at }) {
  if (gone) return said("mute", t("Gone. Add it again"), "warn");
  if (failing) return said("warning", t("The last ring failed"), "warn");
  if (silent) return said("mute", t("Not listening. Open the app"), "warn");
  if (rang_at && counts) return said("check", t("Rang: {when}", { when: showWhen(rang_at) }), "good");
  return tested ? said("check", t("Tested"), "good") : said("clock", t("Not tested yet"));
}

/** @param {RingDevice} device */
function aboutOf({ id, kind, key_end, tested, url }) {
  if (kind === "pushover") return `${t("User key")} ••••${key_end ?? ""} · ${t("Repeats until you acknowledge")}`;
  if (kind === "push") return [t("Web push"), ringDevice.value?.id === id && [" · ", t("This device")]];
  return tested ? url?.split("/")[2] : t("It counts once you have answered a test on it");
}

/** A phone cannot scan its own screen, so it gets the link. @param {RingDevice} device @param {() => unknown} test */
function pairing({ url, link, qr }, test) {
  const opensHere = link && isTouch();
  const isLocal = /^https?:\/\/(localhost|127\.[\d.]+|\[::1\])[:/]/.test(url ?? "");
  return h(
    "div",
    { class: "on-call-pairing" },
    qr && qrCode(qr, t("QR code for the ntfy app")),
    h(
      "div",
      { class: "grow" },
      h(
        "ol",
        null,
        h("li", null, rich("Install <b>ntfy</b> on your phone.", { b: (text) => h("b", null, text) })),
        h(
          "li",
          null,
          opensHere
            ? h("a", { class: "button s", href: link }, t("Subscribe in ntfy"))
            : t("Scan this code with the phone’s camera, or enter the address in ntfy."),
        ),
        h("li", null, t("Let ntfy override Do Not Disturb.")),
        h("li", null, t("Send a test, and acknowledge it in ntfy, not on this page.")),
      ),
      isLocal &&
        said("warning", t("A phone cannot reach this address. Lockstep needs a name in your network."), "warn"),
      h(
        "div",
        { class: "row" },
        button([icon("ring"), t("Send a test")], test, { class: "button s" }),
        url && button([icon("copy"), t("Copy the address")], () => copy(url), { class: "button s" }),
        h("span", { class: "meta" }, t("Keep it secret. It receives your alerts.")),
      ),
    ),
  );
}

/** @param {{ device: RingDevice, test: () => unknown, reload: () => unknown }} props */
export function DeviceRow({ device, test, reload }) {
  const { id, kind, name, tested } = device;
  const [isOpen, setOpen] = useState(false);
  const isNew = kind === "ntfy" && !tested;
  const remove = async () => {
    if (!isNew && !await mayRemove(name, t("Alerts no longer ring this device."))) return;

    const isRemoved = await attempt(request("DELETE", `${DEVICES_API}/${id}`));
    if (isRemoved && ringDevice.value?.id === id) ringDevice.value = null;
    reload();
  };

  const below = (isNew || isOpen) && pairing(device, test);
  return wayRow(
    {
      sign: kind === "push" ? "device" : "phone",
      name,
      text: aboutOf(device),
      below,
      "data-testid": "ring-device",
      "data-kind": kind,
    },
    stateOf(device),
    isNew ? button(t("Cancel"), remove, { class: "tool worded" }) : actionsButton(name, [
      kind === "ntfy" &&
      { label: t("How to connect it"), icon: "link", hint: isOpen && chosenMark(), run: () => setOpen(!isOpen) },
      { label: t("Remove"), icon: "delete", danger: true, run: remove },
    ]),
  );
}
