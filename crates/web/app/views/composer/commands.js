// Slash commands in the composer. A command stays in the field until its app has responded, and never enters the outbox.

import { ApiError, reasonOf } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { Table } from "../../lib/signal.js";
import { allCommands, apps, interact, isOfApp, loadApps, runShortcut, shortcutsOf } from "../../store/apps.js";
import { connection } from "../../store/connection.js";
import { draft, dropText } from "../../store/drafts.js";
import { resolveNamesNow } from "../../store/typed-names.js";
import { escape } from "../../text/escape.js";
import { attempt } from "../ui/toast.js";
import { actionsIn } from "./actions.js";
import { reactionIn, reactToLast } from "./last.js";
import { messageOf } from "./outgoing.js";
import { MATCH, ranked } from "./rank.js";
/** @import { Child } from "../../lib/dom.js" */
/** @import { IconName } from "../../lib/icons.js" */
/** @import { AppOffer } from "../../api/types.js" */
/** @import { Place } from "../../store/drafts.js" */
/** @import { Action } from "./actions.js" */
/** @import { Choice } from "./choices.js" */

/** @typedef {{ command: string, usage_hint?: string, description?: string, app: Pick<AppOffer, "name" | "title">, action?: Action }} Command */

const PAGE = { name: "Lockstep", title: "" };

/** These only change the text, which then goes out as a message. */
const OF_TEXT = [
  { command: "/me", description: t("Say what you do, in italics") },
  { command: "/shrug", description: t("Add {shrug}", { shrug: "¯\\_(ツ)_/¯" }) },
].map((one) => ({ ...one, usage_hint: t("[text]"), app: PAGE }));

/** An app's command replaces the web app's own of that name, so that the app keeps working. @param {Place} place @returns {Command[]} */
function offered(place) {
  const own = actionsIn(place).flatMap((action) => {
    const { command, usage, label } = action;
    return command ? { command, usage_hint: usage, description: label, app: PAGE, action } : [];
  });
  return [...[...own, ...OF_TEXT].filter(({ command }) => !isOfApp(command)), ...allCommands()];
}

/** The last command of each place. It runs until it has a failure. @type {Table<{ failure?: string }>} */
const runs = new Table();

/** @param {Place} place */
export const keyOf = ({ channel, thread }) => `${channel} ${thread ?? ""}`;

/** The command that begins a text. A path such as `/etc/hosts` is none. @param {string} text */
export const commandOf = (text) => text.match(/^\/[\p{L}\p{N}_.-][^\s/]*(?=\s|$)/u)?.[0];

/** Whether a text pages an on-call team. @param {string} text */
export const isPaging = (text) => commandOf(text)?.toLowerCase() === "/page" && !isOfApp("/page");

/** Whether a text is a command or a reaction, and no message. @param {string} text */
export const isCommand = (text) => Boolean(commandOf(text) ?? reactionIn(text)) && messageOf(text) === text;

/** @param {string} text */
const wordsOf = (text) => text.slice(commandOf(text)?.length).trim();

/** @param {Place} place @param {string} text */
function knownIn(place, text) {
  const typed = commandOf(text)?.toLowerCase();
  return typed ? offered(place).find(({ command }) => command === typed) : undefined;
}

/** @param {IconName} sign @param {Child} name @param {{ description?: string, app: Pick<AppOffer, "name" | "title"> }} one */
const row = (sign, name, { description, app }) => [
  icon(sign),
  h("span", { class: "command cut grow" }, name, h("span", { class: "meta cut" }, description)),
  h("bdi", { class: "meta cut" }, app.title || app.name),
];

/** Commands, and then global shortcuts. @param {string} typed without the slash @param {string} channel @returns {Choice[]} */
export function commandChoices(typed, channel) {
  const commands = offered({ channel }).map((one) => ({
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

/** Gives `false` if the draft is to stay. @param {Command} known @param {Place} place @param {string} text */
async function carryOut({ command, app, action }, place, text) {
  if (app !== PAGE) return interact("command", { ...place, text: (await resolveNamesNow(escape(text))).text });
  if (!action) throw new Error(t('Write what you do, such as "/me is at lunch".'));

  const words = wordsOf(text);
  if (words && !action.usage) throw new Error(t("{command} takes no text. Send it alone.", { command }));
  return action.run(place, words);
}

/** @param {Place} place @param {string} text @returns {Promise<"ran" | "message" | "kept">} */
async function outcomeOf(place, text) {
  const emoji = reactionIn(text);
  if (emoji) {
    await reactToLast(place, emoji);
    return "ran";
  }

  // A pasted command comes before the list of apps, which may have one of this name.
  const hasList = (apps.peek() && knownIn(place, text)) || await loadApps();
  const known = knownIn(place, text);
  if (!known && !hasList) throw new ApiError();
  if (!known) return await isMeantAsMessage(text) ? "message" : "kept";
  return await carryOut(known, place, text) === false ? "kept" : "ran";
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
    const outcome = await outcomeOf(place, text);
    if (outcome === "ran") dropText(place, text);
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

/** @param {Place} place @returns {Child} */
function lineOf(place) {
  const { text } = draft(place);
  if (reactionIn(text)) return t("This adds a reaction to the last message.");
  const known = knownIn(place, text);
  if (!known) return null;

  const run = runs.get(keyOf(place));
  const app = known.app.title || known.app.name;
  if (run && !run.failure && known.app !== PAGE) return t("Waiting for {app}…", { app });
  if (run && !run.failure && connection.value.state !== "live") return t("Waiting for the connection");
  return known.action?.line?.(place, wordsOf(text)) ||
    [h("b", null, known.command), ` ${known.usage_hint ?? ""} · ${known.app === PAGE ? known.description : app}`];
}

/** Says what Enter will do with a command, or names the app that gets it. @param {{ place: Place }} props */
export const CommandLine = ({ place }) =>
  h("div", { class: "command-line meta", role: "status", "data-testid": "command" }, lineOf(place));
