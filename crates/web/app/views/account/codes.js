// The dialogs of the second factor: a one-time code, the set-up with its QR code, and the recovery codes.

import { askOverHttp, link } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { openDialog } from "../ui/dialog.js";
import { Field, Form, Secret } from "../ui/form.js";
import { qrCode } from "../ui/qr.js";
/** @import { KnownPath } from "../../api/routes.js" */
/** @import { ApiResponse } from "../../api/client.js" */
/** @import { ProposedFactor } from "../../api/types.js" */
/** @import { Child } from "../../lib/dom.js" */

/** Sends the request with these further fields. @typedef {(fields: object) => Promise<ApiResponse>} Repeat */

const CANCELLED = { code: "cancelled", detail: t("Nothing was done, because this needs a one-time code.") };
const CODE = { name: "one_time_code", autocomplete: "one-time-code", required: true, spellcheck: false, maxlength: 40 };

/** Stays open after a wrong entry. @param {string} title @param {Repeat} repeat @param {Child[]} fields */
async function askUntilRight(title, repeat, fields) {
  /** @type {Promise<ApiResponse | null> | null} */
  let last = null;
  const isFinal = (/** @type {ApiResponse} */ { body }) =>
    !["wrong_code", "wrong_password", "too_many_tries"].includes(body.code);
  await openDialog({ title, class: "narrow" }, (close) => {
    const send = async (/** @type {object} */ typed) => {
      last = repeat(typed).catch(() => null);
      const response = await last;
      return response && isFinal(response) ? close() : response;
    };
    const blame = { wrong_code: CODE.name, wrong_password: "password" };
    return h(Form, { testid: "one-time-code", action: t("Confirm"), cancel: close, blame, send }, fields);
  }).closed;
  // A request that is under way counts even if the dialog was closed. Its response may have the recovery codes.
  const response = /** @type {ApiResponse | null} */ (await last);
  return response && isFinal(response) ? response : { status: 403, body: CANCELLED };
}

/** @param {ApiResponse} response */
export async function showRecoveryCodes({ body: { recovery_codes } }) {
  if (!recovery_codes) return;
  const label = t("Each signs you in once without your app. Keep them in a safe place: you cannot see them again.");
  await openDialog({ title: t("Your recovery codes"), class: "narrow recovery" }, (close) => [
    h(Secret, { label, secret: recovery_codes.join("\n") }),
    h("div", { class: "buttons" }, h("button", { type: "button", class: "button primary", onClick: close }, t("Done"))),
  ]).closed;
}

/**
 * @param {{ handle?: string, secret?: string }} owner the username, or the secret of a link
 * @param {Repeat} repeat
 * @param {{ reason?: string, more?: Child }} options
 */
export async function setUpFactor({ handle, secret }, repeat, { reason = "", more }) {
  /** @type {ApiResponse<ProposedFactor>} */
  const proposed = await askOverHttp("POST", "/v1/second-factor/secret", { body: { handle, secret } });
  if (proposed.status !== 200) return proposed;
  const { factor_secret, uri, qr } = proposed.body;
  const key = h(
    "a",
    { class: "link", href: uri, "data-testid": "factor-secret" },
    factor_secret.replace(/.{4}\B/g, "$& "),
  );
  const response = await askUntilRight(
    t("Set up two-factor authentication"),
    (typed) => repeat({ ...typed, factor_secret }),
    [
      h(
        "p",
        { class: "muted" },
        reason,
        reason && " ",
        t("Scan this with an authenticator app, or type the key into the app."),
      ),
      h("div", { class: "factor" }, qrCode(qr, t("QR code for your authenticator app")), key),
      h(Field, { ...CODE, label: t("Code from the app"), inputmode: "numeric" }),
      more,
    ],
  );
  await showRecoveryCodes(response);
  return response;
}

/**
 * Sends a request, and prompts for a two-factor code if the gateway requires one. It rejects if the first request gets no response.
 * @template {string} Method
 * @template {string} Path
 * @param {Method} method @param {KnownPath<Method, Path>} path @param {Record<string, any>} [body]
 * @returns {Promise<ApiResponse>}
 */
export async function askWithCode(method, path, body) {
  const first = await askOverHttp(method, path, { body });
  /** @type {Repeat} */
  const repeat = (fields) => askOverHttp(method, path, { body: { ...body, ...fields } });
  if (first.body.code === "second_factor_needed") {
    return setUpFactor({ handle: link.user, ...body }, repeat, { reason: t("Your team requires it.") });
  }
  if (first.body.code !== "code_needed") return first;
  const hint = t("From your authenticator app. A recovery code works, too.");
  return askUntilRight(t("Enter your code"), repeat, [h(Field, { ...CODE, label: t("One-time code"), hint })]);
}
