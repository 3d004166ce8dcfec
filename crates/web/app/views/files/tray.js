// The files of a draft or of a message that waits, and the button that adds some.

import { urlOf } from "../../api/client.js";
import { isTouch } from "../../lib/device.js";
import { h } from "../../lib/dom.js";
import { useEffect, useLayoutEffect, useRef, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { lazy } from "../../lib/lazy.js";
import { isOnlyInMemory } from "../../store/unsent-file.js";
import { showFacts, thumbnailPath, voiceSeconds } from "./describe.js";
import { attach, detach, filesOf, focusText, renewFiles } from "./drafts.js";
import { transfers } from "./transfers.js";
/** @import { Place } from "../../store/drafts.js" */
/** @import { UnsentFile } from "../../store/unsent-file.js" */

const voiceCode = lazy(() => import("./voice.js"), "views/files/voice.css");

/** The content security policy allows no `blob:` address, so the preview is a canvas. @param {{ canvas: HTMLCanvasElement }} props */
function Preview({ canvas }) {
  const tile = useRef(/** @type {HTMLElement | null} */ (null));
  useLayoutEffect(() => tile.current?.replaceChildren(canvas), [canvas]);
  return h("span", { class: "tile", ref: tile });
}

/** @param {UnsentFile} file @param {HTMLCanvasElement | undefined} preview */
function tile({ id, isImage, reason }, preview) {
  if (preview) return h(Preview, { canvas: preview });
  const image = id && isImage && h("img", { src: urlOf(thumbnailPath(id)), alt: "" });
  return h("span", { class: "tile" }, image || icon(reason ? "warning" : "file"));
}

/** @param {UnsentFile} file @param {string | undefined} reason */
function card(file, reason) {
  const { key, name } = file;
  const transfer = transfers.get(key);
  return [
    tile(file, transfer?.preview),
    h(
      "span",
      { class: "grow" },
      h("b", { class: "cut", title: name }, h("bdi", null, voiceSeconds(file) ? t("Voice message") : name)),
      h("span", { class: "meta", role: reason ? "alert" : null, key: reason }, reason ?? showFacts(file)),
    ),
    transfer && h("progress", { max: 1, value: transfer.share, "aria-label": t("Upload of {name}", { name }) }),
  ];
}

/** A recording plays once it is uploaded. @param {{ place: Place, file: UnsentFile }} props */
function DraftFile({ place, file }) {
  const { key, id, name, size, reason } = file;
  const [unplayable, setUnplayable] = useState("");
  const Voice = id && id !== unplayable && voiceSeconds(file) ? voiceCode()?.Voice : undefined;
  /** The button vanishes, so the focus goes to the text. @param {Event} event */
  const remove = (event) => {
    focusText(/** @type {Element} */ (event.currentTarget).closest(".composer"));
    detach(place, key);
  };

  return h(
    "li",
    {
      class: Voice ? "file recorded" : reason ? "file refused" : "file",
      "data-testid": "attachment",
      "data-safe": !isOnlyInMemory(file),
    },
    Voice && id
      ? h(Voice, { file: { id, name, size, type: "" }, onError: () => setUnplayable(id) })
      : card(file, reason),
    h(
      "button",
      { type: "button", class: "tool", "aria-label": t("Remove {name}", { name }), onClick: remove },
      icon("close"),
    ),
  );
}

/** @param {{ place: Place }} props */
export function Tray({ place }) {
  const rows = filesOf(place).map((file) => h(DraftFile, { key: file.key, place, file }));
  useEffect(() => renewFiles(place));
  return rows.length > 0 && h("ul", { class: "tray", "aria-label": t("Attached files") }, rows);
}

/** The message itself tells why a file was refused. @param {{ files: UnsentFile[] }} props */
export function PendingFiles({ files }) {
  const rows = files.map((file) =>
    h("li", { key: file.key, class: file.reason ? "file refused" : "file" }, card(file, undefined))
  );
  return h("ul", { class: "tray of-message", "aria-label": t("Attached files") }, rows);
}

/** @param {{ place: Place, class?: string }} props */
export function AttachButton({ place, class: classes = "tool" }) {
  const field = useRef(/** @type {HTMLInputElement | null} */ (null));
  const chosen = () => {
    if (!field.current) return;
    attach(place, field.current.files ?? []);
    field.current.value = "";
    if (!isTouch()) focusText(field.current.closest(".composer"));
  };
  const label = { "aria-label": t("Attach files"), title: t("Attach files") };
  return [
    h("button", { type: "button", class: classes, ...label, onClick: () => field.current?.click() }, icon("attach")),
    h("input", { ref: field, type: "file", multiple: true, hidden: true, "data-testid": "files", onChange: chosen }),
  ];
}
