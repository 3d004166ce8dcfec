// Sends test alerts. A test to other people asks first.

import { request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { allTeams } from "../../store/on-call.js";
import { nameOf } from "../../store/people.js";
import { go } from "../../store/router.js";
import { isAdmin } from "../../store/session.js";
import { now } from "../alerts/words.js";
import { confirmed, openDialog } from "../ui/dialog.js";
import { Form } from "../ui/form.js";
import { selectField } from "./parts.js";
/** @import { AlertTestAnswer, OnCallTeam } from "../../api/types.js" */

export const TEST_API = "/v1/on-call/test";
/** The time for which a test rings. */
export const TEST_S = 300;
const WARNING = t("It rings their devices now, also in quiet hours. It does not escalate.");

/** Two machines' clocks can differ, so the least is 0. @param {AlertTestAnswer} test */
export const secondsToAnswer = ({ rang_at, answered_at }) =>
  answered_at ? Math.max(0, Math.round((Date.parse(answered_at) - Date.parse(rang_at)) / 1_000)) : null;

/** @param {AlertTestAnswer} test */
export const isTestRinging = ({ rang_at, answered_at }) => !answered_at && now() < Date.parse(rang_at) + TEST_S * 1_000;

export const testableTeams = () => allTeams().filter(({ may_edit }) => may_edit);

/** @param {string} user */
export async function ringAgain(user) {
  if (await confirmed({ title: nameOf(user), text: WARNING, action: t("Ring again") })) {
    await request("POST", TEST_API, { user });
  }
}

/** @param {OnCallTeam} [suggested] */
export const openTest = (suggested) =>
  openDialog({ title: t("Send a test alert"), class: "narrow" }, (close) => {
    const options = testableTeams().map(({ team, title }) => [team, title]);
    if (isAdmin()) options.unshift(["", t("Everybody in an on-call team")]);

    const send = async (/** @type {Record<string, string>} */ { team }) => {
      await request("POST", TEST_API, team ? { team } : { everybody: true });
      if (suggested) go("/alerts/test");
      else close();
    };
    return h(
      Form,
      { testid: "test-alert", action: t("Send a test"), cancel: close, send },
      selectField({ label: t("To|recipients"), name: "team", chosen: suggested?.team, autofocus: true }, options),
      h("p", { class: "muted" }, WARNING),
    );
  });
