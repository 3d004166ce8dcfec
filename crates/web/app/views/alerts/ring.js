// The ring in the open page: at the foot of the sidebar, and over the whole screen of a phone.

import { isPhone } from "../../lib/device.js";
import { h } from "../../lib/dom.js";
import { useEffect } from "../../lib/hooks.js";
import { icon, logo } from "../../lib/icons.js";
import { plural, t } from "../../lib/language.js";
import { answerAll, answerTest, followAlerts, ownRings } from "../../store/alerts.js";
import { labelOf } from "../../store/channels.js";
import { ringsAloud } from "../../store/on-call.js";
import { channelPath, go } from "../../store/router.js";
import { teamName } from "../../store/session.js";
import { announceInDialog } from "../ui/announce.js";
import { openLayer } from "../ui/layer.js";
import { alertPath, inSight } from "./card.js";
import { act, anchorsOf, b, RingButton, SnoozeButton } from "./parts.js";
import { isSilent, shownRing, toggleSilence } from "./ringing.js";
import { playRing, unlockSound } from "./sound.js";
import { ageOf, escalateWords, factsOf, firingWords, turnWords } from "./words.js";
/** @import { Alert, AlertRing } from "../../api/types.js" */

const REPEAT_MS = 3_000;

/** @param {AlertRing} ring */
const titleOf = ({ alert }) => alert?.title ?? t("This is a test. Nothing is wrong.");

/** @param {AlertRing} ring */
const kindOf = ({ alert }) => alert ? t("Ringing you") : t("Test alert");

/** @param {AlertRing} ring */
const marksOf = ({ id, alert }) => ({
  "data-testid": "alert-ring",
  "data-id": id,
  "data-state": alert?.state ?? "test",
});

/** @param {AlertRing} ring */
const answer = ({ id, alert }) => alert ? act(alert, "acknowledge") : answerTest(id);

/** A phone would otherwise return to a screen without a sign of the alert. @param {AlertRing} ring */
async function answerAndOpen(ring) {
  await answer(ring);
  if (ring.alert) go(alertPath(ring.alert));
}

function silencer() {
  const label = t("Silence this device");
  const props = { type: "button", class: "tool end", title: label, "aria-label": label, "aria-pressed": isSilent() };
  return ringsAloud.value && h("button", { ...props, onClick: toggleSilence }, icon("mute"));
}

function othersWords() {
  const count = ownRings.value.count - 1;
  return count > 0 && plural(count, "{count} more alert waits", "{count} more alerts wait");
}

const others = () => othersWords() && h("a", { class: "link", href: "/alerts" }, othersWords());

/** @param {"s" | "l"} size */
function allButton(size) {
  const { all, count } = ownRings.value;
  const run = () => answerAll(`/v1/rings/${all}`);
  return all && h(RingButton, { ring: "all", class: `button ${size}`, run }, t("Acknowledge all {count}", { count }));
}

/** It gives way to the alert's own card. */
export function RingDock() {
  const ring = shownRing.value;
  if (!ring || ownRings.value.rings.every(({ id }) => inSight.values().includes(id))) return null;

  const { alert } = ring;
  return h(
    "section",
    { class: "alert-dock", "aria-label": kindOf(ring), ...marksOf(ring) },
    h("div", { class: "row" }, h("span", { class: "alert-state" }, icon("ring"), kindOf(ring)), silencer()),
    h(alert ? "a" : "p", { class: "alert-title", dir: "auto", href: alert && alertPath(alert) }, titleOf(ring)),
    others(),
    h(
      "div",
      { key: "buttons", class: "alert-buttons" },
      alert && h(RingButton, { ring: ring.id, class: "button s", run: () => act(alert, "escalate") }, t("Escalate")),
      h(RingButton, { ring: ring.id, class: "button s primary", run: () => answer(ring) }, t("Acknowledge")),
    ),
    allButton("s"),
  );
}

/** @param {Alert} alert */
function otherChoices(alert) {
  return [
    allButton("l") || h(SnoozeButton, { alert, class: "button l" }),
    h(
      RingButton,
      { ring: alert.id, class: "button l", run: () => act(alert, "escalate") },
      icon("escalate"),
      escalateWords(alert),
    ),
    h(
      "a",
      { class: "button l alert-plain", href: channelPath(alert.channel, alert.id) },
      t("Open in {channel}", { channel: labelOf(alert.channel) }),
    ),
  ];
}

function wholeScreen() {
  const ring = shownRing.value;
  if (!ring) return null;

  const { alert } = ring;
  return h(
    "div",
    { class: "alert-call", ...marksOf(ring) },
    h("div", { class: "row" }, logo(), h("b", { class: "cut" }, teamName()), silencer()),
    h(
      "div",
      { class: "alert-cause" },
      h("span", { class: "alert-bell" }, icon(isSilent() ? "mute" : "ring")),
      h("span", { class: "alert-state" }, alert ? t("Firing for {time}", { time: ageOf(alert) }) : kindOf(ring)),
      // The focus is on no button, because the user may be typing.
      h("h2", { dir: "auto", tabindex: -1, autofocus: true }, titleOf(ring)),
      alert && [
        firingWords(alert) && h("p", { dir: "auto" }, b([firingWords(alert)])),
        h("p", { dir: "auto" }, alert.text),
        h("p", { class: "meta" }, factsOf(alert)),
        h("span", { class: "alert-links" }, anchorsOf(alert.links)),
      ],
      others(),
    ),
    h(
      "div",
      { class: "alert-choices" },
      h("p", null, alert ? turnWords(alert) : t("To test a device, acknowledge on that device, not here.")),
      h(
        RingButton,
        { ring: ring.id, class: "button l primary", run: () => answerAndOpen(ring) },
        icon("check"),
        t("Acknowledge"),
      ),
      alert && otherChoices(alert),
    ),
  );
}

/** Follows the rings, sounds them, and tells screen readers. A phone's screen opens once, so a storm leaves the page usable. */
export function Ringer() {
  const ring = shownRing.value;
  const isAloud = ringsAloud.value && !isSilent();
  useEffect(followAlerts, []);
  useEffect(unlockSound, []);

  useEffect(() => {
    if (!isAloud) return;
    playRing();
    const timer = setInterval(playRing, REPEAT_MS);
    return () => clearInterval(timer);
  }, [isAloud]);

  const sentence = ring && [`${kindOf(ring)}: ${titleOf(ring)}`, othersWords()].filter(Boolean).join(". ");
  useEffect(() => void (sentence && announceInDialog(sentence)), [sentence]);

  useEffect(() => {
    if (!ring || !isPhone()) return;
    return openLayer({ label: kindOf(ring), class: "alert-layer" }, wholeScreen).close;
  }, [Boolean(ring), Boolean(ring?.alert)]);

  return h("div", { class: "unseen", "aria-live": "assertive" }, sentence);
}
