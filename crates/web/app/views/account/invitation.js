// The screen behind an invitation or a link for a new password: `/invite#username/secret`.
// The part behind `#` reaches no server and no proxy.

import { askOverHttp } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useRef, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { rich, t } from "../../lib/language.js";
import { replace, route } from "../../store/router.js";
import { me, teamName } from "../../store/session.js";
import { useFocus } from "../ui/focus.js";
import { Field, Form } from "../ui/form.js";
import { hue, initials } from "../ui/initials.js";
import { Empty, Screen } from "../ui/screen.js";
import { errorOf, toast } from "../ui/toast.js";
import { offerChannels } from "./first-channels.js";
import { useNamesake } from "./namesake.js";
import { setPassword, takeNote } from "./new-password.js";
import { useNotifications } from "./notifications.js";
import { PASSWORD_RULE, passwordField } from "./password.js";
import { Portrait } from "./portrait.js";
import { offerToRevoke } from "./revoke.js";
import { ProviderFirst } from "./single-sign-on.js";
import { Welcome } from "./welcome.js";
/** @import { Child } from "../../lib/dom.js" */

export function Invitation() {
  const { hash, screen } = route.value;
  if (me() && (!hash || screen === "join")) return h(Arrived, null);
  const [handle, secret] = hash.split("/");
  if (secret) {
    const form = h(Join, { key: hash, handle: new URLSearchParams(`is=${handle}`).get("is") ?? "", secret });
    return h(ProviderFirst, { title: t("Welcome to {team}", { team: teamName() }), secret }, form);
  }
  const text = t("Copy all of it, or ask an admin for a new one.");
  return h(
    Welcome,
    { title: t("This link is not complete"), text },
    h("a", { class: "button l", href: "/" }, t("Sign in")),
  );
}

/** The page has started again after the form, or a user has opened a link without its secret. */
function Arrived() {
  const [note] = useState(takeNote);
  useEffect(() => {
    if (!note) return;
    replace("/");
    if (note.trouble) toast(t("Your profile was not saved. {reason}", { reason: note.trouble }), { bad: true });
    offerToRevoke().then(() => note.isNewcomer ? offerChannels() : undefined);
  }, []);
  const button = h("a", { class: "button primary", href: "/" }, t("Open {team}", { team: teamName() }));
  return h(
    Screen,
    { name: "invite", title: t("Invitation") },
    !note && h(Empty, { icon: "ok", title: t("You are signed in") }, button),
  );
}

/** The password is set already, so a failure here must not keep the user out. @param {string} name @param {Blob | null} picture */
async function saveProfile(name, picture) {
  let trouble = "";
  const save = async (/** @type {Promise<import("../../api/client.js").ApiResponse>} */ sent) => {
    const response = await sent.catch(() => null);
    if (response?.status !== 200) trouble = errorOf(response);
  };
  if (name) await save(askOverHttp("PATCH", "/v1/me", { body: { display_name: name } }));
  if (picture) await save(askOverHttp("PUT", "/v1/me/picture", { body: picture }));
  return { isNewcomer: Boolean(name), trouble };
}

/** @param {string} name */
const suggestedHandle = (name) =>
  name.trim().split(/\s/)[0].normalize("NFKD").toLowerCase().replace(/[^a-z0-9-]/g, "").slice(0, 40);

/** The name that the link's account has already, and whether it is a founder's. @param {string} [secret] */
function useOwner(secret) {
  const [owner, setOwner] = useState({ known: "", isFounder: false });
  useEffect(() => {
    if (!secret) return;
    askOverHttp("POST", "/v1/password/link", { body: { secret } })
      .then(({ body }) => setOwner({ known: body.display_name ?? "", isFounder: body.may_choose_handle }), () => {});
  }, [secret]);
  return owner;
}

/** @param {boolean} isNew @param {string} name that the account has already, or "" */
function greeting(isNew, name) {
  if (isNew) return t("Say who you are, and choose a password.");
  return name
    ? t("Hello, {name}. Choose a password.", { name })
    : t("Choose a password. If you are new here, also say who you are.");
}

/** A founder chooses a username, as does a person with the `code` of a join link. @param {{ handle?: string, secret?: string, code?: string }} props */
export function Join({ handle: given, secret, code }) {
  const [typed, setName] = useState(/** @type {string | null} */ (null));
  const { known, isFounder } = useOwner(secret);
  const name = typed ?? known;
  const newName = name.trim() === known ? "" : name.trim();
  const mayChoose = Boolean(code || isFounder);
  const [chosen, setChosen] = useState(/** @type {string | null} */ (null));
  const handle = chosen ?? ((mayChoose && suggestedHandle(name)) || given || "");
  const [picture, setPicture] = useState(/** @type {Blob | null} */ (null));
  const namesake = useNamesake(name.trim());
  // A password that is typed into the field with the known name would be shown to everybody.
  useFocus(known ? "[name=password]" : "[name=display_name]", typed === null);
  const send = (/** @type {Record<string, string>} */ { password }) =>
    setPassword(
      code
        ? { code, handle: handle.normalize("NFKC"), password, unless_unused: namesake.unless }
        : { secret, password, handle: isFounder ? handle.normalize("NFKC") : undefined },
      () => saveProfile(newName, picture),
    )
      .catch((error) => {
        if (error.code === "unused_account") throw namesake.refuse();
        if (error.code !== "user_exists") throw error;
        const taken = t("This username is taken. If it is yours, sign in, or ask an admin for your own link.");
        throw Object.assign(new Error(taken), { body: { field: "handle" } });
      });
  const portrait = {
    hasPicture: Boolean(picture),
    hint: t("Or keep your initials. You can change this later."),
    save: (/** @type {Blob | null} */ chosen) => Promise.resolve(setPicture(chosen)),
  };
  const avatar = {
    class: `avatar l hue-${hue(handle)}`,
    "data-letters": initials(name.trim() || known || handle),
    "aria-hidden": true,
  };
  const onInput = (/** @type {any} */ event) => setName(event.target.value);
  return h(
    Welcome,
    {
      title: t("Welcome to {team}", { team: teamName() }),
      note: code &&
        rich("Do you have an account? <a>Sign in</a>", { a: (text) => h("a", { class: "link", href: "/" }, text) }),
      text: greeting(mayChoose, known),
      wide: true,
    },
    h(
      Form,
      { testid: "signin", action: t("Join {team}", { team: teamName() }), large: true, send },
      h(Portrait, portrait, h("span", avatar, picture && h(Preview, { picture }))),
      h(
        "div",
        { class: "pair" },
        h(Field, {
          label: t("Full name"),
          name: "display_name",
          autocomplete: "name",
          maxlength: 80,
          required: Boolean(code),
          value: name,
          onInput,
        }),
        h(Field, {
          label: t("Username"),
          name: "handle",
          icon: "at",
          autocomplete: "username",
          readonly: !mayChoose,
          required: true,
          autocapitalize: "none",
          onInput: (/** @type {any} */ event) => setChosen(event.target.value),
          value: handle,
        }),
      ),
      namesake.question,
      passwordField(t("Password"), "new-password", { hint: PASSWORD_RULE }),
      h(Offer, null),
    ),
  );
}

/** A canvas, because the content security policy allows no `blob:` address. @param {{ picture: Blob }} props */
function Preview({ picture }) {
  const canvas = useRef(/** @type {HTMLCanvasElement | null} */ (null));
  useEffect(() => {
    createImageBitmap(picture).then((image) => canvas.current?.getContext("2d")?.drawImage(image, 0, 0, 256, 256));
  }, [picture]);
  return h("canvas", { ref: canvas, width: 256, height: 256 });
}

/** Only screen readers get this part of a label. @param {Child} text */
const unseen = (text) => h("span", { class: "unseen" }, text);

function Offer() {
  const { isOn, isPossible, refusal, toggle } = useNotifications();
  return isPossible && h(
    "div",
    { class: "row offer" },
    h("span", { class: "tile" }, icon("bell")),
    h(
      "span",
      { class: "grow" },
      h("b", null, isOn ? t("Notifications are on") : t("Get notifications")),
      h("span", { class: "meta", role: "status" }, refusal || t("Only for mentions, replies and direct messages.")),
    ),
    h(
      "button",
      { type: "button", class: "button", onClick: toggle },
      isOn
        ? rich("Turn off<unseen> notifications</unseen>", { unseen })
        : rich("Turn on<unseen> notifications</unseen>", { unseen }),
    ),
  );
}
