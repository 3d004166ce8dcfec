// The screen at `/oauth/authorize`, on which a person lets an assistant act for them.
// Anybody can write such an address, so a faulty request is explained here and leads nowhere.

import { call, reasonOf } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useState } from "../../lib/hooks.js";
import { icon, logo } from "../../lib/icons.js";
import { nameOf } from "../../store/people.js";
import { confirmed, me, teamName } from "../../store/session.js";
import { askToSignOut } from "../account/sign-out.js";
import { Form } from "../ui/form.js";
import { useAttention } from "./attention.js";
import { assistantAvatar, TermsFields } from "./fields.js";
import { FIRST_CHOICE, termsOf } from "./terms.js";
import { originOf } from "./words.js";
/** @import { AssistantRequest } from "../../api/types.js" */
/** @import { Child } from "../../lib/dom.js" */

/** @param {Child} title @param {Child} text @param {object} [props] of the text */
const heading = (title, text, props) =>
  h("div", null, h("h1", null, title), h("p", { class: "muted", ...props }, text));

/** @param {string} host */
const origin = (host) => h("b", null, h("bdi", null, originOf(host)));

/** @param {{ request: AssistantRequest, leave: (url: string, isAllowed: boolean) => void }} props */
function Question({ request: { request, name, host, receiver, cancel_url }, leave }) {
  const [choice, setChoice] = useState(FIRST_CHOICE);
  const { isArmed, isMeant } = useAttention();
  const send = async () => {
    if (!isMeant()) return;
    leave((await call("POST", "/v1/assistants/consents", { request, terms: termsOf(choice) })).url, true);
  };
  const action = choice.write ? "Allow reading and writing" : "Allow reading";
  return [
    heading(["Let ", h("bdi", null, name), ` act for you in ${teamName()}?`], [
      host === "localhost" ? "This AI assistant is " : "This AI assistant comes from ",
      origin(host),
      receiver !== host && [", but the access goes to ", origin(receiver)],
      ". What it reads leaves your team’s server. Go on only if you just asked for this.",
    ]),
    h(
      Form,
      { testid: "consent", action, large: true, disabled: !isArmed, send, cancel: () => leave(cancel_url, false) },
      h(TermsFields, { name, choice, onChange: setChoice }),
    ),
  ];
}

/** The address may open a program and leave this page as it is. @param {string} name @param {boolean} isAllowed */
const farewell = (name, isAllowed) =>
  heading(
    [h("bdi", null, name), isAllowed ? " may now connect" : " got no access"],
    "You can close this page.",
    { role: "status", "data-testid": "consent-done" },
  );

/** @param {string} reason */
const refusal = (reason) => [
  heading("This assistant cannot connect", reason, { role: "alert", "data-testid": "consent-refusal" }),
  h("a", { class: "button l", href: "/" }, `Open ${teamName()}`),
];

export function Consent() {
  const [request, setRequest] = useState(/** @type {AssistantRequest | null} */ (null));
  const [reason, setReason] = useState("");
  const [isAllowed, setAllowed] = useState(/** @type {boolean | null} */ (null));
  useEffect(() => {
    confirmed.then(() => call("POST", "/v1/assistants/requests", { url: location.href }))
      .then(setRequest, (error) => setReason(reasonOf(error)));
  }, []);
  const leave = (/** @type {string} */ url, /** @type {boolean} */ is) => {
    setAllowed(is);
    location.assign(url);
  };
  const content = () => {
    if (!request) return reason ? refusal(reason) : heading("Connect an assistant", "Checking its request…");
    return isAllowed === null ? h(Question, { request, leave }) : farewell(request.name, isAllowed);
  };
  return h(
    "main",
    { class: "entry consent" },
    h("div", { class: "form" }, h("div", { class: "row meet" }, assistantAvatar(), icon("link"), logo()), content()),
    h(
      "p",
      { class: "meta" },
      ["Signed in as ", h("bdi", null, nameOf(me())), ". "],
      h("button", { type: "button", class: "link", onClick: askToSignOut }, "Not you?"),
    ),
  );
}
