// Edits a stored message in place. The draft is kept until it is saved or cancelled.

import { h, sentence } from "./dom.js";
import { newKey, read, write } from "./keep.js";
import { escape, typed } from "./text.js";

const MEANWHILE = "The message was changed in another window. Save again to replace that text.";

export class Editor {
  // `close` closes the editor.
  constructor(app, message, close) {
    // Markup from a program, such as a link with a label, is edited as raw text.
    const isTyped = escape(typed(message.text)) === message.text;
    const first = isTyped ? typed(message.text) : message.text;
    const kept = read(`edit:${app.user}:${message.id}`, null);
    // A text that was typed before an edit elsewhere does not replace that edit unasked.
    const known = kept ? kept.known : (message.edited_at ?? null);
    Object.assign(this, { app, message, close, isTyped, first, known });
    this.input = h("textarea", { "data-testid": "editor", "aria-label": "Message text", dir: "auto", rows: "1", value: kept?.text ?? first });
    this.note = h("p", { class: "bad", role: "alert", hidden: true });
    this.button = h("button", { type: "submit", class: "primary" }, "Save");
    const cancel = h("button", { type: "button", onclick: () => this.end() }, "Cancel");
    this.element = h("form", { class: "editor" }, this.input, this.note, h("div", { class: "row" }, this.button, cancel));
    this.element.addEventListener("submit", (event) => {
      event.preventDefault();
      this.save();
    });
    this.input.addEventListener("keydown", (event) => this.key(event));
    this.input.addEventListener("input", () => {
      this.keep(this.isChanged ? { text: this.input.value, known: this.known } : undefined);
      this.grow();
    });
  }

  get isChanged() {
    return this.input.value !== this.first;
  }

  // The draft survives when the tab is closed.
  keep(draft) {
    write(`edit:${this.app.user}:${this.message.id}`, draft);
  }

  end() {
    this.keep(undefined);
    this.close(this);
  }

  // Call this after the editor is in the document.
  open() {
    this.grow();
    this.input.focus();
    this.input.setSelectionRange(this.input.value.length, this.input.value.length);
  }

  grow() {
    this.input.style.height = "auto";
    this.input.style.height = `${this.input.scrollHeight + 2}px`;
    this.button.disabled = !this.input.value.trim();
  }

  key(event) {
    event.stopPropagation();
    if (event.isComposing || event.keyCode === 229) return;
    if (event.key === "Escape") this.end();
    else if (event.key === "Enter" && !event.shiftKey) {
      event.preventDefault();
      this.save();
    }
  }

  async save() {
    if (this.button.disabled || this.input.readOnly) return;
    if (!this.isChanged) return this.end();
    const text = this.isTyped ? escape(this.input.value) : this.input.value;
    this.input.readOnly = true;
    const [path, key] = [`/v1/messages/${this.message.id}`, newKey()];
    // The extras of a message from a Slack client hold its old text, too.
    const old = this.message.extras;
    const extras = old && { ...old, text: undefined, blocks: undefined, attachments: undefined };
    const answer = await this.app.insist(() => this.app.server.ask("PATCH", path, { key, body: { text, extras, edited_at: this.known } }));
    this.input.readOnly = false;
    if (answer?.status < 300) {
      this.app.changed(answer.body.message, ["text", "edited_at"]);
      return this.end();
    }
    if (answer?.body?.code !== "edited_meanwhile") {
      return this.complain(sentence(answer?.body?.detail ?? "The gateway does not answer. Try again."));
    }
    const now = await this.app.server.read(path);
    this.known = now.body.message?.edited_at ?? null;
    this.complain(MEANWHILE);
  }

  complain(text) {
    this.note.textContent = text;
    this.note.hidden = false;
  }
}
