// The result of the last test alert. The people who need attention come first.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { enumerated, listed, plural, t } from "../../lib/language.js";
import { showDay } from "../../lib/time.js";
import { allTeams } from "../../store/on-call.js";
import { nameOf } from "../../store/people.js";
import { isAdmin, me } from "../../store/session.js";
import { lasted, wayName } from "../alerts/words.js";
import { showWhen } from "../times/when.js";
import { Empty } from "../ui/screen.js";
import { attempt } from "../ui/toast.js";
import { useWatch } from "../ui/watch.js";
import { personValue } from "./choose.js";
import { remindOfDevice } from "./notices.js";
import { button, said, useResponse, verdict } from "./parts.js";
import { isOver } from "./shifts.js";
import { isTestRinging, openTest, ringAgain, secondsToAnswer, TEST_API, TEST_S, testableTeams } from "./testing.js";
/** @import { AlertTestAnswer, OnCallTeam } from "../../api/types.js" */

const COLUMNS = [t("Person"), t("Team"), t("Time to acknowledge"), t("How"), t("Next on call")];

/** "3 min 40 s". @param {number} seconds */
function showExactly(seconds) {
  const rest = seconds % 60;
  return seconds > 60 && seconds < TEST_S && rest ? `${lasted(seconds - rest)} ${lasted(rest)}` : lasted(seconds);
}

/** @param {AlertTestAnswer} test */
const needsAttention = (test) => !test.has_device || (!test.answered_at && !isTestRinging(test));

/** @param {AlertTestAnswer} a @param {AlertTestAnswer} b */
const worstFirst = (a, b) =>
  Number(a.has_device) - Number(b.has_device) || Number(!b.answered_at) - Number(!a.answered_at) ||
  (secondsToAnswer(b) ?? 0) - (secondsToAnswer(a) ?? 0);

/** @param {string} user */
const teamsOf = (user) =>
  allTeams().filter(({ members, shifts, policy }) =>
    members.includes(user) || [...shifts, ...policy.steps].some((one) => one.user === user)
  );

/** @param {string} user @param {OnCallTeam[]} teams */
function nextDuty(user, teams) {
  const shifts = teams.flatMap(({ shifts }) => shifts).filter((shift) =>
    shift.user === user && !isOver(shift, Date.now())
  );
  const start = Math.min(...shifts.map(({ from }) => Date.parse(from)));
  if (shifts.length) return start <= Date.now() ? t("Now") : showDay(start);

  const number = teams.map(({ policy }) => policy.steps.findIndex((step) => step.user === user) + 1).find(Boolean);
  return number ? t("Step {number}", { number }) : t("No shift");
}

/** @param {AlertTestAnswer} test */
function outcome(test) {
  const seconds = secondsToAnswer(test);
  const lack = !test.has_device && said("mute", t("No device"), "warn");
  if (seconds !== null) {
    const share = `${Math.min(100, 2 + 100 * seconds / TEST_S)}%`;
    return h(
      "span",
      { class: "on-call-speed" },
      h("span", null, showExactly(seconds)),
      lack || h("i", { style: { "--share": share } }),
    );
  }
  if (lack) return lack;
  return isTestRinging(test)
    ? said("ring", t("Ringing…"))
    : said("clock", t("No answer in {time}", { time: lasted(TEST_S) }), "warn");
}

/** @param {AlertTestAnswer} test @param {() => unknown} reload */
function remedy({ user, has_device }, reload) {
  const props = (/** @type {string} */ text) => ({ class: "button s", "aria-label": `${text}: ${nameOf(user)}` });
  if (has_device) {
    return (isAdmin() || user === me()) &&
      button(t("Ring again"), () => attempt(ringAgain(user)).then(reload), props(t("Ring again")));
  }
  if (user === me()) return h("a", { class: "button s", href: "/settings/rings" }, t("Add a device"));
  return button(t("Remind"), () => attempt(remindOfDevice(user)), props(t("Remind")));
}

/** @param {AlertTestAnswer} test @param {() => unknown} reload */
function row(test, reload) {
  const { user, way, ways } = test;
  const teams = teamsOf(user);
  const sent = ways.length ? t("Sent by {ways}", { ways: listed(ways.map(wayName)) }) : "–";
  return h(
    "tr",
    { key: user, "data-testid": "test-row", "data-user": user, "data-tone": needsAttention(test) ? "warn" : null },
    h("th", { scope: "row" }, h("span", { class: "row" }, personValue(user))),
    h(
      "td",
      null,
      enumerated(teams.map(({ title }) => title)),
    ),
    h("td", null, outcome(test)),
    h("td", null, way ? wayName(way) : sent),
    h("td", null, nextDuty(user, teams)),
    h("td", null, needsAttention(test) && remedy(test, reload)),
  );
}

/** @param {AlertTestAnswer[]} people */
function figures(people) {
  const times = people.flatMap((test) => secondsToAnswer(test) ?? []).sort((a, b) => a - b);
  const middle = (times.length - 1) / 2;
  const median = Math.round((times[Math.floor(middle)] + times[Math.ceil(middle)]) / 2);
  /** @param {string} label @param {string | number} value */
  const figure = (label, value, warns = false) =>
    h("div", null, h("dt", { class: "meta" }, label), h("dd", { "data-tone": warns && value ? "warn" : null }, value));
  return h(
    "dl",
    { class: "box on-call-figures" },
    figure(t("Acknowledged"), times.length),
    figure(t("Median time"), times.length ? showExactly(median) : "–"),
    figure(t("No answer"), people.filter((test) => test.has_device && needsAttention(test)).length, true),
    figure(t("No device"), people.filter((test) => !test.has_device).length, true),
  );
}

export function TestResult() {
  const { response, reload, note } = useResponse(TEST_API);
  useWatch(({ type }) => type === "rings_changed", reload, { polls: true });
  if (!response) return note;

  const { at, by, people } = response;
  const send = (isAdmin() || testableTeams().length > 0) &&
    button([icon("ring"), at ? t("Send a new test…") : t("Send a test alert")], () => openTest().closed.then(reload));
  if (!at) {
    return h(Empty, {
      icon: "ring",
      title: t("No test alert yet"),
      text: t("A test shows who can be paged, before a real alert needs them."),
    }, send);
  }

  const answered = people.filter(({ answered_at }) => answered_at).length;
  const title = plural(
    people.length,
    "{answered} of {count} person answered the test alert",
    "{answered} of {count} people answered the test alert",
    { answered },
  );
  const text = `${by ? t("{name} sent it", { name: nameOf(by) }) : t("Monthly test")} · ${showWhen(at)}`;
  const columns = [...COLUMNS, h("span", { class: "unseen" }, t("Actions"))];
  return [
    verdict({ isGood: answered === people.length && !people.some(needsAttention), title, text }, send),
    figures(people),
    h(
      "table",
      { class: "on-call-result", "aria-label": t("Test alert") },
      h("thead", null, h("tr", null, columns.map((label) => h("th", { scope: "col" }, label)))),
      h("tbody", null, people.toSorted(worstFirst).map((test) => row(test, reload))),
    ),
  ];
}
