// The user's browsers and programs. Each has a token, which the user can revoke.

import { ask } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { showDate, showDay } from "../../lib/time.js";
import { takeNote } from "../account/new-password.js";
import { askWithPassword } from "../account/password.js";
import { offerToRevoke, ownTokens, tokenName } from "../account/revoke.js";
import { confirmed, openDialog } from "../ui/dialog.js";
import { Check, Field, Form, Secret } from "../ui/form.js";
import { More, usePages } from "../ui/pages.js";
import { isDone, toast } from "../ui/toast.js";
import { CreateWebhook } from "./webhook.js";
/** @import { Token } from "../../api/types.js" */

/** The smallest scope comes first, and is chosen. */
const SCOPES = [
  { value: "post", label: t("Only posts"), hint: t("It posts messages and files in your name, and reads nothing.") },
  { value: "read", label: t("Only reads"), hint: t("It reads all that you can read, and changes nothing.") },
  { value: "all", label: t("All your rights"), hint: t("It reads, writes and changes all that you can.") },
];

/** @param {Token} token */
async function revoke(token) {
  const question = token.kind === "browser"
    ? { title: t("Sign this browser out?"), text: t("It must then sign in again.") }
    : { title: t("Revoke “{name}”?", { name: tokenName(token) }), text: t("It stops working at once.") };
  if (!await confirmed({ ...question, action: t("Revoke"), danger: true })) return;
  isDone(await ask("DELETE", `/v1/tokens/${token.id}`).catch(() => null));
}

/** @param {Token} token @param {() => void} reload */
function row(token, reload) {
  // The cluster notes the last use to about an hour, so the web app shows only its day.
  const facts = [
    token.scope !== "all" && SCOPES.find(({ value }) => value === token.scope)?.label,
    t("Since {date}", { date: showDate(token.created_at) }),
    token.used_at && t("Last used: {day}", { day: showDay(token.used_at) }),
  ];
  return h(
    "li",
    { key: token.id, "data-testid": "own-token" },
    h("span", { class: "tile" }, icon(token.kind === "browser" ? "globe" : "key")),
    h(
      "span",
      { class: "grow" },
      h("b", null, h("bdi", null, tokenName(token))),
      h("span", { class: "meta" }, facts.filter(Boolean).join(" · ")),
    ),
    h("button", { type: "button", class: "button s danger", onClick: () => revoke(token).then(reload) }, t("Revoke")),
  );
}

/** A request that this scope allows. @param {string} token @param {string} scope */
function example(token, scope) {
  // deno-lint-ignore texts/untranslated
  const curl = `curl -H 'Authorization: Bearer ${token}' ${location.origin}/v1/channels`;
  // deno-lint-ignore texts/untranslated
  return scope === "post" ? `${curl}/general/messages -d '{"text": "Hello"}'` : curl;
}

/** @param {string} token @param {string} scope */
function showToken(token, scope) {
  openDialog({ title: t("Your new token") }, () => [
    h(Secret, { label: t("The token is shown only now."), secret: token, action: t("Copy token") }),
    h(Secret, { label: t("Try it:"), secret: example(token, scope), isSecond: true }),
  ]);
}

export function Tokens() {
  const list = usePages("", async () => ({ items: (await ownTokens()).filter(({ kind }) => kind !== "assistant") }));
  useEffect(() => {
    if (!takeNote()) return;
    toast(t("Your password is changed. Your other browsers are signed out."));
    offerToRevoke().then(list.reload);
  }, []);
  const endOthers = async () => {
    if (!await offerToRevoke()) toast(t("Only this browser can use your account."));
    list.reload();
  };
  const send = async (/** @type {Record<string, string>} */ body, /** @type {HTMLFormElement} */ form) => {
    const response = await askWithPassword("POST", "/v1/tokens", body).catch(() => null);
    if (response?.status !== 201) return response;
    form.reset();
    list.reload();
    showToken(response.body.token, body.scope);
  };
  return [
    list.items.length > 0 && h("ul", { class: "rows box" }, list.items.map((token) => row(token, list.reload))),
    h(More, { list }),
    h("div", null, h("button", { type: "button", class: "button s", onClick: endOthers }, t("Revoke all others"))),
    h(
      Form,
      { testid: "token", action: t("Create a token"), quiet: true, send },
      h(Field, {
        label: t("Name of a program"),
        name: "name",
        placeholder: t("backup|example of a name"),
        required: true,
        maxlength: 80,
        autocapitalize: "none",
      }),
      h(
        "div",
        { class: "fields", role: "radiogroup", "aria-label": t("Scope of the token") },
        SCOPES.map((scope, at) => h(Check, { ...scope, type: "radio", name: "scope", defaultChecked: at === 0 })),
      ),
    ),
    h(CreateWebhook, { reload: list.reload }),
  ];
}
