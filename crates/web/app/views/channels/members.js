// The members of a conversation, and the dialog that adds people.

import { channelApi, get, request, withQuery } from "../../api/client.js";
import { isPhone } from "../../lib/device.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { plural, t } from "../../lib/language.js";
import { isDirect, isPrivate, labelOf } from "../../store/channels.js";
import { isGuestAccount, nameOf, searchPeople } from "../../store/people.js";
import { isAdmin, me } from "../../store/session.js";
import { openWider } from "../people/direct.js";
import { openProfile } from "../people/profile.js";
import { confirmed, openDialog } from "../ui/dialog.js";
import { Filter, Form } from "../ui/form.js";
import { More, usePages } from "../ui/pages.js";
import { matchPeople, PeoplePicker, personLine } from "../ui/people-picker.js";
import { attempt, toast } from "../ui/toast.js";
import { useWatch } from "../ui/watch.js";
import { mayAddPeople, mayRemovePeople, mayWiden } from "./rights.js";
/** @import { Page } from "../ui/pages.js" */

const PAGE = 50;

/** @param {string} key @param {string[]} [first] the people who are chosen at first */
export const openAddPeople = (key, first = []) => isDirect(key) ? openWider(key, first) : addToChannel(key, first);

/** The picker finds only people who have an account. @param {string} typed a name or an address */
const newcomerLine = (typed) =>
  h(
    "p",
    { class: "row" },
    h(
      "span",
      { class: "grow meta" },
      t("Is somebody not in the team yet?"),
      !isAdmin() && [" ", t("Ask an admin to invite them.")],
    ),
    isAdmin() && h("a", { class: "button", href: `/admin/people?invite=${encodeURIComponent(typed)}` }, t("Invite")),
  );

/** @param {string} key @param {string[]} first */
const addToChannel = (key, first) =>
  openDialog({ title: t("Add people to {channel}", { channel: labelOf(key) }) }, (close) => {
    const [chosen, onChange] = useState(first);
    const [typed, setTyped] = useState("");
    /** @type {typeof matchPeople} */
    const find = (text, ...rest) => {
      setTyped(text);
      return matchPeople(text, ...rest);
    };
    const send = async () => {
      for (const handle of chosen) {
        await request("POST", `${channelApi(key)}/members`, { handle });
        // After a refusal, the field holds the people who are still missing.
        onChange((old) => old.filter((other) => other !== handle));
      }
      close();
      const channel = labelOf(key);
      toast(
        chosen.length === 1
          ? t("Added {name} to {channel}.", { name: nameOf(chosen[0]), channel })
          : plural(chosen.length, "Added {count} person to {channel}.", "Added {count} people to {channel}.", {
            channel,
          }),
      );
    };
    return h(
      Form,
      { testid: "add-member", action: t("Add"), cancel: close, disabled: !chosen.length, send },
      h("p", { class: "muted" }, t("New members see all earlier messages.")),
      h(PeoplePicker, { label: t("People"), chosen, onChange, channel: key, exclude: [me()], autofocus: true, find }),
      newcomerLine(typed),
    );
  });

/** @param {string} key @param {string} q @param {string | undefined} cursor @param {AbortSignal} signal @returns {Promise<Page<string>>} */
async function readMembers(key, q, cursor, signal) {
  if (!q) {
    const page = await get(withQuery(`${channelApi(key)}/members`, { limit: PAGE, cursor }), { signal });
    return { items: page.members, next: page.next };
  }
  // The directory gives the members first.
  const { users, next } = await searchPeople({ q, channel: key, show: "all", limit: PAGE, cursor }, signal);
  return {
    items: users.filter(({ member }) => member).map(({ handle }) => handle),
    next: users.at(-1)?.member ? next : null,
  };
}

/** @param {string} key @param {string} handle */
function effectOfRemoval(key, handle) {
  const values = { name: nameOf(handle), channel: labelOf(key) };
  if (!isPrivate(key) && !isGuestAccount(handle)) {
    return t("{channel} is public, so everybody in the team can still read it, and join it again.", values);
  }
  return handle === "webhook"
    ? t("The webhooks of {channel} can no longer post.", values)
    : t("{name} can no longer read {channel}.", values);
}

/** @param {string} key @param {string} handle */
async function remove(key, handle) {
  const question = { title: t("Remove {name}?|person", { name: nameOf(handle) }), text: effectOfRemoval(key, handle) };
  if (!await confirmed({ ...question, action: t("Remove"), danger: true })) return;
  await attempt(request("DELETE", withQuery(`${channelApi(key)}/members`, { user: handle })));
}

/** @param {{ name: string }} props */
export function Members({ name: key }) {
  const [typed, onInput] = useState("");
  const q = typed.trim();
  const list = usePages(q, (cursor, signal) => readMembers(key, q, cursor, signal));
  useWatch(({ type, channel }) => type.startsWith("member_") && channel?.name === key, list.reload);
  const row = (/** @type {string} */ handle) => {
    const show = (/** @type {any} */ event) => openProfile(event.currentTarget, handle);
    const onClick = () => remove(key, handle).then(list.reload);
    return h(
      "li",
      { key: handle, "data-testid": "member", "data-handle": handle },
      h("button", { type: "button", class: "person", "aria-haspopup": "dialog", onClick: show }, personLine(handle)),
      handle === me() ? h("span", { class: "tag" }, t("You")) : mayRemovePeople(key) &&
        h(
          "button",
          {
            type: "button",
            class: "button s danger",
            "aria-label": t("Remove {name}", { name: nameOf(handle) }),
            onClick,
          },
          t("Remove"),
        ),
    );
  };
  const add = { type: "button", class: "button primary", onClick: () => openAddPeople(key).closed.then(list.reload) };
  return [
    h(
      "div",
      { class: "row" },
      h(Filter, { label: t("Find members"), class: "s grow", value: typed, onInput, autofocus: !isPhone() }),
      (mayAddPeople(key) || mayWiden(key)) && h("button", add, icon("plus"), t("Add people")),
    ),
    list.isEmpty
      ? h(
        "p",
        { class: "muted", role: "status" },
        q ? t("No member matches “{words}”.", { words: q }) : t("Nobody has joined this channel yet."),
      )
      : h("ul", { class: "rows" }, list.items.map(row)),
    h(More, { list }),
  ];
}
