// The warning beside the join link, if accounts wait for their people. The link would give each of them a second one.

import { h } from "../../lib/dom.js";
import { listed, t } from "../../lib/language.js";
import { absenceOf, searchPeople } from "../../store/people.js";
import { useLoad } from "../ui/loading.js";
import { inviteList } from "./invite-list.js";
import { Warning } from "../account/warning.js";

const NAMES_MAX = 3;

/** People with single sign-on have no password either, and may fill the first pages. */
async function someUnused() {
  /** @type {string | undefined} */
  let cursor;
  do {
    const { users, next } = await searchPeople({ show: "without_password", limit: 100, cursor });
    const names = users.filter(absenceOf).map(({ display_name, handle }) => display_name || handle);
    if (names.length) return names.slice(0, NAMES_MAX);
    cursor = next ?? undefined;
  } while (cursor);
  return [];
}

export function UnusedWarning() {
  const names = useLoad("", someUnused).value;
  if (!names?.length) return null;

  return h(
    Warning,
    { testid: "unused-accounts" },
    h(
      "b",
      null,
      t("Some people have an account that they have not used yet, such as {names}.", { names: listed(names) }),
    ),
    " ",
    t("With the join link, they would get a second one. Send them their own links."),
    " ",
    h("button", { type: "button", class: "link", onClick: () => inviteList() }, t("Invite from a list")),
  );
}
