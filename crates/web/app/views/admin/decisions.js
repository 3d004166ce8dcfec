// Sends an admin's decision about closed accounts, and shows the new password links and the refusals.

import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { nameOf } from "../../store/people.js";
import { askAsAdmin } from "../account/password.js";
import { done } from "../account/secret.js";
import { openDialog } from "../ui/dialog.js";
import { Secret } from "../ui/form.js";
import { isDone, toast } from "../ui/toast.js";
/** @import { AccountDecision } from "../../api/types.js" */

/** The server's limit for one request. */
const HANDLES_MAX = 200;

/** @param {AccountDecision} decision */
function result({ handle, link, error }) {
  const name = nameOf(handle);
  if (!link) return h("p", { role: "alert" }, `${name}: ${error}`);
  const label = `${t("Send this link to {name}.", { name })} ${
    t("It works once, within a week. You cannot see it again.")
  }`;
  return h(Secret, { label, secret: link });
}

/**
 * A failed request ends the work, but the links of the earlier ones are still shown.
 * @param {`/v1/suspensions/${"resume" | "confirm"}`} path @param {string[]} handles @param {object} [more]
 */
async function decide(path, handles, more) {
  /** @type {AccountDecision[]} */
  const decisions = [];
  for (let first = 0; first < handles.length; first += HANDLES_MAX) {
    const body = { handles: handles.slice(first, first + HANDLES_MAX), ...more };
    const response = await askAsAdmin("POST", path, body).catch(() => null);
    if (!isDone(response)) break;
    decisions.push(...response?.body.accounts);
  }

  const shown = decisions.filter(({ link, error }) => link || error);
  if (shown.length) {
    await openDialog(
      { title: t("What is left to do"), testid: "decisions" },
      (close) => [shown.map(result), done(close)],
    ).closed;
  } else if (decisions.length) {
    toast(t("Your decision is saved."));
  }
}

/** @param {string[]} handles */
export const resume = (handles) => decide("/v1/suspensions/resume", handles);

/** @param {string[]} handles @param {boolean} isSamePerson */
export const confirmPeople = (handles, isSamePerson) =>
  decide("/v1/suspensions/confirm", handles, { same_person: isSamePerson });
