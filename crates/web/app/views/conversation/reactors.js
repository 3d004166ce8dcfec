// The dialog that lists who has reacted to a message.

import { Emoji } from "../../emoji/view.js";
import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { message as messageOf } from "../../store/messages.js";
import { openDialog } from "../ui/dialog.js";
import { namesOf } from "./under.js";

/** @param {string} id */
export const openReactors = (id) =>
  openDialog({ title: t("Who reacted"), testid: "reactors", class: "narrow" }, () => {
    const reactions = messageOf(id)?.reactions ?? [];
    const rows = reactions.map(({ name, count, users }) => [
      h("dt", null, h(Emoji, { name })),
      h("dd", null, h("bdi", null, namesOf(users, count, users.length, t("you|in a list of names")))),
    ]);
    return rows.length ? h("dl", { class: "reactors" }, rows) : h("p", { class: "muted" }, t("Nobody has reacted."));
  });
