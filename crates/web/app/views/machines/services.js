// The state of files, backups and mail, with their tests, and the hint for a team that has only one copy.

import { request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { showClock, showDay } from "../../lib/time.js";
import { read, write } from "../../store/keep.js";
import { session } from "../../store/session.js";
import { showSize } from "../files/describe.js";
import { attempt, toast } from "../ui/toast.js";
import { ADDING, showSteps, withCode } from "./advice.js";
import { COMMANDS } from "./commands.js";
import { fileCopies } from "./words.js";
/** @import { MachineList, MailTest } from "../../api/types.js" */
/** @import { Child } from "../../lib/dom.js" */
/** @import { IconName } from "../../lib/icons.js" */

const HIDDEN = "backup-hint-hidden";

const showBackupSteps = () =>
  showSteps(t("Set up a backup"), [
    t("Create a bucket at any provider of S3 storage, and an access key for it. A mounted share works, too."),
    t("On the server, type {command}.", { command: COMMANDS.setBackups }),
    t("Put the recovery key that it prints into your password manager. No backup can be opened without it."),
  ]);

const showMailSteps = () =>
  showSteps(t("Set up email"), [
    t("Look up the SMTP server and the password at your email provider."),
    t("On the server, type {command}.", { command: COMMANDS.setMail }),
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
const momentOf = (at) => ({ day: showDay(at), time: showClock(at) });

/** @param {MachineList} list */
function backup({ settings: { backups }, last_backup_at: lastAt }) {
  if (!backups) {
    const title = lastAt ? t("{day} at {time}", momentOf(lastAt)) : t("None|backup");
    return service(
      "archive",
      t("Last backup"),
      title,
      t("No backup is sent to another place."),
      button(t("Set up"), showBackupSteps),
    );
  }
  const [last] = backups.made;
  const title = !last
    ? t("None yet|backup")
    : last.is_damaged
    ? t("{day} at {time}, damaged", momentOf(last.at))
    : t("{day} at {time}, complete", momentOf(last.at));
  const { place } = backups;
  const text = [
    last ? t("{size} at {place}.", { size: showSize(last.bytes), place }) : t("To {place}.|backup", { place }),
    backups.is_running ? t("It runs now.|backup") : t("It runs each night.|backup"),
  ].join(" ");
  const action = !backups.is_running && button(t("Back up now"), () => attempt(request("POST", "/v1/backups")));
  return service("archive", t("Last backup"), title, text, action);
}

async function testMail() {
  /** @type {MailTest} */
  const { fault, sent_to: sentTo } = await request("POST", "/v1/mail/test", undefined, { attempts: 1 });
  if (fault) toast(fault, { bad: true });
  else {toast(
      sentTo
        ? t("A test email is on its way to {address}.", { address: sentTo })
        : t("The mail server responds. Add your email address to get a test email."),
    );}
}

/** @param {MachineList} list */
function mail({ settings: { mail_host: host, mail_from: from } }) {
  const test = button(t("Test"), () => attempt(testMail()));
  if (host) {
    return service(
      "send",
      t("Email"),
      t("Sent through {host}", { host }),
      t("From {address}.", { address: from ?? "" }),
      test,
    );
  }
  if (session.value?.mail) return service("send", t("Email"), t("Set in this machine's file"), "", test);
  return service(
    "send",
    t("Email"),
    t("Off"),
    t("Without email, you hear nothing of an outage."),
    button(t("Set up"), showMailSteps),
  );
}

/** @param {MachineList} list */
function files({ settings: { bucket: address, is_leaving_bucket: isLeaving, files: limits }, problems, machines }) {
  const sizes = limits && t("Up to {each} for a file, and {total} for all.", {
    each: showSize(limits.max_file_bytes),
    total: showSize(limits.max_bytes),
  });
  const withSizes = (/** @type {string} */ text) => [text, sizes].filter(Boolean).join(" ");
  if (!address) {
    const { title, text } = fileCopies(machines) ?? { title: t("On disk"), text: "" };
    return service("file", t("Files"), title, withSizes(text), null);
  }
  const title = problems.some(({ kind }) => kind === "bucket")
    ? t("The bucket fails")
    : isLeaving
    ? t("Moving back to the machines")
    : t("In a bucket");
  return service("file", t("Files"), title, withSizes(address), null);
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
      h("h3", { class: "grow" }, isHidden ? t("This server has no backup yet.") : t("Keep a second copy")),
      // deno-lint-ignore texts/untranslated
      button(isHidden ? t("Show") : t("Hide"), toggle, "tool worded"),
    ),
    !isHidden && [
      h("p", null, t("This disk has the only copy of your messages and files. Only admins see this hint.")),
      column(
        t("First, a backup"),
        t("Lockstep sends a copy to another place each night. If this disk breaks, you lose at most a day."),
        // deno-lint-ignore texts/untranslated
        button(t("Set up a backup"), showBackupSteps, "button primary"),
      ),
      column(
        t("Then, two more machines"),
        t("With three, one can fail while your team keeps talking. Run {command} on {machine} to begin.", {
          command: COMMANDS.shortJoinCode,
          machine: name,
        }),
        button(t("How to add machines"), () => showSteps(t("Add a machine"), ADDING), "button"),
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
