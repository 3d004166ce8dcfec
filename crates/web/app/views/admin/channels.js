// The tab with the public channels. An admin makes them read-only or private here, and archives or deletes them.

import { getOrNull } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { plural, showNumber, t } from "../../lib/language.js";
import { showDay } from "../../lib/time.js";
import { channel, labelOf, searchChannels } from "../../store/channels.js";
import { channelPath } from "../../store/router.js";
import { changeChannel, deleteChannel, makePrivate, setArchived } from "../channels/actions.js";
import { openCreateChannel } from "../channels/create.js";
import { openDetails } from "../channels/details.js";
import { channelLine } from "../channels/matches.js";
import { Filter } from "../ui/form.js";
import { openMenu } from "../ui/menu.js";
import { More, usePages } from "../ui/pages.js";
import { Empty } from "../ui/screen.js";
import { RowSwitch } from "../ui/setting.js";
import { toast } from "../ui/toast.js";
import { useWatch } from "../ui/watch.js";
import { DeletedChannels } from "./deleted-channels.js";
import { actionsCell, actionsColumn, AdminTable, column, wideColumn } from "./parts.js";
/** @import { FoundChannel } from "../../api/types.js" */

const PAGE_ROWS = 50;

/** @param {{ name: string }} props */
function ReadOnly({ name: key }) {
  const { read_only = false, archived } = channel(key);
  const save = async (/** @type {boolean} */ read_only) => {
    await changeChannel(key, { read_only });
    toast(
      read_only
        ? t("Only admins and apps can write in {channel}.", { channel: labelOf(key) })
        : t("Everybody can write in {channel}.", { channel: labelOf(key) }),
    );
  };
  const label = t("{channel} is read-only", { channel: labelOf(key) });
  return h(RowSwitch, { name: "read_only", label, value: read_only, disabled: archived, save });
}

/** @param {{ found: FoundChannel, isDefault: boolean }} props */
function Row({ found: { name: key, member_count, details }, isDefault }) {
  const { archived } = channel(key);
  const people = showNumber(member_count);
  const guests = details?.guests.length;
  const open = (/** @type {HTMLElement} */ anchor) =>
    openMenu(anchor, {
      label: t("Actions for {name}", { name: labelOf(key) }),
      align: "end",
      items: [
        { label: t("Details"), icon: "settings", run: () => openDetails(key) },
        { label: t("Members"), icon: "people", run: () => openDetails(key, "members") },
        "-",
        { label: archived ? t("Unarchive") : t("Archive"), icon: "archive", run: () => setArchived(key, !archived) },
        { label: t("Make private"), icon: "lock", run: () => makePrivate(key) },
        { label: t("Delete channel"), icon: "delete", run: () => deleteChannel(key) },
      ],
    });
  return h(
    "tr",
    { "data-testid": "channel", "data-name": key },
    h(
      "td",
      null,
      h(
        "a",
        { class: "row", href: channelPath(key) },
        channelLine(key),
        isDefault && h("span", { class: "tag" }, t("Default|channel")),
        archived && h("span", { class: "tag" }, t("Archived")),
      ),
    ),
    h(
      "td",
      { class: "wide-only" },
      guests ? plural(guests, "{people}, with {count} guest", "{people}, with {count} guests", { people }) : people,
    ),
    h("td", { class: "wide-only" }, details?.last_post_at ? showDay(details.last_post_at) : t("Never")),
    h("td", null, h(ReadOnly, { name: key })),
    actionsCell(labelOf(key), open),
  );
}

export function Channels() {
  const [typed, onInput] = useState("");
  const [defaults, setDefaults] = useState(/** @type {string[]} */ ([]));
  useEffect(() => void getOrNull("/v1/team").then((team) => setDefaults(team?.default_channels ?? [])), []);
  const q = typed.trim();
  const list = usePages(q, async (cursor, signal) => {
    const { channels, next } = await searchChannels(
      { q, show: "all", details: true, limit: PAGE_ROWS, cursor },
      signal,
    );
    return { items: /** @type {FoundChannel[]} */ (channels), next };
  });
  useWatch(({ type }) => type === "channel_removed" || type === "channel_changed", list.reload);
  const columns = [
    column(t("Name")),
    wideColumn(t("People"), "seen"),
    wideColumn(t("Last message"), "seen"),
    column(t("Read-only"), "flag"),
    actionsColumn(),
  ];
  const rows = list.items.map((found) => h(Row, { key: found.name, found, isDefault: defaults.includes(found.name) }));
  return [
    h(
      "div",
      { class: "row admin-filters" },
      h(Filter, { label: t("Filter by name"), class: "s", value: typed, onInput }),
      h("p", { class: "meta grow" }, t("Private channels are not listed.")),
      h(
        "button",
        { type: "button", class: "button primary end", onClick: openCreateChannel },
        icon("plus"),
        t("New channel"),
      ),
    ),
    rows.length > 0 && h(AdminTable, { label: t("Channels"), columns }, rows),
    list.isEmpty && h(Empty, { icon: "hash", title: q ? t("No channel matches") : t("No channels yet") }),
    h(More, { list }),
    h(DeletedChannels, { onRestored: list.reload }),
  ];
}
