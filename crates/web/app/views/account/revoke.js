// After a new password: lists the tokens that still work, and offers to revoke them all.

import { ApiError, askOverHttp } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { openDialog } from "../ui/dialog.js";
import { Form } from "../ui/form.js";
/** @import { Token } from "../../api/types.js" */

/** A token can create further tokens while the page revokes it. */
const ROUNDS_MAX = 5;

/** @param {Token} token */
export const tokenName = ({ kind, name }) =>
  ({ program: name, assistant: name, webhook: `Webhook for #${name}`, browser: "Browser" })[kind] ??
    "Link for a new password";

/** @returns {Promise<Token[]>} */
export async function ownTokens() {
  const answer = await askOverHttp("GET", "/v1/tokens").catch(() => null);
  if (answer?.status !== 200) throw new ApiError(answer?.status ?? 0, answer?.body ?? {});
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
  throw new Error("Some tokens are left. Try again.");
}

/** Resolves when the user has decided. */
export async function offerToRevoke() {
  const tokens = await lastingTokens().catch(() => []);
  if (!tokens.length) return;
  await openDialog({ title: "These programs still act in your name", testid: "lasting-tokens" }, (close) =>
    h(
      Form,
      {
        testid: "revoke-all",
        action: "Revoke all",
        danger: true,
        cancel: close,
        cancelLabel: "Keep them",
        send: () => revokeAll().then(close),
      },
      h("ul", { class: "rows box" }, tokens.map((token) => h("li", null, h("bdi", null, tokenName(token))))),
      h(
        "p",
        null,
        "A new password does not end their tokens. If somebody else had your password or your browser, revoke them all.",
      ),
    )).closed;
}
