// The tab with the audit trail, the newest entry first.

import { get, withQuery } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { showClock, showDay, showWhole } from "../../lib/time.js";
import { labelOf } from "../../store/channels.js";
import { nameOf } from "../../store/people.js";
import { Avatar } from "../ui/avatar.js";
import { More, usePages } from "../ui/pages.js";
import { wordsFor } from "./audit-words.js";
import { AdminTable, column } from "./parts.js";
/** @import { AuditEntry, AuditList } from "../../api/types.js" */

const PAGE_ROWS = 50;
const OPERATOR = "operator";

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

export function Audit() {
  const list = usePages("", async (cursor, signal) => {
    /** @type {AuditList} */
    const { entries, next } = await get(withQuery("/v1/audit", { limit: PAGE_ROWS, cursor }), { signal });
    return { items: entries, next: next?.toString() };
  });
  const columns = [column("By", "actor"), column("Action"), column("Time", "moment")];
  const rows = list.items.map((entry) => h(Row, { key: entry.number, entry }));
  return [
    rows.length > 0 && h(AdminTable, { label: "Audit log", columns }, rows),
    h(More, { list, label: "Show older entries" }),
  ];
}
