// The state of files, backups and mail, with their tests, and the hint for a team that has only one copy.

import { call } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { showClock, showDay } from "../../lib/time.js";
import { read, write } from "../../store/keep.js";
import { session } from "../../store/session.js";
import { showSize } from "../files/describe.js";
import { attempt, toast } from "../ui/toast.js";
import { ADDING, showSteps, withCode } from "./advice.js";
import { fileCopies } from "./words.js";
/** @import { MachineList, MailTest } from "../../api/types.js" */
/** @import { Child } from "../../lib/dom.js" */
/** @import { IconName } from "../../lib/icons.js" */

const HIDDEN = "backup-hint-hidden";

const showBackupSteps = () =>
  showSteps("Set up a backup", [
    "Create a bucket at any provider of S3 storage, and an access key for it. A mounted share works, too.",
    "On the server, type `sudo lockstep set backups https://HOST/BUCKET --access-key ID`.",
    "Put the recovery key that it prints into your password manager. No backup can be opened without it.",
  ]);

const showMailSteps = () =>
  showSteps("Set up mail", [
    "Look up the SMTP server and the password at your mail provider.",
    "On the server, type `sudo lockstep set mail HOST --from ADDRESS --user NAME`.",
  ]);

/** @type {(label: string, onClick: () => unknown, classes?: string) => Child} */
const button = (label, onClick, classes = "button s") =>
  h("button", { type: "button", class: classes, onClick }, label);

/** @type {(name: IconName, label: string, title: string, text: Child, action: Child) => Child} */
const service = (name, label, title, text, action) =>
  h(
    "section",
    { class: "box service", "aria-label": label },
    h("span", { class: "tile" }, icon(name)),
    h("div", { class: "grow" }, h("p", { class: "meta" }, label), h("h3", null, title), h("p", null, text)),
    action,
  );

/** @param {string} at */
const showMoment = (at) => `${showDay(at)} at ${showClock(at)}`;

/** @param {MachineList} list */
function backup({ settings: { backups }, last_backup_at: lastAt }) {
  if (!backups) {
    const title = lastAt ? showMoment(lastAt) : "None";
    return service(
      "archive",
      "Last backup",
      title,
      "No backup is sent to another place.",
      button("Set up", showBackupSteps),
    );
  }
  const [last] = backups.made;
  const title = last ? `${showMoment(last.at)}, ${last.is_damaged ? "damaged" : "complete and checked"}` : "None yet";
  const text = `${last ? `${showSize(last.bytes)} at` : "To"} ${backups.place}. It runs ${
    backups.is_running ? "now" : "each night"
  }.`;
  const action = !backups.is_running && button("Back up now", () => attempt(call("POST", "/v1/backups")));
  return service("archive", "Last backup", title, text, action);
}

async function testMail() {
  /** @type {MailTest} */
  const { fault, sent_to: sentTo } = await call("POST", "/v1/mail/test", undefined, 1);
  if (fault) toast(fault, { bad: true });
  else {toast(
      sentTo
        ? `A test mail is on its way to ${sentTo}.`
        : "The mail server answers. Add your address to get a test mail.",
    );}
}

/** @param {MachineList} list */
function mail({ settings: { mail_host: host, mail_from: from } }) {
  const test = button("Test", () => attempt(testMail()));
  if (host) return service("send", "Mail", `Sent through ${host}`, `From ${from}.`, test);
  if (session.value?.mail) return service("send", "Mail", "Set in this machine's file", "", test);
  return service(
    "send",
    "Mail",
    "Off",
    "Without mail, you hear nothing of an outage.",
    button("Set up", showMailSteps),
  );
}

/** @param {MachineList} list */
function files({ settings: { bucket: address, is_leaving_bucket: isLeaving }, problems, machines }) {
  if (!address) {
    const copies = fileCopies(machines);
    return copies && service("file", "Files", copies.title, copies.text, null);
  }
  const title = problems.some(({ kind }) => kind === "bucket")
    ? "The bucket fails"
    : isLeaving
    ? "Moving back to the machines"
    : "In a bucket";
  return service("file", "Files", title, address, null);
}

/** @param {{ name: string }} props */
function Hint({ name }) {
  const [isHidden, setHidden] = useState(read(HIDDEN, false));
  const toggle = () => {
    write(HIDDEN, !isHidden);
    setHidden(!isHidden);
  };
  const column = (/** @type {string} */ title, /** @type {string} */ text, /** @type {Child} */ action) =>
    h("div", null, h("h4", null, title), h("p", null, withCode(text)), action);
  return h(
    "section",
    { class: "second-copy", "data-testid": "second-copy" },
    h(
      "header",
      { class: "row" },
      h("h3", { class: "grow" }, isHidden ? "This server has no backup yet." : "Keep a second copy"),
      button(isHidden ? "Show" : "Hide", toggle, "tool worded"),
    ),
    !isHidden && [
      h("p", null, "This disk has the only copy of your messages and files. Only admins see this hint."),
      column(
        "First, a backup",
        "Lockstep sends a copy to another place each night. If this disk breaks, you lose at most a day.",
        button("Set up a backup", showBackupSteps, "button primary"),
      ),
      column(
        "Then, two more machines",
        `With three, one can fail while your team keeps talking. Run \`lockstep join-code\` on ${name} to begin.`,
        button("How to add machines", () => showSteps("Add a machine", ADDING), "button"),
      ),
    ],
  );
}

/** @param {{ list: MachineList }} props */
export function Services({ list }) {
  const isOnlyCopy = list.machines.length === 1 && list.problems.some(({ kind }) => kind === "no_backup");
  return [
    isOnlyCopy && h(Hint, { name: list.machines[0].name }),
    h("div", { class: "services" }, files(list), !isOnlyCopy && backup(list), mail(list)),
  ];
}
