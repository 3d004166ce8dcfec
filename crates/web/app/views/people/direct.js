// Begins a direct conversation.

import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { partnersOf } from "../../store/channels.js";
import { openConversation } from "../../store/joined.js";
import { person } from "../../store/people.js";
import { channelPath, go } from "../../store/router.js";
import { me } from "../../store/session.js";
import { openDialog } from "../ui/dialog.js";
import { Form } from "../ui/form.js";
import { PeoplePicker } from "../ui/people-picker.js";
import { attempt } from "../ui/toast.js";

/** @param {string[]} handles */
const open = async (handles) => go(channelPath(await openConversation(handles)));

/** A toast reports a refusal. @param {string[]} handles */
export const openDirect = (handles) => attempt(open(handles));

/**
 * `present` are in the conversation in any case, and `first` are chosen at first.
 * @param {{ title: string, note?: string, present?: string[], first?: string[] }} options
 */
const askForPeople = ({ title, note, present = [], first = [] }) =>
  openDialog({ title, testid: "new-message" }, (close) => {
    const exclude = present.length ? [...present, me()] : [];
    const [chosen, onChange] = useState(first.filter((handle) => !exclude.includes(handle)));
    return h(
      Form,
      {
        testid: "direct",
        action: t("Start conversation"),
        cancel: close,
        disabled: !chosen.length,
        send: () => open([...present, ...chosen]),
      },
      note && h("p", { class: "muted" }, note),
      h(PeoplePicker, { label: t("To|recipients"), chosen, onChange, exclude, autofocus: true }),
    );
  });

export const openNewMessage = () => askForPeople({ title: t("New message") });

/** The members of a direct conversation never change, so more people get another one. @param {string} key @param {string[]} first */
export const openWider = (key, first) =>
  askForPeople({
    title: t("Add people"),
    note: t(
      "This opens a separate conversation for all of you. The people you add do not see the messages of this one.",
    ),
    present: partnersOf(key).filter((handle) => !person(handle).disabled),
    first,
  });
