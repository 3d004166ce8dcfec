// An admin's actions on one account, and their menu.

import { call } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { nameOf } from "../../store/people.js";
import { loadSession, me, session } from "../../store/session.js";
import { askWithPassword } from "../account/password.js";
import { confirmed, openDialog } from "../ui/dialog.js";
import { Field, Form } from "../ui/form.js";
import { openMenu } from "../ui/menu.js";
import { attempt, isDone, toast } from "../ui/toast.js";
import { showSecret } from "./parts.js";
import { statusOf } from "./status.js";
/** @import { FoundUser, Invitation } from "../../api/types.js" */

/** @param {string} handle */
const pathOf = (handle) => `/v1/users/${encodeURIComponent(handle)}`;

/** @param {Invitation} invitation @param {boolean} [isReset] */
export function showLink({ handle, link, mailed, mail_error }, isReset) {
  const problem = mail_error ? `No mail was sent: ${mail_error}. ` : "";
  const next = mailed
    ? `A mail with this link is on its way to ${nameOf(handle)}.`
    : `Send this link to ${nameOf(handle)}.`;
  const label = `${problem}${next} It works once, within a week. You cannot see it again.`;
  showSecret({ title: isReset ? "Password link" : "Invitation link", label, secret: link ?? null });
}

/** @param {FoundUser} user */
export async function makeLink({ handle, has_password }, mail = false) {
  const answer = await askWithPassword("POST", `${pathOf(handle)}/link`, mail ? { mail } : undefined).catch(() => null);
  if (isDone(answer)) showLink(answer?.body, has_password);
}

/** An earlier invitation may have gone to a mistyped address, so the admin names it again. @param {FoundUser} user */
async function mailLink(user) {
  if (user.has_password) return makeLink(user, true);
  await openDialog({ title: `Invite ${nameOf(user.handle)}`, testid: "mail-link", class: "narrow" }, (close) => {
    const send = async (/** @type {Record<string, string>} */ { email }) => {
      const body = { mail: true, email: email.trim() || undefined };
      const answer = await askWithPassword("POST", `${pathOf(user.handle)}/link`, body);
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
  if (!isDone(await askWithPassword("PATCH", pathOf(handle), { admin: !admin }).catch(() => null))) return;
  toast(`${nameOf(handle)} is ${admin ? "no longer" : "now"} an admin.`);
  if (isOwn) await loadSession();
}

/** @param {FoundUser} user */
async function remove({ handle }) {
  const text = "This signs the person out everywhere, and revokes their tokens and webhooks. Their messages stay.";
  if (!await confirmed({ title: `Remove ${nameOf(handle)}?`, text, action: "Remove", danger: true })) return;
  if (await attempt(call("DELETE", pathOf(handle)))) toast(`${nameOf(handle)} is removed.`);
}

/** @param {FoundUser} user */
async function removePicture({ handle }) {
  const question = { title: `Remove the photo of ${nameOf(handle)}?`, action: "Remove", danger: true };
  if (await confirmed(question)) await attempt(call("DELETE", `${pathOf(handle)}/picture`));
}

/** @param {FoundUser} user */
async function resetFactor({ handle }) {
  const text =
    "This signs the person out, and their password then needs no code. Make sure that the request is theirs.";
  if (
    !await confirmed({ title: `Reset the second factor of ${nameOf(handle)}?`, text, action: "Reset", danger: true })
  ) return;
  const answer = await askWithPassword("POST", `${pathOf(handle)}/second-factor/reset`).catch(() => null);
  if (isDone(answer)) toast(`${nameOf(handle)} has no second factor now.`);
}

/** @param {HTMLElement} anchor @param {FoundUser} user @param {() => void} onChange */
export function openAccountMenu(anchor, user, onChange) {
  const run = (/** @type {(user: FoundUser) => Promise<void>} */ action) => () => action(user).then(onChange);
  const showProfile = async () => (await import("../people/profile.js")).openProfile(anchor, user.handle);
  openMenu(anchor, {
    label: `Actions for ${nameOf(user.handle)}`,
    align: "end",
    items: [
      { label: "View profile", icon: "person", run: showProfile },
      (user.admin || !user.disabled) &&
      { label: user.admin ? "End admin role" : "Make admin", icon: "shield", run: run(toggleAdmin) },
      { label: statusOf(user, Date.now()).action, icon: "key", run: run(makeLink) },
      session.value?.mail && !user.disabled && user.kind !== "bot" &&
      { label: "Mail a link", icon: "send", run: run(mailLink) },
      !user.disabled && (user.has_password || user.seen_at) &&
      { label: "Reset second factor", icon: "key", run: run(resetFactor) },
      user.picture && { label: "Remove photo", icon: "image", run: run(removePicture) },
      "-",
      !user.disabled && { label: "Remove", icon: "delete", danger: true, run: run(remove) },
    ],
  });
}
