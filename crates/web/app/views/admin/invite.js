// The button "Invite people", with the ways into the team.

import { h } from "../../lib/dom.js";
import { useEffect } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { replace, route } from "../../store/router.js";
import { session } from "../../store/session.js";
import { askAsAdmin } from "../account/password.js";
import { rules } from "../account/single-sign-on.js";
import { done } from "../account/secret.js";
import { openDialog } from "../ui/dialog.js";
import { Check, Field, Form } from "../ui/form.js";
import { openMenu } from "../ui/menu.js";
import { inviteGuest } from "./guests.js";
import { inviteList } from "./invite-list.js";
import { JoinLink } from "./join-link.js";
import { showLink } from "./parts.js";

/** @param {{ close: () => void }} props */
function NewMember({ close }) {
  const send = async (/** @type {Record<string, string>} */ { handle, email, admin }) => {
    // Usernames have no capitals, and the sign-in accepts them all the same.
    const body = { handle: handle.toLowerCase(), admin: admin === "on", email: email?.trim() || undefined };
    const response = await askAsAdmin("POST", "/v1/users", body);
    if (response.status !== 201) return response;
    close();
    showLink(response.body);
  };
  // deno-lint-ignore texts/untranslated
  const handle = { name: "handle", placeholder: "maria", maxlength: 41, autocapitalize: "none", required: true };
  return h(
    Form,
    { testid: "invite", action: t("Invite"), cancel: close, send, blame: { user_exists: "handle" } },
    h("p", { class: "muted" }, t("You get a link at which the person chooses a password.")),
    h(Field, { label: t("Username"), icon: "at", ...handle }),
    session.value?.mail && h(Field, { label: t("Email address (optional)"), name: "email", inputmode: "email" }),
    h(Check, { label: t("Admin|role"), name: "admin", hint: t("Admins manage the team’s people, apps and settings.") }),
  );
}

const inviteMember = () => openDialog({ title: t("Invite a member") }, (close) => h(NewMember, { close })).closed;

const showJoinLink = () =>
  openDialog({ title: t("Invite with one link") }, (close) => [h(JoinLink, null), done(close)]).closed;

/** `?invite=TEXT` opens the list with this text, for other screens. @param {() => void} onInvited */
function useAskedInvitation(onInvited) {
  const { path, query } = route.value;
  const text = query.get("invite");
  useEffect(() => {
    if (text === null) return;
    replace(path);
    inviteList(text).then(onInvited);
  }, [text]);
}

/** @param {{ onInvited: () => void }} props */
export function InviteButton({ onInvited }) {
  useAskedInvitation(onInvited);

  const run = (/** @type {() => Promise<unknown>} */ invite) => () => invite().then(onInvited);
  const onClick = (/** @type {any} */ event) =>
    openMenu(event.currentTarget, {
      label: t("Invite people"),
      align: "end",
      items: [
        { label: t("Invite a member"), icon: "person", run: run(inviteMember) },
        { label: t("Invite a guest"), icon: "eye", run: run(inviteGuest) },
        { label: t("Invite from a list"), icon: "list", run: run(inviteList) },
        rules().passwords === "on" && { label: t("Join link|noun"), icon: "link", run: showJoinLink },
      ],
    });
  const button = { type: "button", class: "button primary end", "aria-haspopup": "menu", onClick };
  return h("button", button, icon("plus"), t("Invite people"));
}
