// The devices that get the user's pushes, each with a test.

import { get, reasonOf, request } from "../../api/client.js";
import { device, subscribe } from "../../install/push.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { showDate } from "../../lib/time.js";
import { wantsNotifications } from "../../store/preferences.js";
import { ErrorNote } from "../ui/form.js";
import { More, usePages } from "../ui/pages.js";
import { attempt, toast } from "../ui/toast.js";
/** @import { Device, PushTest } from "../../api/types.js" */

/** @type {Record<string, string>} */
const STEPS = {
  address: t("The server cannot use the address of the push service."),
  connection: t("The server cannot reach the push service."),
  tls: t("The server has no secure connection to the push service."),
  sign_in: t("The push service does not accept the server."),
  answer: t("The push service did not take the test."),
};
const SENT = t(
  "The push service has taken the test. If nothing appears, allow notifications in the device's own settings.",
);

/** @param {{ one: Device, reload: () => void }} props */
function Row({ one: { id, name, added_at }, reload }) {
  const [result, setResult] = useState({ text: "", isBad: false });
  const isHere = device.value?.id === id;
  const test = async () => {
    setResult({ text: t("Sending…"), isBad: false });
    /** @type {PushTest} */
    const { sent, step, cause } = await request("POST", `/v1/me/devices/${id}/test`, undefined, { attempts: 1 })
      .catch((error) => ({ sent: false, cause: reasonOf(error) }));
    setResult({ text: sent ? SENT : `${STEPS[step ?? ""] ?? ""} ${cause}`, isBad: !sent });
    if (!sent && isHere) await subscribe();
    if (isHere && device.value?.id !== id) toast(t("This browser had to subscribe again. Send another test."));
  };
  const remove = () =>
    isHere ? wantsNotifications.value = false : attempt(request("DELETE", `/v1/me/devices/${id}`)).then(reload);
  /** @param {string} text @param {string} label @param {() => unknown} onClick */
  const button = (text, label, onClick, { danger = false } = {}) =>
    h("button", { type: "button", class: danger ? "button s danger" : "button s", "aria-label": label, onClick }, text);
  return h(
    "li",
    { "data-testid": "device" },
    h("span", { class: "tile" }, icon("bell")),
    h(
      "div",
      { class: "grow" },
      h("b", null, h("bdi", null, name)),
      h(
        "span",
        { class: "meta" },
        isHere && [t("This device"), " · "],
        t("Since {date}", { date: showDate(added_at) }),
      ),
      result.isBad ? h(ErrorNote, null, result.text) : h("span", { class: "meta", role: "status" }, result.text),
    ),
    button(t("Send a test"), t("Send a test: {name}", { name }), test),
    button(t("Remove"), t("Remove: {name}", { name }), remove, { danger: true }),
  );
}

export function Devices() {
  const key = `${device.value?.id} ${wantsNotifications.value}`;
  /** @type {ReturnType<typeof usePages<Device>>} */
  const list = usePages(key, async () => ({ items: (await get("/v1/me/devices")).devices }));
  const rows = list.items.map((one) => h(Row, { key: one.id, one, reload: list.reload }));
  return [
    rows.length > 0 && h("ul", { class: "rows box" }, rows),
    list.isEmpty &&
    h("p", { class: "muted" }, t("None yet. Turn notifications on in each browser and phone that you use.")),
    h(More, { list }),
  ];
}
