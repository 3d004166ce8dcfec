// Single sign-on: the button that leads to the provider, and the screen `/sso` to which the provider leads back.

import { askOverHttp } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useState } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { makeReadOnly, SNAPSHOT, write } from "../../store/keep.js";
import { route } from "../../store/router.js";
import { session } from "../../store/session.js";
import { openDialog } from "../ui/dialog.js";
import { Form } from "../ui/form.js";
import { errorOf } from "../ui/toast.js";
import { askWithCode } from "./codes.js";
import { Welcome } from "./welcome.js";
/** @import { ApiResponse } from "../../api/client.js" */
/** @import { SignInRules } from "../../api/types.js" */
/** @import { Child } from "../../lib/dom.js" */

/** The server keeps no longer address. An assistant's request can exceed this, so its query waits in the tab. */
const NEXT_LENGTH_MAX = 1_000;
const KEPT_ADDRESS = "after-sso";
const FALLBACK = "sso-fallback";

/** The address to come back to. */
function nextAddress() {
  const { address, path } = route.peek();
  if (address.length <= NEXT_LENGTH_MAX) return address;
  sessionStorage.setItem(KEPT_ADDRESS, address);
  return `${path}#${KEPT_ADDRESS}`;
}

/** @param {string} next as the server has kept it */
const wholeAddress = (next) => next.endsWith(`#${KEPT_ADDRESS}`) && sessionStorage.getItem(KEPT_ADDRESS) || next;

/** @returns {SignInRules} */
export const rules = () => session.value?.sign_in ?? { passwords: "on", second_factor_required: false };

/** @param {ApiResponse | null} response of `POST /v1/sso` */
export function leaveForProvider(response) {
  if (response?.status === 200) {
    sessionStorage.setItem(FALLBACK, response.body.fallback_url ?? "");
    location.assign(response.body.url);
  }
  return response;
}

/** Repeats a failed sign-in once without offline access, which some providers refuse. Returns whether it does. */
function tryFallback() {
  const url = sessionStorage.getItem(FALLBACK);
  sessionStorage.removeItem(FALLBACK);
  if (url) location.replace(url);
  return Boolean(url);
}

/** With the `secret` of a link, the person gets that link's account. @param {{ secret?: string }} props */
function ProviderButton({ secret }) {
  const body = () => secret ? { secret } : { next: nextAddress() };
  const send = () => askWithCode("POST", "/v1/sso", body()).then(leaveForProvider, () => null);
  return h(Form, {
    testid: "sso",
    action: t("Continue with {provider}", { provider: rules().provider ?? "" }),
    large: true,
    send,
  });
}

/**
 * Offers the provider first, if the team has one. `children` is the screen for a password. `above` is another way in.
 * @param {{ title: string, secret?: string, above?: Child, children?: Child }} props
 */
export function ProviderFirst({ title, secret, above, children }) {
  const [wantsPassword, setWanted] = useState(false);
  const { provider, passwords } = rules();
  if (!provider || wantsPassword) return children;
  const label = passwords === "on" ? t("Use a password instead") : t("Admins: use a password");
  const note = passwords !== "off" &&
    h("button", { type: "button", class: "link", onClick: () => setWanted(true) }, label);
  return h(Welcome, { title, text: location.host, note }, above, h(ProviderButton, { secret }));
}

export const offerNewSignIn = () =>
  openDialog({ title: t("Sign in again"), class: "narrow" }, () => [
    h("p", { class: "muted" }, t("This needs a recent sign-in. You come back here, and have 10 minutes to repeat it.")),
    h(ProviderButton, {}),
  ]).closed;

/** Gives the reason of a failure. @param {URLSearchParams} query */
async function finish(query) {
  const code = query.get("code");
  const state = query.get("state");
  history.replaceState(history.state, "", location.pathname);
  if (!code || !state) {
    if (query.get("error") !== "access_denied" && tryFallback()) return "";
    // Anybody can write such an address, so the web app shows no free text from it.
    const error = query.get("error")?.match(/^[a-z_]{1,40}$/)?.[0];
    return error
      ? t("The provider did not confirm the sign-in ({error}). Try again, or tell your admin.", { error })
      : t("The provider did not confirm the sign-in (no code). Try again, or tell your admin.");
  }
  const response = await askOverHttp("POST", "/v1/sso/finish", { body: { code, state } }).catch(() => null);
  if (response?.body?.code === "provider_failed" && tryFallback()) return "";
  if (response?.status !== 200) return errorOf(response);
  // The snapshot may be another user's.
  write(SNAPSHOT, undefined);
  makeReadOnly();
  location.replace(wholeAddress(response.body.next));
  return "";
}

export function Callback() {
  const [failure, setFailure] = useState("");
  useEffect(() => void finish(route.value.query).then(setFailure), []);
  if (!failure) return h(Welcome, { title: t("Signing you in…"), text: location.host });
  const text = h("span", { role: "alert", "data-testid": "sso-failure" }, failure);
  return h(Welcome, { title: t("The sign-in failed"), text }, h("a", { class: "button l", href: "/" }, t("Back")));
}
