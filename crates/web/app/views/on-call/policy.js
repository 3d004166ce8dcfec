// Changes an escalation policy. Its times begin at 0, rise strictly, and end within a day.

/** @import { EscalationPolicy } from "../../api/types.js" */

const STEPS_MAX = 10;
const ROUND_S_MAX = 86_400;
const GAP_S = 300;
const DELAYS_S = [1, 2, 3, 5, 10, 15, 20, 25, 30, 45, 60, 90, 120, 240, 480, 720, 1_440].map((minutes) => minutes * 60);

/** The times of the steps, and then the end of the round. @param {EscalationPolicy} policy */
export const timesOf = ({ steps, round_s }) => [...steps.map(({ after_s }) => after_s), round_s];

/**
 * The later times stay if they can. Otherwise they keep their distances.
 * @param {EscalationPolicy} policy @param {number} index in `timesOf` @param {number} seconds
 */
export function withDelay(policy, index, seconds) {
  const old = timesOf(policy);
  const push = seconds >= old[index + 1] ? seconds - old[index] : 0;
  const times = old.map((time, at) => at < index ? time : at === index ? seconds : time + push);
  const steps = policy.steps.map((step, at) => ({ ...step, after_s: times[at] }));
  return { ...policy, steps, round_s: times[steps.length] };
}

/** @param {EscalationPolicy} policy @param {number} index in `timesOf`, from 1 */
export function delaysFor(policy, index) {
  const times = timesOf(policy);
  const fits = (/** @type {number} */ seconds) =>
    seconds > times[index - 1] && withDelay(policy, index, seconds).round_s <= ROUND_S_MAX;
  return [...new Set([...DELAYS_S, times[index]])].filter(fits).sort((a, b) => a - b);
}

/** @param {EscalationPolicy} policy */
export const canAddStep = (policy) => policy.steps.length < STEPS_MAX && withStep(policy).round_s <= ROUND_S_MAX;

/** @param {EscalationPolicy} policy @returns {EscalationPolicy} */
export function withStep(policy) {
  const after_s = policy.steps[policy.steps.length - 1].after_s + GAP_S;
  return {
    ...policy,
    steps: [...policy.steps, { after_s, target: "everybody" }],
    round_s: Math.max(policy.round_s, after_s + GAP_S),
  };
}

/** @param {EscalationPolicy} policy @param {number} index */
export const withoutStep = (policy, index) => ({
  ...policy,
  steps: policy.steps.toSpliced(index, 1).map((step, at) => at ? step : { ...step, after_s: 0 }),
});

/** @param {EscalationPolicy} policy @param {number} count Infinity repeats it until somebody answers */
export const withRepeats = (policy, count) =>
  count === Infinity ? { ...policy, until_answered: true } : { ...policy, repeats: count, until_answered: false };
