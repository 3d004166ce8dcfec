// The tab with all accounts: invites people, and filters and lists them.

import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { showDay } from "../../lib/time.js";
import { nameOf, searchPeople } from "../../store/people.js";
import { me, session } from "../../store/session.js";
import { askWithPassword } from "../account/password.js";
import { Avatar } from "../ui/avatar.js";
import { Check, Field, Filter, Form } from "../ui/form.js";
import { openMenu } from "../ui/menu.js";
import { counted, More, usePages } from "../ui/pages.js";
import { Empty } from "../ui/screen.js";
import { makeLink, openAccountMenu, showLink } from "./account-actions.js";
import { inviteListButton } from "./invite-list.js";
import { JoinLink } from "./join-link.js";
import { actionsColumn, AdminTable, column, Lead } from "./parts.js";
import { statusOf } from "./status.js";
/** @import { FoundUser } from "../../api/types.js" */

const PAGE_ROWS = 50;

/** @type {Record<string, string>} */
const FILTERS = {
  all: "Everyone",
  admins: "Admins",
  without_password: "No password yet",
  bots: "Apps",
  disabled: "Removed",
};

/** @param {{ onInvited: () => void }} props */
function Invite({ onInvited }) {
  /** @param {Record<string, string>} fields @param {HTMLFormElement} form */
  const send = async ({ handle, email, admin }, form) => {
    // Usernames have no capitals, and the sign-in accepts them all the same.
    const answer = await askWithPassword("POST", "/v1/users", {
      handle: handle.toLowerCase(),
      admin: admin === "on",
      email: email?.trim() || undefined,
    });
    if (answer.status === 201) {
      form.reset();
      onInvited();
      showLink(answer.body);
    }
    return answer;
  };
  const field = { name: "handle", placeholder: "Username, such as maria", maxlength: 41, autocapitalize: "none" };
  return h(
    Lead,
    { icon: "person", title: "Invite someone", text: "You get a link at which they choose a password." },
    h(
      Form,
      { testid: "invite", class: "admin-inline", action: "Invite", send },
      h(Field, { label: "Username", required: true, ...field }),
      session.value?.mail &&
        h(Field, {
          label: "E-mail address",
          name: "email",
          inputmode: "email",
          placeholder: "E-mail address (optional)",
        }),
      h(Check, { label: "Admin", name: "admin" }),
    ),
    inviteListButton(onInvited),
  );
}

/** @param {{ user: FoundUser, onChange: () => void }} props */
function Row({ user, onChange }) {
  const { handle, admin, kind, disabled, seen_at } = user;
  const { label, action, isPending } = statusOf(user, Date.now());
  const role = admin
    ? h("span", { class: "tag good" }, icon("shield", "s"), "Admin")
    : kind === "bot"
    ? "App"
    : "Member";
  const link = { type: "button", class: "link wide-only", onClick: () => makeLink(user).then(onChange) };
  const menu = {
    type: "button",
    class: "tool",
    "aria-label": `Actions for ${nameOf(handle)}`,
    "aria-haspopup": "menu",
    onClick: (/** @type {any} */ event) => openAccountMenu(event.currentTarget, user, onChange),
  };
  const names = [
    h("b", { class: "cut" }, h("bdi", null, nameOf(handle))),
    h("span", { class: "muted cut" }, h("bdi", null, `@${handle}`), handle === me() && " · you"),
  ];
  return h(
    "tr",
    { "data-testid": "user", "data-handle": handle },
    h("td", null, h("span", { class: "row" }, h(Avatar, { handle, size: "s" }), h("span", { class: "names" }, names))),
    h("td", { class: "wide-only" }, role),
    h(
      "td",
      null,
      h(
        "span",
        { class: "row" },
        isPending || disabled ? h("span", { class: "tag" }, label) : label,
        isPending && h("button", link, action),
        admin && h("span", { class: "phone-only" }, role),
      ),
    ),
    h("td", { class: "wide-only" }, seen_at ? showDay(seen_at) : "Never"),
    h("td", { class: "actions" }, h("button", menu, icon("more"))),
  );
}

export function People() {
  const [typed, setTyped] = useState("");
  const [show, setShow] = useState("all");
  const list = usePages(`${show} ${typed.trim()}`, async (cursor, signal) => {
    const { users, next, total } = await searchPeople({ q: typed.trim(), show, limit: PAGE_ROWS, cursor }, signal);
    return { items: /** @type {FoundUser[]} */ (users), next, total };
  });
  const choose = (/** @type {any} */ event) =>
    openMenu(event.currentTarget, {
      label: "Show",
      items: Object.entries(FILTERS).map(([name, label]) => ({
        label,
        hint: name === show && icon("check", "s"),
        run: () => setShow(name),
      })),
    });
  const filter = { type: "button", class: "button", "aria-haspopup": "menu", onClick: choose };
  const columns = [
    column("Name"),
    column("Role", "short wide-only"),
    column("Status", "state"),
    column("Last seen", "short wide-only"),
    actionsColumn(),
  ];
  const rows = list.items.map((user) => h(Row, { key: user.handle, user, onChange: list.reload }));
  return [
    h(JoinLink, { accounts: list.items.map(({ admin, disabled }) => [admin, disabled]).join() }),
    h(Invite, { onInvited: list.reload }),
    h(
      "div",
      { class: "row admin-filters" },
      h(Filter, { label: "Filter by name", class: "s", value: typed, onInput: setTyped }),
      h("button", filter, FILTERS[show], icon("down", "s")),
      h(
        "span",
        { class: "meta end wide-only", role: "status" },
        list.total !== undefined && counted(list.total, "account"),
      ),
    ),
    rows.length > 0 && h(AdminTable, { label: "People", columns }, rows),
    list.isEmpty && h(Empty, { icon: "people", title: "Nobody matches", text: "Try other words, or another filter." }),
    h(More, { list }),
  ];
}
