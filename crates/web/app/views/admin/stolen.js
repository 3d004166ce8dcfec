// Throws a thief out of an account. It also ends the secrets that the account has seen, and names the accounts that it has opened.

import { get } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { nameOf } from "../../store/people.js";
import { askAsAdmin } from "../account/password.js";
import { openDialog } from "../ui/dialog.js";
import { Form } from "../ui/form.js";
import { distinct, endSecrets, secretsField } from "./known-secrets.js";
import { ending, showLink, userPath } from "./parts.js";
/** @import { FoundUser, OpenedAccount, Removal, StolenReset } from "../../api/types.js" */

/** @param {OpenedAccount} account */
const openedRow = ({ handle, admin }) =>
  admin
    ? ending("shield", nameOf(handle), `@${handle} · ${t("Admin|role")}`)
    : ending("person", nameOf(handle), `@${handle}`);

/** @param {StolenReset} reset */
function openedAccounts({ handle, opened }) {
  if (opened?.length === 0) return null;

  const name = nameOf(handle);
  const text = opened
    ? t("{name} has lately added these people, made them admins, or made password links for them.", { name })
    : t("The list could not be read. Look in the audit log for the people whom {name} has added or changed.", { name });
  return h(
    "section",
    { "data-testid": "opened-accounts" },
    h("h3", null, t("The thief may have other accounts")),
    h("p", { class: "meta" }, text, " ", t("Remove or reset each account that you do not trust.")),
    opened && h("ul", { class: "admin-endings" }, opened.map(openedRow)),
  );
}

/** @param {FoundUser} user */
export async function resetStolen({ handle }) {
  const name = nameOf(handle);
  /** @type {Removal} */
  const removal = await get(`${userPath(handle)}/removal`);
  const secrets = distinct(removal.secrets);
  const text = [
    t("This ends its password, second factor, passkeys, sessions, tokens, webhooks, devices and e-mail address."),
    t("The person keeps their role and messages, and gets back in with a new link."),
  ].join(" ");

  await openDialog({ title: t("Was the account of {name} stolen?", { name }), testid: "confirm" }, (close) => {
    const send = async (/** @type {Record<string, string>} */ fields) => {
      const answer = await askAsAdmin("POST", `${userPath(handle)}/stolen`, {});
      if (answer.status !== 201) return answer;
      close();

      // This also runs if the dialog was closed meanwhile. The secrets come first, because the thief can still use them.
      await endSecrets(secrets.filter(({ id }) => fields[id]));
      showLink(answer.body, true, openedAccounts(answer.body));
    };
    return h(
      Form,
      { testid: "stolen", action: t("Reset"), danger: true, cancel: close, send },
      h("p", { class: "muted" }, text),
      secrets.length > 0 && secretsField(secrets, name),
    );
  }).closed;
}
