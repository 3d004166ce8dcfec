// The user's e-mail address, and the wish for mails about missed messages.

import { request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { replace, route } from "../../store/router.js";
import { loadSession, session } from "../../store/session.js";
import { confirmed } from "../ui/dialog.js";
import { Field, Form } from "../ui/form.js";
import { Setting } from "../ui/setting.js";
import { attempt, toast } from "../ui/toast.js";
import { askWithPassword } from "./password.js";
import { savePreference } from "./pause.js";

/** A code is a long text in Base64. Any other hash is the anchor of a group of settings. */
const CODE = /^[\w-]{32}/;

/** @param {string} code the part of the mail's link after `#` */
async function confirm(code) {
  replace(location.pathname);
  const asked = request("POST", "/v1/me/email/confirm", { code }).finally(loadSession);
  if (await attempt(asked)) toast(t("Your email address is confirmed."));
}

/** @param {Record<string, string>} fields */
async function send({ email }) {
  if (email.trim() === session.value?.email) return toast(t("This address is confirmed already."));
  const response = await askWithPassword("PUT", "/v1/me/email", { email });
  await loadSession();
  return response;
}

async function remove() {
  const text = t("You get no more emails: none about missed messages, and none for a lost password.");
  if (!await confirmed({ title: t("Remove your email address?"), text, action: t("Remove"), danger: true })) return;

  await attempt(request("DELETE", "/v1/me/email"));
  await loadSession();
}

export function Email() {
  const { mail, email, new_email, missed_mail = true } = session.value ?? {};
  const { hash } = route.value;
  useEffect(() => void (CODE.test(hash) && confirm(hash)), [hash]);
  const removeButton = (email || new_email) &&
    h("p", null, h("button", { type: "button", class: "link", onClick: remove }, t("Remove your email address")));
  if (!mail) {
    return [h("p", { class: "muted" }, t("This server sends no email. Its operator can turn that on.")), removeButton];
  }
  const hint = new_email
    ? email
      ? t("Open the link in the email to {newAddress}. Until then, emails go to {oldAddress}.", {
        newAddress: new_email,
        oldAddress: email,
      })
      : t("Open the link in the email to {address}.", { address: new_email })
    : email
    ? t("Confirmed. Only you and your team's bots see it.")
    : t("You get an email with a link that confirms it.");
  const field = {
    label: t("Email address"),
    name: "email",
    inputmode: "email",
    autocomplete: "email",
    required: true,
  };
  return [
    h(
      Form,
      { key: email ?? "", testid: "email", action: t("Send the link"), quiet: true, send },
      h(Field, { ...field, value: new_email ?? email ?? "", hint }),
    ),
    email && h(Setting, {
      kind: "switch",
      name: "missed_mail",
      label: t("Email me what I have missed"),
      hint: t("One email for all messages that stay new in your inbox for a while."),
      value: missed_mail,
      save: (missed_mail) => savePreference({ missed_mail }),
    }),
    removeButton,
  ];
}
