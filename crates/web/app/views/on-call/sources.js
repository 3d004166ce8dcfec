// The sections of a team's sources and heartbeats. A secret is shown only once, when it is made.

import { request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { dotted, lasted } from "../alerts/words.js";
import { showWhen } from "../times/when.js";
import { confirmed } from "../ui/dialog.js";
import { chosenMark } from "../ui/menu.js";
import { attempt } from "../ui/toast.js";
import { useWatch } from "../ui/watch.js";
import { actionsButton, addButton, mayRemove, said, teamSection, useResponse } from "./parts.js";
import { teamApi } from "./saving.js";
import { openSourceForm, showInstructions, showPeriod, SOURCE_KINDS } from "./source-dialogs.js";
/** @import { SourcesPath } from "./source-dialogs.js" */
/** @import { AlertSource, OnCallTeam } from "../../api/types.js" */

const PAUSES_S = [3_600, 28_800, 604_800];

/** @param {SourcesPath} path @param {AlertSource} source */
async function replaceSecret(path, { id, name }) {
  const text = t("The old secret stops working at once. Enter the new one in the sender.");
  if (!await confirmed({ title: name, text, action: t("Replace the secret"), danger: true, isCautious: true })) return;

  /** @type {{ sources: AlertSource[] }} */
  const { sources } = await request("PATCH", `${path}/${id}`, { new_secret: true });
  const renewed = sources.find((source) => source.id === id);
  if (renewed) showInstructions(renewed);
}

/** @param {SourcesPath} path @param {AlertSource} source */
async function remove(path, { id, name }) {
  if (await mayRemove(name, t("It can no longer send alerts. Its open alerts stay open."))) {
    await request("DELETE", `${path}/${id}`);
  }
}

/** @param {AlertSource} source */
function stateOf({ received_at, every_s, paused_until }) {
  if (paused_until) {
    return said("mute", t("Paused until {when}|source", { when: showWhen(paused_until, true) }), "warn");
  }
  if (!received_at) return said("clock", t("Nothing received yet"));

  const seconds = Math.max(0, Math.round((Date.now() - Date.parse(received_at)) / 1_000));
  const text = t("Last received {time} ago", { time: lasted(seconds) });
  return every_s && seconds > every_s ? said("warning", text, "warn") : said("check", text, "good");
}

/** @param {AlertSource} source @param {(change: object) => unknown} save @returns {import("../ui/menu.js").Item[]} */
function ringItems({ kind, only_high, paused_until }, save) {
  const pause = (/** @type {number} */ pause_s) => ({
    label: pause_s ? t("Pause for {time}", { time: lasted(pause_s) }) : t("End the pause"),
    run: () => save({ pause_s }),
  });
  return [
    !["heartbeat", "problems"].includes(kind) &&
    {
      label: t("Ring only for high severities"),
      hint: only_high && chosenMark(),
      run: () => save({ only_high: !only_high }),
    },
    ...(paused_until ? [0] : PAUSES_S).map(pause),
  ];
}

/** @param {{ source: AlertSource, path: SourcesPath, mayEdit: boolean, reload: () => unknown }} props */
function Row({ source, path, mayEdit, reload }) {
  const { name, kind, every_s, error } = source;
  const isHeartbeat = kind === "heartbeat";
  return h(
    "li",
    { class: "on-call-source", "data-testid": "source-row", "data-kind": kind },
    icon(isHeartbeat ? "heart" : "pulse"),
    h("b", { class: "cut" }, h("bdi", null, name)),
    h(
      "span",
      { class: "muted" },
      dotted([every_s ? showPeriod(every_s) : SOURCE_KINDS[kind], source.only_high && t("Only high")]),
    ),
    stateOf(source),
    mayEdit && actionsButton(name, [
      { label: t("Edit"), icon: "edit", run: () => openSourceForm({ path, title: name, isHeartbeat, source }, reload) },
      kind !== "problems" &&
      { label: t("Replace the secret"), icon: "key", run: () => attempt(replaceSecret(path, source)).then(reload) },
      "-",
      ...ringItems(source, (change) => attempt(request("PATCH", `${path}/${source.id}`, change)).then(reload)),
      "-",
      { label: t("Remove"), icon: "delete", danger: true, run: () => attempt(remove(path, source)).then(reload) },
    ]),
    error &&
      h(
        "p",
        null,
        said(
          "warning",
          t("A request was refused ({when}): {reason}", { when: showWhen(error.at), reason: error.message }),
          "warn",
        ),
      ),
  );
}

const SECTIONS = [
  {
    isHeartbeat: false,
    title: t("Sources"),
    text: t("They send the alerts"),
    add: t("Add a source"),
    none: t("None yet. People can already ring this team with /page."),
  },
  {
    isHeartbeat: true,
    title: t("Heartbeats"),
    text: t("Silence fires an alert"),
    add: t("Add a heartbeat"),
    none: t("None yet. A heartbeat watches a job that must run regularly, such as a backup."),
  },
];

/** @param {{ team: OnCallTeam }} props */
export function Sources({ team }) {
  const path = /** @type {const} */ (`${teamApi(team)}/sources`);
  const mayEdit = team.may_edit;
  const { response, reload, note } = useResponse(path);
  // A source's request causes no event, and the person who connects it waits for the first one.
  useWatch(({ type }) => type === "on_call_changed", reload, { onFocus: true, polls: mayEdit });
  if (!response) return note;

  return SECTIONS.map(({ isHeartbeat, title, text, add, none }) => {
    const sources = response.sources.filter(({ kind }) => (kind === "heartbeat") === isHeartbeat);
    const rows = sources.map((source) => h(Row, { key: source.id, source, path, mayEdit, reload }));
    const action = mayEdit && addButton(add, () => openSourceForm({ path, title: add, isHeartbeat }, reload));
    return teamSection(
      { title, text, action },
      rows.length ? h("ul", { class: "box on-call-list" }, rows) : h("p", { class: "on-call-sentence" }, none),
    );
  });
}
