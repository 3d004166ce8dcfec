// The tab with the team's rules for the sign-in.

import { ApiError } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect } from "../../lib/hooks.js";
import { rich, t } from "../../lib/language.js";
import { loadSession, session } from "../../store/session.js";
import { setting } from "../account/parts.js";
import { askAsAdmin } from "../account/password.js";
import { rules } from "../account/single-sign-on.js";
import { thenReload } from "../ui/saving.js";
import { FactRow, Setting } from "../ui/setting.js";
import { CompanyDirectory } from "./directory.js";

const PASSWORDS = [
  { value: "on", label: t("Everyone"), hint: t("People choose between a password and single sign-on.") },
  { value: "admins", label: t("Only admins"), hint: t("They can still sign in while the provider is down.") },
  {
    value: "off",
    label: t("Nobody"),
    hint: t("While the provider is down, only the server's operator can let people in."),
  },
];

/** @param {object} change */
function save(change) {
  const asked = askAsAdmin("PATCH", "/v1/team/sign-in", change).catch(() => Promise.reject(new ApiError(null)));
  return thenReload(asked, loadSession);
}

const Passwords = () =>
  h(Setting, {
    name: "passwords",
    kind: "radio",
    label: t("Allow passwords for"),
    choices: PASSWORDS,
    value: rules().passwords,
    ask: (next) => ({
      title: t("Change who may use a password?"),
      text: PASSWORDS.find(({ value }) => value === next)?.hint,
      action: t("Change"),
      danger: next !== "on",
    }),
    save: (passwords) => save({ passwords }),
  });

const REQUIRE = {
  title: t("Require two-factor authentication?"),
  text: t(
    "Everyone who has a password but no two-factor authentication is signed out, and must set it up. That includes you.",
  ),
  action: t("Require it"),
  danger: true,
};
const RELAX = {
  title: t("Make two-factor authentication optional?"),
  text: t("A password is then enough for each account without two-factor authentication."),
  action: t("Make it optional"),
  danger: true,
};

const SecondFactor = () =>
  h(Setting, {
    name: "second_factor_required",
    testid: "factor-rule",
    kind: "switch",
    label: t("Require two-factor authentication"),
    hint: t("People without it set it up at their next sign-in."),
    value: rules().second_factor_required,
    ask: (isOn) => isOn ? REQUIRE : RELAX,
    save: (second_factor_required) => save({ second_factor_required }),
  });

const ALLOW_PASSKEYS = {
  title: t("Allow passkeys while the provider is down?"),
  text: t(
    "A person who is disabled only at the provider can then get in during an outage. Remove such people here, too.",
  ),
  action: t("Allow"),
  danger: true,
};
const FORBID_PASSKEYS = {
  title: t("Turn off these passkeys?"),
  text: t("People without a password then cannot sign in while the provider is down."),
  action: t("Turn off"),
  danger: true,
};

const Passkeys = () =>
  h(Setting, {
    name: "sso_passkeys",
    kind: "switch",
    label: t("Allow passkeys while the provider is down"),
    hint: session.value?.passkey_host
      ? t("They work within 30 days of the last sign-in there. Such a session lasts 12 hours.")
      : t("Passkeys work only if the team's address has a name and https://."),
    value: Boolean(rules().sso_passkeys),
    ask: (isOn) => isOn ? ALLOW_PASSKEYS : FORBID_PASSKEYS,
    save: (sso_passkeys) => save({ sso_passkeys }),
  });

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
      h(FactRow, { icon: "key", title: provider || t("No provider"), text: status }),
    ),
    provider && setting(t("Passwords"), t("The people who may sign in with one."), h(Passwords, null)),
    provider && setting(t("Passkeys"), t("For people who use single sign-on."), h(Passkeys, null)),
    setting(t("Company directory"), t("It adds and removes people and groups."), h(CompanyDirectory, null)),
    setting(
      t("Two-factor authentication"),
      t("A one-time code for each sign-in with a password."),
      h(SecondFactor, null),
    ),
  ];
}
