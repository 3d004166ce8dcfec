// The dialog that removes or blocks a person. It lists what ends, and replaces the secrets that the person knows.

import { get, request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { enumerated, plural, t } from "../../lib/language.js";
import { allTeams, shiftAt } from "../../store/on-call.js";
import { nameOf } from "../../store/people.js";
import { openDialog } from "../ui/dialog.js";
import { Form } from "../ui/form.js";
import { toast } from "../ui/toast.js";
import { distinct, endSecrets, secretsField } from "./known-secrets.js";
import { ending, isOfDirectory, userPath } from "./parts.js";
/** @import { FoundUser, Removal } from "../../api/types.js" */

/** @param {string[]} names */
const quoted = (names) => enumerated(names.map((name) => t("“{name}”", { name })));

/** @param {Removal} removal @param {string} name */
const endings = ({ admin, sessions, tokens, webhooks, devices, mail, invitations, join_link, scheduled }, name) =>
  [
    admin && ending("shield", t("The admin role"), t("{name} can no longer manage the team.", { name })),
    sessions > 0 &&
    ending(
      "leave",
      plural(sessions, "Sign-ins in {count} browser", "Sign-ins in {count} browsers"),
      t("{name} is signed out everywhere.", { name }),
    ),
    tokens.length > 0 &&
    ending(
      "key",
      plural(tokens.length, "{count} token", "{count} tokens"),
      plural(tokens.length, "{tokens} can no longer act for {name}.", "{tokens} can no longer act for {name}.", {
        tokens: quoted(tokens),
        name,
      }),
    ),
    webhooks > 0 &&
    ending(
      "pulse",
      plural(webhooks, "{count} webhook", "{count} webhooks"),
      t("Programs can no longer post as {name}.", { name }),
    ),
    devices.length > 0 &&
    ending("bell", plural(devices.length, "Pushes to {count} device", "Pushes to {count} devices"), quoted(devices)),
    mail && ending("send", t("Emails"), t("{name} gets no more emails about messages.", { name })),
    scheduled > 0 &&
    ending(
      "clock",
      plural(scheduled, "{count} scheduled message", "{count} scheduled messages"),
      t("Nothing more is sent. This also ends reminders."),
    ),
    invitations.length > 0 &&
    ending(
      "person",
      plural(invitations.length, "{count} open invitation", "{count} open invitations"),
      plural(
        invitations.length,
        "{people} cannot join with the link from {name}.",
        "{people} cannot join with the link from {name}.",
        { people: enumerated(invitations.map(nameOf)), name },
      ),
    ),
    join_link &&
    ending(
      "link",
      t("The team’s join link"),
      t("{name} could still have it. You can make a new one afterwards.", { name }),
    ),
  ].filter(Boolean);

/** @param {string} handle */
const runningShifts = (handle) =>
  allTeams().filter((team) => shiftAt(team, Date.now())?.user === handle).map(({ title }) =>
    ending(
      "ring",
      t("The shift in {team}", { team: title }),
      t("{name} is on call now. Check the schedule and the open alerts afterwards.", { name: nameOf(handle) }),
    )
  );

/** @param {FoundUser} user */
export async function remove(user) {
  const name = nameOf(user.handle);
  const isBlock = isOfDirectory(user);
  /** @type {Removal} */
  const removal = await get(`${userPath(user.handle)}/removal`);
  const rows = [...runningShifts(user.handle), ...endings(removal, name)];
  const secrets = distinct(removal.secrets);
  const title = isBlock ? t("Block {name}?", { name }) : t("Remove {name}?|person", { name });
  const action = isBlock ? t("Block person") : t("Remove person");
  await openDialog({ title, testid: "confirm" }, (close) => {
    const send = async (/** @type {Record<string, string>} */ fields) => {
      await request("DELETE", userPath(user.handle));
      close();
      toast(isBlock ? t("{name} is blocked.", { name }) : t("{name} is removed.", { name }));
      await endSecrets(secrets.filter(({ id }) => fields[id]));
    };
    const block = isBlock && `${t("The access ends now, whatever the company’s directory says.")} `;
    return h(
      Form,
      { testid: "removal", action, danger: true, cancel: close, send },
      h("p", { class: "muted" }, block, t("The messages and files of {name} stay.", { name })),
      rows.length > 0 &&
        h("section", null, h("h3", null, t("This ends at once")), h("ul", { class: "admin-endings" }, rows)),
      secrets.length > 0 && secretsField(secrets, name),
    );
  }).closed;
}
