// The entries of the audit trail in plain words.

/** @import { AuditEntry } from "../../api/types.js" */

/**
 * The sentence for an entry, without its actor. An unknown type is shown by its name.
 * @param {AuditEntry} entry
 * @param {{ user: string, channel: string }} shown the names of the entry's user and channel
 */
export function wordsFor({ type, by, user: handle, channel: key, name, retention_days: days }, { user, channel }) {
  const isOwn = handle === by;
  const token = key ? `a webhook for ${channel}` : name ? `the token “${name}”` : "a token";
  /** @type {Record<string, string>} */
  const words = {
    cluster_closed: "Made signing in required",
    user_added: isOwn ? "Joined the team" : `Added ${user}`,
    join_link_created: "Made a join link",
    join_link_ended: "Ended the join link",
    link_created: `Made a password link for ${user}`,
    email_changed: isOwn ? "Changed their e-mail address" : `Changed the e-mail address of ${user}`,
    password_mail_requested: `Mailed a password link that somebody asked for to ${user}`,
    user_disabled: `Removed ${user}`,
    user_enabled: `Allowed ${user} to come back`,
    guest_set: `Set the guest access of ${user}`,
    access_widened: `Gave ${user} access to all public channels`,
    app_limited: `Limited the app ${user} to its channels`,
    group_added: `Added the group ${user}`,
    group_changed: `Changed the group ${user}`,
    group_removed: `Removed the group ${user}`,
    password_set: isOwn ? "Set a password" : `Set the password of ${user}`,
    signed_in: isOwn ? "Signed in" : `Signed ${user} in`,
    sign_in_paused: `Paused sign-ins${handle ? ` as ${user}` : ""} after wrong passwords`,
    sso_set: "Set up single sign-on",
    sso_removed: "Ended single sign-on",
    sso_connected: `Connected ${user} to single sign-on`,
    passwords_on: "Allowed passwords for everyone",
    passwords_for_admins: "Allowed passwords only for admins",
    passwords_off: "Switched passwords off",
    second_factor_required: "Made a second factor required",
    second_factor_optional: "Made a second factor optional",
    second_factor_added: "Set up a second factor",
    second_factor_removed: isOwn ? "Turned off their second factor" : `Reset the second factor of ${user}`,
    second_factor_paused: "Had to pause after wrong one-time codes",
    recovery_code_used: "Used a recovery code",
    recovery_codes_renewed: "Made new recovery codes",
    token_created: isOwn ? `Created ${token}` : `Created ${token} in the name of ${user}`,
    token_revoked: isOwn ? "Signed out, or revoked a token" : `Revoked a token of ${user}`,
    app_added: `Added the app ${user}`,
    app_changed: `Changed the app ${user}`,
    app_removed: `Removed the app ${user}`,
    admin_made: `Made ${user} an admin`,
    admin_ended: `Ended the admin role of ${user}`,
    message_deleted: `Deleted a message of ${user}`,
    member_admitted: `Added ${user} to ${channel}`,
    retention_set: `Set ${channel} to keep messages ${days ? `for ${days} day${days === 1 ? "" : "s"}` : "forever"}`,
    backup_started: "Started a backup",
    backup_restored: "Restored a backup",
    erase_started: "Started to erase deleted data",
    import_started: "Started an import",
    import_undo_started: "Started to undo an import",
    export_started: "Started an export",
    private_export_started: "Started an export with private conversations",
    setting_changed: `Changed the team's setting “${name}”`,
    process_removed: `Removed ${name} from the cluster`,
    join_code_created: "Made a code for a new machine",
    join_code_used: "Gave all data to a new machine",
    join_codes_ended: "Ended all codes for new machines",
    user_export_started: `Started to export the data of ${user}`,
    user_erase_started: `Started to erase the data of ${user}`,
  };
  return words[type] ?? `${type.replaceAll("_", " ")} ${user}`.trim();
}
