// The user's passkeys: their list, and the dialogs that add, rename and remove one.

import { askOverHttp, get } from "../../api/client.js";
import { deviceName } from "../../install/push.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { showDate, showDay } from "../../lib/time.js";
import { session } from "../../store/session.js";
import { canUsePasskeys, createPasskey } from "../account/authenticator.js";
import { setting } from "../account/parts.js";
import { askWithPassword } from "../account/password.js";
import { offerToRevoke, revokedPasskeys } from "../account/revoke.js";
import { rules } from "../account/single-sign-on.js";
import { confirmed, openDialog } from "../ui/dialog.js";
import { Field, Form } from "../ui/form.js";
import { Loading, useLoad } from "../ui/loading.js";
import { FactRow } from "../ui/setting.js";
import { errorOf, isDone, toast } from "../ui/toast.js";
/** @import { ApiResponse } from "../../api/client.js" */
/** @import { Passkey, PasskeyList } from "../../api/types.js" */

const PATH = "/v1/me/passkeys";

/** It throws a plain error, for which the form does not blame the name. @param {Promise<ApiResponse>} asked */
async function accepted(asked) {
  const response = await asked.catch(() => null);
  if (response?.status !== 200) throw new Error(errorOf(response));
  return response.body;
}

/**
 * The list is also read after a failure, because only the response may be lost.
 * @param {{ title: string, action: string, value: string }} words
 * @param {(name: string) => Promise<unknown>} save @param {() => void} reload
 */
const askForName = ({ title, action, value }, save, reload) =>
  openDialog({ title, class: "narrow" }, (close) => {
    const send = async (/** @type {Record<string, string>} */ { name }) => {
      await save(name.trim() || value).finally(reload);
      close();
      toast(t("Your passkey is saved."));
    };
    const field = h(Field, { label: t("Name"), name: "name", value, required: true, maxlength: 80 });
    return h(Form, { testid: "passkey-name", action, cancel: close, send }, field);
  });

/** @param {string} name */
async function add(name) {
  const challenge = await accepted(askWithPassword("POST", `${PATH}/challenge`, {}));
  const body = { ...await createPasskey(challenge), name };
  await accepted(askOverHttp("POST", PATH, { body }));
}

/** @param {Passkey} passkey @param {() => void} reload */
function rename({ id, name: value }, reload) {
  const save = (/** @type {string} */ name) => accepted(askOverHttp("PATCH", `${PATH}/${id}`, { body: { name } }));
  askForName({ title: t("Rename the passkey"), action: t("Rename"), value }, save, reload);
}

/** @param {Passkey} passkey @param {() => void} reload */
async function remove({ id, name }, reload) {
  const text = t("It no longer signs you in.");
  if (!await confirmed({ title: t("Remove {name}?", { name }), text, action: t("Remove"), danger: true })) return;

  const response = await askWithPassword("POST", `${PATH}/${id}/remove`, {}).catch(() => null);
  reload();
  if (response?.body.code !== "cancelled" && isDone(response)) {
    toast(t("The passkey is removed. Delete it on its device, too."));
    await offerToRevoke({ withPasskeys: false }); // Its device may still be signed in.
  }
}

/** @param {Passkey} passkey @param {() => void} reload */
function row(passkey, reload) {
  const { id, name, synced, added_at, used_at } = passkey;
  const title = [h("bdi", null, name), " ", synced && h("span", { class: "tag" }, t("Synced"))];
  const facts = [
    t("Added {date}", { date: showDate(added_at) }),
    used_at ? t("Last used: {day}", { day: showDay(used_at) }) : t("Never used"),
  ];
  const renaming = { "aria-label": t("Rename {name}", { name }), onClick: () => rename(passkey, reload) };
  const removal = { "aria-label": t("Remove {name}", { name }), onClick: () => remove(passkey, reload) };
  return h(
    FactRow,
    { key: id, icon: "passkey", title, text: facts.join(" · "), testid: "passkey" },
    h("button", { type: "button", class: "button s plain", ...renaming }, t("Rename")),
    h("button", { type: "button", class: "button s", ...removal }, t("Remove")),
  );
}

/** @param {string} text */
const note = (text) => h("p", { class: "muted" }, text);

/** The button, or the reason why there is none. @param {PasskeyList} list @param {() => void} reload */
function adding({ works }, reload) {
  const host = session.value?.passkey_host ?? "";
  if (works === "never") return note(t("Your team does not allow passkeys for your account."));
  if (!canUsePasskeys()) return note(t("To add one, open {host} in a browser that supports passkeys.", { host }));

  const title = t("Add a passkey");
  const onClick = () => askForName({ title, action: t("Continue"), value: deviceName() }, add, reload);
  return h("div", null, h("button", { type: "button", class: "button", onClick }, icon("plus"), title));
}

export function Passkeys() {
  const loaded = useLoad(String(revokedPasskeys.value), () => /** @type {Promise<PasskeyList>} */ (get(PATH)));
  const { value: list, reload } = loaded;
  const provider = rules().provider ?? "";
  const text = list?.works === "in_outage"
    ? t("They sign you in only while {provider} is down, within 30 days of your last sign-in there.", { provider })
    : t("Sign in with your fingerprint, your face or a security key. No password, and no code.");
  return setting(
    t("Passkeys"),
    text,
    list?.passkeys.map((passkey) => row(passkey, reload)),
    (!list || loaded.error) && h(Loading, { of: loaded, rows: 1 }),
    list && adding(list, reload),
  );
}
