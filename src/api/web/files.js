// Files that people attach. Each is uploaded at once, and belongs to the message that is sent next. All tries of an upload have one idempotency key,
// so a retry resumes the upload.

import { h, sentence } from "./dom.js";
import { newKey } from "./keep.js";

const BYTES_MAX = 10 * 1024 * 1024;
const FILES_MAX = 10;
const PAUSE_MIN_MS = 500;
const PAUSE_MAX_MS = 10_000;
const WIDTH_MAX = 360;
const HEIGHT_MAX = 300;

const UNITS = ["B", "kB", "MB"];

function showSize(bytes) {
  const step = bytes < 1_000 ? 0 : bytes < 1_000_000 ? 1 : 2;
  return `${(bytes / 1_000 ** step).toFixed(step === 2 && bytes < 10_000_000 ? 1 : 0)} ${UNITS[step]}`;
}

export class Attachments {
  constructor(app, channel, onChange) {
    Object.assign(this, { app, channel, onChange, all: [] });
    this.element = h("ul", { class: "attachments", hidden: true });
    this.input = h("input", { type: "file", multiple: true, hidden: true, "data-testid": "files" });
    this.input.addEventListener("change", () => {
      this.add(this.input.files);
      this.input.value = "";
    });
    const open = () => this.input.click();
    this.button = h("button", { type: "button", class: "quiet attach", onclick: open, title: "Attach files", "aria-label": "Attach files" }, "+");
  }

  get isEmpty() {
    return !this.all.length;
  }

  get isReady() {
    return this.all.every(({ id }) => id);
  }

  add(files) {
    for (const file of files) {
      const one = { file, key: newKey(), pause: PAUSE_MIN_MS };
      const remove = () => this.remove(one);
      one.progress = h("progress", { max: "1", value: 0, "aria-label": `Upload of ${file.name}` });
      one.note = h("span", { class: "muted" }, showSize(file.size));
      const close = h("button", { type: "button", class: "quiet", onclick: remove, "aria-label": `Remove ${file.name}` }, "✕");
      one.row = h("li", { "data-testid": "attachment" }, h("bdi", { class: "name" }, file.name), one.note, one.progress, close);
      this.all.push(one);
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
    let body = {};
    try {
      body = JSON.parse(responseText);
    } catch {
      // No answer, or that of a proxy.
    }
    if (status === 201) {
      one.id = body.file.id;
      one.progress.remove();
      this.draw();
    } else if (status && body.code !== "aborted" && (body.code === "upgrade_unfinished" || (status < 500 && ![408, 429].includes(status)))) {
      this.fail(one, body.detail ? sentence(body.detail) : `The gateway refused it (${status}).`);
    } else {
      if (body.code === "aborted") one.key = newKey();
      setTimeout(() => this.all.includes(one) && this.upload(one), one.pause);
      one.pause = Math.min(2 * one.pause, PAUSE_MAX_MS);
    }
  }

  fail(one, reason) {
    one.progress.remove();
    one.note.className = "bad";
    one.note.textContent = reason;
    this.draw();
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
    this.onChange();
  }
}

// The files of a message. An image has its final height before it loads.
export function attached({ files }) {
  if (!files?.length) return null;
  const show = ({ id, name, size, width, height }) => {
    const href = `/v1/files/${id}`;
    if (!width) return h("a", { href, download: name, class: "file" }, h("bdi", { class: "name" }, name), " ", h("span", { class: "muted" }, showSize(size)));
    const scale = Math.min(1, WIDTH_MAX / width, HEIGHT_MAX / height);
    const box = { width: Math.max(1, Math.round(width * scale)), height: Math.max(1, Math.round(height * scale)) };
    return h("a", { href, target: "_blank", rel: "noopener" }, h("img", { src: href, alt: name, loading: "lazy", ...box }));
  };
  return h("ul", { class: "files" }, files.map((file) => h("li", { "data-testid": "file", "data-id": file.id }, show(file))));
}
