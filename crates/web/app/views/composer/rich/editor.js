// A ProseMirror view of a text of markup. Its element offers what the composer uses of a `textarea`, in offsets of the markup.
//
// The clipboard and drops are handled here: the content security policy forbids ProseMirror's parsing of HTML.
//
// Marks keep their formatting characters, so an edit without changes saves the same bytes.
// `crates/web/tools/prosemirror.sh` builds the library from pinned versions.

import { release, signal, track } from "../../../lib/signal.js";
import { forClipboard } from "../../../text/guards.js";
import { EditorView } from "../../../vendor/prosemirror/prosemirror.js";
import { attempt } from "../../ui/toast.js";
import { pasted, withoutReturns } from "../paste.js";
import {
  breakLine,
  deleteSelected,
  hasMark,
  join,
  leaveMarks,
  replace,
  toggleMark,
  typeFence,
  unfence,
  unformat,
} from "./changes.js";
import { historyOf, keepHistory, stateOf, Steps } from "./history.js";
import { nameOf } from "./names.js";
import { read } from "./read.js";
import { schema } from "./schema.js";
import { select, selectedIn, settle } from "./settle.js";
import { offsetOf, textOf } from "./write.js";
/** @import { Edit } from "../format.js" */
/** @import { Field, Format } from "../formats.js" */
/** @import { Listeners } from "../field.js" */
/** @import { Namer } from "./read.js" */
/** @import { State, Transaction } from "../../../vendor/prosemirror/prosemirror.js" */

const MARKS = ["bold", "italic", "struck", "code"];

const emptyState = () => stateOf(schema.node("doc", null, schema.node("line")));

export class Editor {
  /** The last text that was set or reported. It stays as it is until the user changes the document. */
  #text = "";
  #steps = new Steps();
  /** The key under which the history is kept. @type {string | undefined} */
  #draft;
  /** Whether the last key has turned signs into a format. */
  #hasFormatted = false;
  /** Whether an input method has added text that has not settled yet. A dead key types a backtick in this way. */
  #hasComposed = false;
  #isReadOnly = false;
  /** The marks at the caret, for the buttons. */
  #active = signal("");
  /** Names arrive later than the text that has them. @type {import("../../../lib/signal.js").Reader} */
  #reader = { sources: new Set(), notify: () => queueMicrotask(() => this.#settleLate()) };
  /** @type {EditorView} */
  #view;
  #listeners;

  /** @param {HTMLElement} element @param {{ current: Listeners }} listeners @param {string} [draft] */
  constructor(element, listeners, draft) {
    this.#listeners = listeners;
    this.#view = new EditorView({ mount: element }, {
      state: emptyState(),
      editable: () => !this.#isReadOnly,
      attributes: ({ doc }) => ({ class: textOf(doc) ? "rich" : "rich blank" }),
      dispatchTransaction: (tr) => this.#hear(tr),
      handleKeyDown: (_, event) => this.#press(event),
      handleDOMEvents: Object.fromEntries(
        Object.entries(this.#events()).map((
          [type, hear],
        ) => [type, (/** @type {EditorView} */ _, /** @type {Event} */ event) => Boolean(hear(event))]),
      ),
    });
    Object.defineProperties(element, Object.getOwnPropertyDescriptors(this.#asField()));
    this.restart(listeners, draft);
  }

  get isComposing() {
    return this.#view.composing;
  }

  /**
   * Turns to another draft, and takes over no text, format or step. The draft's own history returns, unless its text has changed since.
   * @param {{ current: Listeners }} listeners @param {string} [draft]
   */
  restart(listeners, draft) {
    const { text = "", state = emptyState(), steps = new Steps() } = historyOf(draft) ?? {};
    release(this.#reader);
    this.#listeners = listeners;
    this.#draft = draft;
    this.#text = text;
    this.#steps = steps;
    this.#hasFormatted = this.#hasComposed = false;
    this.#show(state);
  }

  destroy() {
    release(this.#reader);
    this.#view.destroy();
  }

  /** @template T @param {(namer: Namer) => T} work */
  #withNames(work) {
    return track(this.#reader, () => work(nameOf));
  }

  /** @param {State} state */
  #show(state) {
    this.#view.updateState(state);
    this.#active.value = MARKS.filter((name) => hasMark(state, name)).join();
    keepHistory(this.#draft, { text: this.#text, state, steps: this.#steps });
  }

  /** @param {State} state */
  #enter(state) {
    const isChanged = textOf(state.doc) !== textOf(this.#view.state.doc);
    if (isChanged) this.#text = textOf(state.doc);
    this.#show(state);
    if (isChanged) this.#listeners.current.oninput(this.#text);
  }

  /** What the browser has changed. An input method must not lose its text node, so its text settles at its end. @param {Transaction} tr */
  #hear(tr) {
    const { state, composing } = this.#view;
    const isLonger = tr.doc.content.size > state.doc.content.size;
    const isTyped = isLonger || this.#hasComposed;
    if (tr.docChanged) this.#hasComposed = composing && isTyped;
    this.#steps.typed(state, tr, composing || Boolean(tr.getMeta("composition")));
    this.#hasFormatted = tr.docChanged && !composing &&
      this.#withNames((namer) => (isTyped && typeFence(tr, namer)) || settle(tr, namer)) && isLonger;
    // A field that looks empty has no format left over.
    if (tr.docChanged && !textOf(tr.doc)) tr.setStoredMarks(null);
    this.#enter(state.apply(tr.docChanged ? tr.scrollIntoView() : tr));
  }

  #settleLate() {
    const { state, composing, isDestroyed } = this.#view;
    const { tr } = state;
    if (isDestroyed || composing || !this.#steps.late(tr)) return;
    const isTyped = this.#hasComposed;
    this.#hasComposed = false;
    if (this.#withNames((namer) => (isTyped && typeFence(tr, namer)) || settle(tr, namer))) {
      this.#enter(state.apply(tr));
    }
  }

  /** Makes a change as one step. Returns whether it applies. @param {(tr: Transaction, namer: Namer) => boolean} change */
  #run(change) {
    const { state } = this.#view;
    const { tr } = state;
    if (!change(tr, nameOf)) return false;
    if (tr.docChanged) {
      this.#withNames((namer) => settle(tr, namer));
      this.#steps.alone(tr);
    }
    this.#hasFormatted = false;
    this.#enter(state.apply(tr.scrollIntoView()));
    return true;
  }

  /** @param {boolean} isBack */
  #travel(isBack) {
    this.#hasFormatted = false;
    this.#enter(this.#steps.travel(this.#view.state, isBack));
    return true;
  }

  /** Returns whether the key is kept from ProseMirror. @param {KeyboardEvent} event */
  #beforeKey(event) {
    // A busy page gets the next key before this event, and the key would act on the old selection.
    if (!event.isComposing) document.dispatchEvent(new Event("selectionchange"));

    // ProseMirror would swallow Escape, and ignore the keys of a read-only field.
    const isKept = event.key === "Escape" || this.#isReadOnly;
    if (isKept) this.#listeners.current.onkeydown(event);
    return isKept;
  }

  /** Phones have no key events for Enter and Backspace. ProseMirror makes them from the changes. @param {KeyboardEvent} event */
  #press(event) {
    const { key, code, keyCode, shiftKey, altKey, isComposing } = event;
    this.#listeners.current.onkeydown(event);
    if (event.defaultPrevented || isComposing || keyCode === 229) return event.defaultPrevented;
    if (key === "Enter") return this.#run(breakLine);
    if (key === "Backspace") return (this.#hasFormatted && this.#run(unformat)) || this.#run((tr) => join(tr, true));
    if (key === "Delete") return !shiftKey && this.#run((tr) => join(tr, false));
    if (/^Arrow(Left|Right)$/.test(key)) return !shiftKey && this.#run((tr) => leaveMarks(tr, key === "ArrowLeft"));
    // deno-lint-ignore texts/untranslated
    const letter = /^[a-z]$/i.test(key) ? key.toUpperCase() : code?.replace("Key", "");
    const isCommand = (event.ctrlKey || event.metaKey) && !altKey;
    return isCommand && (letter === "Z" || letter === "Y") && this.#travel(letter === "Z" && !shiftKey);
  }

  /** @param {ClipboardEvent} event */
  #copy(event) {
    const { doc, selection: { from, to, empty, $from, $to } } = this.#view.state;
    if (empty) return true;
    event.preventDefault();
    // A part of one block has neither the fences nor the marker.
    const part = $from.depth && $from.sameParent($to) && to - from < doc.content.size - 2
      ? schema.node("doc", null, schema.node("line", null, doc.slice(from, to).content))
      : doc.cut(from, to);
    event.clipboardData?.setData("text/plain", forClipboard(textOf(part)));
    if (event.type === "cut" && !this.#isReadOnly) this.#run(deleteSelected);
    return true;
  }

  /** @param {DataTransfer | null} data @param {number[]} range */
  #insert(data, [selectionStart, selectionEnd]) {
    const edit = pasted({ value: textOf(this.#view.state.doc), selectionStart, selectionEnd }, data);
    if (edit && !this.#isReadOnly) this.#edit(edit);
  }

  /** Inline code takes a line as if it were typed: it may have no signs yet, or need longer ones. @param {DataTransfer | null} data */
  #paste(data) {
    const { state } = this.#view;
    const line = data?.getData("text/plain").match(/^(.+)[\r\n]*$/)?.[1];
    const isInCode = state.selection.empty && hasMark(state, "code") && !this.#isReadOnly;
    if (line && isInCode) this.#run((tr) => tr.insertText(line).docChanged);
    else this.#insert(data, selectedIn(state));
  }

  /** @param {Edit} edit */
  #edit(edit) {
    this.#focus();
    this.#run((tr, namer) => replace(tr, { ...edit, text: withoutReturns(edit.text) }, namer));
    if (!edit.text.includes("\n") || !this.#view.hasFocus()) return;
    // After new lines before the caret's line, Chromium can report the right caret and still type at the old place.
    getSelection()?.removeAllRanges();
    this.#showSelection();
  }

  /** A listener that returns true keeps its event from ProseMirror. @returns {Record<string, (event: any) => unknown>} */
  #events() {
    return {
      keydown: (event) => this.#beforeKey(event),
      copy: (event) => this.#copy(event),
      cut: (event) => this.#copy(event),
      paste: (event) => {
        this.#listeners.current.onpaste(event);
        if (!event.defaultPrevented) this.#paste(event.clipboardData);
        event.preventDefault();
      },
      dragstart: (event) => event.preventDefault(),
      drop: (event) => {
        const { doc, selection } = this.#view.state;
        const at = offsetOf(
          doc,
          this.#view.posAtCoords({ left: event.clientX, top: event.clientY })?.pos ?? selection.to,
        );
        if (!event.dataTransfer.files.length) this.#insert(event.dataTransfer, [at, at]);
        event.preventDefault();
      },
      beforeinput: (event) => {
        if (!event.inputType.startsWith("history")) return;
        event.preventDefault();
        this.#travel(event.inputType === "historyUndo");
      },
      // A script has set the value.
      input: ({ isTrusted }) => isTrusted || this.#listeners.current.oninput(this.#text),
      // ProseMirror ends the composition 20 ms later.
      compositionend: () => void setTimeout(() => this.#settleLate(), 40),
    };
  }

  /** A browser puts the caret at the start of an element that gets the focus. @param {FocusOptions} [options] */
  #focus(options) {
    if (this.#view.hasFocus()) return;
    HTMLElement.prototype.focus.call(this.#view.dom, options);
    this.#showSelection();
  }

  #showSelection() {
    if (this.#view.hasFocus()) this.#view.focus();
  }

  /** A text from elsewhere. The caret stays where it is if the text before it does. @param {string} text */
  #load(text) {
    if (text === this.#text) return;
    const [caret] = selectedIn(this.#view.state);
    const shown = withoutReturns(text);
    const at = caret && shown.startsWith(this.#text.slice(0, caret)) ? caret : shown.length;
    const state = stateOf(this.#withNames((namer) => read(shown, namer)));
    this.#text = text;
    this.#steps = new Steps();
    this.#show(state.apply(select(state.tr, [at, at])));
  }

  /** @param {Format} format @returns {boolean} False if the format is an edit of the markup. */
  #format({ mark, icon }) {
    this.#focus();
    const field = /** @type {Field} */ (this.#view.dom);
    if (icon === "link") attempt(import("./link.js").then(({ editLink }) => editLink(field)));
    return icon === "link" || this.#run((tr) => mark ? toggleMark(tr, mark) : icon === "block" && unfence(tr));
  }

  #asField() {
    // deno-lint-ignore no-this-alias
    const editor = this;
    const setSelectionRange = (/** @type {number[]} */ ...offsets) => {
      const { state } = this.#view;
      if (String(offsets) !== String(selectedIn(state))) this.#enter(state.apply(select(state.tr, offsets)));
      this.#showSelection();
    };
    return {
      get value() {
        return textOf(editor.#view.state.doc);
      },
      set value(text) {
        editor.#load(text);
      },
      get readOnly() {
        return editor.#isReadOnly;
      },
      set readOnly(is) {
        if (is === editor.#isReadOnly) return;
        editor.#isReadOnly = is;
        editor.#view.setProps({});
        editor.#showSelection();
      },
      get selectionStart() {
        return selectedIn(editor.#view.state)[0];
      },
      get selectionEnd() {
        return selectedIn(editor.#view.state)[1];
      },
      setSelectionRange,
      select: () => setSelectionRange(0, Infinity),
      focus: (/** @type {FocusOptions} */ options) => this.#focus(options),
      rich: {
        edit: (/** @type {Edit} */ edit) => this.#edit(edit),
        format: (/** @type {Format} */ format) => this.#format(format),
        has: (/** @type {string} */ mark) => this.#active.value.includes(mark),
      },
    };
  }
}
