// The deleted channels, which an admin can restore until they are erased.

import { get } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { showDate } from "../../lib/time.js";
import { isGenerated } from "../../store/channels.js";
import { nameOf } from "../../store/people.js";
import { restoreChannel } from "../channels/actions.js";
import { Loading, useLoad } from "../ui/loading.js";
import { toast } from "../ui/toast.js";
import { useWatch } from "../ui/watch.js";
/** @import { DeletedChannel, DeletedChannelList } from "../../api/types.js" */

/** @param {DeletedChannel} deleted @param {() => void} onRestored */
function row({ channel, deleted_by, restorable_until }, onRestored) {
  const key = channel.name;
  const title = channel.title ?? (isGenerated(key) ? t("Private channel") : channel.current_name ?? key);
  const restore = async () => {
    if (!await restoreChannel(key)) return;
    toast(t("{channel} is restored.", { channel: `#${title}` }));
    onRestored();
  };

  const facts = [
    t("Deleted by {name}", { name: nameOf(deleted_by) }),
    restorable_until ? t("Will be erased on {date}", { date: showDate(restorable_until) }) : t("Being erased"),
  ];
  const button = {
    type: "button",
    class: "button s",
    "aria-label": t("Restore {channel}", { channel: `#${title}` }),
    onClick: restore,
  };
  return h(
    "li",
    { key, "data-testid": "deleted-channel" },
    h("span", { class: "tile" }, icon(channel.private || isGenerated(key) ? "lock" : "hash")),
    h("span", { class: "grow" }, h("b", null, h("bdi", null, title)), h("span", { class: "meta" }, facts.join(" · "))),
    restorable_until && h("button", button, t("Restore")),
  );
}

/** @param {{ onRestored: () => void }} props */
export function DeletedChannels({ onRestored }) {
  const list = useLoad("", /** @returns {Promise<DeletedChannelList>} */ () => get("/v1/deleted-channels"));
  useWatch(({ type }) => ["channel_removed", "channel_created", "conversation_opened"].includes(type), list.reload);
  const reload = () => {
    list.reload();
    onRestored();
  };

  if (list.error) return h(Loading, { of: list });
  const channels = list.value?.channels ?? [];
  return channels.length > 0 && [
    h("h2", { class: "archive-title" }, t("Deleted channels")),
    h("ul", { class: "rows box" }, channels.map((deleted) => row(deleted, reload))),
  ];
}
