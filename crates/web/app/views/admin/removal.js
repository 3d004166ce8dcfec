// The dialog that removes or blocks a person. It lists what ends, and replaces the secrets that the person knows.

import { call, get } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { nameOf } from "../../store/people.js";
import { openDialog } from "../ui/dialog.js";
import { Form } from "../ui/form.js";
import { counted } from "../ui/pages.js";
import { toast } from "../ui/toast.js";
import { distinct, endSecrets, secretsField } from "./known-secrets.js";
import { isOfDirectory, userPath } from "./parts.js";
/** @import { FoundUser, KnownSecret, Removal } from "../../api/types.js" */
/** @import { IconName } from "../../lib/icons.js" */

/** @param {IconName} sign @param {string} title @param {string} text */
const ending = (sign, title, text) =>
  h("li", null, icon(sign), h("div", null, h("b", null, title), h("p", { class: "meta" }, text)));

/** @param {string[]} names */
const quoted = (names) => names.map((name) => `“${name}”`).join(", ");

/** @param {Removal} removal @param {string} name */
const endings = ({ admin, sessions, tokens, webhooks, devices, mail, invitations, join_link, scheduled }, name) =>
  [
    admin && ending("shield", "The admin role", `${name} can no longer manage the team.`),
    sessions > 0 && ending("leave", `Sign-ins in ${counted(sessions, "browser")}`, `${name} is signed out everywhere.`),
    tokens.length > 0 &&
    ending("key", counted(tokens.length, "token"), `${quoted(tokens)} can no longer act for ${name}.`),
    webhooks > 0 && ending("pulse", counted(webhooks, "webhook"), `Programs can no longer post as ${name}.`),
    devices.length > 0 && ending("bell", `Pushes to ${counted(devices.length, "device")}`, quoted(devices)),
    mail && ending("send", "Mails", `${name} gets no more mails about messages.`),
    scheduled > 0 &&
    ending("clock", counted(scheduled, "scheduled message"), "Nothing more is sent. This also ends reminders."),
    invitations.length > 0 &&
    ending(
      "person",
      counted(invitations.length, "open invitation"),
      `${invitations.map(nameOf).join(", ")} cannot join with the link from ${name}.`,
    ),
    join_link &&
    ending("link", "The team’s join link", `${name} could still have it. You can make a new one afterwards.`),
  ].filter(Boolean);

/** @param {FoundUser} user */
export async function remove(user) {
  const [name, isBlock] = [nameOf(user.handle), isOfDirectory(user)];
  /** @type {Removal | null} */
  const removal = await get(`${userPath(user.handle)}/removal`).catch((error) => {
    // A cluster whose upgrade is not finished has no preview, but can remove people.
    if (error.code !== "upgrade_unfinished") throw error;
    return null;
  });
  const [rows, secrets] = [removal ? endings(removal, name) : [], distinct(removal?.secrets ?? [])];
  const action = isBlock ? "Block" : "Remove";
  let ticked = /** @type {KnownSecret[]} */ ([]);
  await openDialog({ title: `${action} ${name}?`, testid: "confirm" }, (close) => {
    const send = async (/** @type {Record<string, string>} */ fields) => {
      await call("DELETE", userPath(user.handle));
      ticked = secrets.filter(({ id }) => fields[id]);
      close();
      toast(`${name} is ${isBlock ? "blocked" : "removed"}.`);
    };
    const block = isBlock && "The access ends now, whatever the company’s directory says. ";
    return h(
      Form,
      { testid: "removal", action: `${action} person`, danger: true, cancel: close, send },
      h("p", { class: "muted" }, block, `The messages and files of ${name} stay.`),
      rows.length > 0 &&
        h("section", null, h("h3", null, "This ends at once"), h("ul", { class: "admin-endings" }, rows)),
      secrets.length > 0 && secretsField(secrets, name),
    );
  }).closed;
  await endSecrets(ticked);
}
