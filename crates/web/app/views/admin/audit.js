// The tab with the audit trail, the newest entry first.

import { get, withQuery } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { rich, t } from "../../lib/language.js";
import { showClock, showDay, showWhole } from "../../lib/time.js";
import { labelOf } from "../../store/channels.js";
import { nameOf } from "../../store/people.js";
import { Avatar } from "../ui/avatar.js";
import { Filter } from "../ui/form.js";
import { More, usePages } from "../ui/pages.js";
import { wordsFor } from "./audit-words.js";
import { AdminTable, column } from "./parts.js";
/** @import { AuditEntry, AuditList } from "../../api/types.js" */
/** @import { Child } from "../../lib/dom.js" */

const PAGE_ROWS = 50;
const OPERATOR = "operator";
/** The types of entries, by the choices of the filter. */
const KINDS = [
  [t("All actions"), ""],
  [t("Admin roles"), "admin_made,admin_ended"],
  [
    t("People"),
    "user_added,user_disabled,user_enabled,user_suspended,token_suspended,person_confirmed,person_not_confirmed,access_brought_back,member_admitted,email_changed,join_link_created,join_link_ended",
  ],
  [t("Guests and groups"), "guest_set,access_widened,group_added,group_changed,group_removed"],
  [
    t("Sign-ins"),
    "signed_in,sign_in_paused,recovery_code_used,second_factor_paused,passkey_used,passkey_used_in_outage,sso_paused,sso_resumed",
  ],
  [
    t("Passwords"),
    "link_created,stolen_account_reset,password_set,password_mail_requested,second_factor_added,second_factor_removed",
  ],
  [t("Passkeys"), "passkey_added,passkey_removed,passkeys_reset,sso_passkeys_on,sso_passkeys_off"],
  [
    t("Tokens and apps"),
    "token_created,token_revoked,app_added,app_changed,app_limited,app_removed,webhook_secret_set,webhook_secret_removed",
  ],
  [
    t("Exports and backups"),
    "export_started,private_export_started,user_export_started,backup_started,backup_restored",
  ],
  [
    t("On call"),
    "on_call_team_added,on_call_team_moved,on_call_team_removed,on_call_schedule_changed,on_call_policy_changed,ring_setting_changed",
  ],
  [
    t("Sources"),
    "alert_source_added,alert_source_changed,alert_source_secret_replaced,alert_source_paused,alert_source_resumed,alert_source_removed",
  ],
  [
    t("Deletions"),
    "message_deleted,thread_moved,file_removed,channel_deleted,channel_restored,channel_erased,retention_set,erase_started,user_erase_started",
  ],
  [
    t("Settings and machines"),
    "setting_changed,risk_accepted,risk_reopened,sso_set,sso_removed,join_code_created,join_code_used,join_codes_ended",
  ],
];

/** Keeps a name in another writing direction from reordering the sentence. @param {string} name */
const isolated = (name) => `\u2068${name}\u2069`;

/** Anybody can choose any display name, so the trail shows usernames. @param {{ entry: AuditEntry }} props */
function Row({ entry }) {
  const { at, by, user, channel, address, type } = entry;
  const shown = { user: user ? `@${user}` : "", channel: channel ? isolated(labelOf(channel)) : "" };
  const actor = by === OPERATOR
    ? [h(Avatar, { handle: by, size: "s", app: true }), h("b", null, t("Operator"))]
    : [h(Avatar, { handle: by, size: "s" }), h("b", { class: "cut", title: nameOf(by) }, `@${by}`)];
  const action = wordsFor(entry, shown);
  const muted = (/** @type {Child[]} */ text) => h("span", { class: "muted" }, text);
  return h(
    "tr",
    { "data-testid": "audit-entry", "data-type": type },
    h("td", null, h("span", { class: "row" }, actor)),
    h(
      "td",
      { class: "words" },
      address ? rich("{action} <muted>from {ipAddress}</muted>", { action, ipAddress: address, muted }) : action,
    ),
    h(
      "td",
      null,
      h("time", { datetime: at, title: showWhole(at) }, t("{day}, {time}", { day: showDay(at), time: showClock(at) })),
    ),
  );
}

/** @param {string} day @param {number} later */
const midnight = (day, later) => {
  const date = new Date(`${day}T00:00`);
  return new Date(date.setDate(date.getDate() + later)).toJSON() ?? undefined;
};

export function Audit() {
  const [filter, setFilter] = useState({ user: "", types: "", from: "", to: "" });
  const query = {
    user: filter.user.replace(/[^!-~]|^@/g, "") || undefined,
    types: filter.types || undefined,
    since: midnight(filter.from, 0),
    until: midnight(filter.to, 1),
  };
  const list = usePages(JSON.stringify(query), async (cursor, signal) => {
    for (;;) {
      /** @type {AuditList} */
      const { entries, next } = await get(withQuery("/v1/audit", { ...query, limit: PAGE_ROWS, cursor }), { signal });
      cursor = next?.toString();
      // With a filter, the gateway looks only at a part of the trail for each request.
      if (entries.length || !cursor) return { items: entries, next: cursor };
    }
  });
  const change = (/** @type {string} */ name) => (/** @type {string} */ value) =>
    setFilter({ ...filter, [name]: value });
  const day = (/** @type {"from" | "to"} */ name, /** @type {string} */ label) =>
    h(
      "label",
      { class: "input" },
      h("span", { class: "muted" }, label),
      h("input", { type: "date", onInput: (/** @type {any} */ event) => change(name)(event.target.value) }),
    );
  const kinds = h(
    "select",
    {
      class: "input",
      "aria-label": t("Kind of action"),
      onChange: (/** @type {any} */ event) => change("types")(event.target.value),
    },
    KINDS.map(([label, types]) => h("option", { value: types }, label)),
  );
  const columns = [column(t("By|person who acted"), "actor"), column(t("Action")), column(t("Time"), "moment")];
  const rows = list.items.map((entry) => h(Row, { key: entry.number, entry }));
  return [
    h(
      "div",
      { class: "audit-filters" },
      h(Filter, { label: t("Username"), value: filter.user, onInput: change("user") }),
      kinds,
      day("from", t("From|date")),
      day("to", t("To|date")),
    ),
    !rows.length && !list.isLoading && !list.error && h("p", { class: "muted" }, t("No entry fits.")),
    rows.length > 0 && h(AdminTable, { label: t("Audit log"), columns }, rows),
    h(More, { list, label: t("Show older entries") }),
  ];
}
