// Slash commands in the composer. A command stays in the field until its app has answered, and never enters the outbox.

import { ApiError, reasonOf } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { Table } from "../../lib/signal.js";
import { allCommands, apps, interact, isOfApp, loadApps, runShortcut, shortcutsOf } from "../../store/apps.js";
import { draft, dropText } from "../../store/drafts.js";
import { later } from "../../store/later.js";
import { hasOnCall } from "../../store/session.js";
import { resolveNamesNow } from "../../store/typed-names.js";
import { escape } from "../../text/escape.js";
import { attempt } from "../ui/toast.js";
import { messageOf } from "./outgoing.js";
import { MATCH, ranked } from "./rank.js";
/** @import { Child } from "../../lib/dom.js" */
/** @import { IconName } from "../../lib/icons.js" */
/** @import { AppOffer } from "../../api/types.js" */
/** @import { Place } from "../../store/drafts.js" */
/** @import { Choice } from "./choices.js" */

// deno-lint-ignore texts/untranslated
const REMIND_WORDS = "me to";

/** The page's own commands. An app's command of the same name replaces one, so that the app keeps working. */
const OWN = [
  { command: "/me", usage_hint: t("[text]"), description: t("Say what you do, in italics") },
  { command: "/page", usage_hint: t("[@team] [what is wrong]"), description: t("Ring the person on call") },
  {
    command: "/remind",
    usage_hint: t("{keywords} [what] [when]", { keywords: REMIND_WORDS }),
    description: t("Set a reminder"),
  },
  { command: "/shrug", usage_hint: t("[text]"), description: t("Add {shrug}", { shrug: "¯\\_(ツ)_/¯" }) },
].map((one) => ({ ...one, app: { name: "Lockstep", title: "" } }));

const ownCommands = () => OWN.filter(({ command }) => command !== "/page" || hasOnCall());

const offered = () => [
  ...ownCommands().filter(({ command }) => !isOfApp(command) && (command !== "/remind" || later.value)),
  ...allCommands(),
];

/** The last command of each place. It runs until it has a failure. @type {Table<{ failure?: string }>} */
const runs = new Table();

/** @param {Place} place */
export const keyOf = ({ channel, thread }) => `${channel} ${thread ?? ""}`;

/** The command that begins a text. A path such as `/etc/hosts` is none. @param {string} text */
export const commandOf = (text) => text.match(/^\/[\p{L}\p{N}_.-][^\s/]*(?=\s|$)/u)?.[0];

/** Whether a text pages an on-call team. @param {string} text */
export const isPaging = (text) => commandOf(text)?.toLowerCase() === "/page" && !isOfApp("/page");

/** Whether a text is for an app or a reminder, and no message. @param {string} text */
export const isCommand = (text) => Boolean(commandOf(text)) && messageOf(text) === text;

/** @param {string} text */
const knownIn = (text) =>
  [...allCommands(), ...ownCommands()].find(({ command }) => command === commandOf(text)?.toLowerCase());

/** @param {IconName} sign @param {Child} name @param {{ description?: string, app: Pick<AppOffer, "name" | "title"> }} one */
const row = (sign, name, { description, app }) => [
  icon(sign),
  h("span", { class: "command cut grow" }, name, h("span", { class: "meta cut" }, description)),
  h("bdi", { class: "meta cut" }, app.title || app.name),
];

/** Commands, and then global shortcuts. @param {string} typed without the slash @returns {Choice[]} */
export function commandChoices(typed) {
  const commands = offered().map((one) => ({
    ...one,
    name: one.command.slice(1),
    title: one.app.title,
    nearness: 0,
  }));
  const shortcuts = shortcutsOf("global").map((one) => ({ ...one, title: one.app.title, nearness: 0 }));
  return [
    ...ranked(commands, typed).map((one) => ({
      name: one.command,
      text: one.command,
      match: one.match,
      content: row("slash", [h("b", null, one.command), " ", h("span", { class: "muted" }, one.usage_hint)], one),
    })),
    ...ranked(shortcuts, typed).map((one) => ({
      name: `${one.app.name} ${one.callback_id}`,
      text: "",
      // A shortcut runs at once, so Enter takes it only after an arrow key has marked it.
      match: MATCH.inside,
      content: row("bolt", h("b", null, one.name), one),
      onTake: () => attempt(runShortcut(one)),
    })),
  ];
}

/** @param {string} text */
async function isMeantAsMessage(text) {
  const { confirmed } = await import("../ui/dialog.js");
  return confirmed({
    title: t("{command} is not a command", { command: commandOf(text)?.slice(0, 40) ?? "" }),
    text: t("No app offers it. If you send it as a message, everybody in this conversation can read it."),
    action: t("Send as message"),
    cancel: t("Keep editing"),
    isCautious: true,
  });
}

/** @param {Place} place @param {string} text */
async function carryOut(place, text) {
  const command = commandOf(text)?.toLowerCase();
  // A pasted command comes before the list of apps, which may have one of this name.
  if (command === "/page" && !apps.peek()) await loadApps();
  const own = command && !isOfApp(command) ? command : undefined;
  if (own === "/me") throw new Error(t('Write what you do, such as "/me is at lunch".'));
  if (own === "/remind") await (await import("./later.js")).remind(text.slice(own.length));
  else if (own === "/page") await (await import("../alerts/page.js")).runPaging(text, place.channel);
  else await interact("command", { ...place, text: (await resolveNamesNow(escape(text))).text });
  dropText(place, text);
}

/**
 * Runs the draft as a command.
 * @param {Place} place
 * @returns {Promise<"ran" | "message" | "kept">}
 */
export async function runCommand(place) {
  const key = keyOf(place);
  const { text } = draft(place);
  if (runs.peek(key) && !runs.peek(key)?.failure) return "kept";
  runs.set(key, {});
  try {
    if (!knownIn(text) && !await loadApps()) throw new ApiError();
    const outcome = knownIn(text) ? "ran" : await isMeantAsMessage(text) ? "message" : "kept";
    if (outcome === "ran") await carryOut(place, text);
    runs.delete(key);
    return outcome;
  } catch (error) {
    runs.set(key, { failure: reasonOf(error) });
    loadApps();
    return "kept";
  }
}

/** The reason why the last command has failed. @param {Place} place */
export const commandFailure = (place) => runs.get(keyOf(place))?.failure;

/** @param {Place} place */
export function forgetFailure(place) {
  if (runs.peek(keyOf(place))?.failure) runs.delete(keyOf(place));
}

/** Names the app that gets the draft, and the command's arguments. @param {{ place: Place }} props */
export function CommandLine({ place }) {
  const known = knownIn(draft(place).text);
  const run = runs.get(keyOf(place));
  const app = known?.app.title || known?.app.name || "";
  const words = known &&
    (run && !run.failure
      ? t("Waiting for {app}…", { app })
      : [h("b", null, known.command), ` ${known.usage_hint ?? ""} · ${app}`]);
  return h("p", { class: "command-line meta cut", role: "status", "data-testid": "command" }, words);
}
