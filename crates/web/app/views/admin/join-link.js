// The box with the team's join link, and the dialog that makes one.

import { getOrNull, request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { plural, t } from "../../lib/language.js";
import { showClock, showDate } from "../../lib/time.js";
import { askAsAdmin } from "../account/password.js";
import { rules } from "../account/single-sign-on.js";
import { confirmed, openDialog } from "../ui/dialog.js";
import { copy, Field, Form } from "../ui/form.js";
import { openMenu } from "../ui/menu.js";
import { attempt } from "../ui/toast.js";
import { isLocal, LocalLinkWarning } from "../account/local-link.js";
import { Lead } from "./parts.js";
import { UnusedWarning } from "./unused.js";
/** @import { JoinLink as Link } from "../../api/types.js" */

const PATH = "/v1/team/join-link";

/** @param {Link | null} link */
function describe(link) {
  if (!link) return t("One link for the whole team. Each person chooses a username and a password.");
  const used = plural(link.max_uses, "Used {uses} of {count} times.", "Used {uses} of {count} times.", {
    uses: link.uses,
    count: link.max_uses,
  });
  const date = showDate(link.expires_at);
  const time = showClock(link.expires_at);
  if (!link.usable) return `${t("The last link has ended.")} ${used}`;
  const state = isLocal(link.url)
    ? t("It works until {date}, {time}.", { date, time })
    : t("Anyone with it can join until {date}, {time}.", { date, time });
  return `${state} ${used}`;
}

/** @param {boolean} hasLink @param {(link: Link) => void} onMade */
const openCreate = (hasLink, onMade) =>
  openDialog({ title: t("New join link"), testid: "new-join-link", class: "narrow" }, (close) => {
    const send = async (/** @type {Record<string, string>} */ { days, max_uses }) => {
      const response = await askAsAdmin("POST", PATH, { days: Number(days), max_uses: Number(max_uses) });
      if (response.status !== 200) return response;
      onMade(response.body.link);
      close();
    };
    const number = { type: "number", min: 1, required: true };
    return h(
      Form,
      { action: t("Create link"), cancel: close, send },
      h(Field, { label: t("Days until it expires"), name: "days", value: 7, max: 365, ...number }),
      h(Field, { label: t("Most people who can join"), name: "max_uses", value: 50, max: 100_000, ...number }),
      h(
        "p",
        { class: "meta" },
        hasLink && [t("It replaces the earlier link."), " "],
        t("It also ends when you remove a person or an admin role."),
      ),
    );
  });

export function JoinLink() {
  const [link, setLink] = useState(/** @type {Link | null} */ (null));
  useEffect(() => void getOrNull(PATH).then((response) => setLink(response?.link ?? null)), []);
  if (rules().passwords !== "on") return null;
  const create = () => void openCreate(Boolean(link), setLink);
  const end = async () => {
    const text = t("Nobody can join with it any more. People who have joined stay.");
    if (!await confirmed({ title: t("Revoke the join link?"), text, action: t("Revoke link"), danger: true })) return;
    if (await attempt(request("DELETE", PATH))) setLink(null);
  };
  const more = (/** @type {any} */ event) =>
    openMenu(event.currentTarget, {
      label: t("Actions for the join link"),
      align: "end",
      items: [{ label: t("New link"), icon: "retry", run: create }, {
        label: t("Revoke link"),
        icon: "delete",
        danger: true,
        run: end,
      }],
    });
  const menu = { type: "button", class: "tool", "aria-label": t("Actions for the join link"), "aria-haspopup": "menu" };
  return h(
    Lead,
    { icon: "link", title: t("Join link|noun"), text: describe(link) },
    link?.usable
      ? h(
        "div",
        { class: "row admin-join" },
        h("code", { class: "cut", "data-testid": "join-link" }, link.url),
        h("button", { type: "button", class: "button", onClick: () => copy(link.url) }, icon("copy"), t("Copy link")),
        h("button", { ...menu, onClick: more }, icon("more")),
      )
      : h("button", { type: "button", class: "button", onClick: create }, t("Create join link")),
    link?.usable && h(LocalLinkWarning, { link: link.url }),
    h(UnusedWarning, null),
  );
}
