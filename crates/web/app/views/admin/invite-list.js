// Invites the people of a pasted list: the list, a preview, and the links.

import { request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useId, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { plural, t } from "../../lib/language.js";
import { searchPeople } from "../../store/people.js";
import { session } from "../../store/session.js";
import { askAsAdmin } from "../account/password.js";
import { openDialog } from "../ui/dialog.js";
import { useFocus } from "../ui/focus.js";
import { copy, ErrorNote, Form } from "../ui/form.js";
import { attempt, toast } from "../ui/toast.js";
import { LocalLinkWarning } from "../account/local-link.js";
import { statusOf } from "./status.js";
/** @import { FoundUser, ListedPerson } from "../../api/types.js" */

const PEOPLE_MAX = 200;

/** The accounts that have neither a user nor an open invitation, such as imported ones. */
async function uninvited() {
  const handles = [];
  for (let cursor = ""; handles.length < PEOPLE_MAX;) {
    const { users, next } = await searchPeople({ show: "without_password", limit: PEOPLE_MAX, cursor });
    for (const user of /** @type {FoundUser[]} */ (users)) {
      const { isPending, isInvited } = statusOf(user, Date.now());
      if (isPending && !isInvited) handles.push(`@${user.handle}`);
    }
    if (!(cursor = next ?? "")) break;
  }
  return handles.slice(0, PEOPLE_MAX);
}

/** @param {{ list: string, setList: (text: string) => void }} props */
function ListField({ list, setList }) {
  const id = useId();
  useFocus("[name=list]");
  const addImported = async () => {
    const handles = await uninvited();
    if (handles.length) setList([list, ...handles].join("\n").trim());
    else toast(t("Everybody who has an account is invited."));
  };
  // deno-lint-ignore texts/untranslated
  const placeholder = "Maria Roe <maria@example.com>\nkenji@example.com\nLena Novak @lena";
  const onInput = (/** @type {any} */ event) => setList(event.target.value);
  const next = session.value?.mail
    ? t("People with an email address get their link by email.")
    : t("You get a link for each person.");
  return h(
    "div",
    { class: "field" },
    h("label", { class: "label", for: id }, t("One person on each line")),
    h("textarea", { id, name: "list", class: "input admin-list", required: true, placeholder, value: list, onInput }),
    h(
      "p",
      { class: "meta" },
      `${t("You can paste from a spreadsheet or an email.")} ${next} `,
      h("button", { type: "button", class: "link", onClick: () => attempt(addImported()) }, t("Add imported people")),
    ),
  );
}

/** @param {ListedPerson} person */
function row({ line, text, handle, existing, invitation, error }) {
  const { link, mailed, mail_error } = invitation ?? {};
  const state = mailed
    ? t("Email is on its way")
    : mail_error
    ? t("No email: {reason}", { reason: mail_error })
    : existing
    ? t("Existing account")
    : t("New account");
  return h(
    "li",
    { class: "row" },
    h(
      "div",
      { class: "grow" },
      h("b", null, h("bdi", null, text)),
      error
        ? h(ErrorNote, null, t("Line {line}: {error}", { line, error }))
        : h("p", { class: "meta" }, `@${handle} · ${state}`),
    ),
    link &&
      h("button", {
        type: "button",
        class: "tool",
        "aria-label": t("Copy the link of {handle}", { handle: handle ?? "" }),
        onClick: () => copy(link),
      }, icon("copy")),
  );
}

/** @param {{ people: ListedPerson[] }} props */
function Rows({ people }) {
  useFocus(".admin-listed");
  const faultyFirst = people.toSorted((a, b) => Number(!a.error) - Number(!b.error));
  return h("ul", { class: "admin-listed", tabindex: 0, "aria-label": t("People") }, faultyFirst.map(row));
}

/** @param {{ first: string, close: () => void }} props */
function Steps({ first, close }) {
  const [list, setList] = useState(first);
  const [people, setPeople] = useState(/** @type {ListedPerson[] | null} */ (null));
  if (!people) {
    const send = async () => setPeople((await request("POST", "/v1/invitations", { list, dry_run: true })).people);
    return h(Form, { key: "list", action: t("Continue"), cancel: close, send }, h(ListField, { list, setList }));
  }
  const links = people.flatMap(({ text, invitation }) => invitation?.link ? [`${invitation.link}\t${text}`] : []);
  if (links.length) {
    const form = {
      key: "links",
      action: t("Copy all links"),
      cancel: close,
      cancelLabel: t("Done"),
      send: () => copy(links.join("\n")),
    };
    return h(
      Form,
      form,
      h("p", null, t("Each link works once, within a week. You cannot see them again.")),
      h(LocalLinkWarning, { link: people.find(({ invitation }) => invitation?.link)?.invitation?.link }),
      h(Rows, { people }),
    );
  }
  const send = async () => {
    const response = await askAsAdmin("POST", "/v1/invitations", { list });
    if (response.status === 200) setPeople(response.body.people);
    return response;
  };
  const count = people.filter(({ error }) => !error).length;
  const form = {
    key: "preview",
    action: plural(count, "Create {count} invitation", "Create {count} invitations"),
    disabled: !count,
    cancelLabel: t("Back"),
    send,
  };
  return h(Form, { ...form, cancel: () => setPeople(null) }, h(Rows, { people }));
}

/** @param {string} first the text of the list */
export const inviteList = (first = "") =>
  openDialog({ title: t("Invite from a list"), testid: "invite-list" }, (close) => h(Steps, { first, close })).closed;
