// The page that shows how to back up, import and export. Only an operator may move the team's data, so it names commands.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { showSince } from "../../lib/time.js";
import { cluster } from "../../store/connection.js";
import { setting } from "../account/parts.js";
import { COMMANDS } from "../machines/commands.js";
import { copy } from "../ui/form.js";
import { FactRow } from "../ui/setting.js";

/** @param {string} label @param {string} text a member of `COMMANDS` */
function command(label, text) {
  const line = text.replaceAll("`", "");
  const button = h("button", { type: "button", class: "button", onClick: () => copy(line) }, icon("copy"), t("Copy"));
  return h(
    "div",
    { class: "field" },
    h("p", null, label),
    h("div", { class: "secret" }, h("code", null, line), button),
  );
}

/** @param {string} href @param {string} label */
const link = (href, label) => h("a", { class: "button", href }, label);

function LastBackup() {
  const at = cluster.value?.last_backup_at;
  const text = at ? showSince(at) : t("none known|backup");
  return h(FactRow, { icon: "archive", title: t("Last backup"), text }, link("/admin/cluster", t("Details")));
}

export const Data = () => [
  setting(
    t("Backup"),
    t("Type these commands on the server."),
    h(LastBackup, null),
    command(t("Each night, to a bucket at any provider of S3 storage:"), COMMANDS.setBackups),
    h(
      "p",
      null,
      t("Put the recovery key that it prints into your password manager. No backup can be opened without it."),
    ),
    command(t("Once, into a file:"), COMMANDS.backUp),
  ),
  setting(
    t("Import|noun"),
    t("Import before people write here, so that the channels keep their names."),
    h(
      FactRow,
      { icon: "download", title: t("Import from Slack"), text: t("Bring your people, channels, messages and files.") },
      link("/setup?step=slack", t("Show the steps")),
    ),
    command(t("From Mattermost. Add --dry-run for a preview:"), COMMANDS.importMattermost),
  ),
  setting(t("Export|noun"), null, command(t("All public channels, in Slack's format:"), COMMANDS.exportSlack)),
  setting(
    t("Retention"),
    t("Messages stay forever, unless their channel has a retention period."),
    command(t("Delete the messages of a channel after 30 days:"), COMMANDS.retain),
  ),
];
