// A person pages an on-call team or one of its members: with the command, or in a dialog. Both name whom they will ring.

import { request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { rich, t } from "../../lib/language.js";
import { reloadAlerts } from "../../store/alerts.js";
import { labelOf } from "../../store/channels.js";
import { allTeams, findTeam, loadOnCall, peopleOf } from "../../store/on-call.js";
import { nameOf } from "../../store/people.js";
import { openDialog } from "../ui/dialog.js";
import { Field, Form } from "../ui/form.js";
import { toast } from "../ui/toast.js";
import { pagingUsage, readPaging, TITLE_MAX } from "./command.js";
import { b } from "./parts.js";
import { now, someNames } from "./words.js";
/** @import { OnCallTeam } from "../../api/types.js" */

/**
 * A step whose people cannot be reached is skipped, so the next one rings at once, too.
 * @param {OnCallTeam} team
 * @param {string} person who is rung before the first step, or ""
 */
function whom(team, person) {
  const steps = [...person ? [[person]] : [], ...team.policy.steps.map((step) => peopleOf(team, step, now()))];
  const last = steps.findIndex((people) => people.some((user) => !team.unreachable.includes(user)));
  const people = [...new Set(steps.slice(0, last < 0 ? undefined : last + 1).flat())];
  const values = { b, names: someNames(people, nameOf), team: team.title };

  if (!people.length) return t("Nobody can be paged");
  if (last < 0) return rich("This rings <b>{names}</b> in {team}, but may reach no device", values);
  return last === 0 && !person && team.policy.steps[0].target === "on_call"
    ? rich("This rings <b>{names}</b>, who is on call in {team}", values)
    : rich("This rings <b>{names}</b> in {team}", values);
}

/** @param {OnCallTeam | undefined} team */
const audience = (team, person = "") =>
  h(
    "p",
    { class: "alert-said", role: "status", "data-testid": "page-line" },
    icon("ring"),
    h("span", null, team ? whom(team, person) : pagingUsage()),
  );

/** @param {{ channel: string, text: string }} props */
export const PageLine = ({ channel, text }) => audience(readPaging(text, channel).team);

/** @param {string} team @param {string} title @param {string} text */
async function page(team, title, text, person = "") {
  const body = { team, title, text: text || undefined, person: person || undefined };
  const { channel } = await request("POST", "/v1/alerts", body);
  toast(t("The alert is in {channel}.", { channel: labelOf(channel) }));
  reloadAlerts();
}

/** It throws an error with a sentence for the user. @param {string} typed @param {string} channel */
export async function runPaging(typed, channel) {
  if (!readPaging(typed, channel).team) await loadOnCall();
  const { team, title, text } = readPaging(typed, channel);
  if (!team || !title) throw new Error(pagingUsage());
  await page(team.team, title, text);
}

/** @param {string} label @param {string} name @param {string} value @param {(value: string) => void} choose @param {string[][]} options */
function choice(label, name, value, choose, options) {
  const onChange = (/** @type {any} */ event) => choose(event.target.value);
  return h(
    "label",
    { class: "field" },
    h("span", { class: "label" }, label),
    h(
      "select",
      { class: "input", name, value, onChange },
      options.map(([value, text]) => h("option", { value }, text)),
    ),
  );
}

/** @param {string} [first] the key of the team that is chosen at first */
export const openPaging = (first) =>
  openDialog({ title: t("Page somebody"), testid: "page-somebody" }, (close) => {
    const [key, setKey] = useState(first || allTeams()[0]?.team);
    const [chosen, setPerson] = useState("");
    const members = findTeam(key)?.members ?? [];
    const person = members.includes(chosen) ? chosen : "";

    const people = [["", t("Whoever the team rings first")], ...members.map((user) => [user, nameOf(user)])];
    return h(
      Form,
      { action: t("Ring now"), cancel: close, send: ({ title, text }) => page(key, title, text, person).then(close) },
      choice(t("Team"), "team", key, setKey, allTeams().map(({ team, title }) => [team, title])),
      choice(t("Person"), "person", person, setPerson, people),
      h(Field, { label: t("What is wrong?"), name: "title", required: true, maxlength: TITLE_MAX }),
      h(Field, { label: t("Details (optional)"), name: "text", maxlength: 1_000 }),
      audience(findTeam(key), person),
    );
  });
