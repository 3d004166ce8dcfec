// Throws a thief out of an account, and shows what is suspended because the thief may have opened it.

import { get } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { nameOf } from "../../store/people.js";
import { askAsAdmin } from "../account/password.js";
import { done } from "../account/secret.js";
import { openDialog } from "../ui/dialog.js";
import { Field, Form } from "../ui/form.js";
import { distinct, endSecrets, secretsField, titleOf } from "./known-secrets.js";
import { ending, showLink, userPath } from "./parts.js";
/** @import { FoundUser, OpenedAccount, Removal, StolenReset } from "../../api/types.js" */

/** A theft may go unnoticed for 30 days. */
const THEFT_MS = 30 * 86_400_000;

/** @param {OpenedAccount} account */
const openedRow = ({ handle, admin }) =>
  admin
    ? ending("shield", nameOf(handle), `@${handle} · ${t("Admin|role")}`)
    : ending("person", nameOf(handle), `@${handle}`);

/** @param {StolenReset} reset */
function suspendedList({ handle, opened, suspended, tokens }) {
  if (opened?.length === 0 && !tokens.length) return null;

  const name = nameOf(handle);
  const advice = suspended
    ? t("These are suspended. Under “People”, you can bring back those that you trust, with new credentials.")
    : t("Remove or reset each account that you do not trust.");
  const text = opened
    ? advice
    : t("The list could not be read. Look in the audit log for the people whom {name} has added or changed.", { name });
  const rows = [
    ...opened?.map(openedRow) ?? [],
    ...tokens.map((token) => ending("key", titleOf(token), `@${token.user}`)),
  ];
  return h(
    "section",
    { "data-testid": "opened-accounts" },
    h("h3", null, t("The thief may have other accounts")),
    h("p", { class: "meta" }, text),
    rows.length > 0 && h("ul", { class: "admin-endings" }, rows),
  );
}

/** A suspended or removed person gets no link. @param {StolenReset} reset @param {boolean} isClosed */
function showResult(reset, isClosed) {
  if (!isClosed) return showLink(reset, true, suspendedList(reset));
  const title = t("The account stays locked until you bring it back");
  openDialog({ title }, (close) => [suspendedList(reset), done(close)]);
}

/** @param {FoundUser} user */
export async function resetStolen({ handle, disabled }) {
  const name = nameOf(handle);
  /** @type {Removal} */
  const removal = await get(`${userPath(handle)}/removal`);
  const monthAgo = new Date(Date.now() - THEFT_MS).toISOString().slice(0, 10);
  const secrets = distinct(removal.secrets);
  const text = [
    t("This removes its password, two-factor authentication, passkeys, sessions, tokens, webhooks, devices and email address."),
    t("The person keeps their role and messages, and gets back in with a new link."),
    t("The accounts, apps and webhooks that it has opened since the theft are suspended."),
    t("The roles and other powers that it has granted are taken back. Its other changes stay, and the bot lists them for the admins."),
  ].join(" ");

  await openDialog({ title: t("Was the account of {name} stolen?", { name }), testid: "confirm" }, (close) => {
    const send = async (/** @type {Record<string, string>} */ fields) => {
      const since = new Date(`${fields.since}T00:00`).toISOString();
      const response = await askAsAdmin("POST", `${userPath(handle)}/stolen`, { since });
      if (response.status !== 201) return response;
      close();

      // This also runs if the dialog was closed meanwhile. The secrets come first, because the thief can still use them.
      await endSecrets(secrets.filter(({ id }) => fields[id]));
      showResult(response.body, disabled);
    };
    return h(
      Form,
      { testid: "stolen", action: t("Reset"), danger: true, cancel: close, send },
      h("p", { class: "muted" }, text),
      h(Field, { label: t("Earliest day of the theft"), name: "since", type: "date", required: true, value: monthAgo }),
      secrets.length > 0 && secretsField(secrets, name),
    );
  }).closed;
}
