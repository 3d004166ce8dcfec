// The button with which a member creates a webhook, if the team allows that.

import { channelApi, get } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { isJoined } from "../../store/joined.js";
import { isGuest } from "../../store/session.js";
import { NewWebhook } from "../account/new-webhook.js";
import { askWithPassword } from "../account/password.js";
import { showSecret } from "../account/secret.js";
import { matchWithPrivate } from "../channels/matches.js";
import { whyClosed } from "../channels/rights.js";
import { openDialog } from "../ui/dialog.js";
import { useLoad } from "../ui/loading.js";
/** @import { Team } from "../../api/types.js" */

/** @type {typeof matchWithPrivate} */
const matchJoined = async (...typed) =>
  (await matchWithPrivate(...typed)).filter(({ value }) => isJoined(value) && !whyClosed(value));

/** @param {() => void} reload */
const openNew = (reload) =>
  openDialog({ title: t("New webhook") }, (close) =>
    h(NewWebhook, {
      find: matchJoined,
      noteOf: () => t("The webhook posts in your name. You can revoke it like a token."),
      create: (key) => askWithPassword("POST", `${channelApi(key)}/webhooks`, {}),
      onCreated(address) {
        reload();
        showSecret(address);
      },
      close,
    }));

/** @param {{ reload: () => void }} props */
export function CreateWebhook({ reload }) {
  const team = useLoad("", () => /** @type {Promise<Team>} */ (get("/v1/team"))).value;
  const button = { type: "button", class: "button s", "data-testid": "own-webhook", onClick: () => openNew(reload) };
  return team?.member_webhooks && !isGuest() && h("div", null, h("button", button, t("Create a webhook")));
}
