// The list of suggestions for @people, #channels, :emoji: and /commands, and its keys.
//
// Enter takes a suggestion only if one is marked and changes the text. So a complete name is sent at the first Enter.

import { h } from "../../lib/dom.js";
import { useEffect, useState } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { apply } from "./apply.js";
import { askServer, choicesFor } from "./choices.js";
import { MATCH, tokenAtEnd } from "./rank.js";

/** @import { Choice } from "./choices.js" */
/** @import { FieldRef } from "./formats.js" */
/** @import { Token } from "./rank.js" */

const LABELS = { "@": t("People"), "#": t("Channels"), ":": t("Emoji"), "/": t("Commands and shortcuts") };

/** @param {FieldRef} field @param {string} channel @param {boolean} [hasCommands] */
export function useSuggestions(field, channel, hasCommands) {
  const [token, setToken] = useState(/** @type {Token | undefined} */ (undefined));
  // The mark follows its choice when a response of the server changes the order.
  const [moved, setMoved] = useState("");
  useEffect(() => token && askServer(token, channel), [token?.sign, token?.typed]);
  const choices = token ? choicesFor(token, channel) : [];
  const picked = choices.findIndex((choice) => choice.name === moved);
  // `#12` is a number, and `@tom.` the end of a sentence.
  const isLikely = choices[0]?.match <= MATCH.beginning && !/^\d+$|\.$/.test(token?.typed ?? "");
  const marked = picked < 0 && isLikely ? 0 : picked;
  const close = () => setToken(undefined);
  const take = (/** @type {Choice} */ { text, onTake }) => {
    if (!token || !field.current) return;
    const end = token.from + 1 + token.typed.length;
    apply(field.current, {
      from: token.from,
      to: end + Number(field.current.value[end] === " "),
      text: text && `${text} `,
    });
    onTake?.();
  };
  /** Reads the name at the caret. */
  const follow = () => {
    const { value = "", selectionStart = 0, selectionEnd = 0 } = field.current ?? {};
    const next = selectionStart === selectionEnd ? tokenAtEnd(value.slice(0, selectionStart)) : undefined;
    setToken(next?.sign !== "/" || hasCommands ? next : undefined);
    setMoved("");
  };
  /** True if the key was for the list. @param {KeyboardEvent} event */
  const press = ({ key, shiftKey, ctrlKey, metaKey, altKey }) => {
    if (["ArrowLeft", "ArrowRight", "Home", "End"].includes(key)) close();
    if (!choices.length || shiftKey || ctrlKey || metaKey || altKey) return false;
    const isComplete = picked < 0 && choices[0].match === MATCH.exact;
    if (key === "ArrowDown") setMoved(choices[(marked + 1) % choices.length].name);
    else if (key === "ArrowUp") setMoved(choices[(marked > 0 ? marked : choices.length) - 1].name);
    else if (key === "Escape") close();
    else if (key === "Tab" || key === "Enter" && marked >= 0 && !isComplete) take(choices[Math.max(marked, 0)]);
    else return false;
    return true;
  };
  return { label: LABELS[token?.sign ?? "@"], choices, marked, take, follow, press, close };
}

/** @param {{ id: string, list: ReturnType<typeof useSuggestions> }} props */
export function Suggestions({ id, list: { label, choices, marked, take } }) {
  useEffect(() => document.getElementById(`${id}-${marked}`)?.scrollIntoView({ block: "nearest" }), [marked]);
  const option = (/** @type {Choice} */ choice, /** @type {number} */ index) =>
    h("div", {
      key: choice.name,
      id: `${id}-${index}`,
      class: "option",
      role: "option",
      "aria-selected": index === marked,
      "data-name": choice.name,
      onclick: () => take(choice),
    }, choice.content);
  const onmousedown = (/** @type {Event} */ event) => event.preventDefault();
  const marks = { id, class: "suggestions popover", role: "listbox", "aria-label": label, tabindex: -1 };
  return h("div", { ...marks, hidden: !choices.length, onmousedown }, choices.map(option));
}
