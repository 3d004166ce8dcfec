// The settings that Ctrl+K finds, by their titles and by the words that people use for them.

import { t } from "../../lib/language.js";
import { hasOnCall, isAdmin, isShared, session } from "../../store/session.js";

/**
 * `words` has blanks between them. The title of a group on the screen is also its anchor: see `SettingGroup`.
 * @typedef {{ title: string, address: string, words: string, when?: () => unknown }} Entry
 */

/** @type {(path: string, title: string, words?: string, when?: Entry["when"]) => Entry} */
const page = (path, title, words = "", when) => ({ title, address: path, words, when });

/** @type {typeof page} */
const group = (path, title, words, when) => page(`${path}#${encodeURIComponent(title)}`, title, words, when);

const hasAccount = () => session.value?.account;
const hasPasskeys = () => hasAccount() && session.value?.passkey_host;
const NOTIFICATIONS = "/settings/notifications";

const OWN = [
  group("/settings", t("Profile"), t("name picture photo avatar title time zone|words of a setting")),
  group(
    "/settings",
    t("Appearance"),
    t("language theme dark light mode colours time clock 24-hour|words of a setting"),
  ),
  group("/settings", t("Composer"), t("enter key send line plain markdown|words of a setting")),
  group("/settings", t("Passkeys"), t("fingerprint face security key|words of a setting"), hasPasskeys),
  group("/settings", t("Password"), t("change reset|words of a setting"), hasAccount),
  group(
    "/settings",
    t("Two-factor authentication"),
    t("2FA MFA authenticator recovery codes|words of a setting"),
    hasAccount,
  ),
  group("/settings", t("Browsers and programs"), t("tokens API sessions logout|words of a setting"), hasAccount),
  page(NOTIFICATIONS, t("Notifications"), t("push sound|words of a setting")),
  group(NOTIFICATIONS, t("Install the app"), t("phone mobile desktop iPhone Android|words of a setting")),
  group(NOTIFICATIONS, t("Devices"), "", isShared),
  group(NOTIFICATIONS, t("Keywords"), "", isShared),
  group(NOTIFICATIONS, t("Quiet hours"), t("do not disturb night weekend schedule|words of a setting"), isShared),
  group(NOTIFICATIONS, t("Email"), t("email mail address|words of a setting"), isShared),
  page("/settings/rings", t("Alert devices"), t("pager Pushover ntfy SMS|words of a setting"), hasOnCall),
  page("/settings/assistants", t("Assistants"), t("AI MCP agents|words of a setting"), hasAccount),
];

const OF_TEAM = [
  page("/admin/people", t("Accounts"), t("users members guests roles remove deactivate|words of a setting")),
  page("/admin/groups", t("Groups")),
  page("/admin/channels", t("Channels"), t("archive read-only|words of a setting")),
  page("/admin/apps", t("Apps"), t("integrations bots commands|words of a setting")),
  page("/admin/webhooks", t("Webhooks"), "GitHub GitLab"),
  page("/admin/on-call", t("On call"), t("pager Pushover ntfy SMS|words of a setting")),
  page("/admin/team", t("Team"), t("workspace settings name default channels|words of a setting")),
  group("/admin/team", t("Privacy"), t("link previews push email texts|words of a setting")),
  group("/admin/team", t("Assistants"), t("AI MCP agents|words of a setting")),
  group("/admin/team", t("Calls"), t("video huddles|words of a setting")),
  page("/admin/sign-in", t("Sign-in"), t("security login SSO OpenID LDAP SCIM passwords 2FA|words of a setting")),
  page("/admin/audit", t("Audit log")),
  page("/admin/cluster", t("Cluster"), t("server machines health status email SMTP|words of a setting")),
  page("/admin/storage", t("Storage"), t("disk space files|words of a setting")),
  group("/admin/data", t("Backup"), t("backups restore|words of a setting")),
  // deno-lint-ignore texts/untranslated
  group("/admin/data", t("Import|noun"), "Slack Mattermost"),
  group("/admin/data", t("Export|noun")),
  group("/admin/data", t("Retention"), t("expire delete old messages|words of a setting")),
];

/** Those that this user has. `screen` tells equal titles apart. */
export const settings = () => [
  ...OWN.filter(({ when }) => !when || when()).map((entry) => ({ ...entry, screen: t("Settings") })),
  ...(isAdmin() ? OF_TEAM : []).map((entry) => ({ ...entry, screen: t("Admin") })),
];
