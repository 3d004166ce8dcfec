// After a new password: lists the tokens that still work, and offers to revoke them all.

import { ApiError, askOverHttp } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { openDialog } from "../ui/dialog.js";
import { Form } from "../ui/form.js";
/** @import { Token } from "../../api/types.js" */

/** A token can create further tokens while the page revokes it. */
const ROUNDS_MAX = 5;

/** @param {Token} token */
export function tokenName({ kind, name }) {
  const webhook = t("Webhook for #{channel}", { channel: name ?? "" });
  return { program: name, assistant: name, webhook, browser: t("Browser") }[kind] ?? t("Link for a new password");
}

/** @returns {Promise<Token[]>} */
export async function ownTokens() {
  const answer = await askOverHttp("GET", "/v1/tokens").catch(() => null);
  if (answer?.status !== 200) throw new ApiError(answer);
  return answer.body.tokens;
}

const lastingTokens = async () =>
  (await ownTokens()).filter(({ kind }) => ["program", "webhook", "assistant"].includes(kind));

async function revokeAll() {
  for (let round = 0; round < ROUNDS_MAX; round += 1) {
    const tokens = await lastingTokens();
    if (!tokens.length) return;
    await Promise.allSettled(tokens.map(({ id }) => askOverHttp("DELETE", `/v1/tokens/${id}`)));
  }
  throw new Error(t("Some tokens are left. Try again."));
}

/** Resolves when the user has decided. */
export async function offerToRevoke() {
  const tokens = await lastingTokens().catch(() => []);
  if (!tokens.length) return;
  await openDialog({ title: t("These programs still act in your name"), testid: "lasting-tokens" }, (close) =>
    h(
      Form,
      {
        testid: "revoke-all",
        action: t("Revoke all"),
        danger: true,
        cancel: close,
        cancelLabel: t("Keep them"),
        send: () => revokeAll().then(close),
      },
      h("ul", { class: "rows box" }, tokens.map((token) => h("li", null, h("bdi", null, tokenName(token))))),
      h(
        "p",
        null,
        t("A new password does not end their tokens. If somebody else had your password or your browser, revoke them all."),
      ),
    )).closed;
}
