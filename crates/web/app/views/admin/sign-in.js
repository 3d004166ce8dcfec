// The tab with the team's rules for the sign-in.

import { h } from "../../lib/dom.js";
import { useEffect } from "../../lib/hooks.js";
import { rich, t } from "../../lib/language.js";
import { loadSession } from "../../store/session.js";
import { setting } from "../account/parts.js";
import { askAsAdmin } from "../account/password.js";
import { rules } from "../account/single-sign-on.js";
import { Check, Form } from "../ui/form.js";
import { toast } from "../ui/toast.js";
import { CompanyDirectory } from "./directory.js";

const PASSWORDS = [
  ["on", t("Everyone"), t("People choose between a password and single sign-on.")],
  ["admins", t("Only admins"), t("They can still sign in while the provider is down.")],
  ["off", t("Nobody"), t("While the provider is down, only the server's operator can let people in.")],
];

/** @param {object} change */
async function save(change) {
  const answer = await askAsAdmin("PATCH", "/v1/team/sign-in", change).catch(() => null);
  if (answer?.status !== 200) return answer;
  toast(t("The rule is saved."));
  await loadSession();
}

function Passwords() {
  const choices = PASSWORDS.map(([value, label, hint]) =>
    h(Check, { type: "radio", name: "passwords", value, label, hint, defaultChecked: value === rules().passwords })
  );
  return h(Form, { testid: "passwords", action: t("Save"), quiet: true, send: save }, choices);
}

function SecondFactor() {
  const isRequired = rules().second_factor_required;
  const text = isRequired ? t("Required. People without one set it up at their next sign-in.") : t(
    "Optional. If you require it, everyone with a password and no second factor is signed out, and must set one up. That includes you.",
  );
  const action = isRequired ? t("Make it optional") : t("Require it");
  const send = () => save({ second_factor_required: !isRequired });
  return h(Form, { testid: "factor-rule", action, quiet: true, send }, h("p", null, text));
}

export function SignInRules() {
  useEffect(() => void loadSession(), []);
  const { provider } = rules();
  // deno-lint-ignore texts/untranslated
  const command = h("code", null, "lockstep auth sso");
  const status = provider
    ? rich("On, with {provider}. The operator changes it with {command}.", { provider, command })
    : rich("Off. The server's operator sets it up with {command}.", { command });
  return [
    setting(
      t("Single sign-on"),
      t("Through a provider of OpenID Connect."),
      h("p", null, status),
    ),
    provider && setting(t("Passwords"), t("The people who may sign in with one."), h(Passwords, null)),
    setting(t("Company directory"), t("It adds and removes people and groups."), h(CompanyDirectory, null)),
    setting(t("Second factor"), t("A one-time code for each sign-in with a password."), h(SecondFactor, null)),
  ];
}
