// The sign-in. In an open cluster, a username is enough.

import { h } from "../../lib/dom.js";
import { session, signIn, teamName } from "../../store/session.js";
import { useFocus } from "../ui/focus.js";
import { Field, Form } from "../ui/form.js";
import { passwordField } from "./password.js";
import { Welcome } from "./welcome.js";

/** The server's sentence says "handle", which the page calls a username. @param {Record<string, string>} fields */
const send = (fields) =>
  signIn("/v1/session", fields).catch((error) => {
    throw error.code === "wrong_password" ? new Error("The username or the password is wrong.") : error;
  });

export function SignIn() {
  const isClosed = session.value?.cluster === "closed";
  useFocus("[name=handle]");
  const note = isClosed
    ? "New here, or forgot your password? Ask an admin for a link."
    : "This cluster is open: nobody checks who you are.";
  return h(
    Welcome,
    { title: `Sign in to ${teamName()}`, text: location.host, note },
    h(
      Form,
      { testid: "signin", action: "Sign in", large: true, send },
      h(Field, {
        label: "Username",
        name: "handle",
        hint: !isClosed && "Others see this name beside your messages.",
        required: true,
        maxlength: 80,
        autocomplete: "username",
        autocapitalize: "none",
        spellcheck: false,
      }),
      isClosed && passwordField("Password", "current-password"),
    ),
  );
}
