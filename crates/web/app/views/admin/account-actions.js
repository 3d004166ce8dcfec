// An admin's actions on one account, and their menu.

import { request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { nameOf } from "../../store/people.js";
import { loadSession, me, session } from "../../store/session.js";
import { askAsAdmin } from "../account/password.js";
import { showProfile } from "../people/entrance.js";
import { confirmed, openDialog } from "../ui/dialog.js";
import { Field, Form } from "../ui/form.js";
import { openMenu } from "../ui/menu.js";
import { attempt, isDone, toast } from "../ui/toast.js";
import { resume } from "./decisions.js";
import { changeGuest, extendGuest, makeMember } from "./guests.js";
import { isOfDirectory, showLink, userPath } from "./parts.js";
import { remove } from "./removal.js";
import { statusOf } from "./status.js";
import { resetStolen } from "./stolen.js";
/** @import { FoundUser } from "../../api/types.js" */

/** @param {FoundUser} user */
export async function makeLink({ handle, has_password }, mail = false) {
  const response = await askAsAdmin("POST", `${userPath(handle)}/link`, mail ? { mail } : undefined).catch(() => null);
  if (isDone(response)) showLink(response?.body, has_password);
}

/** An earlier invitation may have gone to a mistyped address, so the admin names it again. @param {FoundUser} user */
async function mailLink(user) {
  if (user.has_password) return makeLink(user, true);
  await openDialog(
    { title: t("Invite {name}", { name: nameOf(user.handle) }), testid: "mail-link", class: "narrow" },
    (close) => {
      const send = async (/** @type {Record<string, string>} */ { email }) => {
        const body = { mail: true, email: email.trim() || undefined };
        const response = await askAsAdmin("POST", `${userPath(user.handle)}/link`, body);
        if (response.status !== 201) return response;
        close();
        showLink(response.body);
      };
      const hint = t("Leave it empty if an import or an operator has set it. Earlier links stop working.");
      const field = h(Field, { label: t("Email address"), name: "email", inputmode: "email", hint });
      return h(Form, { action: t("Send"), cancel: close, send }, field);
    },
  ).closed;
}

/** @param {FoundUser} user */
async function toggleAdmin({ handle, admin }) {
  const isOwn = handle === me();
  const text = t("Only another admin can give it back.");
  if (
    isOwn &&
    !await confirmed({ title: t("Give up your admin role?"), text, action: t("Give it up|admin role"), danger: true })
  ) return;
  if (!isDone(await askAsAdmin("PATCH", userPath(handle), { admin: !admin }).catch(() => null))) return;
  const name = nameOf(handle);
  toast(admin ? t("{name} is no longer an admin.", { name }) : t("{name} is now an admin.", { name }));
  if (isOwn) await loadSession();
}

/** @param {FoundUser} user */
async function removePicture({ handle }) {
  const question = {
    title: t("Remove the photo of {name}?", { name: nameOf(handle) }),
    text: t("The picture is deleted. People see initials instead."),
    action: t("Remove"),
    danger: true,
  };
  if (await confirmed(question)) await attempt(request("DELETE", `${userPath(handle)}/picture`));
}

/** @param {FoundUser} user */
async function resetFactor({ handle }) {
  const text = t(
    "This signs the person out, and their password then needs no code. Make sure that the request is theirs.",
  );
  if (
    !await confirmed({
      title: t("Reset two-factor authentication for {name}?", { name: nameOf(handle) }),
      text,
      action: t("Reset"),
      danger: true,
    })
  ) return;
  const response = await askAsAdmin("POST", `${userPath(handle)}/second-factor/reset`).catch(() => null);
  if (isDone(response)) toast(t("Two-factor authentication is now off for {name}.", { name: nameOf(handle) }));
}

/** @param {FoundUser} user */
async function resetPasskeys({ handle }) {
  const name = nameOf(handle);
  const title = t("Remove all passkeys of {name}?", { name });
  const text = t("This also signs the person out, and removes their ring devices.");
  if (!await confirmed({ title, text, action: t("Remove"), danger: true })) return;

  const response = await askAsAdmin("POST", `${userPath(handle)}/passkeys/reset`).catch(() => null);
  if (response?.body.code === "passkey_not_found") toast(t("{name} had no passkey, and stays signed in.", { name }));
  else if (isDone(response)) toast(t("{name} has no passkey now.", { name }));
}

/** @param {FoundUser} user */
async function signOut({ handle }) {
  const text = [
    t("All browsers of this person are signed out. The person can sign in again, and tokens keep working."),
    t("Their ring devices are removed, too. Alerts cannot ring their phone until they add it again."),
  ].join(" ");
  if (
    !await confirmed({ title: t("Sign {name} out everywhere?", { name: nameOf(handle) }), text, action: t("Sign out") })
  ) return;
  if (await attempt(request("DELETE", `${userPath(handle)}/sessions`))) {
    toast(t("{name} is signed out.", { name: nameOf(handle) }));
  }
}

/** @param {FoundUser} user */
async function unblock({ handle }) {
  const response = await askAsAdmin("POST", `${userPath(handle)}/unblock`, {}).catch(() => null);
  if (isDone(response)) {
    toast(t("The company’s directory decides again whether {name} has access.", { name: nameOf(handle) }));
  }
}

/** @param {FoundUser} user */
async function bringBack({ handle }) {
  const title = t("Bring {name} back?", { name: nameOf(handle) });
  const text = t(
    "This opens the account with all its private conversations. For another person, add a new account instead.",
  );
  if (await confirmed({ title, text, action: t("Bring back") })) await resume([handle]);
}

/** A new date alone brings no removed guest back. @param {FoundUser} user */
export async function extendAccess(user) {
  if (await extendGuest(user) && user.disabled) await bringBack(user);
}

/** @param {HTMLElement} anchor @param {FoundUser & { isSuspended?: boolean }} user @param {() => void} onChange */
export function openAccountMenu(anchor, user, onChange) {
  const run = (/** @type {(user: FoundUser) => Promise<void>} */ action) => () => attempt(action(user)).then(onChange);
  const isGuest = user.reach === "guest";
  const isManaged = isOfDirectory(user);
  const isActivePerson = !user.disabled && user.kind !== "bot";
  const hasEnded = Date.parse(user.ends_at ?? "") <= Date.now();
  openMenu(anchor, {
    label: t("Actions for {name}", { name: nameOf(user.handle) }),
    align: "end",
    items: [
      { label: t("View profile"), icon: "person", run: () => showProfile(anchor, user.handle) },
      (user.admin || !user.disabled && !isGuest) &&
      { label: user.admin ? t("Revoke admin role") : t("Make admin"), icon: "shield", run: run(toggleAdmin) },
      isActivePerson && user.handle !== me() &&
      { label: isGuest ? t("Change channels") : t("Make guest"), icon: "hash", run: run(changeGuest) },
      isGuest && user.ends_at && { label: t("Extend access"), icon: "date", run: run(extendAccess) },
      isActivePerson && isGuest && { label: t("Make member"), icon: "people", run: run(makeMember) },
      !(user.disabled && (isManaged || hasEnded)) &&
      { label: statusOf(user, Date.now()).action, icon: "key", run: run(user.disabled ? bringBack : makeLink) },
      session.value?.mail && isActivePerson &&
      { label: t("Email a link"), icon: "send", run: run(mailLink) },
      !user.disabled && (user.has_password || user.seen_at) &&
      { label: t("Reset two-factor authentication"), icon: "key", run: run(resetFactor) },
      session.value?.passkey_host && isActivePerson &&
      { label: t("Remove passkeys"), icon: "passkey", run: run(resetPasskeys) },
      user.picture && { label: t("Remove photo"), icon: "image", run: run(removePicture) },
      isActivePerson && { label: t("Sign out everywhere"), icon: "leave", run: run(signOut) },
      // An admin's own page would be signed out before it shows the link.
      user.kind !== "bot" && user.handle !== me() &&
      { label: t("Reset stolen account"), icon: "lock", run: run(resetStolen) },
      "-",
      user.details?.blocked && isManaged && !hasEnded && { label: t("Unblock"), icon: "lock", run: run(unblock) },
      (!user.disabled || user.isSuspended) &&
      {
        label: isManaged ? t("Block now") : t("Remove"),
        icon: isManaged ? "lock" : "delete",
        danger: true,
        run: run(remove),
      },
    ],
  });
}
