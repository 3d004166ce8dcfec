// How far an account has come, as an admin sees it.

/** @import { FoundUser } from "../../api/types.js" */

/**
 * `action` names the next link for the account. The users of a sign-in proxy are active without a password.
 * @param {Pick<FoundUser, "disabled" | "has_password" | "seen_at" | "kind" | "invitation_expires_at">} user
 * @param {number} now
 * @returns {{ label: string, action: string, isPending?: boolean }}
 */
export function statusOf({ disabled, has_password, seen_at, kind, invitation_expires_at: end }, now) {
  if (disabled) return { label: "Removed", action: "Invite again" };
  if (has_password) return { label: "Active", action: "Reset password" };
  if (kind === "bot") return { label: "Active", action: "New link" };
  if (end && Date.parse(end) > now) return { label: "Invited", action: "New link", isPending: true };
  if (seen_at) return { label: "Active", action: "New link" };
  if (end) return { label: "Invitation expired", action: "New link", isPending: true };
  return { label: "Not invited yet", action: "Invite", isPending: true };
}
