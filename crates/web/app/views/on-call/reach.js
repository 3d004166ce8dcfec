// The settings of how a person is rung: their devices, a test, the other ways, and the calendar of their shifts.

import { request } from "../../api/client.js";
import { flush, h } from "../../lib/dom.js";
import { useRef, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { plural, t } from "../../lib/language.js";
import { ringsAloud } from "../../store/on-call.js";
import { session } from "../../store/session.js";
import { setting } from "../account/parts.js";
import { playRing } from "../alerts/sound.js";
import { dotted, lasted, wayName } from "../alerts/words.js";
import { showWhen } from "../times/when.js";
import { confirmed } from "../ui/dialog.js";
import { Secret } from "../ui/form.js";
import { thenReload } from "../ui/saving.js";
import { ofBrowser, RowSwitch } from "../ui/setting.js";
import { attempt } from "../ui/toast.js";
import { useWatch } from "../ui/watch.js";
import { DeviceKinds } from "./add-device.js";
import { DeviceRow, wayRow } from "./devices.js";
import { button, useResponse, verdict } from "./parts.js";
import { isTestRinging, secondsToAnswer, TEST_API } from "./testing.js";
/** @import { RingSetup } from "../../api/types.js" */

const SETUP_API = "/v1/me/ring-setup";

/** @param {RingSetup} setup */
function lastTestWords({ last_test: test, devices }) {
  if (!test || !devices.length) return t("Add your phone, and answer a test on it.");
  if (isTestRinging(test)) return t("The test is ringing. Acknowledge it on your phone.");

  const seconds = secondsToAnswer(test);
  const text = seconds === null
    ? t("You did not answer the last test")
    : t("You acknowledged the last test in {time}", { time: lasted(seconds) });
  return dotted([text, test.way && wayName(test.way), showWhen(test.rang_at)]);
}

/** @param {{ setup: RingSetup, test: () => unknown, reload: () => Promise<unknown> }} props */
function DeviceList({ setup, test, reload }) {
  const [isAdding, setAdding] = useState(false);
  const list = useRef(/** @type {HTMLElement | null} */ (null));
  const onAdded = async () => {
    await reload();
    setAdding(false);
    // The pressed button is gone.
    flush();
    list.current?.focus();
  };

  const rows = setup.devices.map((device) => h(DeviceRow, { key: device.id, device, test, reload }));
  return [
    rows.length > 0 && [
      h("ul", { class: "box on-call-list", ref: list, tabindex: -1, "aria-label": t("Devices") }, rows),
      h(
        "div",
        { class: "row" },
        button([icon("plus"), t("Add a device")], () => setAdding(!isAdding), { "aria-expanded": isAdding }),
        h("span", { class: "meta" }, t("Web push, ntfy or Pushover")),
      ),
    ],
    (isAdding || !rows.length) && h(DeviceKinds, { setup, onAdded }),
  ];
}

/** @param {RingSetup} setup @param {() => unknown} reload */
function otherWays(setup, reload) {
  const { mail, email } = session.value ?? {};
  const address = email ?? h("a", { class: "link", href: "/settings/notifications" }, t("Add your email address"));
  const setMail = (/** @type {boolean} */ mail) => thenReload(request("PATCH", SETUP_API, { mail }), reload);
  return h(
    "ul",
    { class: "box on-call-list" },
    wayRow(
      { sign: "speaker", name: t("Web app"), text: t("Rings aloud while Lockstep is open") },
      button([icon("play"), t("Play the sound")], () => playRing(), { class: "tool worded" }),
      h(RowSwitch, { ...ofBrowser("rings-aloud", ringsAloud), label: t("Ring in the web app") }),
    ),
    wayRow(
      {
        sign: "mail",
        name: t("Email"),
        text: mail ? address : t("This server sends no email. Its operator can turn that on."),
      },
      mail && email &&
        h(RowSwitch, { name: "mail", label: t("Send alerts by email"), value: setup.mail, save: setMail }),
    ),
    setup.webhook &&
      wayRow({ sign: "ring", name: t("SMS and voice"), text: t("Your team’s own service gets each ring for you") }),
  );
}

function CalendarLink() {
  const [url, setUrl] = useState("");
  const load = async (/** @type {boolean} */ renew) =>
    setUrl((await request("POST", `/v1/me/shifts/link?renew=${renew}`)).url);
  const action = t("Replace the link");
  const renew = async () => {
    if (await confirmed({ title: action, text: t("Calendars with the old link get no more updates."), action })) {
      await load(true);
    }
  };
  return [
    url &&
    h(Secret, {
      label: t("Subscribe to this link in your calendar. Anybody who has it can see your shifts."),
      secret: url,
    }),
    h(
      "div",
      { class: "row" },
      button(url ? action : [icon("date"), t("Show the link")], () => attempt(url ? renew() : load(false))),
    ),
  ];
}

export function Reach() {
  const { response: setup, reload, note } = useResponse(SETUP_API);
  useWatch(({ type }) => type === "rings_changed", reload, { onFocus: true });
  if (!setup) return note;

  const count = setup.devices.filter(({ counts, silent }) => counts && !silent).length;
  const title = count
    ? plural(count, "You can be paged on {count} device", "You can be paged on {count} devices")
    : t("You cannot be paged yet");
  const isGood = setup.devices.some(({ counts, silent, failing }) => counts && !silent && !failing);
  const test = () => attempt(request("POST", TEST_API, {})).then(reload);
  return h(
    "div",
    { class: "on-call-reach" },
    verdict(
      { isGood, title, text: lastTestWords(setup) },
      button([icon("ring"), t("Send a test")], test, { class: setup.devices.length ? "button primary" : "button" }),
    ),
    setting(
      t("Devices"),
      t("An alert rings all of them at once, through muted channels and quiet hours."),
      h(DeviceList, { setup, test, reload }),
    ),
    setting(t("Other methods"), t("These ring too, but do not count as devices."), otherWays(setup, reload)),
    setting(t("Calendar"), t("Your shifts"), h(CalendarLink, null)),
  );
}
