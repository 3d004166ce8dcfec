// Adds and changes a source of alerts, and tells what to enter in the sender.

import { request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { isAdmin } from "../../store/session.js";
import { lasted } from "../alerts/words.js";
import { openDialog } from "../ui/dialog.js";
import { Field, Form, Secret } from "../ui/form.js";
import { button, selectField } from "./parts.js";
/** @import { AlertSource } from "../../api/types.js" */

/** @typedef {`/v1/on-call/teams/${string}/sources`} SourcesPath */

/** @type {Record<string, string>} */
export const SOURCE_KINDS = {
  alertmanager: t("Alertmanager"),
  grafana: t("Grafana"),
  pagerduty: t("PagerDuty format"),
  opsgenie: t("Opsgenie format"),
  problems: t("Lockstep’s own problems"),
};

/** @type {Record<string, string>} */
const INSTRUCTIONS = {
  alertmanager: t("In Alertmanager, add a receiver with webhook_configs. Enter this address as its url."),
  grafana: t("In Grafana, add a contact point of the type Webhook, with this address."),
  pagerduty: t("In the sender’s settings for PagerDuty, replace the address and the routing key."),
  opsgenie: t(
    "In the sender’s settings for Opsgenie, replace the address and the API key. Grafana needs v2/alerts after the address.",
  ),
  heartbeat: t("Let your job request this address after each run. The heartbeat starts with the first request."),
};

const PERIODS_S = [60, 300, 900, 3_600, 21_600, 43_200, 86_400, 604_800, 2_678_400];

/** A job that ends a little late must wake nobody. @param {number} seconds */
const withGrace = (seconds) => seconds + Math.max(60, seconds / 10);

/** @param {number} seconds with the grace */
export const showPeriod = (seconds) => t("Interval: {time}", { time: lasted(withoutGrace(seconds)) });

/** A period from the API has no known grace. @param {number} seconds */
const withoutGrace = (seconds) => PERIODS_S.find((period) => withGrace(period) === seconds) ?? seconds;

/** @param {number} chosen */
function periodField(chosen) {
  const periods = [...new Set([...PERIODS_S.map(withGrace), chosen])].sort((a, b) => a - b);
  return [
    selectField(
      { label: t("Interval"), name: "every_s", chosen: String(chosen) },
      periods.map((seconds) => [String(seconds), lasted(withoutGrace(seconds))]),
    ),
    h("p", { class: "meta" }, t("A request may be late by a tenth of the interval, and at least by a minute.")),
  ];
}

/** A script is a source in PagerDuty's format. */
const SCRIPT = { kind: "pagerduty", name: t("Script") };

/** @param {string} url @param {string | null | undefined} key */
function scriptLine(url, key) {
  // deno-lint-ignore texts/untranslated
  const payload = { summary: "The disk is full" };
  const event = { routing_key: key, event_action: "trigger", dedup_key: "disk", payload };
  // deno-lint-ignore texts/untranslated
  const secret = `curl ${url} -H 'Content-Type: application/json' -d '${JSON.stringify(event)}'`;
  const label = t("This command opens an alert. With resolve in the place of trigger, it ends the alert.");
  return h(Secret, { label, secret });
}

/** @param {AlertSource} source */
export const showInstructions = ({ name, kind, url, key }, isScript = false) =>
  url && openDialog({ title: name, testid: "source-address" }, (close) => [
    isScript ? scriptLine(url, key) : h(Secret, { label: INSTRUCTIONS[kind], secret: url }),
    key && h(Secret, { label: t("Key|secret"), secret: key, isSecond: true }),
    h(
      "p",
      { class: "meta" },
      t("Keep it secret. Anybody who has it can ring your team."),
      " ",
      t("You cannot see it again."),
    ),
    h("div", { class: "buttons" }, button(t("Done"), close, { class: "button primary" })),
  ]);

/**
 * Without a source, it adds one.
 * @param {{ path: SourcesPath, title: string, isHeartbeat: boolean, source?: AlertSource }} options @param {() => unknown} reload
 */
export const openSourceForm = ({ path, title, isHeartbeat, source }, reload) =>
  openDialog({ title, class: "narrow" }, (close) => {
    const asksKind = !source && !isHeartbeat;
    const kinds = Object.entries({ ...SOURCE_KINDS, script: SCRIPT.name }).filter(([kind]) =>
      kind !== "problems" || isAdmin()
    );
    const send = async (/** @type {Record<string, string>} */ { name, kind: chosen = "heartbeat", every_s }) => {
      const isScript = chosen === "script";
      const { kind, name: usualName } = isScript ? SCRIPT : { kind: chosen, name: SOURCE_KINDS[chosen] };
      // Sending an unchanged period would postpone the heartbeat's deadline.
      const period = isHeartbeat && Number(every_s) !== source?.every_s ? Number(every_s) : undefined;
      const body = { name: name.trim() || usualName, every_s: period };
      if (source) await request("PATCH", `${path}/${source.id}`, body);
      const created = source ? null : await request("POST", path, { ...body, kind });

      close();
      reload();
      if (created) showInstructions(created, isScript);
    };
    return h(
      Form,
      { testid: "source", action: source ? t("Save") : t("Create"), cancel: close, send },
      asksKind && selectField({ label: t("Source"), name: "kind", autofocus: true }, kinds),
      h(Field, {
        label: asksKind ? t("Name (optional)") : t("Name"),
        name: "name",
        value: source?.name,
        required: !asksKind,
        pattern: ".*\\S.*",
        maxlength: 80,
      }),
      isHeartbeat && periodField(source?.every_s ?? withGrace(86_400)),
    );
  });
