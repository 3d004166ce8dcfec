// Files that people attach. Each is uploaded at once, and belongs to the message that is sent next. All tries of an upload have one idempotency key,
// so a retry resumes the upload. The files belong to the draft: they stay when the user leaves the conversation.

import { h, sentence } from "./dom.js";
import { newKey, read, write } from "./keep.js";
import { bodyOf } from "./server.js";

const BYTES_MAX = 10 * 1024 * 1024;
const FILES_MAX = 10;
const PAUSE_MIN_MS = 500;
const PAUSE_MAX_MS = 10_000;
const WIDTH_MAX = 360;
const HEIGHT_MAX = 300;
// Decoding a larger image can end the tab.
const PIXELS_MAX = 64_000_000;
// The cluster removes a file that no message has after 24 hours.
const AGE_MAX_MS = 23 * 3_600_000;

// The attachments with an upload under way, by draft. The upload goes on while its conversation is closed.
const uploading = new Map();

const UNITS = ["B", "kB", "MB"];

function showSize(bytes) {
  const step = bytes < 1_000 ? 0 : bytes < 1_000_000 ? 1 : 2;
  return `${(bytes / 1_000 ** step).toFixed(step === 2 && bytes < 10_000_000 ? 1 : 0)} ${UNITS[step]}`;
}

export class Attachments {
  /**
   * The files of a draft.
   * @param {object} app
   * @param {string} channel
   * @param {string} draft the name under which the browser keeps them
   * @param {() => void} onChange
   * @returns {Attachments}
   */
  static of(app, channel, draft, onChange) {
    return Object.assign(uploading.get(draft) ?? new Attachments(app, channel, draft), { onChange });
  }

  constructor(app, channel, draft) {
    Object.assign(this, { app, channel, draft, all: [] });
    this.element = h("ul", { class: "attachments", hidden: true });
    this.input = h("input", { type: "file", multiple: true, hidden: true, "data-testid": "files" });
    this.input.addEventListener("change", () => {
      this.add(this.input.files);
      this.input.value = "";
    });
    const open = () => this.input.click();
    this.button = h("button", { type: "button", class: "quiet attach", onclick: open, title: "Attach files", "aria-label": "Attach files" }, "+");
    for (const { id, name, size, at, reason } of read(draft, [])) {
      const one = this.addRow({ name, size }, at);
      one.progress.remove();
      if (id && Date.now() - at < AGE_MAX_MS) one.id = id;
      else this.fail(one, reason ?? `The upload ${id ? "has expired" : "was interrupted"}. Attach the file again.`);
    }
    this.element.hidden = this.isEmpty;
  }

  get isEmpty() {
    return !this.all.length;
  }

  get isReady() {
    return this.all.every(({ id }) => id);
  }

  /**
   * Lists a file.
   * @param {{ name: string, size: number }} file
   * @param {number} at when the user attached it, in milliseconds
   * @returns {object} the state of its upload
   */
  addRow(file, at) {
    const one = { file, at, key: newKey(), pause: PAUSE_MIN_MS };
    const remove = () => this.remove(one);
    one.progress = h("progress", { max: "1", value: 0, "aria-label": `Upload of ${file.name}` });
    one.note = h("span", { class: "muted" }, showSize(file.size));
    const close = h("button", { type: "button", class: "quiet", onclick: remove, "aria-label": `Remove ${file.name}` }, "✕");
    one.row = h("li", { "data-testid": "attachment" }, h("bdi", { class: "name" }, file.name), one.note, one.progress, close);
    this.all.push(one);
    this.element.append(one.row);
    return one;
  }

  add(files) {
    for (const file of files) {
      const one = this.addRow(file, Date.now());
      if (this.all.length > FILES_MAX) this.fail(one, `A message has at most ${FILES_MAX} files.`);
      else if (!file.size) this.fail(one, "This file is empty.");
      else if (file.size > BYTES_MAX) this.fail(one, `A file has at most ${showSize(BYTES_MAX)}.`);
      else this.upload(one);
    }
    this.draw();
  }

  upload(one) {
    const request = new XMLHttpRequest(); // `fetch` tells no progress.
    one.request = request;
    request.open("POST", `/v1/channels/${encodeURIComponent(this.channel)}/files?name=${encodeURIComponent(one.file.name)}`);
    request.setRequestHeader("Idempotency-Key", one.key);
    request.setRequestHeader("Lockstep-User", this.app.user);
    request.setRequestHeader("Content-Type", one.file.type || "application/octet-stream");
    request.upload.addEventListener("progress", ({ loaded, total }) => (one.progress.value = loaded / total));
    request.addEventListener("loadend", () => this.all.includes(one) && this.ended(one, request));
    request.send(one.file);
  }

  ended(one, { status, responseText }) {
    const body = bodyOf(status, responseText);
    if (status === 201) {
      one.id = body.file.id;
      one.progress.remove();
      this.draw();
    } else if (status && body.code !== "aborted" && (body.code === "upgrade_unfinished" || (status < 500 && ![408, 429].includes(status)))) {
      this.fail(one, sentence(body.detail));
      this.draw();
    } else {
      if (body.code === "aborted") one.key = newKey();
      setTimeout(() => this.all.includes(one) && this.upload(one), one.pause);
      one.pause = Math.min(2 * one.pause, PAUSE_MAX_MS);
    }
  }

  fail(one, reason) {
    one.progress.remove();
    one.note.className = "bad";
    one.note.textContent = one.reason = reason;
  }

  remove(one) {
    this.all = this.all.filter((other) => other !== one);
    one.request?.abort();
    this.draw();
  }

  // The ids for the next message, and the names for one without a text.
  take() {
    const taken = { files: this.all.map(({ id }) => id), names: this.all.map(({ file }) => file.name).join(", ") };
    this.all = [];
    this.draw();
    return taken;
  }

  draw() {
    this.element.hidden = this.isEmpty;
    this.element.replaceChildren(...this.all.map(({ row }) => row));
    const kept = this.all.map(({ id, file: { name, size }, at, reason }) => ({ id, name, size, at, reason }));
    write(this.draft, this.isEmpty ? undefined : kept);
    if (kept.some(({ id, reason }) => !id && !reason)) uploading.set(this.draft, this);
    else uploading.delete(this.draft);
    this.onChange();
  }
}

// The files of a message. An image has its final height before it loads.
export function attached({ files }) {
  if (!files?.length) return null;
  const show = ({ id, name, size, width, height }) => {
    const href = `/v1/files/${id}`;
    if (!width || width * height > PIXELS_MAX) return h("a", { href, download: name, class: "file" }, h("bdi", { class: "name" }, name), " ", h("span", { class: "muted" }, showSize(size)));
    const scale = Math.min(1, WIDTH_MAX / width, HEIGHT_MAX / height);
    const box = { width: Math.max(1, Math.round(width * scale)), height: Math.max(1, Math.round(height * scale)) };
    const image = h("img", { src: href, alt: name, loading: "lazy", ...box });
    // The box stays even if the image has another shape: release 0.2.0 stored the size of a photo without its rotation.
    image.style.aspectRatio = `${box.width} / ${box.height}`;
    return h("a", { href, target: "_blank", rel: "noopener" }, image);
  };
  return h("ul", { class: "files" }, files.map((file) => h("li", { "data-testid": "file", "data-id": file.id }, show(file))));
}
