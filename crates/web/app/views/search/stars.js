// The user's starred messages, or with `?in=KEY` all starred messages of one conversation.

import { channelApi } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { labelOf } from "../../store/channels.js";
import { channelPath } from "../../store/router.js";
import { More } from "../ui/pages.js";
import { Empty, Screen } from "../ui/screen.js";
import { useWatch } from "../ui/watch.js";
import { Hits, useMessages } from "./hits.js";
/** @import { Route } from "../../store/router.js" */

/** @param {{ route: Route }} props */
export function Stars({ route }) {
  const key = route.query.get("in");
  const list = useMessages(key ? `${channelApi(key)}/stars` : "/v1/stars", { order: "desc" });
  useWatch(({ type, message }) => type.includes("star") && (!key || message?.channel === key), list.reload);
  const back = key && h("a", { class: "button", href: channelPath(key) }, t("Open the conversation"));
  const text = key
    ? t("Messages that anybody pins in this conversation are listed here.")
    : t("Pin a message to find it here again. Everybody in its conversation sees your pin.");
  return h(
    Screen,
    {
      name: "stars",
      title: key ? t("Pinned in {conversation}", { conversation: labelOf(key) }) : t("Pinned"),
      tools: back && h("span", { class: "wide-only" }, back),
    },
    list.isCurrent &&
      (list.isEmpty
        ? h(Empty, { icon: "pin", title: t("No pinned messages"), text }, back)
        : h(Hits, { ids: list.items })),
    h(More, { list, label: t("Show older ones") }),
  );
}
