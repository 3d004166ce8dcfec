// The people who wait for a confirmation, and the suspended accounts and tokens. An admin decides about many at once.

import { request, withQuery } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { plural, t } from "../../lib/language.js";
import { showDate } from "../../lib/time.js";
import { nameOf } from "../../store/people.js";
import { askAsAdmin } from "../account/password.js";
import { showSecret } from "../account/secret.js";
import { confirmed } from "../ui/dialog.js";
import { Check } from "../ui/form.js";
import { FactRow } from "../ui/setting.js";
import { attempt, isDone } from "../ui/toast.js";
import { confirmPeople, resume } from "./decisions.js";
import { endSecrets, titleOf } from "./known-secrets.js";
/** @import { SuspendedAccount, SuspendedToken, SuspensionList, SuspensionReason } from "../../api/types.js" */
/** @typedef {{ label: string, run: (chosen: SuspendedAccount[]) => Promise<unknown> }} Decision */

/** @param {SuspensionReason} reason */
function reasonText({ kind, user }) {
  const name = nameOf(user ?? "");
  if (kind === "theft") return t("The thief of the account of {name} may hold it.", { name });
  if (kind === "maker") return t("{name} knows its secret, and has no access any more.", { name });
  if (kind === "unconfirmed") return t("Only the email address matches this unused account.");
  return t("The company’s directory has deactivated this person.");
}

/** @param {SuspendedAccount} account */
function facts({ waiting, reasons, until, inactive }) {
  const person = [waiting?.name, waiting?.email].filter(Boolean).join(" · ") || t("Somebody");
  return [
    waiting && t("{person} wants to use this account.", { person }),
    ...reasons.map(reasonText),
    inactive && t("Activate them there first."),
    until && t("The account will be removed on {date}.", { date: showDate(until) }),
  ].filter(Boolean).join(" ");
}

/** @param {SuspendedAccount} account */
const accountLabel = ({ handle, display_name, admin }) =>
  [display_name, `@${handle}`, admin && t("Admin|role")].filter(Boolean).join(" · ");

/** @param {{ title: string, testid: string, accounts: SuspendedAccount[], decisions: Decision[], onChange: () => void }} props */
function Choice({ title, testid, accounts, decisions, onChange }) {
  const [ticked, setTicked] = useState(/** @type {Set<string>} */ (new Set()));
  const open = accounts.filter(({ inactive }) => !inactive);
  const chosen = open.filter(({ handle }) => ticked.has(handle));

  const box = (/** @type {SuspendedAccount} */ account) =>
    h(Check, {
      key: account.handle,
      name: account.handle,
      label: accountLabel(account),
      hint: facts(account),
      checked: !account.inactive && ticked.has(account.handle),
      disabled: account.inactive,
      onChange: () => {
        const next = new Set(ticked);
        if (!next.delete(account.handle)) next.add(account.handle);
        setTicked(next);
      },
    });
  const button = (/** @type {Decision} */ { label, run }) => {
    const onClick = () => attempt(run(chosen)).then(onChange);
    return h("button", { type: "button", class: "button s", disabled: !chosen.length, onClick }, label);
  };
  const all = open.length > 1 && h(Check, {
    label: t("Select all"),
    checked: chosen.length === open.length,
    onChange: () => setTicked(new Set(chosen.length === open.length ? [] : open.map(({ handle }) => handle))),
  });

  return h(
    "section",
    { class: "admin-secrets", "data-testid": testid },
    h("h2", null, title),
    all,
    h("div", { class: "admin-choice" }, accounts.map(box)),
    h("div", { class: "buttons" }, decisions.map(button)),
  );
}

/** @param {SuspendedAccount[]} accounts */
const handlesOf = (accounts) => accounts.map(({ handle }) => handle);

/** @param {SuspendedAccount[]} accounts */
async function keepApart(accounts) {
  const question = {
    title: t("Are these other people?"),
    text: t("Each gets a new account. A suspended account is removed, and loses its role and its credentials."),
    action: t("Another person"),
    danger: true,
  };
  if (await confirmed(question)) await confirmPeople(handlesOf(accounts), false);
}

/** New secrets resume an app. @param {SuspendedAccount[]} accounts */
async function resumeAll(accounts) {
  await resume(handlesOf(accounts.filter(({ app }) => !app)));
  await endSecrets(accounts.filter(({ app }) => app).map(({ handle }) => ({ kind: "app", user: handle, id: "" })));
}

/** @param {SuspendedToken} token */
async function replaceWebhook({ id, user, channel = "" }) {
  const response = await askAsAdmin("POST", "/v1/webhooks", { channel: `#${channel}` });
  if (!isDone(response)) return;

  showSecret({ title: t("Webhook URL"), label: t("Enter this URL in the sender."), secret: response.body.url });
  await request("DELETE", withQuery(`/v1/webhooks/${id}`, { user }));
}

/** @param {SuspendedToken} token @param {() => void} onChange */
function tokenRow(token, onChange) {
  const button = (/** @type {string} */ label, /** @type {() => Promise<unknown>} */ run) =>
    h("button", { type: "button", class: "button s", onClick: () => attempt(run()).then(onChange) }, label);
  return h(
    FactRow,
    { key: token.id, icon: "key", title: titleOf(token), text: reasonText(token.reason), testid: "suspended-token" },
    token.kind === "webhook" && button(t("Replace the secret"), () => replaceWebhook(token)),
    button(token.kind === "app" ? t("Replace the secret") : t("Revoke"), () => endSecrets([token])),
  );
}

/** @param {string[]} handles @param {() => void} onChange */
function unconfirmedRow(handles, onChange) {
  const title = plural(
    handles.length,
    "{count} unused account has private conversations",
    "{count} unused accounts have private conversations",
  );
  const text = t(
    "With single sign-on or a directory, their owners wait for a confirmation, unless they use their invitation.",
  );
  const onClick = async () => {
    const warning = t("Whoever has the email address of such an account then gets its private conversations.");
    if (await confirmed({ title, text: warning, action: t("Confirm in advance") })) {
      await attempt(confirmPeople(handles, true)).then(onChange);
    }
  };
  const button = h("button", { type: "button", class: "button s", onClick }, t("Confirm in advance"));
  return h(FactRow, { icon: "people", title, text, testid: "unconfirmed" }, button);
}

/** @param {{ list: SuspensionList, onChange: () => void }} props */
export function Suspensions({ list: { accounts, tokens, unconfirmed }, onChange }) {
  const waiting = accounts.filter((one) => one.waiting);
  const suspended = accounts.filter((one) => !one.waiting);
  /** @type {Decision[]} */
  const identities = [
    { label: t("Same person"), run: (chosen) => confirmPeople(handlesOf(chosen), true) },
    { label: t("Another person"), run: keepApart },
  ];
  const resumption = [{ label: t("Bring back"), run: resumeAll }];

  return [
    waiting.length > 0 &&
    h(Choice, {
      title: t("Waiting for a confirmation"),
      testid: "waiting",
      accounts: waiting,
      decisions: identities,
      onChange,
    }),
    suspended.length > 0 &&
    h(Choice, { title: t("Suspended"), testid: "suspended", accounts: suspended, decisions: resumption, onChange }),
    tokens.length > 0 && [
      h("div", { class: "row admin-heading" }, h("h2", null, t("Suspended tokens and webhooks"))),
      tokens.map((token) => tokenRow(token, onChange)),
    ],
    unconfirmed.length > 0 && unconfirmedRow(unconfirmed, onChange),
  ];
}
