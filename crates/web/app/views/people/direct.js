// Begins a direct conversation.

import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { openConversation } from "../../store/joined.js";
import { channelPath, go } from "../../store/router.js";
import { openDialog } from "../ui/dialog.js";
import { Form } from "../ui/form.js";
import { PeoplePicker } from "../ui/people-picker.js";
import { attempt } from "../ui/toast.js";

/** @param {string[]} handles */
const open = async (handles) => go(channelPath(await openConversation(handles)));

/** A toast tells of a refusal. @param {string[]} handles */
export const openDirect = (handles) => attempt(open(handles));

export const openNewMessage = () =>
  openDialog({ title: t("New message"), testid: "new-message" }, (close) => {
    const [chosen, onChange] = useState(/** @type {string[]} */ ([]));
    return h(
      Form,
      {
        testid: "direct",
        action: t("Start conversation"),
        cancel: close,
        disabled: !chosen.length,
        send: () => open(chosen),
      },
      h(PeoplePicker, { label: t("To|recipients"), chosen, onChange, autofocus: true }),
    );
  });
