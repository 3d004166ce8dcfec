// A message or a modal whose controls reach an app. It holds their values and failures, and sends their actions in order.
//
// An interaction is never retried, because the app may already have acted on it.

import { reasonOf } from "../../../api/client.js";
import { h } from "../../../lib/dom.js";
import { t } from "../../../lib/language.js";
import { signal, Table } from "../../../lib/signal.js";
import { interact } from "../../../store/apps.js";
import { openChannel } from "../../../store/router.js";
import { confirmed } from "../../ui/dialog.js";
import { ErrorNote } from "../../ui/form.js";
import { plain } from "../blocks.js";
import { Control, InputBlock } from "./controls.js";
import { conversationId, wordsOf } from "./sources.js";
import { isDispatched, keyOf, reported, Values } from "./values.js";
/** @import { Part } from "./values.js" */

/** `marks` are the attributes that tie a field to its label and its note. */
/** @typedef {{ part: Part, surface: Surface, marks?: Record<string, any> }} ControlProps */

/** @param {Part} part */
const idsOf = ({ block, element }) => ({ block_id: block.block_id, action_id: element.action_id });

/** @param {Part} part */
const isAgreed = ({ element: { confirm } }) =>
  confirmed({
    title: plain(confirm.title) || t("Are you sure?"),
    text: wordsOf(confirm.text),
    action: plain(confirm.confirm) || t("Yes"),
    cancel: plain(confirm.deny) || undefined,
    danger: confirm.style === "danger",
  });

export class Surface {
  values = new Values(conversationId(openChannel()));
  isForm = false;
  /** The reason why the last request failed. */
  failure = signal("");
  /** By `block_id`. @type {Table<string>} */
  errors = new Table();
  /** The controls that wait for the app, by their key. @type {Table<boolean>} */
  busy = new Table();
  /** @type {{ message?: string, seal?: string }} */
  #source = {};
  /** @type {Promise<unknown>} */
  #queue = Promise.resolve();

  /** @param {{ message?: string, seal?: string }} source @param {any[]} blocks */
  show(source, blocks) {
    this.#source = source;
    this.values.show(blocks);
  }

  /** @param {Part} part */
  control(part) {
    return h(Control, { key: keyOf(part), part, surface: this });
  }

  /** @param {any} block */
  input(block) {
    const part = { block, element: block.element ?? {} };
    return h(InputBlock, { key: keyOf(part), part, surface: this });
  }

  errorNote() {
    return this.failure.value && h(ErrorNote, null, this.failure.value);
  }

  /** Gives the app's response, or null after a failure. @param {string} type @param {object} [fields] */
  send(type, fields) {
    const run = () => {
      this.failure.value = "";
      return interact(type, { ...this.#source, ...fields, values: this.values.state });
    };
    return this.#queue = this.#queue.then(run).catch((error) => {
      this.failure.value = reasonOf(error);
      return null;
    });
  }

  /** @param {Part} part @param {object} [fields] */
  async act(part, fields) {
    this.busy.set(keyOf(part), true);
    const response = await this.send("action", { action: { ...idsOf(part), ...fields } });
    this.busy.delete(keyOf(part));
    return Boolean(response);
  }

  /** For a link. It has done its job, whether the app responds or not. @param {Part} part */
  notify(part) {
    interact("action", { ...this.#source, action: idsOf(part), values: this.values.state }).catch(() => {});
  }

  /** A second press does nothing while the first one waits. @param {Part} part @param {object} [fields] @param {string} [address] */
  async press(part, fields, address) {
    if (this.busy.peek(keyOf(part)) || part.element.confirm && !await isAgreed(part)) return;
    if (address) open(address, "_blank", "noopener,noreferrer");
    await this.act(part, fields);
  }

  /** @param {Part} part @param {any} value */
  enter(part, value) {
    this.errors.delete(part.block.block_id);
    return this.values.set(part, value);
  }

  /** A choice that did not reach the app is taken back. @param {Part} part @param {any} value */
  async choose(part, value) {
    const undo = this.enter(part, value);
    if (part.element.confirm && !await isAgreed(part)) return undo();
    if (!isDispatched(part) || await this.act(part, reported(part.element, value))) return;
    // A form sends its values later, and many apps ignore the single actions in it.
    if (!this.isForm && part.block.type !== "input") undo();
  }

  /** @param {Part} part @param {string} typed */
  options(part, typed) {
    return interact("options", { ...this.#source, action: { ...idsOf(part), value: typed } });
  }
}
