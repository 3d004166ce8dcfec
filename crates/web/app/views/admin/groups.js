// The tab with the groups of people: lists, creates, changes and removes them.

import { get, getOrNull, request, withQuery } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { enumerated, showNumber, t } from "../../lib/language.js";
import { labelOf } from "../../store/channels.js";
import { loadGroups } from "../../store/groups.js";
import { askAsAdmin } from "../account/password.js";
import { Avatar } from "../ui/avatar.js";
import { confirmed, openDialog } from "../ui/dialog.js";
import { Field, Form } from "../ui/form.js";
import { openMenu } from "../ui/menu.js";
import { More, usePages } from "../ui/pages.js";
import { PeoplePicker } from "../ui/people-picker.js";
import { Empty } from "../ui/screen.js";
import { attempt, toast } from "../ui/toast.js";
import { useWatch } from "../ui/watch.js";
import { ChannelPicker } from "./channel-picker.js";
import { actionsCell, actionsColumn, AdminTable, column, managerOf, wideColumn } from "./parts.js";
/** @import { Group, GroupList } from "../../api/types.js" */

const MEMBERS_PAGE = 1_000;
const FACES_MAX = 3;
/** The faces of a group cost a request, and a team may have 2,000 groups. */
const PICTURED_MAX = 20;
const ROLES = { "": t("None|role"), admin: t("Admin|role"), guest: t("Guest") };

/** @param {Group} group */
const pathOf = ({ key }) => /** @type {const} */ (`/v1/groups/${encodeURIComponent(key)}`);

/** @param {Group} group */
async function readMembers(group) {
  /** @type {string[]} */
  const all = [];
  let cursor;
  do {
    /** @type {{ members: string[], next?: string | null }} */
    const page = await get(withQuery(`${pathOf(group)}/members`, { limit: MEMBERS_PAGE, cursor }));
    all.push(...page.members);
    cursor = page.next;
  } while (cursor);
  return all;
}

/** @param {string[]} all @param {string[]} others */
const without = (all, others) => all.filter((one) => !others.includes(one));

/** @param {string} role */
const roleField = (role) =>
  h(
    "label",
    { class: "field" },
    h("span", { class: "label" }, t("Role of its people")),
    h(
      "select",
      { class: "input", name: "role" },
      Object.entries(ROLES).map(([value, label]) => h("option", { value, selected: value === role }, label)),
    ),
  );

/** Sends only what has changed, so another admin's change stays. @param {{ group?: Group, members: string[], close: () => void }} props */
function GroupForm({ group, members, close }) {
  const [people, setPeople] = useState(members);
  const [channels, setChannels] = useState(group?.channels ?? []);
  const isOwn = !group || group.source === "admin";
  const send = async (/** @type {Record<string, string>} */ { handle, title, role }) => {
    const body = {
      ...handle !== group?.handle && { handle },
      ...isOwn && title !== (group?.title ?? "") && { title },
      ...role !== (group?.role ?? "") && { role: role || null },
      ...channels.join() !== (group?.channels ?? []).join() && { channels },
      add: without(people, members),
      remove: without(members, people),
    };
    const response = await (group ? askAsAdmin("PATCH", pathOf(group), body) : askAsAdmin("POST", "/v1/groups", body));
    if (response.status >= 300) return response;
    close();
    toast(t("The group is saved."));
  };
  const handle = {
    label: t("Name for mentions"),
    name: "handle",
    icon: /** @type {const} */ ("at"),
    maxlength: 41,
    autocapitalize: "none",
  };
  return h(
    Form,
    {
      testid: "group-form",
      action: group ? t("Save") : t("Create"),
      cancel: close,
      send,
      blame: { user_exists: "handle", group_conflict: "handle" },
    },
    h(
      "div",
      { class: "halves" },
      h(Field, { ...handle, value: group?.handle, required: true }),
      h(Field, {
        label: t("Title (optional)"),
        name: "title",
        value: group?.title ?? "",
        maxlength: 80,
        readonly: !isOwn,
      }),
    ),
    isOwn
      ? h(PeoplePicker, { label: t("People"), chosen: people, onChange: setPeople, quiet: true })
      : h("p", { class: "muted" }, t("To change the title or the people, use the company’s directory.")),
    h(ChannelPicker, { label: t("Channels that its people join"), chosen: channels, onChange: setChannels }),
    roleField(group?.role ?? ""),
  );
}

/** Without a group, it creates one. @param {Group} [group] */
async function edit(group) {
  const members = group?.source === "admin" ? await readMembers(group) : [];
  const title = group ? t("Edit {name}", { name: `@${group.handle}` }) : t("New group");
  await openDialog({ title, class: "admin-dialog" }, (close) => h(GroupForm, { group, members, close })).closed;
}

/** @param {Group} group */
async function remove(group) {
  const text = [
    t("Its people keep their channels. A mention of the group then reaches nobody."),
    group.role === "admin" && t("Admins who have their role from this group lose it."),
    group.source === "sso" && t("The next sign-in of one of its people brings it back."),
  ].filter(Boolean).join(" ");
  if (
    !await confirmed({
      title: t("Remove {name}?", { name: `@${group.handle}` }),
      text,
      action: t("Remove"),
      danger: true,
    })
  ) return;
  await request("DELETE", pathOf(group));
  toast(t("The group is removed."));
}

/** @param {{ group: Group, isShown: boolean }} props */
function Faces({ group, isShown }) {
  const [handles, setHandles] = useState(/** @type {string[]} */ ([]));
  useEffect(() => {
    if (!isShown) return;
    getOrNull(`${pathOf(group)}/members?limit=${FACES_MAX}`).then((page) => setHandles(page?.members ?? []));
  }, [group, isShown]);
  const faces = handles.map((handle) => h(Avatar, { key: handle, handle, size: "xs" }));
  return h(
    "span",
    { class: "row" },
    faces.length > 0 && h("span", { class: "faces" }, faces),
    showNumber(group.member_count),
  );
}

/** @param {Group} group @param {number} at its place in the list @param {(work: Promise<void>) => void} run */
function row(group, at, run) {
  const { key, handle, title, role, channels, source } = group;
  const open = (/** @type {HTMLElement} */ anchor) =>
    openMenu(anchor, {
      label: t("Actions for {name}", { name: `@${handle}` }),
      align: "end",
      items: [
        { label: t("Edit"), icon: "edit", run: () => run(edit(group)) },
        "-",
        ["admin", "sso"].includes(source) &&
        { label: t("Remove"), icon: "delete", danger: true, run: () => run(remove(group)) },
      ],
    });
  const names = [h("b", { class: "cut" }, `@${handle}`), title && h("bdi", { class: "muted cut" }, title)];
  return h(
    "tr",
    { key, "data-testid": "group", "data-handle": handle },
    h(
      "td",
      null,
      h(
        "span",
        { class: "row" },
        h("span", { class: "names" }, names),
        role && h("span", { class: "tag" }, ROLES[role]),
      ),
    ),
    h("td", null, h(Faces, { group, isShown: at < PICTURED_MAX })),
    h("td", { class: "wide-only cut" }, enumerated(channels.map(labelOf)) || "–"),
    h("td", { class: "wide-only" }, managerOf(source)),
    actionsCell(`@${handle}`, open),
  );
}

export function Groups() {
  const list = usePages(
    "",
    async (_, signal) => ({ items: /** @type {GroupList} */ (await get("/v1/groups", { signal })).groups }),
  );
  useWatch(({ type }) => type === "group_changed", list.reload);
  const run = (/** @type {Promise<void>} */ work) => attempt(work).then(() => [list.reload(), loadGroups()]);
  const columns = [
    column(t("Name")),
    column(t("People"), "short"),
    wideColumn(t("Channels"), "state"),
    wideColumn(t("Managed by"), "short"),
    actionsColumn(),
  ];
  return [
    h(
      "div",
      { class: "row admin-filters" },
      h("p", { class: "muted grow admin-about" }, t("A mention of a group reaches all its people.")),
      h(
        "button",
        { type: "button", class: "button primary end", onClick: () => run(edit()) },
        icon("plus"),
        t("New group"),
      ),
    ),
    list.items.length > 0 &&
    h(AdminTable, { label: t("Groups"), columns }, list.items.map((group, at) => row(group, at, run))),
    list.isEmpty &&
    h(Empty, { icon: "people", title: t("No groups yet"), text: t("Create one, such as @support or @on-call.") }),
    h(More, { list }),
  ];
}
