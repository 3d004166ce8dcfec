// Offers a newcomer the largest channels.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { searchChannels, titleOf } from "../../store/channels.js";
import { isJoined, leave } from "../../store/joined.js";
import { isGuest } from "../../store/session.js";
import { joinChannel } from "../channels/actions.js";
import { openDialog } from "../ui/dialog.js";
import { attempt } from "../ui/toast.js";

const OFFERED_MAX = 12;

/** @param {string} key */
const chip = (key) =>
  h(
    "button",
    {
      type: "button",
      class: "chip",
      "aria-pressed": isJoined(key),
      onClick: () => isJoined(key) ? attempt(leave(key)) : joinChannel(key),
    },
    icon(isJoined(key) ? "check" : "plus"),
    h("bdi", { class: "cut" }, titleOf(key)),
  );

export async function offerChannels() {
  if (isGuest()) return;
  const all = (await searchChannels({ limit: 200 }).catch(() => null))?.channels ?? [];
  const offered = all.sort((a, b) => (b.member_count ?? 0) - (a.member_count ?? 0)).slice(0, OFFERED_MAX);
  if (offered.every(({ joined }) => joined)) return;
  openDialog({ title: t("Channels to start with"), testid: "first-channels" }, (close) => [
    h(
      "p",
      { class: "muted" },
      t("The channels that you join appear in your sidebar. You can change this at any time."),
    ),
    h("div", { class: "chips" }, offered.map(({ name }) => chip(name))),
    h(
      "div",
      { class: "buttons" },
      h("a", { class: "button", href: "/channels" }, t("Browse all channels")),
      h("button", { type: "button", class: "button primary", autofocus: true, onClick: close }, t("Done")),
    ),
  ]);
}
