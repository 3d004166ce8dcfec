// A menu of actions, in a popover or a sheet.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { openPopover } from "./popover.js";
/** @import { Child } from "../../lib/dom.js" */
/** @import { IconName } from "../../lib/icons.js" */
/** @import { Body } from "./layer.js" */

/** @typedef {{ label: string, icon?: IconName, run?: () => unknown, href?: string, danger?: boolean, hint?: Child }} Action */
/** @typedef {Action | "-" | false | null | undefined | ""} Item */

export const chosenMark = () => h("span", { role: "img", "aria-label": t("(chosen)") }, icon("check", "s"));

/** Drops absent items, and the rules that would then separate nothing. @param {Item[]} items */
function shown(items) {
  const present = /** @type {(Action | "-")[]} */ (items.filter(Boolean));
  const last = present.findLastIndex((item) => item !== "-");
  return present.filter((item, at) => item !== "-" || (at > 0 && at < last && present[at - 1] !== "-"));
}

/** @param {Action} action @param {() => void} close @param {boolean} isFirst */
function option({ label, icon: name, run, href, danger, hint }, close, isFirst) {
  // The menu closes first, so the action may move the focus or open a dialog.
  const choose = () => {
    close();
    run?.();
  };
  return h(
    href ? "a" : "button",
    {
      class: danger ? "option danger" : "option",
      role: "menuitem",
      autofocus: isFirst,
      ...(href ? { href, onClick: run } : { type: "button", onClick: choose }),
    },
    name && icon(name),
    h("span", { class: "grow" }, label),
    hint,
  );
}

/** Arrows, Home, End and first letters move the focus. @param {KeyboardEvent} event */
function moveFocus(event) {
  if (event.ctrlKey || event.metaKey || event.altKey) return;
  const all =
    /** @type {HTMLElement[]} */ ([.../** @type {Element} */ (event.currentTarget).querySelectorAll(".option")]);
  const at = all.findIndex((one) => one === document.activeElement);
  const step = { ArrowDown: (at + 1) % all.length, ArrowUp: at - 1, Home: 0, End: -1 }[event.key];
  const begins = (/** @type {Element} */ one) => one.textContent?.[0]?.toLowerCase() === event.key;
  const next = step === undefined ? [...all.slice(at + 1), ...all].find(begins) : all.at(step);
  if (!next) return;
  event.preventDefault();
  next.focus();
}

/**
 * Items from a function follow the signals that it reads.
 * @param {Element | null} anchor
 * @param {{ label: string, items: Item[] | (() => Item[]), head?: Body, testid?: string, class?: string, align?: "start" | "end" }} options
 */
export const openMenu = (anchor, { items, head, ...options }) =>
  openPopover(anchor, options, (close) =>
    h(
      "div",
      { class: "menu" },
      head?.(close),
      h(
        "div",
        { role: "menu", "aria-label": options.label, onKeyDown: moveFocus },
        shown(Array.isArray(items) ? items : items()).map((item, at) =>
          item === "-" ? h("hr") : option(item, close, at === 0)
        ),
      ),
    ));
