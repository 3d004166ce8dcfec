// The secrets that a person has seen. A dialog lists them when the person is removed or becomes a guest.

import { reasonOf, request, withQuery } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { plural, t } from "../../lib/language.js";
import { showSince } from "../../lib/time.js";
import { labelOf } from "../../store/channels.js";
import { nameOf } from "../../store/people.js";
import { askAsAdmin } from "../account/password.js";
import { done } from "../account/secret.js";
import { openDialog } from "../ui/dialog.js";
import { Check } from "../ui/form.js";
import { errorOf } from "../ui/toast.js";
import { showCredentials } from "./app.js";
/** @import { KnownSecret } from "../../api/types.js" */

/** @typedef {Pick<KnownSecret, "kind" | "user" | "id"> & Partial<Pick<KnownSecret, "name" | "channel">>} NamedSecret */

/** @param {NamedSecret} secret */
export function titleOf({ kind, user, name, channel }) {
  if (kind === "app") return t("{name}: tokens and secret", { name: nameOf(user) });
  if (channel) return t("Webhook for {channel}", { channel: labelOf(channel) });
  return name
    ? t("{owner}: token “{name}”", { owner: nameOf(user), name })
    : t("{owner}: token", { owner: nameOf(user) });
}

/** @param {KnownSecret} secret */
function secretBox(secret) {
  const hint = [
    secret.kind === "app" ? t("A tick replaces it.") : t("A tick revokes it."),
    secret.used_at ? t("Last used: {when}.", { when: showSince(secret.used_at) }) : t("Never used."),
    !secret.certain && t("Any admin may have made it."),
  ].filter(Boolean).join(" ");
  return h(Check, { name: secret.id, label: titleOf(secret), hint, defaultChecked: secret.certain });
}

/** @param {KnownSecret[]} secrets @param {string} name */
export const secretsField = (secrets, name) =>
  h(
    "section",
    { class: "admin-secrets" },
    h(
      "h3",
      null,
      plural(secrets.length, "{count} secret that {name} knows", "{count} secrets that {name} knows", { name }),
    ),
    h("p", { class: "meta" }, t("A ticked secret stops working. You get the new secrets of an app in the next step.")),
    secrets.map(secretBox),
  );

/** It throws if the secret still works. @param {NamedSecret} secret */
async function endSecret({ kind, user, id }) {
  // This endpoint revokes any token of another account.
  if (kind !== "app") return await request("DELETE", withQuery(`/v1/webhooks/${id}`, { user }));
  const response = await askAsAdmin("POST", `/v1/apps/${encodeURIComponent(user)}/secrets`, {});
  if (response.status !== 200) throw new Error(errorOf(response));
  await showCredentials(response.body, t("New secrets of {name}", { name: nameOf(user) })).closed;
}

/** Apps come last, because their renewal ends their other tokens. A failure stops no other secret. @param {NamedSecret[]} secrets */
export async function endSecrets(secrets) {
  /** @type {string[]} */
  const failures = [];
  for (const secret of secrets.toSorted((a, b) => Number(a.kind === "app") - Number(b.kind === "app"))) {
    await endSecret(secret).catch((error) => failures.push(`${titleOf(secret)}. ${reasonOf(error)}`));
  }
  if (!failures.length) return;
  const lines = failures.map((text) => h("p", null, text));
  const frame = { title: t("These secrets may still work"), testid: "kept-secrets" };
  await openDialog(frame, (close) => [lines, done(close)]).closed;
}

/** One renewal replaces all tokens of an app, so an app needs one row. @param {KnownSecret[]} secrets */
export const distinct = (secrets) =>
  secrets.filter((one) =>
    one.kind !== "app" || one === secrets.find(({ kind, user }) => kind === "app" && user === one.user)
  );
