// The files of a message. Each has its final size before it loads, so nothing moves under a reader.

import { urlOf } from "../../api/client.js";
import { isTouch } from "../../lib/device.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { lazy } from "../../lib/lazy.js";
import {
  BOX,
  contentPath,
  cropOf,
  downloadOf,
  fit,
  isTall,
  kindOf,
  pdfPath,
  showFacts,
  thumbnailPath,
} from "./describe.js";
/** @import { Attached } from "./describe.js" */

const TILES_MAX = 10;

const voiceCode = lazy(() => import("./voice.js"), "views/files/voice.css");

/** The attributes of a link that shows a file if the web app can, and otherwise saves it. @param {Attached} file @param {Attached[]} all */
export function linkOf(file, all) {
  const kind = kindOf(file);
  const isPdf = kind === "pdf" && navigator.pdfViewerEnabled;
  // In a frame, an iPhone shows only the first page.
  if (isPdf && isTouch()) return { href: urlOf(pdfPath(file.id)), target: "_blank" };
  if (!isPdf && kind !== "image" && kind !== "text") return downloadOf(file);
  const href = urlOf(contentPath(file.id));
  /** @param {MouseEvent} event */
  const onClick = (event) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    const opened = kind === "image"
      ? import("./viewer.js").then(({ openViewer }) => openViewer(all, file))
      : import("./document.js").then(({ openDocument }) => openDocument(file));
    opened.catch(() => window.open(href));
  };
  return { href, target: "_blank", "aria-haspopup": "dialog", onClick };
}

/** @param {{ file: Attached, note?: string }} props */
function Card({ file, note }) {
  const link = kindOf(file) === "image" ? downloadOf(file) : linkOf(file, []);
  return h(
    "a",
    { class: "file", ...link, title: file.name },
    h("span", { class: "tile" }, icon("file")),
    h(
      "span",
      { class: "grow" },
      h("b", { class: "cut" }, h("bdi", null, file.name)),
      h("span", { class: "meta cut" }, note ?? showFacts(file)),
    ),
    icon("download" in link ? "download" : "eye"),
  );
}

/** `rest` is the number of pictures that have no tile. @param {{ file: Attached, all: Attached[], rest: number }} props */
function Picture({ file, all, rest }) {
  const [broken, setBroken] = useState("");
  const { width, height } = fit(cropOf(file), BOX);
  const src = urlOf(thumbnailPath(file.id));
  if (src === broken && all.length === 1) return h(Card, { file });
  const onError = () => setBroken(src);
  // The box stays even if the image has another shape: release 0.2.0 stored the size of a photo without its rotation.
  const style = { aspectRatio: `${width} / ${height}` };
  return h(
    "a",
    { class: isTall(file) ? "picture tall" : "picture", ...linkOf(file, all) },
    h("img", { loading: "lazy", decoding: "async", src, alt: file.name, width, height, style, onError }),
    rest > 0 && h("b", null, `+${rest}`),
  );
}

/** The keys of a player must not act on its message. @param {KeyboardEvent} event */
function keepKeys(event) {
  if (!event.altKey && /^(Arrow|Home$|End$|Enter$| $)/.test(event.key)) event.stopPropagation();
}

/** @param {{ file: Attached }} props */
function Player({ file }) {
  const [hasFailed, setFailed] = useState(false);
  const kind = kindOf(file);
  const onError = () => setFailed(true);
  const card = h(Card, { file, note: hasFailed ? t("Cannot be played here. Download it.") : undefined });
  if (kind === "voice") {
    const Voice = voiceCode()?.Voice;
    return hasFailed ? card : Voice && h("div", { onKeyDown: keepKeys }, h(Voice, { file, onError }));
  }
  return h(
    "div",
    { class: "player" },
    h(kind, {
      preload: "metadata",
      src: urlOf(contentPath(file.id)),
      controls: true,
      playsinline: true,
      "aria-label": file.name,
      onKeyDown: keepKeys,
      onError,
    }),
    card,
  );
}

/** @param {{ files?: Attached[] | null }} props */
export function Attachments({ files }) {
  if (!files?.length) return null;
  const images = files.filter((file) => kindOf(file) === "image");
  /** @param {Attached} file @param {ReturnType<typeof h>} shown */
  const item = (file, shown) =>
    h("li", { key: file.id, "data-testid": "file", "data-id": file.id, "data-kind": kindOf(file) }, shown);
  const pictures = images.slice(0, TILES_MAX).map((file, at) =>
    item(file, h(Picture, { file, all: images, rest: at === TILES_MAX - 1 ? images.length - TILES_MAX : 0 }))
  );
  const others = files.filter((file) => !images.includes(file)).map((file) =>
    item(file, h(["video", "audio", "voice"].includes(kindOf(file)) ? Player : Card, { file }))
  );
  return [
    images.length > 0 && h("ul", { class: images.length > 1 ? "gallery" : "files" }, pictures),
    others.length > 0 && h("ul", { class: "files" }, others),
  ];
}
