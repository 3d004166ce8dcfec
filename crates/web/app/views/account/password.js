// Asks for the user's password when the gateway wants it, before a new token or link.

import { askOverHttp } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { me } from "../../store/session.js";
import { openDialog } from "../ui/dialog.js";
import { Field, Form } from "../ui/form.js";
import { askWithCode } from "./codes.js";
import { offerNewSignIn } from "./single-sign-on.js";
/** @import { Answer } from "../../api/client.js" */
/** @import { Props } from "../../lib/dom.js" */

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

export const PASSWORD_RULE = "At least 10 characters. Several words are easy to remember.";

/**
 * Gives the last answer, also a refusal. It rejects if the first request has no answer.
 * @param {string} method @param {string} path @param {object} [body]
 * @returns {Promise<Answer>}
 */
export async function askWithPassword(method, path, body) {
  const first = await askOverHttp(method, path, { body });
  if (first.body.code === "sign_in_needed") await offerNewSignIn();
  if (first.body.code !== "password_needed") return first;
  /** @type {Answer} */
  let last = {
    status: first.status,
    body: { code: "cancelled", detail: "Nothing was done, because this needs your password." },
  };
  await openDialog({ title: "Confirm your password", testid: "password-needed", class: "narrow" }, (close) => {
    const send = async (/** @type {Record<string, string>} */ { password }) => {
      const answer = await askWithCode(method, path, { ...body, password }).catch(() => null);
      if (!answer || ["wrong_password", "too_many_tries"].includes(answer.body.code)) return answer;
      last = answer;
      close();
    };
    const fields = [username(me()), passwordField("Password", "current-password")];
    return h(Form, { testid: "own-password", action: "Confirm", cancel: close, send }, fields);
  }).closed;
  return last;
}
