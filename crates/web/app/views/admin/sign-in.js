// The tab with the team's rules for the sign-in.

import { h } from "../../lib/dom.js";
import { useEffect } from "../../lib/hooks.js";
import { loadSession } from "../../store/session.js";
import { setting } from "../account/parts.js";
import { askAsAdmin } from "../account/password.js";
import { rules } from "../account/single-sign-on.js";
import { Check, Form } from "../ui/form.js";
import { toast } from "../ui/toast.js";
import { CompanyDirectory } from "./directory.js";

const PASSWORDS = [
  ["on", "Everyone", "People choose between a password and single sign-on."],
  ["admins", "Only admins", "They can still sign in while the provider is down."],
  ["off", "Nobody", "While the provider is down, only the server's operator can let people in."],
];

/** @param {object} change */
async function save(change) {
  const answer = await askAsAdmin("PATCH", "/v1/team/sign-in", change).catch(() => null);
  if (answer?.status !== 200) return answer;
  toast("The rule is saved.");
  await loadSession();
}

function Passwords() {
  const choices = PASSWORDS.map(([value, label, hint]) =>
    h(Check, { type: "radio", name: "passwords", value, label, hint, defaultChecked: value === rules().passwords })
  );
  return h(Form, { testid: "passwords", action: "Save", quiet: true, send: save }, choices);
}

function SecondFactor() {
  const isRequired = rules().second_factor_required;
  const text = isRequired
    ? "Required. People without one set it up at their next sign-in."
    : "Optional. If you require it, everyone with a password and no second factor is signed out, and must set one up. That includes you.";
  const [action, send] = [
    isRequired ? "Make it optional" : "Require it",
    () => save({ second_factor_required: !isRequired }),
  ];
  return h(Form, { testid: "factor-rule", action, quiet: true, send }, h("p", null, text));
}

export function SignInRules() {
  useEffect(() => void loadSession(), []);
  const { provider } = rules();
  const status = provider
    ? `On, with ${provider}. The operator changes it with `
    : "Off. The server's operator sets it up with ";
  return [
    setting(
      "Single sign-on",
      "Through a provider of OpenID Connect.",
      h("p", null, status, h("code", null, "lockstep auth sso"), "."),
    ),
    provider && setting("Passwords", "The people who may sign in with one.", h(Passwords, null)),
    setting("Company directory", "It adds and removes people and groups.", h(CompanyDirectory, null)),
    setting("Second factor", "A one-time code for each sign-in with a password.", h(SecondFactor, null)),
  ];
}
