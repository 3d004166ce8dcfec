// The frame of a card in the inbox and in its sister screens: where its messages are, the actions, and a box for the reply.

import { h } from "../../lib/dom.js";
import { useRef, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { pendingIn } from "../../store/outbox.js";
import { go } from "../../store/router.js";
import { me } from "../../store/session.js";
import { timelineOf } from "../../store/timelines.js";
import { Composer } from "../composer/composer.js";
import { firstWords } from "../cards/content.js";
import { GuestLine } from "../conversation/guests.js";
import { PendingRow } from "../conversation/pending.js";
import { acceptsKey } from "../ui/guard.js";
import { LETTERS } from "../ui/letters.js";
import { focus, isTyping, usesKey } from "../ui/pointer.js";
import { oneLine } from "./shown.js";
/** @import { Child } from "../../lib/dom.js" */
/** @import { IconName } from "../../lib/icons.js" */
/** @import { Place } from "../../store/drafts.js" */

/**
 * `run` gets the action's button.
 * `words` stand beside the icon. A phone has them in a line of their own.
 * @typedef {{ label: string, icon: IconName, key: string, run: (button: Element) => unknown, words?: string, isMain?: boolean }} Action
 */

/** @param {{ place: Place, echoes: boolean }} props */
export function Answer({ place: first, echoes }) {
  const [place] = useState(first);
  const [stored, setStored] = useState(/** @type {string[]} */ ([]));
  const pending = pendingIn(timelineOf(place.channel, place.thread ?? null));
  return [
    echoes && stored.map((text) => oneLine(me(), t("You"), firstWords(text))),
    pending.map((entry) => h(PendingRow, { key: entry.id, entry, isContinued: false })),
    h(GuestLine, { channel: place.channel }),
    h(Composer, { ...place, onDone: (text) => setStored((earlier) => [...earlier, text]) }),
  ];
}

/** @param {Action} action */
export function actionButton({ label, icon: sign, key, run, words, isMain }) {
  const props = {
    key: key || sign,
    type: "button",
    class: isMain ? "button s" : words ? "tool worded" : "tool",
    title: key ? `${label} (${key.toUpperCase()})` : label,
    "aria-label": label,
    "data-key": key,
    onClick: (/** @type {UIEvent} */ event) => run(/** @type {Element} */ (event.currentTarget)),
  };
  return h("button", props, icon(sign), (isMain || words) && h("span", { class: "wide-only" }, words ?? label));
}

/**
 * @param {object} props
 * @param {string} props.name stays the same while the card is shown
 * @param {string} props.label
 * @param {string} props.href
 * @param {Child} props.where the first line
 * @param {Action[]} props.actions
 * @param {Place} props.place of a reply
 * @param {boolean} [props.showsAnswers] whether the children have the user's stored replies
 * @param {Child} [props.children]
 */
export function Card({ name, label, href, where, actions, place, showsAnswers, children }) {
  const [isAnswering, setAnswering] = useState(false);
  const element = useRef(/** @type {HTMLElement | null} */ (null));
  const part = (
    /** @type {string} */ selector,
  ) => /** @type {HTMLElement | null} */ (element.current?.querySelector(selector));
  const reply = () => {
    setAnswering(true);
    // The box is drawn in a microtask, too. Both come before the browser types a pressed key.
    queueMicrotask(() => part(":scope > .write [data-testid=composer]")?.focus());
  };
  /** @type {Action[]} */
  const all = [{ label: t("Reply"), icon: "reply", key: LETTERS.reply, run: reply }, ...actions];
  const onKeyDown = (/** @type {KeyboardEvent} */ event) => {
    const card = /** @type {HTMLElement} */ (event.currentTarget);
    if (event.key === "Escape" && !event.defaultPrevented && !event.isComposing) return card.focus();
    if (focus.isClicked && isTyping(event) && !usesKey(/** @type {Element} */ (event.target), event.key)) {
      event.stopPropagation();
      return reply();
    }
    // A held key would go on to the card that gets the focus next.
    if (event.target !== card || event.repeat || event.ctrlKey || event.metaKey || event.altKey) return;
    const action = all.find(({ key }) => key === event.key);
    if (!action && event.key !== "Enter") return;

    event.preventDefault();
    if (!action) go(href);
    else if (action.run === reply || acceptsKey(card)) action.run(part(`.acts > [data-key=${action.key}]`) ?? card);
  };
  return h(
    "article",
    {
      ref: element,
      class: "item",
      tabindex: 0,
      "aria-label": label,
      "data-testid": "item",
      "data-group": name,
      onKeyDown,
    },
    h(
      "div",
      { class: "top" },
      h("a", { class: "where", href }, where),
      h("div", { class: "acts" }, all.map(actionButton)),
    ),
    all.map(({ icon: sign, words }) => words && h("p", { class: "context when phone-only" }, icon(sign, "s"), words)),
    children,
    isAnswering && h(Answer, { place, echoes: !showsAnswers }),
  );
}
