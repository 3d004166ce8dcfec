// The sign-in. In a cluster without accounts, a username is enough.

import { ApiError, askOverHttp, request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { loadSession, session, teamName } from "../../store/session.js";
import { useFocus } from "../ui/focus.js";
import { Field, Form } from "../ui/form.js";
import { canUsePasskeys, signChallenge } from "./authenticator.js";
import { askWithCode } from "./codes.js";
import { passwordField } from "./password.js";
import { ProviderFirst } from "./single-sign-on.js";
import { Welcome } from "./welcome.js";

/** The gateway may first wait for a silent provider of single sign-on. */
const PASSKEY_TIMEOUT_MS = 60_000;

/** The server's sentence says "handle", which the web app calls a username. @param {Record<string, string>} fields */
async function send(fields) {
  // A Japanese keyboard may type full-width letters.
  const handle = fields.handle.normalize("NFKC");
  const response = await askWithCode("POST", "/v1/session", { ...fields, handle }).catch(() => null);
  if (response?.body.code === "wrong_password") {
    const isAddress = handle.indexOf("@") > 0;
    throw new Error(
      isAddress ? t("The address or the password is wrong.") : t("The username or the password is wrong."),
    );
  }
  if (response?.status !== 200) throw new ApiError(response);
  await loadSession();
}

async function sendPasskey() {
  const challenge = await askOverHttp("POST", "/v1/session/passkey/challenge").catch(() => null);
  if (challenge?.status !== 200) throw new ApiError(challenge);

  const proof = { body: await signChallenge(challenge.body), timeoutMs: PASSKEY_TIMEOUT_MS };
  const response = await askOverHttp("POST", "/v1/session/passkey", proof).catch(() => null);
  if (response?.status !== 200) throw new ApiError(response);
  await loadSession();
}

function passkeyButton() {
  const action = [icon("passkey"), t("Sign in with a passkey")];
  return canUsePasskeys() &&
    h(Form, { testid: "passkey-sign-in", action, quiet: true, large: true, send: sendPasskey });
}

/** @param {{ back: () => void }} props */
function Forgotten({ back }) {
  const [address, setAddress] = useState("");
  useFocus("[name=email]");
  const send = (/** @type {Record<string, string>} */ { email }) =>
    request("POST", "/v1/password/forgotten", { email }).then(() => setAddress(email));
  const note = h("button", { type: "button", class: "link", onClick: back }, t("Back to the sign-in"));
  const sent = t(
    "If an account has the address {address}, a link is on its way. If nothing comes, ask an admin for one.",
    { address },
  );
  return address ? h(Welcome, { title: t("Check your email"), text: sent, note }) : h(
    Welcome,
    { title: t("Forgot your password?"), text: t("You get a link with which you choose a new one."), note },
    h(
      Form,
      { testid: "forgotten", action: t("Send the link"), large: true, send },
      h(Field, {
        label: t("Email address"),
        name: "email",
        inputmode: "email",
        autocomplete: "email",
        required: true,
      }),
    ),
  );
}

export function SignIn() {
  const [hasForgotten, setForgotten] = useState(false);
  const screen = hasForgotten
    ? h(Forgotten, { back: () => setForgotten(false) })
    : h(Credentials, { forget: () => setForgotten(true) });
  return h(ProviderFirst, { title: t("Sign in to {team}", { team: teamName() }), above: passkeyButton() }, screen);
}

/** @param {{ forget: () => void }} props */
function Credentials({ forget }) {
  const isClosed = session.value?.cluster === "closed";
  useFocus("[name=handle]");
  const note = isClosed && session.value?.mail
    ? h("button", { type: "button", class: "link", onClick: forget }, t("Forgot your password?"))
    : isClosed
    ? t("New here, or forgot your password? Ask an admin for a link.")
    : t("Sign-in is off: nobody checks who you are.");
  return h(
    Welcome,
    { title: t("Sign in to {team}", { team: teamName() }), text: location.host, note },
    passkeyButton(),
    canUsePasskeys() && h("p", { class: "or meta" }, t("or")),
    h(
      Form,
      { testid: "signin", action: t("Sign in"), large: true, send },
      h(Field, {
        label: isClosed ? t("Username or email address") : t("Username"),
        name: "handle",
        hint: !isClosed && t("Others see this name beside your messages."),
        required: true,
        maxlength: 80,
        autocomplete: "username",
        autocapitalize: "none",
        spellcheck: false,
      }),
      isClosed && passwordField(t("Password"), "current-password"),
    ),
  );
}
