// The dialog that lists all voters of a poll, by option.

import { get, withQuery } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { nameOf } from "../../store/people.js";
import { Avatar } from "../ui/avatar.js";
import { openDialog } from "../ui/dialog.js";
import { More, usePages } from "../ui/pages.js";
/** @import { Poll, PollVoter, PollVoterList } from "../../api/types.js" */

/** @param {PollVoter} voter */
const row = ({ user }) =>
  h("li", { key: user, class: "row" }, h(Avatar, { handle: user, size: "xs" }), h("bdi", null, nameOf(user)));

/** @param {{ id: string, poll: Poll }} props */
function Voters({ id, poll }) {
  const list = usePages(id, async (cursor, signal) => {
    /** @type {PollVoterList} */
    const { voters, next } = await get(withQuery(`/v1/messages/${id}/poll/voters`, { limit: 100, cursor }), { signal });
    return { items: voters, next };
  });

  const groups = poll.options.map(({ text }, index) => {
    const rows = list.items.filter(({ options }) => options.includes(index)).map(row);
    return rows.length > 0 &&
      h("div", { class: "poll-voters" }, h("h3", { class: "label" }, text), h("ul", null, rows));
  });
  return h("div", { class: "fields" }, groups, h(More, { list }));
}

/** @param {string} id @param {Poll} poll */
export const showVoters = (id, poll) =>
  openDialog({ title: t("Who voted"), testid: "voters", class: "narrow" }, () => h(Voters, { id, poll }));
