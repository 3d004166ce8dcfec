// The section of a team's escalation policy, with one sentence for each step.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { plural, rich, t } from "../../lib/language.js";
import { allTeams, peopleOf, teamTitle } from "../../store/on-call.js";
import { nameOf } from "../../store/people.js";
import { lasted } from "../alerts/words.js";
import { chosenMark, openMenu } from "../ui/menu.js";
import { choice, choiceButton, openSearch, personSearch, personValue } from "./choose.js";
import { addButton, said, teamSection } from "./parts.js";
import { canAddStep, delaysFor, timesOf, withDelay, withoutStep, withRepeats, withStep } from "./policy.js";
import { saveTeam } from "./saving.js";
/** @import { EscalationPolicy, EscalationStep, OnCallTeam } from "../../api/types.js" */

const REPEATS = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, Infinity];
/** With 0, only a new firing ends an acknowledgement. */
const ACKNOWLEDGED_S = [1_800, 3_600, 7_200, 14_400, 28_800, 86_400, 0];

/** @param {OnCallTeam} team @param {(latest: EscalationPolicy) => EscalationPolicy} change */
const save = (team, change) => saveTeam(team, ({ policy }) => ({ policy: change(policy) }));

/** @param {OnCallTeam} team @param {number} index */
const delayChoice = (team, index) =>
  choice({
    label: t("Time since the first step"),
    value: timesOf(team.policy)[index],
    values: delaysFor(team.policy, index),
    show: lasted,
  }, team.may_edit && ((seconds) => save(team, (policy) => withDelay(policy, index, seconds))));

/** @param {OnCallTeam} team @param {EscalationStep} step @param {number} index */
function targetChoice(team, { target, user, team: other }, index) {
  const label = t("Step {number}", { number: index + 1 });
  /** @type {Record<string, string>} */
  const names = {
    on_call: t("whoever is on call"),
    next: t("the next person of the rotation"),
    everybody: t("everybody in {group}", { group: `@${team.handle}` }),
  };
  const ofTeam = (/** @type {string} */ key) => t("whoever is on call in {team}", { team: teamTitle(key) });
  /** @param {string} target @param {{ user?: string, team?: string }} [whom] */
  const set = (target, whom) =>
    save(
      team,
      (policy) => ({
        ...policy,
        steps: policy.steps.map((step, at) => at === index ? { after_s: step.after_s, target, ...whom } : step),
      }),
    );

  const open = (/** @type {HTMLElement} */ anchor) =>
    openMenu(anchor, {
      label,
      items: [
        ...Object.entries(names).map(([one, label]) => ({
          label,
          hint: one === target && chosenMark(),
          run: () => set(one),
        })),
        ...allTeams().map(({ team }) => team).filter((key) => key !== team.team).map((key) => ({
          label: ofTeam(key),
          hint: key === other && chosenMark(),
          run: () => set("team", { team: key }),
        })),
        { label: t("one person…"), run: () => openSearch(anchor, personSearch(team), (user) => set("user", { user })) },
        "-",
        team.policy.steps.length > 1 &&
        { label: t("Remove this step"), danger: true, run: () => save(team, (policy) => withoutStep(policy, index)) },
      ],
    });
  return choiceButton(
    label,
    user ? personValue(user) : h("span", { class: "cut" }, other ? ofTeam(other) : names[target]),
    team.may_edit && open,
  );
}

/** @param {OnCallTeam} team @param {EscalationStep} step @param {number} index */
function stepLine(team, step, index) {
  const people = peopleOf(team, step);
  const whom = targetChoice(team, step, index);
  return h(
    "li",
    { class: "on-call-sentence", "data-testid": "step" },
    h("span", { class: "on-call-number", "aria-hidden": true }, index + 1),
    index
      ? rich("After {time} ring {whom}", { time: delayChoice(team, index), whom })
      : rich("At once, ring {whom}", { whom }),
    !["user", "everybody"].includes(step.target) && people.length > 0 &&
      h("span", { class: "meta" }, t("{name}, right now", { name: nameOf(people[0]) })),
    step.target === "everybody" &&
      h("span", { class: "meta" }, plural(people.length, "{count} person", "{count} people")),
    people.every((user) => team.unreachable.includes(user)) && said("mute", t("Cannot be paged"), "warn"),
  );
}

/** @param {OnCallTeam} team */
function timeOutLine(team) {
  const value = team.acknowledged_s ?? 0;
  const set = (/** @type {number} */ acknowledged_s) => saveTeam(team, () => ({ acknowledged_s }));
  const when = choice({
    label: t("How long an acknowledgement lasts"),
    value,
    values: [...new Set([...ACKNOWLEDGED_S, value])],
    show: (seconds) =>
      seconds ? t("after {time}, or if it gets worse", { time: lasted(seconds) }) : t("only if it gets worse"),
  }, team.may_edit && set);
  return h(
    "li",
    { class: "on-call-sentence", "data-testid": "time-out" },
    h("span", { class: "on-call-number" }, icon("clock")),
    rich("An acknowledged alert rings again {when}", { when }),
  );
}

/** @param {{ team: OnCallTeam }} props */
export function Escalation({ team }) {
  const { policy, may_edit } = team;
  const time = delayChoice(team, policy.steps.length);
  const often = choice({
    label: t("How often"),
    value: policy.until_answered ? Infinity : policy.repeats,
    values: REPEATS,
    show: (count) => count === Infinity ? t("until somebody answers") : plural(count, "once", "{count} times|repeats"),
  }, may_edit && ((count) => save(team, (latest) => withRepeats(latest, count))));
  const action = may_edit && canAddStep(policy) && addButton(t("Add a step"), () => save(team, withStep));
  return teamSection(
    { title: t("Escalation"), text: t("Stops when acknowledged"), action },
    h(
      "ol",
      { class: "on-call-policy" },
      policy.steps.map((step, index) => stepLine(team, step, index)),
      h(
        "li",
        { class: "on-call-sentence" },
        h("span", { class: "on-call-number" }, icon("retry")),
        rich("After {time} repeat these steps {often}", { time, often }),
      ),
      timeOutLine(team),
    ),
  );
}
