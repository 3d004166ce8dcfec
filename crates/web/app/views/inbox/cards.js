// The parts around the cards: their list, the tabs, and the button for more.

import { isPhone } from "../../lib/device.js";
import { h } from "../../lib/dom.js";
import { useLayoutEffect, useRef } from "../../lib/hooks.js";
import { showCapped, t } from "../../lib/language.js";
import { isInboxKnown } from "../../store/inbox.js";
import { isShared } from "../../store/session.js";
import { LETTERS } from "../ui/letters.js";
import { Loading } from "../ui/loading.js";
import { focus } from "../ui/pointer.js";
import { Empty, Screen } from "../ui/screen.js";
/** @import { Child } from "../../lib/dom.js" */

/** @type {Record<string, number>} */
const STEPS = { ArrowDown: 1, j: 1, ArrowUp: -1, k: -1 };

/** It works by keyboard. When the card with the focus goes, the next one takes it. @param {{ hints: [string, string][], children?: Child }} props */
export function Cards({ hints, children }) {
  const list = useRef(/** @type {HTMLElement | null} */ (null));
  const focused = useRef({ place: 0, card: /** @type {Element | null} */ (null), isFirst: true });
  const cards = () => /** @type {HTMLElement[]} */ ([...list.current?.querySelectorAll(":scope > .item") ?? []]);
  useLayoutEffect(() => {
    const { place, card, isFirst } = focused.current;
    const all = cards();
    const isLost = card?.isConnected === false && document.activeElement === document.body;
    if (isLost || (isFirst && all.length && !isPhone() && !document.querySelector("dialog[open]"))) {
      all[Math.min(place, all.length - 1)]?.focus({ preventScroll: isFirst });
      focused.current.isFirst = false;
    }
  });
  const onFocusIn = (/** @type {Event} */ { target }) => {
    const element = /** @type {HTMLElement} */ (target);
    // The next card would take the rest of a typed reply as commands.
    const card = element.closest(".write") ? null : element.closest(".item");
    focused.current = { place: cards().findIndex((one) => one === card), card, isFirst: false };
  };
  const onKeyDown = (/** @type {KeyboardEvent} */ event) => {
    const place = cards().findIndex((card) => card === event.target);
    if (place < 0 || !STEPS[event.key] || event.altKey || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    if (focus.isClicked) focus.select();
    else cards()[place + STEPS[event.key]]?.focus();
  };
  const letters = [[LETTERS.reply, t("Reply")], ...hints].map(([letter, words]) => [letter.toUpperCase(), words]);
  const keys = [["↑ ↓", t("Move|between cards")], ...letters, [t("Enter|key"), t("Open")]];
  return h(
    "div",
    { class: "inbox", ref: list, onFocusIn, onKeyDown },
    children,
    h("p", { class: "hints meta wide-only" }, keys.map(([key, words]) => h("span", null, h("kbd", null, key), words))),
  );
}

/** A phone has no room for all tabs. @param {Element | null} tab */
const reveal = (tab) => tab?.scrollIntoView({ block: "nearest", inline: "center" });

/** @param {string} href @param {string} label @param {boolean} isCurrent @param {number} count */
export const tabLink = (href, label, isCurrent, count) =>
  h(
    "a",
    { href, "aria-current": isCurrent ? "page" : null, ref: isCurrent ? reveal : null },
    label,
    count > 0 && h("span", { class: "meta" }, showCapped(count)),
  );

/** Stands for the inbox and the threads where the cluster has none. @param {{ name: string, title: string }} props */
export function NoInbox(props) {
  if (isShared() && !isInboxKnown.value) return h(Screen, props, h(Loading, null));

  const text = isShared()
    ? t("It appears once the cluster answers.")
    : t("It needs accounts. Ask your admin to switch sign-in on.");
  return h(
    Screen,
    props,
    h("div", { class: "late" }, h(Empty, { icon: "inbox", title: t("There is no inbox yet"), text })),
  );
}
