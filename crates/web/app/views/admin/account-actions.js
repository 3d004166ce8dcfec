// An admin's actions on one account, and their menu.

import { call } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { nameOf } from "../../store/people.js";
import { loadSession, me, session } from "../../store/session.js";
import { askAsAdmin } from "../account/password.js";
import { confirmed, openDialog } from "../ui/dialog.js";
import { Field, Form } from "../ui/form.js";
import { openMenu } from "../ui/menu.js";
import { attempt, isDone, toast } from "../ui/toast.js";
import { changeGuest, extendGuest, makeMember } from "./guests.js";
import { isOfDirectory, showLink, userPath } from "./parts.js";
import { remove } from "./removal.js";
import { statusOf } from "./status.js";
/** @import { FoundUser } from "../../api/types.js" */

/** @param {FoundUser} user */
export async function makeLink({ handle, has_password }, mail = false) {
  const answer = await askAsAdmin("POST", `${userPath(handle)}/link`, mail ? { mail } : undefined).catch(() => null);
  if (isDone(answer)) showLink(answer?.body, has_password);
}

/** An earlier invitation may have gone to a mistyped address, so the admin names it again. @param {FoundUser} user */
async function mailLink(user) {
  if (user.has_password) return makeLink(user, true);
  await openDialog({ title: `Invite ${nameOf(user.handle)}`, testid: "mail-link", class: "narrow" }, (close) => {
    const send = async (/** @type {Record<string, string>} */ { email }) => {
      const body = { mail: true, email: email.trim() || undefined };
      const answer = await askAsAdmin("POST", `${userPath(user.handle)}/link`, body);
      if (answer.status !== 201) return answer;
      close();
      showLink(answer.body);
    };
    const hint = "Leave it empty if an import or an operator has set it. Earlier links stop working.";
    const field = h(Field, { label: "E-mail address", name: "email", inputmode: "email", hint });
    return h(Form, { action: "Send", cancel: close, send }, field);
  }).closed;
}

/** @param {FoundUser} user */
async function toggleAdmin({ handle, admin }) {
  const isOwn = handle === me();
  const text = "Only another admin can give it back.";
  if (isOwn && !await confirmed({ title: "End your own admin role?", text, action: "End it", danger: true })) return;
  if (!isDone(await askAsAdmin("PATCH", userPath(handle), { admin: !admin }).catch(() => null))) return;
  toast(`${nameOf(handle)} is ${admin ? "no longer" : "now"} an admin.`);
  if (isOwn) await loadSession();
}

/** @param {FoundUser} user */
async function removePicture({ handle }) {
  const question = { title: `Remove the photo of ${nameOf(handle)}?`, action: "Remove", danger: true };
  if (await confirmed(question)) await attempt(call("DELETE", `${userPath(handle)}/picture`));
}

/** @param {FoundUser} user */
async function resetFactor({ handle }) {
  const text =
    "This signs the person out, and their password then needs no code. Make sure that the request is theirs.";
  if (
    !await confirmed({ title: `Reset the second factor of ${nameOf(handle)}?`, text, action: "Reset", danger: true })
  ) return;
  const answer = await askAsAdmin("POST", `${userPath(handle)}/second-factor/reset`).catch(() => null);
  if (isDone(answer)) toast(`${nameOf(handle)} has no second factor now.`);
}

/** @param {FoundUser} user */
async function signOut({ handle }) {
  const text = "All browsers of this person are signed out. The person can sign in again, and tokens keep working.";
  if (!await confirmed({ title: `Sign ${nameOf(handle)} out everywhere?`, text, action: "Sign out" })) return;
  if (await attempt(call("DELETE", `${userPath(handle)}/sessions`))) toast(`${nameOf(handle)} is signed out.`);
}

/** @param {FoundUser} user */
async function unblock({ handle }) {
  const answer = await askAsAdmin("POST", `${userPath(handle)}/unblock`, {}).catch(() => null);
  if (isDone(answer)) toast(`The company’s directory decides again whether ${nameOf(handle)} has access.`);
}

/** A new date alone brings no removed guest back. That needs a link, or the directory. @param {FoundUser} user */
export async function extendAccess(user) {
  if (!await extendGuest(user) || !user.disabled) return;
  const [action, text, run] = isOfDirectory(user)
    ? ["Unblock", "The company’s directory then decides again whether this person has access.", unblock]
    : ["Invite again", "The account stays removed until its new link is used.", makeLink];
  if (await confirmed({ title: `Bring ${nameOf(user.handle)} back?`, text, action })) await run(user);
}

/** @param {HTMLElement} anchor @param {FoundUser} user @param {() => void} onChange */
export function openAccountMenu(anchor, user, onChange) {
  const run = (/** @type {(user: FoundUser) => Promise<void>} */ action) => () => attempt(action(user)).then(onChange);
  const [isGuest, isManaged] = [user.reach === "guest", isOfDirectory(user)];
  const isActivePerson = !user.disabled && user.kind !== "bot";
  const hasEnded = Date.parse(user.ends_at ?? "") <= Date.now();
  const showProfile = async () => (await import("../people/profile.js")).openProfile(anchor, user.handle);
  openMenu(anchor, {
    label: `Actions for ${nameOf(user.handle)}`,
    align: "end",
    items: [
      { label: "View profile", icon: "person", run: showProfile },
      (user.admin || !user.disabled && !isGuest) &&
      { label: user.admin ? "End admin role" : "Make admin", icon: "shield", run: run(toggleAdmin) },
      isActivePerson && user.handle !== me() &&
      { label: isGuest ? "Change channels" : "Make guest", icon: "hash", run: run(changeGuest) },
      isGuest && user.ends_at && { label: "Extend access", icon: "date", run: run(extendAccess) },
      isActivePerson && isGuest && { label: "Make member", icon: "people", run: run(makeMember) },
      !(user.disabled && (isManaged || hasEnded)) &&
      { label: statusOf(user, Date.now()).action, icon: "key", run: run(makeLink) },
      session.value?.mail && isActivePerson &&
      { label: "Mail a link", icon: "send", run: run(mailLink) },
      !user.disabled && (user.has_password || user.seen_at) &&
      { label: "Reset second factor", icon: "key", run: run(resetFactor) },
      user.picture && { label: "Remove photo", icon: "image", run: run(removePicture) },
      isActivePerson && { label: "Sign out everywhere", icon: "leave", run: run(signOut) },
      "-",
      user.details?.blocked && isManaged && !hasEnded && { label: "Unblock", icon: "lock", run: run(unblock) },
      !user.disabled &&
      {
        label: isManaged ? "Block now" : "Remove",
        icon: isManaged ? "lock" : "delete",
        danger: true,
        run: run(remove),
      },
    ],
  });
}
