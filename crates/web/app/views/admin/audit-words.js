// The entries of the audit trail in plain words.

import { plural, t } from "../../lib/language.js";
/** @import { AuditEntry } from "../../api/types.js" */

/** @param {boolean} isOwn @param {{ user: string, channel: string, name: string }} names @param {boolean} isWebhook */
function tokenCreated(isOwn, { user, channel, name }, isWebhook) {
  if (isWebhook) {
    return isOwn
      ? t("Created a webhook for {channel}", { channel })
      : t("Created a webhook for {channel} in the name of {user}", { channel, user });
  }
  if (name) {
    return isOwn
      ? t("Created the token “{name}”", { name })
      : t("Created the token “{name}” in the name of {user}", { name, user });
  }
  return isOwn ? t("Created a token") : t("Created a token in the name of {user}", { user });
}

/** @param {string} channel @param {number | null} [days] */
const retentionSet = (channel, days) =>
  days
    ? plural(
      days,
      "Set {channel} to keep messages for {count} day",
      "Set {channel} to keep messages for {count} days",
      { channel, count: days },
    )
    : t("Set {channel} to keep messages forever", { channel });

/**
 * The sentence for an entry, without its actor. An unknown type is shown by its name.
 * @param {AuditEntry} entry
 * @param {{ user: string, channel: string }} shown the names of the entry's user and channel
 */
export function wordsFor(
  { type, by, user: handle, channel: key, name: given, retention_days: days },
  { user, channel },
) {
  const isOwn = handle === by;
  const name = given ?? "";
  /** @type {Record<string, string>} */
  const words = {
    cluster_closed: t("Made signing in required"),
    user_added: isOwn ? t("Joined the team") : t("Added {user}", { user }),
    join_link_created: t("Made a join link"),
    join_link_ended: t("Revoked the join link"),
    link_created: t("Made a password link for {user}", { user }),
    email_changed: isOwn ? t("Changed their email address") : t("Changed the email address of {user}", { user }),
    password_mail_requested: t("Emailed a password link that somebody asked for to {user}", { user }),
    user_disabled: t("Removed {user}", { user }),
    user_enabled: t("Allowed {user} to come back", { user }),
    access_brought_back: t("Brought back the access of {user}", { user }),
    user_suspended: t("Suspended {user}", { user }),
    token_suspended: t("Suspended a token of {user}", { user }),
    person_confirmed: t("Confirmed the owner of the account of {user}", { user }),
    person_not_confirmed: t("Kept a newcomer out of the account of {user}", { user }),
    stolen_account_reset: t("Reset the stolen account of {user}", { user }),
    guest_set: t("Set the guest access of {user}|past tense", { user }),
    access_widened: t("Gave {user} access to all public channels", { user }),
    app_limited: t("Limited the app {user} to its channels", { user }),
    group_added: t("Added the group {user}", { user }),
    group_changed: t("Changed the group {user}", { user }),
    group_removed: t("Removed the group {user}", { user }),
    on_call_team_added: t("Added the on-call team {user}", { user }),
    on_call_team_moved: t("Moved the on-call team {user} to another channel", { user }),
    on_call_team_removed: t("Removed the on-call team {user}", { user }),
    on_call_schedule_changed: t("Changed the schedule of {user}", { user }),
    on_call_policy_changed: t("Changed the escalation policy of {user}", { user }),
    alert_source_added: t("Added the source “{name}” to {user}", { name, user }),
    alert_source_changed: t("Changed the source “{name}” of {user}", { name, user }),
    alert_source_secret_replaced: t("Replaced the secret of the source “{name}” of {user}", { name, user }),
    alert_source_paused: t("Paused the source “{name}” of {user}", { name, user }),
    alert_source_resumed: t("Ended the pause of the source “{name}” of {user}", { name, user }),
    alert_source_removed: t("Removed the source “{name}” from {user}", { name, user }),
    ring_setting_changed: t("Changed the setting {name} of on call", { name }),
    password_set: isOwn ? t("Set a password|past tense") : t("Set the password of {user}|past tense", { user }),
    signed_in: isOwn ? t("Signed in|past tense") : t("Signed {user} in", { user }),
    sign_in_paused: handle
      ? t("Paused sign-ins as {user} after wrong passwords", { user })
      : t("Paused sign-ins after wrong passwords"),
    sso_set: t("Set up single sign-on|past tense"),
    sso_removed: t("Turned off single sign-on"),
    sso_paused: t("Paused {user} until their next single sign-on", { user }),
    sso_resumed: t("Ended the pause of {user}", { user }),
    sso_connected: t("Connected {user} to single sign-on", { user }),
    passwords_on: t("Allowed passwords for everyone"),
    passwords_for_admins: t("Allowed passwords only for admins"),
    passwords_off: t("Switched passwords off"),
    second_factor_required: t("Made two-factor authentication required"),
    second_factor_optional: t("Made two-factor authentication optional"),
    second_factor_added: t("Set up two-factor authentication|past tense"),
    second_factor_removed: isOwn
      ? t("Turned off their two-factor authentication")
      : t("Reset two-factor authentication for {user}|past tense", { user }),
    second_factor_paused: t("Had to pause after wrong one-time codes"),
    recovery_code_used: t("Used a recovery code"),
    recovery_codes_renewed: t("Made new recovery codes"),
    passkey_added: t("Added a passkey"),
    passkey_removed: t("Removed a passkey"),
    passkeys_reset: t("Removed all passkeys of {user}", { user }),
    passkey_used: t("Used a passkey"),
    passkey_used_in_outage: t("Used a passkey while the provider was down"),
    sso_passkeys_on: t("Allowed passkeys for people of single sign-on"),
    sso_passkeys_off: t("Turned off passkeys for people of single sign-on"),
    token_created: tokenCreated(isOwn, { user, channel, name }, Boolean(key)),
    token_revoked: isOwn ? t("Signed out, or revoked a token") : t("Revoked a token of {user}", { user }),
    app_added: t("Added the app {user}", { user }),
    app_changed: t("Changed the app {user}", { user }),
    app_removed: t("Removed the app {user}", { user }),
    admin_made: t("Made {user} an admin", { user }),
    admin_ended: t("Revoked the admin role of {user}", { user }),
    webhook_secret_set: t("Set the secret of a webhook"),
    webhook_secret_removed: t("Removed the secret of a webhook"),
    file_removed: t("Removed a file of {user}", { user }),
    message_deleted: t("Deleted a message of {user}", { user }),
    member_admitted: t("Added {user} to {channel}", { user, channel }),
    channel_made_private: t("Made {channel} private", { channel }),
    channel_deleted: t("Deleted {channel}", { channel }),
    channel_restored: t("Restored {channel}", { channel }),
    channel_erased: t("Erased the deleted channel {channel}", { channel }),
    thread_moved: t("Moved a thread of other people out of {channel}", { channel }),
    retention_set: retentionSet(channel, days),
    backup_started: t("Started a backup"),
    backup_restored: t("Restored a backup"),
    erase_started: t("Started to erase deleted data"),
    import_started: t("Started an import"),
    import_undo_started: t("Started to undo an import"),
    export_started: t("Started an export"),
    private_export_started: t("Started an export with private conversations"),
    setting_changed: t("Changed the team's setting “{name}”", { name }),
    risk_accepted: t("Accepted the risk “{name}”", { name }),
    risk_reopened: t("Took back the acceptance of the risk “{name}”", { name }),
    process_removed: t("Removed {name} from the cluster", { name }),
    join_code_created: t("Made a code for a new machine"),
    join_code_used: t("Gave all data to a new machine"),
    join_codes_ended: t("Revoked all codes for new machines"),
    user_export_started: t("Started to export the data of {user}", { user }),
    user_erase_started: t("Started to erase the data of {user}", { user }),
  };
  return words[type] ?? `${type.replaceAll("_", " ")} ${user}`.trim();
}
