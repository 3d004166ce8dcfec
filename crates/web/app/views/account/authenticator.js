// Lets the browser create or use a passkey. The API carries all bytes as base64url.

import { t } from "../../lib/language.js";
import { session } from "../../store/session.js";

/** By the name of the browser's error. It does not tell a cancelled prompt from a missing passkey. @type {Record<string, string>} */
const FAILURES = {
  NotAllowedError: t("No passkey was confirmed. Try again, or use another device."),
  InvalidStateError: t("This device has a passkey for your account already."),
  ConstraintError: t("This device needs a screen lock or a PIN for passkeys."),
};

/** Browsers allow a passkey only at the team's name, and at the names below it. */
export function canUsePasskeys() {
  const host = session.value?.passkey_host;
  return Boolean(host && globalThis.PublicKeyCredential) && `.${location.hostname}`.endsWith(`.${host}`);
}

/** @param {string} text */
const decode = (text) =>
  Uint8Array.from(atob(text.replaceAll("-", "+").replaceAll("_", "/")), (one) => one.charCodeAt(0));

/** @param {ArrayBuffer | null} bytes */
function encode(bytes) {
  const text = btoa(String.fromCharCode(...new Uint8Array(bytes ?? new ArrayBuffer(0))));
  return text.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

/** @param {{ id: string }} named */
const withBytes = (named) => ({ ...named, id: decode(named.id) });

/** It throws a sentence for the user. @param {"create" | "get"} method @param {any} options */
async function askBrowser(method, options) {
  const publicKey = { ...options, challenge: decode(options.challenge) };
  const credential = await navigator.credentials[method]({ publicKey }).catch(({ name }) => {
    throw new Error(
      FAILURES[name] ?? t("Your browser cannot use a passkey here ({error}). Try another browser.", { error: name }),
    );
  });
  if (!credential) throw new Error(FAILURES.NotAllowedError);
  return /** @type {PublicKeyCredential} */ (credential);
}

/** Gives the fields for `POST /v1/me/passkeys`. @param {{ state: string, options: any }} challenge */
export async function createPasskey({ state, options }) {
  const excludeCredentials = options.excludeCredentials?.map(withBytes);
  const credential = await askBrowser("create", { ...options, user: withBytes(options.user), excludeCredentials });
  const response = /** @type {AuthenticatorAttestationResponse} */ (credential.response);
  return { state, client_data: encode(response.clientDataJSON), attestation: encode(response.attestationObject) };
}

/** Gives the body for `POST /v1/session/passkey`. @param {{ state: string, options: any }} challenge */
export async function signChallenge({ state, options }) {
  const credential = await askBrowser("get", options);
  const response = /** @type {AuthenticatorAssertionResponse} */ (credential.response);
  return {
    state,
    credential: encode(credential.rawId),
    client_data: encode(response.clientDataJSON),
    authenticator_data: encode(response.authenticatorData),
    signature: encode(response.signature),
    user_handle: encode(response.userHandle),
  };
}
