// The settings for the user's ways into the account: the password, its second factor, and single sign-on.

import { askOverHttp, get } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { listed, plural, t } from "../../lib/language.js";
import { hasOnCall, me } from "../../store/session.js";
import { setUpFactor, showRecoveryCodes } from "../account/codes.js";
import { setPassword } from "../account/new-password.js";
import { setting } from "../account/parts.js";
import { askWithPassword, PASSWORD_RULE, passwordField, username } from "../account/password.js";
import { leaveForProvider, rules } from "../account/single-sign-on.js";
import { confirmed, openDialog } from "../ui/dialog.js";
import { Check, Form } from "../ui/form.js";
import { Loading, useLoad } from "../ui/loading.js";
import { FactRow } from "../ui/setting.js";
import { isDone } from "../ui/toast.js";
/** @import { ApiResponse } from "../../api/client.js" */
/** @import { OwnSignIn, RingSetup } from "../../api/types.js" */

function setUp() {
  const more = [username(me()), passwordField(t("Your password"), "current-password")];
  // The field `handle` is only for password managers.
  const send = (/** @type {object} */ fields) =>
    askOverHttp("PUT", "/v1/me/second-factor", { body: { ...fields, handle: undefined } });
  return setUpFactor({ handle: me() }, send, { more });
}

async function renew() {
  const text = t("Your present codes stop working at once.");
  if (!await confirmed({ title: t("Replace your recovery codes?"), text, action: t("Replace"), danger: true })) return;

  const response = await askWithPassword("POST", "/v1/me/recovery-codes", {});
  await showRecoveryCodes(response);
  return response;
}

async function turnOff() {
  const text = rules().second_factor_required
    ? t("Your team requires it, so you will be signed out and must set it up again at your next sign-in.")
    : t("Your password alone then opens your account.");
  if (
    !await confirmed({ title: t("Turn off two-factor authentication?"), text, action: t("Turn off"), danger: true })
  ) return;
  return askWithPassword("POST", "/v1/me/second-factor/remove", {});
}

const connect = () => askWithPassword("POST", "/v1/sso", { connect: true, next: "/settings" }).then(leaveForProvider);

/** The box is also shown while the list is loading, so that a lost device can always be removed. */
function KeptDevices() {
  const { value } = useLoad("", () => /** @type {Promise<RingSetup>} */ (get("/v1/me/ring-setup")));
  const names = value?.devices.map(({ name }) => name);
  return names?.length !== 0 && h(Check, {
    name: "keep",
    defaultChecked: true,
    label: t("Keep the devices that ring me for alerts"),
    hint: t("{names}. Turn this off if one of them is lost, or is not yours.", { names: listed(names ?? ["…"]) }),
  });
}

/** @param {() => void} close */
const passwordForm = (close) =>
  h(
    Form,
    {
      testid: "password",
      action: t("Change password"),
      cancel: close,
      blame: { wrong_password: "old" },
      send: ({ old, password, keep }, form) =>
        setPassword({ old, password, keep_ring_devices: Boolean(keep) || !form.elements.namedItem("keep") }),
    },
    username(me()),
    passwordField(t("Current password"), "current-password", { name: "old" }),
    passwordField(t("New password"), "new-password", { hint: PASSWORD_RULE }),
    hasOnCall() && h(KeptDevices, null),
  );

function passwordRow() {
  const title = t("Change password");
  const onClick = () => openDialog({ title, class: "narrow" }, passwordForm);
  return h(
    FactRow,
    { icon: "lock", title: t("Your password") },
    h("button", { type: "button", class: "button s", onClick }, title),
  );
}

export function WaysIn() {
  const loaded = useLoad("", () => /** @type {Promise<OwnSignIn>} */ (get("/v1/me/sign-in")));
  const own = loaded.value;
  /** @param {string} label @param {() => Promise<ApiResponse | null | undefined>} act */
  const button = (label, act) => {
    const onClick = async () => {
      const response = await act().catch(() => null);
      if (response !== undefined && response?.body.code !== "cancelled") isDone(response);
      loaded.reload();
    };
    return h("button", { type: "button", class: "button s", onClick }, label);
  };
  const { provider } = rules();
  const status = own?.second_factor
    ? plural(
      own.recovery_codes_left,
      "On. You have {count} recovery code left.",
      "On. You have {count} recovery codes left.",
    )
    : t("Off.");
  const buttons = own?.second_factor
    ? [button(t("New recovery codes"), renew), button(t("Turn off"), turnOff)]
    : button(t("Set up"), setUp);
  return [
    (!provider || own?.password) &&
    setting(t("Password"), t("A new password signs your other browsers out."), passwordRow()),
    !own && setting(t("Two-factor authentication"), null, h(Loading, { of: loaded, rows: 1 })),
    own?.password && setting(
      t("Two-factor authentication"),
      t("Signing in also requires a code from an app on your phone."),
      h(FactRow, { icon: "shield", title: t("Authenticator app"), text: status, testid: "second-factor" }, buttons),
    ),
    own && provider && setting(
      t("Single sign-on"),
      t("Sign in with {provider}.", { provider }),
      h(FactRow, {
        icon: "key",
        title: provider,
        text: own.sso ? t("Your account is connected.") : t("Not connected yet."),
        testid: "connected",
      }, (own.password || !own.sso) && button(own.sso ? t("Connect again") : t("Connect"), connect)),
    ),
  ];
}
