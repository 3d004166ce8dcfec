// Reads the command `/page @team what is wrong`.

import { t } from "../../lib/language.js";
import { allTeams, findTeam, teamsIn } from "../../store/on-call.js";

export const TITLE_MAX = 250;

/**
 * Without a name, it means the channel's only team, or else the only team of all. An unknown name never rings another team.
 * @param {string} typed with the command @param {string} channel
 */
export function readPaging(typed, channel) {
  // The editor adds these invisible signs to the markup.
  const plain = typed.replace(/\u034f|\u200b/g, "");
  const [, name, words = ""] = plain.match(/^\S+\s*(?:[@＠](\S*))?(.*)/s) ?? [];
  const team = name === undefined
    ? [teamsIn(channel), allTeams()].find((teams) => teams.length === 1)?.[0]
    : findTeam(name.toLowerCase().replace(/[:,]$/, ""));

  const whole = words.trim();
  const title = [...whole.split("\n")[0]].slice(0, TITLE_MAX).join("");
  return { team, title, text: whole.slice(title.length).trim() };
}

export const pagingUsage = () =>
  allTeams().length
    ? t("Name an on-call team and the problem, such as: {command} the site is down", {
      command: ["/page", `@${allTeams()[0].handle}`].join(" "),
    })
    : t("You can see no on-call team. Ask an admin to add you to its channel.");
