// The tables of guests and of members.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { enumerated, plural, t } from "../../lib/language.js";
import { lastMoment, showDate, showDay } from "../../lib/time.js";
import { labelOf } from "../../store/channels.js";
import { nameOf } from "../../store/people.js";
import { me } from "../../store/session.js";
import { Avatar } from "../ui/avatar.js";
import { daysUntil } from "./access-end.js";
import { extendAccess, makeLink, openAccountMenu } from "./account-actions.js";
import { actionsCell, actionsColumn, AdminTable, column, managerOf, wideColumn } from "./parts.js";
import { statusOf } from "./status.js";
/** @import { FoundUser } from "../../api/types.js" */
/** @import { Child } from "../../lib/dom.js" */

/** @typedef {{ users: FoundUser[], onChange: () => void }} Props */

/** An end within this many days is bold, and has the button "Extend". */
const SOON_DAYS = 7;

/** @param {FoundUser} user */
const roleOf = ({ admin, kind }) =>
  admin
    ? h("span", { class: "tag good" }, icon("shield", "s"), t("Admin|role"))
    : kind === "bot" && h("span", { class: "tag" }, t("App"));

/** @param {FoundUser} user */
function nameCell(user) {
  const { handle, disabled } = user;
  const names = [
    h("b", { class: disabled ? "cut removed" : "cut" }, h("bdi", null, nameOf(handle))),
    h("span", { class: "muted cut" }, h("bdi", null, `@${handle}`), handle === me() && ` · ${t("you")}`),
  ];
  const parts = [h(Avatar, { handle, size: "s" }), h("span", { class: "names" }, names)];
  return h("td", null, h("span", { class: "row" }, parts, h("span", { class: "wide-only" }, roleOf(user))));
}

/** The last visit of an active account, and otherwise its state. @param {FoundUser} user @param {() => void} onChange */
function seenCell(user, onChange) {
  const { label, action, isPending } = statusOf(user, Date.now());
  const link = { type: "button", class: "link wide-only", onClick: () => makeLink(user).then(onChange) };
  const state = h("span", { class: "tag" }, user.details?.blocked ? t("Blocked") : label);
  return h(
    "td",
    null,
    h(
      "span",
      { class: "row" },
      isPending || user.disabled ? state : user.seen_at ? showDay(user.seen_at) : t("Never"),
      isPending && h("button", link, action),
      roleOf(user) && h("span", { class: "phone-only" }, roleOf(user)),
    ),
  );
}

/** @param {string[]} words */
const listCell = (words) => h("td", { class: "wide-only cut", title: enumerated(words) }, enumerated(words) || "–");

/** @param {FoundUser} user @param {() => void} onChange */
function endCell(user, onChange) {
  const { ends_at, disabled } = user;
  if (!ends_at) return h("td", { class: "wide-only" }, disabled ? "–" : t("No end"));
  const last = lastMoment(ends_at);
  const days = daysUntil(last, Date.now());
  if (days > SOON_DAYS) return h("td", { class: "wide-only" }, showDate(last));
  const when = days > 0
    ? plural(days, "In {count} day", "In {count} days")
    : last > Date.now()
    ? t("Today")
    : t("Ended|access");
  const extend = { type: "button", class: "link", onClick: () => extendAccess(user).then(onChange) };
  return h(
    "td",
    { class: "wide-only" },
    h(
      "span",
      { class: "row" },
      h("strong", { title: showDate(last) }, when),
      h("button", extend, t("Extend")),
    ),
  );
}

/** @param {FoundUser} user @param {() => void} onChange @param {Child[]} cells */
const row = (user, onChange, cells) =>
  h(
    "tr",
    { key: user.handle, "data-testid": "user", "data-handle": user.handle },
    nameCell(user),
    cells,
    seenCell(user, onChange),
    actionsCell(nameOf(user.handle), (anchor) => openAccountMenu(anchor, user, onChange)),
  );

/** @param {string} label @param {Child[]} columns @param {Child[]} rows */
const table = (label, columns, rows) =>
  h(
    AdminTable,
    { label, columns: [column(t("Name")), columns, column(t("Last seen"), "seen"), actionsColumn()] },
    rows,
  );

/** @param {Props} props */
export function GuestTable({ users, onChange }) {
  const cells = (/** @type {FoundUser} */ user) => {
    const { channels = [], hidden_channels: hidden = 0 } = user.details ?? {};
    return [
      listCell([
        ...channels.map(labelOf),
        ...hidden ? [plural(hidden, "{count} hidden", "{count} hidden|channels", { count: hidden })] : [],
      ]),
      endCell(user, onChange),
    ];
  };
  const columns = [wideColumn(t("Channels"), "seen"), wideColumn(t("Access ends"), "seen")];
  return table(t("Guests"), columns, users.map((user) => row(user, onChange, cells(user))));
}

/** @param {Props} props */
export function MemberTable({ users, onChange }) {
  const cells = (/** @type {FoundUser} */ user) => [
    listCell(user.details?.groups.map((handle) => `@${handle}`) ?? []),
    h("td", { class: "wide-only" }, managerOf(user.details?.source)),
  ];
  const columns = [
    wideColumn(t("Groups"), "seen"),
    wideColumn(t("Managed by"), "seen"),
  ];
  return table(t("People"), columns, users.map((user) => row(user, onChange, cells(user))));
}
