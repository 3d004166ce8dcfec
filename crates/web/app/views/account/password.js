// Asks for the user's password when the gateway wants it, before a new token or link.

import { askOverHttp } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { me } from "../../store/session.js";
import { openDialog } from "../ui/dialog.js";
import { Field, Form } from "../ui/form.js";
import { askWithCode } from "./codes.js";
import { offerNewSignIn } from "./single-sign-on.js";
/** @import { KnownPath } from "../../api/routes.js" */
/** @import { ApiResponse } from "../../api/client.js" */
/** @import { Props } from "../../lib/dom.js" */

/** Sends the request again, with this password. @typedef {(password: string) => Promise<ApiResponse>} Repeat */

const CANCELLED = { code: "cancelled", detail: t("Nothing was done, because this needs your password.") };

/** Password managers store the password under this name. @param {string} handle */
export const username = (handle) =>
  h("input", { name: "handle", value: handle, autocomplete: "username", readonly: true, hidden: true });

/** @param {string} label @param {"current-password" | "new-password"} autocomplete @param {Props} [more] */
export const passwordField = (label, autocomplete, more) =>
  h(Field, {
    label,
    name: "password",
    type: "password",
    autocomplete,
    autocapitalize: "none",
    required: true,
    maxlength: 200,
    ...more,
  });

export const PASSWORD_RULE = t("At least 10 characters. Several words are easy to remember.");

/** The time for which `askAsAdmin` reuses a typed password. Using it does not extend the time. */
const REMEMBER_MS = 5 * 60_000;

/** Only in this tab's memory. @type {{ password: string, until: number } | null} */
let remembered = null;
let forgetting = 0;

/** @param {string} password */
function remember(password) {
  // Timers stand still while the computer sleeps, so `until` decides.
  remembered = { password, until: Date.now() + REMEMBER_MS };
  clearTimeout(forgetting);
  forgetting = setTimeout(() => remembered = null, REMEMBER_MS);
}

/** @param {ApiResponse} response */
const isRefused = ({ body }) => ["wrong_password", "too_many_tries"].includes(body.code);

/** Stays open after a wrong password. Null if the user cancels. @param {Repeat} repeat */
async function askInDialog(repeat) {
  let last = /** @type {ApiResponse | null} */ (null);
  await openDialog({ title: t("Confirm your password"), testid: "password-needed", class: "narrow" }, (close) => {
    const send = async (/** @type {Record<string, string>} */ { password }) => {
      const response = await repeat(password).catch(() => null);
      if (!response || isRefused(response)) return response;
      last = response;
      close();
    };
    const fields = [username(me()), passwordField(t("Password"), "current-password")];
    return h(Form, { testid: "own-password", action: t("Confirm"), cancel: close, send }, fields);
  }).closed;
  return last;
}

/** @param {Repeat} repeat */
async function askUnlessRemembered(repeat) {
  const response = remembered && Date.now() < remembered.until && await repeat(remembered.password);
  if (response && !isRefused(response)) return response;
  remembered = null;
  return askInDialog(async (password) => {
    const response = await repeat(password);
    if (response.status < 300) remember(password);
    return response;
  });
}

/**
 * Gives the last response, also a refusal. It rejects if a request outside the dialog has no response.
 * @template {string} Method
 * @template {string} Path
 * @param {Method} method @param {KnownPath<Method, Path>} path @param {object} [body]
 * @returns {Promise<ApiResponse>}
 */
export async function askWithPassword(method, path, body, confirm = askInDialog) {
  const first = await askOverHttp(method, path, { body });
  if (first.body.code === "sign_in_needed") await offerNewSignIn();
  if (first.body.code !== "password_needed") return first;
  const last = await confirm((password) => askWithCode(method, path, { ...body, password }));
  return last ?? { status: first.status, body: CANCELLED };
}

/**
 * Like `askWithPassword`, but it remembers the password, because an admin makes several changes in a row.
 * @template {string} Method
 * @template {string} Path
 * @param {Method} method @param {KnownPath<Method, Path>} path @param {object} [body]
 */
export const askAsAdmin = (method, path, body) => askWithPassword(method, path, body, askUnlessRemembered);
