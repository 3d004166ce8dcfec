// The tab with the audit trail, the newest entry first.

import { get, withQuery } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { showClock, showDay, showWhole } from "../../lib/time.js";
import { labelOf } from "../../store/channels.js";
import { nameOf } from "../../store/people.js";
import { Avatar } from "../ui/avatar.js";
import { Filter } from "../ui/form.js";
import { More, usePages } from "../ui/pages.js";
import { wordsFor } from "./audit-words.js";
import { AdminTable, column } from "./parts.js";
/** @import { AuditEntry, AuditList } from "../../api/types.js" */

const PAGE_ROWS = 50;
const OPERATOR = "operator";
/** The types of entries, by the choices of the filter. */
const KINDS = {
  "All actions": "",
  "Admin roles": "admin_made,admin_ended",
  "People": "user_added,user_disabled,user_enabled,member_admitted,email_changed,join_link_created,join_link_ended",
  "Guests and groups": "guest_set,access_widened,group_added,group_changed,group_removed",
  "Sign-ins": "signed_in,sign_in_paused,recovery_code_used,second_factor_paused",
  "Passwords": "link_created,password_set,password_mail_requested,second_factor_added,second_factor_removed",
  "Tokens and apps": "token_created,token_revoked,app_added,app_changed,app_limited,app_removed",
  "Exports and backups": "export_started,private_export_started,user_export_started,backup_started,backup_restored",
  "Deletions": "message_deleted,retention_set,erase_started,user_erase_started",
  "Settings and machines": "setting_changed,sso_set,sso_removed,join_code_created,join_code_used,join_codes_ended",
};

/** Keeps a name in another writing direction from reordering the sentence. @param {string} name */
const isolated = (name) => `\u2068${name}\u2069`;

/** Anybody can choose any display name, so the trail shows usernames. @param {{ entry: AuditEntry }} props */
function Row({ entry }) {
  const { at, by, user, channel, address, type } = entry;
  const shown = { user: user ? `@${user}` : "", channel: channel ? isolated(labelOf(channel)) : "" };
  const actor = by === OPERATOR
    ? [h(Avatar, { handle: by, size: "s", app: true }), h("b", null, "Operator")]
    : [h(Avatar, { handle: by, size: "s" }), h("b", { class: "cut", title: nameOf(by) }, `@${by}`)];
  return h(
    "tr",
    { "data-testid": "audit-entry", "data-type": type },
    h("td", null, h("span", { class: "row" }, actor)),
    h("td", { class: "words" }, wordsFor(entry, shown), address && h("span", { class: "muted" }, ` from ${address}`)),
    h("td", null, h("time", { datetime: at, title: showWhole(at) }, `${showDay(at)}, ${showClock(at)}`)),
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
      "aria-label": "Kind of action",
      onChange: (/** @type {any} */ event) => change("types")(event.target.value),
    },
    Object.entries(KINDS).map(([label, types]) => h("option", { value: types }, label)),
  );
  const columns = [column("By", "actor"), column("Action"), column("Time", "moment")];
  const rows = list.items.map((entry) => h(Row, { key: entry.number, entry }));
  return [
    h(
      "div",
      { class: "audit-filters" },
      h(Filter, { label: "Username", value: filter.user, onInput: change("user") }),
      kinds,
      day("from", "From"),
      day("to", "To"),
    ),
    !rows.length && !list.isLoading && !list.error && h("p", { class: "muted" }, "No entry fits."),
    rows.length > 0 && h(AdminTable, { label: "Audit log", columns }, rows),
    h(More, { list, label: "Show older entries" }),
  ];
}
