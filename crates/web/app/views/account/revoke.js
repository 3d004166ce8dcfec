// Lists the ways into the account that still work, and offers to end them all: after a new password, or on request.

import { ApiError, askOverHttp, get } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { signal } from "../../lib/signal.js";
import { openDialog } from "../ui/dialog.js";
import { Form } from "../ui/form.js";
import { askAsAdmin } from "./password.js";
/** @import { Passkey, PasskeyList, Token, TokenList } from "../../api/types.js" */

/** A token can create further tokens while the web app revokes it. */
const ROUNDS_MAX = 5;

/** How many passkeys this tab has removed here. Their list is in another part of the settings. */
export const revokedPasskeys = signal(0);

/** @param {Token} token */
export function tokenName({ kind, name }) {
  const webhook = t("Webhook for #{channel}", { channel: name ?? "" });
  return { program: name, assistant: name, webhook, browser: t("Browser") }[kind] ?? t("Link for a new password");
}

/** @returns {Promise<TokenList>} */
async function tokenList() {
  const response = await askOverHttp("GET", "/v1/tokens").catch(() => null);
  if (response?.status !== 200) throw new ApiError(response);
  return response.body;
}

export const ownTokens = async () => (await tokenList()).tokens;

/** All but this browser's session. */
async function otherTokens() {
  const { tokens, current } = await tokenList();
  return tokens.filter(({ id }) => id !== current);
}

async function revokeTokens() {
  for (let round = 0; round < ROUNDS_MAX; round += 1) {
    const tokens = await otherTokens();
    if (!tokens.length) return;
    await Promise.allSettled(tokens.map(({ id }) => askOverHttp("DELETE", `/v1/tokens/${id}`)));
  }
  throw new Error(t("Some tokens are left. Try again."));
}

/** The tokens go last, because a passkey could open a new session. @param {Passkey[]} passkeys */
async function revokeAll(passkeys) {
  for (const { id } of passkeys) {
    // This asks for the password once, and not for each passkey.
    const response = await askAsAdmin("POST", `/v1/me/passkeys/${id}/remove`, {}).catch(() => null);
    if (response?.status !== 200 && response?.body.code !== "passkey_not_found") throw new ApiError(response);
    revokedPasskeys.value += 1;
  }
  await revokeTokens();
}

const ownPasskeys = () =>
  /** @type {Promise<PasskeyList>} */ (get("/v1/me/passkeys")).then(({ passkeys }) => passkeys, () => []);

/** Resolves when the user has decided. Gives false if there is nothing to end. */
export async function offerToRevoke({ withPasskeys = true } = {}) {
  const [tokens, passkeys] = await Promise.all([otherTokens().catch(() => []), withPasskeys ? ownPasskeys() : []]);
  const names = [...passkeys.map(({ name }) => t("Passkey “{name}”", { name })), ...tokens.map(tokenName)];
  if (!names.length) return false;

  await openDialog({ title: t("These can still use your account"), testid: "lasting-tokens" }, (close) =>
    h(
      Form,
      {
        testid: "revoke-all",
        action: t("Revoke all"),
        danger: true,
        cancel: close,
        cancelLabel: t("Keep them"),
        send: () => revokeAll(passkeys).then(close),
      },
      h("ul", { class: "rows box" }, names.map((name) => h("li", null, icon("key"), h("bdi", { class: "cut" }, name)))),
      h("p", null, t("If somebody else had your password or one of your devices, revoke them all.")),
    )).closed;
  return true;
}
