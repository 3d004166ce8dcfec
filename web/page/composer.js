// The input for new messages. Each draft belongs to one conversation, so a message never goes to another one.

import { h } from "./dom.js";
import { EMOJI } from "./emoji.js";
import { Attachments } from "./files.js";
import { read, write } from "./keep.js";
import { escape } from "./text.js";

const CHARACTERS_MAX = 40_000;
const SAVE_AFTER_MS = 200;
const SUGGESTIONS_MAX = 8;

const isTouch = () => matchMedia("(pointer: coarse)").matches;

export class Composer {
  // `onUp`: the user presses the arrow in an empty composer.
  constructor(app, { channel, thread }, onSent, onUp) {
    const name = ["draft", app.user, channel, ...(thread ? [thread] : [])].join(":");
    Object.assign(this, { app, channel, thread, onSent, onUp, name });
    this.input = h("textarea", {
      "data-testid": "composer",
      dir: "auto",
      rows: "1",
      value: read(this.name, ""),
    });
    this.note = h("span", { class: "note", role: "status" });
    this.button = h("button", { type: "submit", class: "send" }, "Send");
    this.suggestions = h("ul", { class: "suggestions", role: "listbox", hidden: true });
    this.files = Attachments.of(app, channel, `${name}:files`, () => this.changed());
    this.broadcast = h("input", { type: "checkbox", name: "broadcast" });
    const also = thread && h("label", { class: "check also" }, this.broadcast, "Show in the channel, too");
    this.element = h(
      "form",
      { class: "composer" },
      this.suggestions,
      this.files.element,
      this.files.input,
      this.files.button,
      this.input,
      this.button,
      also,
      this.note,
    );
    this.element.addEventListener("submit", (event) => {
      event.preventDefault();
      this.send();
    });
    this.input.addEventListener("input", () => this.changed());
    this.input.addEventListener("keydown", (event) => this.key(event));
    this.input.addEventListener("paste", (event) => {
      // A copied table or paragraph comes as text and as a picture of it.
      const { files, types } = event.clipboardData;
      if (!files.length || types.includes("text/plain") || !this.takesFiles) return;
      event.preventDefault();
      this.files.add(files);
    });
    this.kept = this.input.value;
    // Another tab may have a newer draft, so only text typed in this tab is saved.
    this.save = () => {
      if (this.input.value !== this.kept) write(this.name, (this.kept = this.input.value) || undefined);
    };
    addEventListener("pagehide", this.save);
    requestAnimationFrame(() => this.changed());
    if (!isTouch()) requestAnimationFrame(() => this.input.focus());
  }

  // Nobody can post to an archived channel. The draft stays until it is brought back.
  describe({ name, prompt, isArchived }) {
    if (this.input.placeholder === prompt && this.isArchived === isArchived) return;
    this.isArchived = isArchived;
    this.input.setAttribute("aria-label", name);
    this.input.placeholder = prompt;
    this.input.readOnly = isArchived; // The draft can still be copied.
    this.changed();
  }

  get takesFiles() {
    return this.app.hasThreads && !this.isArchived;
  }

  close() {
    clearTimeout(this.saving);
    this.save();
    removeEventListener("pagehide", this.save);
    this.app.draftChanged(this.channel);
  }

  changed() {
    this.input.style.height = "auto";
    this.input.style.height = `${Math.min(this.input.scrollHeight + 2, innerHeight * 0.4)}px`;
    const count = [...this.input.value].length;
    const isEmpty = !this.input.value.trim() && this.files.isEmpty;
    this.button.disabled = this.isArchived || isEmpty || !this.files.isReady || count > CHARACTERS_MAX;
    this.files.button.hidden = !this.takesFiles;
    this.note.textContent = count > CHARACTERS_MAX ? `${count - CHARACTERS_MAX} characters too long` : "";
    clearTimeout(this.saving);
    this.saving = setTimeout(this.save, SAVE_AFTER_MS);
    this.suggest();
  }

  set(text) {
    this.input.value = text;
    this.changed();
    this.input.focus();
  }

  send() {
    if (this.button.disabled) return;
    const { files, names } = this.files.take();
    const text = this.input.value.trim() ? this.input.value : names;
    this.set("");
    this.save();
    const { channel, thread } = this;
    this.app.outbox.add({ channel, text: escape(text), ...(files.length && { files }), ...(thread && { thread, broadcast: this.broadcast.checked }) });
    this.broadcast.checked = false;
    if (!thread) this.app.unread.all(channel);
    this.onSent();
  }

  // Whether the cursor is in a block of code that is not closed.
  get isInCode() {
    return this.input.value.slice(0, this.input.selectionStart).split("```").length % 2 === 0;
  }

  key(event) {
    // Safari ends the composition of an input method before it reports the key.
    if (event.isComposing || event.keyCode === 229) return;
    if (!this.suggestions.hidden && this.choose(event)) return;
    if (event.key === "Enter" && !event.shiftKey) {
      const adds = isTouch() || this.isInCode || read("enter", "sends") === "adds";
      if (adds && !event.ctrlKey && !event.metaKey) return;
      event.preventDefault();
      this.send();
    } else if (event.key === "ArrowUp" && !event.shiftKey && !this.input.value) {
      event.preventDefault();
      this.onUp();
    } else if (event.key === "Tab" && event.shiftKey) {
      const last = this.element.parentElement.querySelector("article[tabindex='0']");
      if (last) {
        event.preventDefault();
        last.focus();
      }
    }
  }

  // @people, #channels and :emoji:
  suggest() {
    const before = this.input.value.slice(0, this.input.selectionStart);
    const [, sign, start] = before.match(/(?:^|\s)([@#:])([\p{L}\p{N}_.+-]+)$/u) ?? [];
    const { people, channels } = this.app;
    const all = { "@": () => people.known.keys(), "#": () => channels.open, ":": () => Object.keys(EMOJI) }[sign]?.() ?? [];
    const isWanted = (name) => (sign === "@" ? people.begins(name, start) : name.startsWith(start.toLowerCase()));
    const fits = [...all].filter(isWanted).slice(0, SUGGESTIONS_MAX);
    const put = { "@": (name) => `@${name} `, "#": (name) => `#${name} `, ":": (name) => `:${name}: ` }[sign];
    this.replace = (name) => {
      const begin = before.length - start.length - 1;
      const text = this.input.value;
      const after = text.slice(before.length);
      this.input.value = text.slice(0, begin) + put(name) + after;
      this.input.selectionStart = this.input.selectionEnd = begin + put(name).length;
      this.suggestions.hidden = true;
      this.changed();
    };
    this.suggestions.replaceChildren(
      ...fits.map((name, i) => {
        const take = (event) => {
          event.preventDefault();
          this.replace(name);
        };
        const label = { "@": () => people.show(name), "#": () => `#${name}`, ":": () => `${EMOJI[name]} ${name}` }[sign]();
        return h("li", { role: "option", "aria-selected": String(i === 0), "data-name": name, onmousedown: take }, label);
      }),
    );
    this.suggestions.hidden = !fits.length;
  }

  // True when the key was for the list.
  choose(event) {
    const options = [...this.suggestions.children];
    const place = options.findIndex((option) => option.ariaSelected === "true");
    const step = { ArrowUp: -1, ArrowDown: 1 }[event.key];
    if (step) options.forEach((option, i) => (option.ariaSelected = String(i === (place + step + options.length) % options.length)));
    else if (event.key === "Enter" || event.key === "Tab") this.replace(options[place].dataset.name);
    else if (event.key === "Escape") this.suggestions.hidden = true;
    else return false;
    event.preventDefault();
    event.stopPropagation();
    return true;
  }
}
