// The card of an alert: in its channel, and at the head of its thread. All its texts are plain text.

import { h } from "../../lib/dom.js";
import { useEffect, useId, useRef } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { rich, t } from "../../lib/language.js";
import { Table } from "../../lib/signal.js";
import { showSince } from "../../lib/time.js";
import { findTeam } from "../../store/on-call.js";
import { nameOf } from "../../store/people.js";
import { channelPath } from "../../store/router.js";
import { isGuest, me } from "../../store/session.js";
import { firstName } from "../call/words.js";
import { Avatar } from "../ui/avatar.js";
import { act, ActButton, anchorsOf, b, MainButton, SnoozeButton, stateMark } from "./parts.js";
import { ageOf, dotted, endWords, firedWords, firingWords, nextWords, ringingWords, silenceWords } from "./words.js";
/** @import { Alert } from "../../api/types.js" */

/** The alerts that ring the user, and whose buttons are on the screen, by card. @type {Table<string>} */
export const inSight = new Table();

/** Opens the channel at the card, and its thread. @param {Alert} alert */
export const alertPath = ({ channel, id }) => channelPath(channel, id, id);

/** @param {Alert} alert */
export const pagedMark = ({ origin, team }) =>
  origin === "page" &&
  h("span", { class: "meta cut alert-paged" }, t("Paged {team}", { team: `@${findTeam(team)?.handle ?? team}` }));

/** @param {Alert} alert */
function about(alert) {
  const { text, labels, links } = alert;
  const tags = labels.map(({ name, value }) => h("span", { class: "tag" }, name, " ", h("b", null, value)));
  const anchors = anchorsOf(links);
  const firings = firingWords(alert);
  const hasMore = tags.length + anchors.length > 0;
  return (text || firings || hasMore) && h(
    "div",
    { class: "alert-about" },
    firings && h("p", { dir: "auto" }, b([firings])),
    text && h("p", { dir: "auto" }, text),
    hasMore &&
      h("div", { class: "alert-labels" }, tags, anchors.length > 0 && h("span", { class: "alert-links" }, anchors)),
  );
}

/** @param {Alert} alert @param {boolean} isHead */
function standing(alert, isHead) {
  if (!alert.acknowledged) {
    const words = rich("<b>{ringing}.</b> {next}.", { b, ringing: ringingWords(alert), next: nextWords(alert) });
    return [icon("ring"), h("span", null, words)];
  }

  const { user, at } = alert.acknowledged;
  const name = user ? (isHead ? firstName : nameOf)(user) : alert.source;
  return [
    user && h(Avatar, { handle: user, size: "xs" }),
    h(
      "span",
      null,
      rich("<b>{name}</b>, since {time}", { b, name, time: showSince(at) }),
      alert.silence && `. ${silenceWords(alert)}.`,
    ),
  ];
}

/** Gives the `ref` of the element that `inSight` follows. @param {Alert} alert */
export function useSight({ id, ringing }) {
  const element = useRef(/** @type {HTMLElement | null} */ (null));
  const card = useId();
  const ringsMe = ringing.includes(me());
  useEffect(() => {
    if (!ringsMe || !element.current) return;
    const observer = new IntersectionObserver((changes) => {
      if (changes.at(-1)?.isIntersecting) inSight.set(card, id);
      else inSight.delete(card);
    });
    observer.observe(element.current);

    return () => {
      observer.disconnect();
      inSight.delete(card);
    };
  }, [id, ringsMe]);
  return element;
}

/** @param {{ alert: Alert, isHead: boolean }} props */
function Foot({ alert, isHead }) {
  const isFiring = alert.state === "firing";
  const resolve = { class: "button s alert-plain alert-rare", run: () => act(alert, "resolve") };
  const escalate = { class: isFiring ? "button s" : "button s alert-plain", run: () => act(alert, "escalate") };
  return h(
    "div",
    { class: "alert-foot", ref: useSight(alert) },
    h("p", { class: "alert-said" }, standing(alert, isHead)),
    !isGuest() && h(
      "div",
      { class: "alert-buttons" },
      isFiring && h(ActButton, { key: "resolve", ...resolve }, t("Resolve")),
      h(SnoozeButton, { key: "snooze", alert, class: "button s alert-plain" }),
      h(ActButton, { key: "escalate", ...escalate }, t("Escalate")),
      h(MainButton, { key: "main", alert }),
    ),
  );
}

/** In its channel, a resolved alert folds to one line. @param {{ alert: Alert, isHead: boolean }} props */
export function AlertCard({ alert, isHead }) {
  const isOpen = alert.state !== "resolved";
  const time = ageOf(alert);
  const age = isHead ? t("Open for {time}", { time }) : dotted([firedWords(alert), time]);
  const title = isHead
    ? h("h3", { class: "alert-title", dir: "auto" }, alert.title)
    : h("a", { class: "alert-title", dir: "auto", href: channelPath(alert.channel, null, alert.id) }, alert.title);
  return h(
    "div",
    {
      class: isHead ? "alert-head" : "alert-card",
      "data-testid": "alert-card",
      "data-id": alert.id,
      "data-state": alert.state,
    },
    h(
      "div",
      { class: "alert-top" },
      stateMark(alert),
      title,
      h("span", { class: "meta" }, isOpen ? age : endWords(alert)),
    ),
    (isOpen || isHead) && about(alert),
    isOpen && h(Foot, { key: "foot", alert, isHead }),
  );
}
