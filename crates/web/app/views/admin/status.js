// How far an account has come, as an admin sees it.

import { t } from "../../lib/language.js";
/** @import { FoundUser } from "../../api/types.js" */

/**
 * `action` names the next link for the account. The users of a sign-in proxy are active without a password.
 * @param {Pick<FoundUser, "disabled" | "has_password" | "seen_at" | "kind" | "invitation_expires_at"> & { isSuspended?: boolean }} user
 * @param {number} now
 * @returns {{ label: string, action: string, isPending?: boolean, isInvited?: boolean }}
 */
export function statusOf({ disabled, has_password, seen_at, kind, invitation_expires_at: end, isSuspended }, now) {
  if (isSuspended) return { label: t("Suspended"), action: t("Bring back") };
  if (disabled) return { label: t("Removed|state"), action: t("Bring back") };
  if (has_password) return { label: t("Active"), action: t("Reset password") };
  if (kind === "bot") return { label: t("Active"), action: t("New link") };
  if (end && Date.parse(end) > now) {
    return { label: t("Invited"), action: t("New link"), isPending: true, isInvited: true };
  }
  if (seen_at) return { label: t("Active"), action: t("New link") };
  if (end) return { label: t("Invitation expired"), action: t("New link"), isPending: true };
  return { label: t("Not invited yet"), action: t("Invite"), isPending: true };
}
