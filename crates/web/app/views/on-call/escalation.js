// The section of a team's escalation policy, with one sentence for each step.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { plural, rich, t } from "../../lib/language.js";
import { peopleOf } from "../../store/on-call.js";
import { nameOf } from "../../store/people.js";
import { lasted } from "../alerts/words.js";
import { chosenMark, openMenu } from "../ui/menu.js";
import { choice, choiceButton, openSearch, personSearch, personValue } from "./choose.js";
import { addButton, said, teamSection } from "./parts.js";
import { canAddStep, delaysFor, timesOf, withDelay, withoutStep, withStep } from "./policy.js";
import { saveTeam } from "./saving.js";
/** @import { EscalationPolicy, EscalationStep, OnCallTeam } from "../../api/types.js" */

const REPEATS = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9];

/** @param {OnCallTeam} team @param {(latest: EscalationPolicy) => EscalationPolicy} change */
const save = (team, change) => saveTeam(team, ({ policy }) => ({ policy: change(policy) }));

/** @param {OnCallTeam} team @param {number} place */
const delayChoice = (team, place) =>
  choice({
    label: t("Time since the first step"),
    value: timesOf(team.policy)[place],
    values: delaysFor(team.policy, place),
    show: lasted,
  }, team.may_edit && ((seconds) => save(team, (policy) => withDelay(policy, place, seconds))));

/** @param {OnCallTeam} team @param {EscalationStep} step @param {number} place */
function targetChoice(team, { target, user }, place) {
  const label = t("Step {number}", { number: place + 1 });
  /** @type {Record<string, string>} */
  const names = {
    on_call: t("whoever is on call"),
    everybody: t("everybody in {group}", { group: `@${team.handle}` }),
  };
  /** @param {string} target @param {string} [user] */
  const set = (target, user) =>
    save(
      team,
      (policy) => ({
        ...policy,
        steps: policy.steps.map((step, at) => at === place ? { after_s: step.after_s, target, user } : step),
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
        { label: t("one person…"), run: () => openSearch(anchor, personSearch(team), (user) => set("user", user)) },
        "-",
        team.policy.steps.length > 1 &&
        { label: t("Remove this step"), danger: true, run: () => save(team, (policy) => withoutStep(policy, place)) },
      ],
    });
  return choiceButton(
    label,
    user ? personValue(user) : h("span", { class: "cut" }, names[target]),
    team.may_edit && open,
  );
}

/** @param {OnCallTeam} team @param {EscalationStep} step @param {number} place */
function stepLine(team, step, place) {
  const people = peopleOf(team, step);
  const whom = targetChoice(team, step, place);
  return h(
    "li",
    { class: "on-call-sentence", "data-testid": "step" },
    h("span", { class: "on-call-number", "aria-hidden": true }, place + 1),
    place
      ? rich("After {time} ring {whom}", { time: delayChoice(team, place), whom })
      : rich("At once, ring {whom}", { whom }),
    step.target === "on_call" && team.on_call &&
      h("span", { class: "meta" }, t("{name}, right now", { name: nameOf(team.on_call) })),
    step.target === "everybody" &&
      h("span", { class: "meta" }, plural(people.length, "{count} person", "{count} people")),
    people.every((user) => team.unreachable.includes(user)) && said("mute", t("Cannot be rung"), "warn"),
  );
}

/** @param {{ team: OnCallTeam }} props */
export function Escalation({ team }) {
  const { policy, may_edit } = team;
  const time = delayChoice(team, policy.steps.length);
  const often = choice({
    label: t("How often"),
    value: policy.repeats,
    values: REPEATS,
    show: (count) => plural(count, "once", "{count} times|repeats"),
  }, may_edit && ((repeats) => save(team, (latest) => ({ ...latest, repeats }))));
  const action = may_edit && canAddStep(policy) && addButton(t("Add a step"), () => save(team, withStep));
  return teamSection(
    { title: t("Escalation"), text: t("Stops when acknowledged"), action },
    h(
      "ol",
      { class: "on-call-policy" },
      policy.steps.map((step, place) => stepLine(team, step, place)),
      h(
        "li",
        { class: "on-call-sentence" },
        h("span", { class: "on-call-number" }, icon("retry")),
        rich("After {time} repeat these steps {often}", { time, often }),
      ),
    ),
  );
}
