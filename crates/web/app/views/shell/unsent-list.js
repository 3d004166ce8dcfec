// The dialog with the failed messages of all conversations.

import { h } from "../../lib/dom.js";
import { useEffect } from "../../lib/hooks.js";
import { rich, t } from "../../lib/language.js";
import { labelOf } from "../../store/channels.js";
import { failedEntries } from "../../store/outbox.js";
import { channelPath } from "../../store/router.js";
import { PendingRow } from "../conversation/pending.js";
import { openDialog } from "../ui/dialog.js";
/** @import { Entry } from "../../store/outbox.js" */

/** @param {Entry} entry */
function row(entry) {
  const { id, channel, thread } = entry;
  const conversation = h(
    "a",
    { class: "link", href: channelPath(channel, null, thread) },
    h("bdi", null, labelOf(channel)),
  );
  return h(
    "div",
    { key: id },
    h(
      "p",
      { class: "meta" },
      thread ? rich("To a thread in {conversation}", { conversation }) : rich("To {conversation}", { conversation }),
    ),
    h(PendingRow, { entry, isContinued: false, isAway: true }),
  );
}

export function openUnsent() {
  openDialog({ title: t("Unsent messages"), testid: "unsent-list", class: "unsent-list" }, (close) => {
    const failed = failedEntries();
    useEffect(() => void (failed.length || close()));
    return failed.map(row);
  });
}
