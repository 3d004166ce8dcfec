// The directory of the team's people.

import { isPhone } from "../../lib/device.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { plural, t } from "../../lib/language.js";
import { nameOf, person, searchPeople } from "../../store/people.js";
import { isAdmin, isShared, me } from "../../store/session.js";
import { useFocus } from "../ui/focus.js";
import { Filter } from "../ui/form.js";
import { More, usePages } from "../ui/pages.js";
import { Empty, Screen } from "../ui/screen.js";
import { openNewMessage } from "./direct.js";
import { Face } from "./presence.js";
import { openProfile, roleOf } from "./profile.js";
import { statusText } from "./status.js";
/** @import { Route } from "../../store/router.js" */

const PAGE = 60;
const KINDS = { active: t("Everybody"), admins: t("Admins"), bots: t("Apps") };

/** @param {{ handle: string }} props */
function Entry({ handle }) {
  const user = person(handle);
  const facts = [handle === me() && t("You"), user.title, roleOf(user), user.status && statusText(user.status)];
  const about = facts.filter(Boolean).map((fact) => [" · ", h("bdi", null, fact)]);
  const onClick = (/** @type {any} */ event) => openProfile(event.currentTarget, handle);
  return h(
    "li",
    { "data-testid": "person", "data-handle": handle },
    h(
      "button",
      { type: "button", "aria-haspopup": "dialog", onClick },
      h(Face, { handle }),
      h(
        "span",
        { class: "grow" },
        h("b", { class: "cut" }, h("bdi", null, nameOf(handle))),
        h("span", { class: "meta cut" }, h("bdi", null, `@${handle}`), about),
      ),
    ),
  );
}

/** @param {boolean} isNarrowed */
const nobody = (isNarrowed) =>
  isNarrowed
    ? h(Empty, { icon: "search", title: t("No results"), text: t("Check the spelling, or type less of the name.") })
    : h(Empty, {
      icon: "people",
      title: t("No accounts yet"),
      text: t("Sign-in is off, so people write without an account."),
    });

/** @param {{ route: Route }} props */
export function Directory({ route }) {
  const [typed, onInput] = useState(route.query.get("q") ?? "");
  const [show, setShow] = useState("active");
  const q = typed.trim();
  useFocus("main [type=search]", !isPhone());
  const list = usePages(`${show} ${q}`, async (cursor, signal) => {
    const page = await searchPeople({ q, show, cursor, limit: PAGE }, signal);
    return { items: page.users.map(({ handle }) => handle), next: page.next, total: page.total };
  });
  const chip = (/** @type {[string, string]} */ [kind, label]) =>
    h("button", { type: "button", class: "chip", "aria-pressed": show === kind, onClick: () => setShow(kind) }, label);
  const tools = [
    isShared() &&
    h("button", { type: "button", class: "button wide-only", onClick: openNewMessage }, icon("edit"), t("New message")),
    isAdmin() && h("a", { class: "button primary", href: "/admin/people" }, icon("plus"), t("Invite people")),
  ];
  return h(
    Screen,
    { name: "people", title: t("People"), tools, wide: true },
    h(
      "div",
      { class: "narrowing" },
      h(Filter, { label: t("Find people"), value: typed, onInput }),
      h("div", { class: "chips" }, Object.entries(KINDS).map(chip)),
    ),
    h(
      "p",
      { class: "meta", role: "status" },
      Boolean(list.total) && plural(list.total ?? 0, "{count} account", "{count} accounts"),
    ),
    list.isEmpty
      ? nobody(Boolean(q) || show !== "active")
      : h("ul", { class: "directory" }, list.items.map((handle) => h(Entry, { key: handle, handle }))),
    h(More, { list }),
  );
}
