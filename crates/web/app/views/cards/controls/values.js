// The values of the controls in one message or modal, and their form in Slack's `state.values`. It has no DOM.

import { Table } from "../../../lib/signal.js";
import { typed } from "../../../text/escape.js";
import { listOf } from "../extras.js";
import { richText, stringOf } from "../markup.js";

/** A control with its block. Any value in them can have any type. @typedef {{ block: any, element: any }} Part */

/** An element with the noun "user" begins with `initial_user`, and reports `selected_user`. */
const NOUNS = new Map(Object.entries({
  static_select: "option",
  external_select: "option",
  radio_buttons: "option",
  multi_static_select: "options",
  multi_external_select: "options",
  checkboxes: "options",
  users_select: "user",
  multi_users_select: "users",
  channels_select: "channel",
  multi_channels_select: "channels",
  conversations_select: "conversation",
  multi_conversations_select: "conversations",
  datepicker: "date",
  timepicker: "time",
  datetimepicker: "date_time",
  plain_text_input: "value",
  email_text_input: "value",
  url_text_input: "value",
  number_input: "value",
  rich_text_input: "value",
}));

/** @param {any} element */
export const nounOf = (element) => NOUNS.get(element.type) ?? "";
/** @param {any} element */
export const isMultiple = (element) => nounOf(element).endsWith("s");
/** @param {Part} part */
export const keyOf = ({ block, element }) => JSON.stringify([block.block_id, element.action_id, element.type]);
/** Whether the app hears of each change, and not only of the whole form. @param {Part} part */
export const isDispatched = ({ block }) => block.type !== "input" || block.dispatch_action === true;

/** @param {any} menu an element, or an app's response with options @returns {{ option: any, group?: any }[]} */
export const optionsOf = (menu) =>
  [{ options: menu.options }, ...listOf(menu.option_groups)].flatMap(({ label, options }) =>
    listOf(options).map((option) => ({ option, group: label }))
  );

/** The value for a `datetime-local` field. @param {unknown} seconds */
function localMoment(seconds) {
  const at = new Date(typeof seconds === "number" ? seconds * 1000 : NaN);
  return new Date(at.getTime() - at.getTimezoneOffset() * 60_000).toJSON()?.slice(0, 16) ?? "";
}

/** @param {any} element @param {string | undefined} here */
function initialOf(element, here) {
  const noun = nounOf(element);
  const given = element[`initial_${noun}`] ?? (element.default_to_current_conversation ? here : null);
  if (isMultiple(element)) return listOf([given].flat());
  if (noun === "option") return given;
  if (noun === "date_time") return localMoment(given);
  return element.type === "rich_text_input" ? typed(richText(given)) : stringOf(given);
}

/** The field in which Slack reports this value. @param {any} element @param {any} value */
export function reported(element, value) {
  const noun = nounOf(element);
  const sent = noun === "date_time" && value ? Math.floor(Date.parse(value) / 1000) : value || null;
  return { [noun === "value" ? noun : `selected_${noun}`]: sent };
}

/** Leaves out the options that the element no longer has. @param {any} element @param {any} value */
function stillOffered(element, value) {
  if (!nounOf(element).startsWith("option") || element.type.includes("external")) return value;
  const all = optionsOf(element).map(({ option }) => option);
  const kept = listOf([value].flat()).flatMap((old) => all.find((one) => one.value === old.value) ?? []);
  return isMultiple(element) ? kept : kept[0];
}

/** @param {any} value */
const isBlank = (value) => !value || (typeof value === "string" ? value.trim() : value).length === 0;

export class Values {
  /** The controls that have a value. @type {Part[]} */
  parts = [];
  /** The user's entries, each with the initial value of its time. @type {Table<{ value: any, initial: string }>} */
  #entered = new Table();
  #here;

  /** @param {string} [here] the Slack id of the open conversation */
  constructor(here) {
    this.#here = here;
  }

  /** Takes new blocks. An entry stays with its ids. Outside of `input` blocks, a new initial value wins. @param {any[]} blocks */
  show(blocks) {
    const old = new Map(this.parts.map((part) => [keyOf(part), this.get(part)]));
    this.parts = blocks.flatMap((block) =>
      listOf([block.accessory, block.element, block.elements, block.actions].flat()).filter(nounOf).map((element) => ({
        block,
        element,
      }))
    );
    const stays = (/** @type {Part} */ part) =>
      part.block.type === "input" || this.#entered.peek(keyOf(part))?.initial === this.#initial(part);
    const kept = new Set(this.parts.filter(stays).map(keyOf));
    for (const key of old.keys()) if (!kept.has(key)) this.#entered.delete(key);
    // An app need not repeat an initial value that the user has accepted.
    for (const part of this.parts.filter((part) => part.block.type === "input" && this.isEmpty(part))) {
      if (!isBlank(old.get(keyOf(part)))) this.set(part, old.get(keyOf(part)));
    }
  }

  /** @param {Part} part */
  #initial({ element }) {
    return JSON.stringify(initialOf(element, this.#here));
  }

  /** @param {Part} part */
  get(part) {
    const entry = this.#entered.get(keyOf(part));
    return stillOffered(part.element, entry ? entry.value : initialOf(part.element, this.#here));
  }

  /** Returns the function that takes this entry back, unless a later one has replaced it. @param {Part} part @param {any} value */
  set(part, value) {
    const key = keyOf(part);
    const entry = { value, initial: this.#initial(part) };
    const before = this.#entered.peek(key);
    this.#entered.set(key, entry);
    return () => {
      if (this.#entered.peek(key) !== entry) return;
      if (before) this.#entered.set(key, before);
      else this.#entered.delete(key);
    };
  }

  /** @param {Part} part */
  isEmpty(part) {
    return isBlank(this.get(part));
  }

  /** Whether the user has filled in a field of a form. */
  get isChanged() {
    return this.parts.some((part) =>
      part.block.type === "input" && this.#entered.peek(keyOf(part)) && !this.isEmpty(part)
    );
  }

  get state() {
    const state = new Map();
    for (const part of this.parts) {
      const { block: { block_id }, element } = part;
      const value = { type: element.type, ...reported(element, this.get(part)) };
      state.set(block_id, { ...state.get(block_id), [element.action_id]: value });
    }
    return Object.fromEntries(state);
  }
}
