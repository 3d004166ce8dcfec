// The admin's tab for on-call: the teams, and the outside services that may ring people.

import { request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useState } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { loadOnCall } from "../../store/on-call.js";
import { hasOnCall } from "../../store/session.js";
import { setting } from "../account/parts.js";
import { Field, Form, Secret } from "../ui/form.js";
import { thenReload } from "../ui/saving.js";
import { Setting } from "../ui/setting.js";
import { attempt, toast } from "../ui/toast.js";
import { button, mayRemove, said, useResponse } from "./parts.js";
import { Teams } from "./teams.js";
/** @import { Child, Props } from "../../lib/dom.js" */

const SETTINGS_API = "/v1/on-call/settings";

/** @typedef {(change: object) => Promise<void>} Save */

/**
 * The server never shows the value again.
 * @param {{ label: string, name: string } & Props} field @param {Child} state if it is set @param {Save} save
 */
function secretForm(field, state, save) {
  /** @param {Record<string, string>} fields @param {HTMLFormElement} form */
  const send = async (fields, form) => {
    await save({ [field.name]: fields[field.name].trim() });
    form.reset();
    toast(t("Saved|a change"));
  };
  const remove = async () => {
    if (await mayRemove(field.label, t("Nobody is paged by this method any more."))) await save({ [field.name]: "" });
  };
  return [
    state &&
    h(
      "div",
      { class: "row" },
      said("check", state, "good"),
      button(t("Remove"), () => attempt(remove()), {
        class: "button s",
        "aria-label": t("Remove: {name}", { name: field.label }),
      }),
    ),
    h(
      Form,
      { testid: field.name, action: t("Connect"), quiet: true, send },
      h(Field, { ...field, required: true, pattern: ".*\\S.*", spellcheck: false }),
    ),
  ];
}

/** @param {string[]} servers @param {Save} save */
const serversForm = (servers, save) =>
  h(Setting, {
    name: "ntfy_servers",
    kind: "text",
    label: t("Allowed servers"),
    hint: t("Addresses such as https://ntfy.sh, with commas between them."),
    value: servers.join(", "),
    ask: () => ({
      title: t("Allow only these servers?"),
      text: t("They can read the alerts that they deliver. Check that nobody depends on a server that you remove."),
      action: t("Allow"),
    }),
    save: (text) => save({ ntfy_servers: text.split(/[\s,]+/).filter(Boolean) }),
  });

function Services() {
  const { response, reload, note } = useResponse(SETTINGS_API);
  const [secret, setSecret] = useState("");
  if (!response) return note;

  /** @type {Save} */
  const save = async (change) => {
    const { webhook_secret } = await thenReload(request("PATCH", SETTINGS_API, change), reload);
    if ("webhook_url" in change) setSecret(webhook_secret ?? "");
  };
  const { monthly_test, pushover, webhook, webhook_counts, ntfy_servers } = response;
  return h(
    "div",
    { class: "on-call-services" },
    setting(
      t("Monthly test"),
      t("A test shows who can be paged, before a real alert needs them."),
      h(Setting, {
        kind: "switch",
        name: "monthly_test",
        label: t("Ring everybody in an on-call team every 30 days"),
        hint: t("It rings at the time of day at which you turn this on."),
        value: monthly_test,
        save: (monthly_test) => save({ monthly_test }),
      }),
    ),
    setting(
      t("Pushover"),
      t("For iPhone and Android. This paid app can ring a muted phone."),
      secretForm(
        {
          label: t("API token"),
          name: "pushover_token",
          hint: t("Create an application at pushover.net, and enter its token."),
        },
        pushover && t("People can add Pushover."),
        save,
      ),
    ),
    setting(
      t("ntfy on another server"),
      t("Android phones need none, because Lockstep serves the app itself."),
      serversForm(ntfy_servers, save),
    ),
    setting(
      t("SMS and voice"),
      t("Lockstep posts each ring to your own service, which calls the person."),
      secret && h(Secret, { label: t("Each request has this bearer token. You cannot see it again."), secret }),
      secretForm({ label: t("Webhook URL"), name: "webhook_url", type: "url" }, webhook, save),
      webhook && h(Setting, {
        kind: "switch",
        name: "webhook_counts",
        label: t("It counts as a device"),
        hint: t("A step then waits for a person who has no other device. Otherwise the next step rings at once."),
        value: webhook_counts,
        save: (webhook_counts) => save({ webhook_counts }),
      }),
    ),
  );
}

export function OnCallSettings() {
  useEffect(() => void loadOnCall(), []);
  return [h(Teams, null), hasOnCall() && h(Services, null)];
}
