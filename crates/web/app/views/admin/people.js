// The tab with all accounts: invites people, and filters and lists them.

import { get } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { showNumber, t } from "../../lib/language.js";
import { searchPeople } from "../../store/people.js";
import { Filter } from "../ui/form.js";
import { useLoad } from "../ui/loading.js";
import { openMenu } from "../ui/menu.js";
import { More, usePages } from "../ui/pages.js";
import { Empty } from "../ui/screen.js";
import { InviteButton } from "./invite.js";
import { isOfDirectory } from "./parts.js";
import { GuestTable, MemberTable } from "./people-rows.js";
import { Suspensions } from "./suspensions.js";
import { loadTotals } from "./totals.js";
/** @import { FoundUser, SuspensionList } from "../../api/types.js" */

const PAGE_ROWS = 50;
const MANAGED = t("Rename or remove the directory’s people in the company’s directory.");

/** @type {Record<string, string>} */
const FILTERS = {
  all: t("Everyone"),
  admins: t("Admins"),
  without_password: t("No password yet"),
  bots: t("Apps"),
  disabled: t("Removed|accounts"),
};

/** A server's first account. Before release 0.7.0, it stayed when the founder chose a username. @param {FoundUser} found */
const isPlaceholder = ({ handle, disabled, seen_at }) => handle === "admin" && disabled && !seen_at;

/** @param {string} q @param {string} show the server's filter, or "" for an empty list */
const useAccounts = (q, show) =>
  usePages(`${show} ${q}`, async (cursor, signal) => {
    if (!show) return { items: [] };
    const { users, next, total } = await searchPeople({ q, show, details: true, limit: PAGE_ROWS, cursor }, signal);
    const found = /** @type {FoundUser[]} */ (users);
    const items = show === "members" ? found.filter((one) => !isPlaceholder(one)) : found;
    return items.length ? { items, next, total: total - (found.length - items.length) } : { items, total: 0 };
  });

/** @param {string} title @param {number | undefined} total @param {string} [note] */
const heading = (title, total, note) =>
  h(
    "div",
    { class: "row admin-heading" },
    h("h2", null, title),
    h("span", { class: "meta", role: "status" }, total !== undefined && showNumber(total)),
    note && h("span", { class: "meta end wide-only" }, note),
  );

export function People() {
  const [typed, setTyped] = useState("");
  const [show, setShow] = useState("all");
  const list = useAccounts(typed.trim(), show === "all" ? "members" : show);
  const guests = useAccounts(typed.trim(), show === "all" ? "guests" : "");
  const suspensions = useLoad("", () => /** @type {Promise<SuspensionList>} */ (get("/v1/suspensions")));
  const reload = () => [list.reload(), guests.reload(), suspensions.reload(), loadTotals()];

  const suspended = new Set(
    suspensions.value?.accounts.filter(({ reasons }) => reasons.length).map(({ handle }) => handle),
  );
  const marked = (/** @type {FoundUser[]} */ users) =>
    users.map((user) => ({ ...user, isSuspended: user.disabled && suspended.has(user.handle) }));
  const choose = (/** @type {any} */ event) =>
    openMenu(event.currentTarget, {
      label: t("Show|name of a filter menu"),
      items: Object.entries(FILTERS).map(([name, label]) => ({
        label,
        hint: name === show && icon("check", "s"),
        run: () => setShow(name),
      })),
    });
  const filter = { type: "button", class: "button", "aria-haspopup": "menu", onClick: choose };
  return [
    h(
      "div",
      { class: "row admin-filters" },
      h(Filter, { label: t("Filter by name or username"), class: "s", value: typed, onInput: setTyped }),
      h("button", filter, FILTERS[show], icon("down", "s")),
      h(InviteButton, { onInvited: reload }),
    ),
    suspensions.value && h(Suspensions, { list: suspensions.value, onChange: reload }),
    guests.items.length > 0 && [
      heading(t("Guests"), guests.total, t("They see only their channels, and the people in them.")),
      h(GuestTable, { users: marked(guests.items), onChange: reload }),
      h(More, { list: guests }),
    ],
    list.items.length > 0 && [
      heading(show === "all" ? t("Members") : FILTERS[show], list.total, list.items.some(isOfDirectory) ? MANAGED : ""),
      h(MemberTable, { users: marked(list.items), onChange: reload }),
    ],
    list.isEmpty && !guests.items.length &&
    h(Empty, { icon: "people", title: t("Nobody matches"), text: t("Try other words, or another filter.") }),
    h(More, { list }),
  ];
}
