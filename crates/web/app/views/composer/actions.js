// The actions of the web app. Ctrl+K, the keys, the list of keys and the composer's commands all read this one list.
// An action's code loads when it runs. The shell adds the actions that need a higher layer.

import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { mayBookmark, newBookmark } from "../channels/bookmark-entrance.js";
import { whyClosed } from "../channels/rights.js";
import { newPoll } from "./poll.js";
import { lazy } from "../../lib/lazy.js";
import { hasOnCall, isShared } from "../../store/session.js";
import { checkDevices, mayCheckDevices } from "../call/entrance.js";
import { starLast } from "./last.js";
/** @import { Child } from "../../lib/dom.js" */
/** @import { IconName } from "../../lib/icons.js" */
/** @import { Place } from "../../store/drafts.js" */

/**
 * @typedef {object} Action
 * @property {string} id
 * @property {string} label
 * @property {IconName} icon
 * @property {string} [words] Further words by which Ctrl+K finds it, with blanks between them.
 * @property {string} [keys] Such as "Mod+Shift+A". Mod is Cmd on a Mac, and Ctrl elsewhere.
 * @property {string} [command] Such as "/status".
 * @property {string} [usage] A command without it takes no text.
 * @property {boolean} [needsPlace] Outside of a conversation, the place's channel is "".
 * @property {boolean} [isUnlisted] Ctrl+K leaves it out.
 * @property {(place: Place) => unknown} [when]
 * @property {(place: Place, words: string) => unknown} run A command's draft stays if it throws, or gives `false`.
 * @property {(place: Place, words: string) => Child} [line] Stands in the composer while the command is typed.
 */

const reminding = lazy(() => import("./remind-command.js"));

/** @type {Action[]} */
export const ACTIONS = [
  {
    id: "check-devices",
    label: t("Check devices"),
    icon: "microphone",
    words: [t("Microphone"), t("Camera"), t("Speaker|device")].join(" "),
    needsPlace: true,
    when: ({ channel }) => mayCheckDevices(channel),
    run: ({ channel }) => checkDevices(channel),
  },
  {
    id: "poll",
    label: t("New poll"),
    icon: "poll",
    command: "/poll",
    usage: t("[question]"),
    needsPlace: true,
    when: ({ channel }) => !whyClosed(channel),
    run: newPoll,
  },
  {
    id: "bookmark",
    label: t("Add a bookmark"),
    icon: "link",
    needsPlace: true,
    when: ({ channel }) => mayBookmark(channel),
    run: ({ channel }) => newBookmark(channel),
  },
  {
    id: "remind",
    label: t("Set a reminder"),
    icon: "clock",
    command: "/remind",
    usage: t("[who] [what] [when]"),
    when: () => isShared(),
    run: async (place, words) => (await import("./remind-command.js")).runRemind(place, words),
    line(place, words) {
      const code = words && reminding();
      return code && h(code.RemindLine, { place, words });
    },
  },
  {
    id: "page",
    label: t("Ring the person on call"),
    icon: "siren",
    command: "/page",
    usage: t("[@team] [what is wrong]"),
    isUnlisted: true,
    when: () => hasOnCall(),
    run: async ({ channel }, words) =>
      (await import("../alerts/page.js")).runPaging(["/page", words].join(" "), channel),
  },
  {
    id: "pin",
    label: t("Pin the last message"),
    icon: "pin",
    command: "/pin",
    isUnlisted: true,
    run: starLast,
  },
];

/** @param {Action[]} actions */
export function addActions(actions) {
  ACTIONS.push(...actions);
}

/** @param {Action} action @param {Place} place */
export const isOffered = ({ needsPlace, when }, place) =>
  Boolean((place.channel || !needsPlace) && (!when || when(place)));

/** @param {Place} place */
export const actionsIn = (place) => ACTIONS.filter((action) => isOffered(action, place));
