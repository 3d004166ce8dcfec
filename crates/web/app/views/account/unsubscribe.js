// The screen behind the link "Unsubscribe" of a mail. It needs a click, because mail servers open links to scan them.

import { request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { teamName } from "../../store/session.js";
import { Form } from "../ui/form.js";
import { Welcome } from "./welcome.js";
/** @import { Route } from "../../store/router.js" */

/** @param {{ route: Route }} props */
export function Unsubscribe({ route: { hash } }) {
  const [isDone, setDone] = useState(false);
  const send = () =>
    request("POST", `/v1/mail/unsubscribe/${encodeURIComponent(hash) || "-"}`).then(() => setDone(true));
  const note = h("a", { href: "/settings/notifications" }, t("Open your notification settings"));
  return isDone
    ? h(Welcome, { title: t("You are unsubscribed"), text: t("Your inbox still keeps what is meant for you."), note })
    : h(
      Welcome,
      {
        title: t("Unsubscribe"),
        text: t("{team} will no longer email you about missed messages.", { team: teamName() }),
        note,
      },
      h(Form, { testid: "unsubscribe", action: t("Unsubscribe"), large: true, send }),
    );
}
