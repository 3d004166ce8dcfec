// The team's choice of a service for calls, and the test of the port.

import { reasonOf, request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { showClock } from "../../lib/time.js";
import { judge, probeAll } from "../call/port-test.js";
import { ErrorNote } from "../ui/form.js";
import { Setting, SettingGroup } from "../ui/setting.js";
import { askForText } from "./parts.js";
/** @import { CallServer } from "../../api/types.js" */
/** @import { Finding } from "../call/port-test.js" */
/** @import { Question } from "../ui/saving.js" */

/** @typedef {{ name: string, verdict: string, findings: Finding[] }} Result */

/** The server replaces this word, so it is the same in every language. */
const ROOM = "{room}";
const CHOICES = [
  { value: "built_in", label: t("On this server"), hint: t("Up to 25 people. It needs one open port.") },
  {
    value: "link",
    label: t("At another service"),
    hint: t("The Call button posts a link to a new room, for example at Jitsi."),
  },
  { value: "off", label: t("Off") },
];
/** @type {Record<string, Question | undefined>} */
const QUESTIONS = {
  built_in: {
    title: t("Hold calls on this server?"),
    text: t("The machines open their port for calls when somebody calls."),
    action: t("Turn on"),
  },
  off: {
    title: t("Turn off calls?"),
    text: t("Calls on this server end now, and nobody can start one."),
    action: t("Turn off"),
    danger: true,
  },
};
const OTHER_SERVICE = {
  title: t("Hold calls at another service?"),
  text: t("Calls on this server end now. The other service decides who may enter its rooms."),
  action: t("Use this service"),
  testid: "call-service",
};
const PATTERN = {
  label: t("Address of a room"),
  name: "pattern",
  hint: t("{room} becomes a random name.", { room: ROOM }),
};
// deno-lint-ignore texts/untranslated
const INPUT = { placeholder: "https://meet.example.com/{room}", autocapitalize: "none", required: true };

/** @param {CallServer} server @returns {Promise<Result>} */
async function test({ name, fault }) {
  if (!fault) return { name, ...judge(await probeAll(name)) };
  const text = t("The server says: {fault}. The setting calls.listen chooses another port.", { fault });
  return {
    name,
    verdict: t("Calls do not work"),
    findings: [{ title: t("The port for calls"), result: t("Not open"), isGood: false, text }],
  };
}

/** @param {Finding} finding */
const row = ({ title, result, isGood, text }) =>
  h(
    "li",
    { class: isGood ? null : "bad" },
    icon(isGood ? "ok" : "warning"),
    h("div", { class: "grow" }, h("b", null, title), text && h("p", { class: "meta" }, text)),
    h("span", { class: "end" }, result),
  );

function PortTest() {
  const [state, setState] = useState(
    /** @type {{ results?: Result[], at?: number, error?: string, isBusy?: boolean }} */ ({}),
  );
  const { results, at, error, isBusy } = state;
  const run = async () => {
    if (isBusy) return;
    setState({ isBusy: true });
    try {
      const { servers } = await request("POST", "/v1/calls/servers");
      setState({ results: await Promise.all(servers.map(test)), at: Date.now() });
    } catch (thrown) {
      setState({ error: reasonOf(thrown) });
    }
  };
  const note = at
    ? t("Tested from this browser at {time}. Another network can give another result.", { time: showClock(at) })
    : t("This browser tries the port for calls of each machine.");
  return h(
    "section",
    { class: "box port-test", "data-testid": "port-test" },
    h(
      "div",
      { class: "row" },
      h("p", { class: "meta grow" }, note),
      h(
        "button",
        { type: "button", class: "button", onClick: run },
        icon("retry"),
        isBusy ? t("Testing…") : at ? t("Test again") : t("Test calls"),
      ),
    ),
    error && h(ErrorNote, null, error),
    h(
      "div",
      { role: "status" },
      results?.map(({ name, verdict, findings }) => [
        h("p", { class: "verdict" }, h("b", null, results.length > 1 ? `${name}: ${verdict}` : verdict)),
        h("ul", { class: "checks" }, findings.map(row)),
      ]),
    ),
  );
}

/** @param {{ saved: string, save: (service: string) => Promise<unknown> }} props */
export function Calls({ saved, save }) {
  const isLink = saved.includes(":");
  const saveLink = (/** @type {string} */ pattern) => {
    if (!/^\s*https:\/\/.*\{room\}/.test(pattern)) {
      throw new Error(t("The address must begin with https://, and have {room} in it.", { room: ROOM }));
    }
    return save(pattern);
  };

  return h(
    SettingGroup,
    { title: t("Calls"), testid: "team-calls" },
    h(Setting, {
      name: "calls",
      kind: "radio",
      label: t("Service for calls"),
      choices: CHOICES,
      value: isLink ? "link" : saved,
      ask: (choice) => QUESTIONS[choice],
      save: (choice) =>
        choice === "link" ? askForText(OTHER_SERVICE, { ...PATTERN, ...INPUT }, saveLink) : save(choice),
    }),
    isLink && h(Setting, { ...PATTERN, kind: "text", input: INPUT, value: saved, save: saveLink }),
    saved === "built_in" && h(PortTest),
  );
}
