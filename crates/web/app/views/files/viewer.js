// Shows the images of a message over the whole window.

import { urlOf } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { contentPath, isTall, kindOf, showSize, thumbnailPath } from "./describe.js";
import { openFrame, tool, ViewerBar } from "./frame.js";
import { useSwipe } from "./swipe.js";
/** @import { Attached } from "./describe.js" */

/** The thumbnail stands in until the image has loaded, unless it is cropped. @param {{ file: Attached, onClick: () => void }} props */
function Shown({ file, onClick }) {
  const [state, setState] = useState("loading");
  if (state === "failed") return h("p", { role: "alert" }, t("This image cannot be loaded. It may have been deleted."));
  return h("img", {
    src: urlOf(contentPath(file.id)),
    alt: file.name,
    width: file.width,
    height: file.height,
    style: {
      "--shape": `${file.width} / ${file.height}`,
      "--width": `${file.width}px`,
      backgroundImage: state === "loading" && !isTall(file) ? `url("${urlOf(thumbnailPath(file.id))}")` : "",
    },
    onLoad: () => setState("loaded"),
    onError: () => setState("failed"),
    onClick,
  });
}

/** @param {{ images: Attached[], first: Attached, close: () => void }} props */
function Viewer({ images, first, close }) {
  const [index, setIndex] = useState(images.indexOf(first));
  const [isZoomed, setZoomed] = useState(false);
  const file = images[index];
  const zoom = () => setZoomed(!isZoomed);
  const step = (/** @type {number} */ by) => {
    setIndex((index + by + images.length) % images.length);
    setZoomed(false);
  };
  /** The arrow keys scroll a zoomed image. @param {KeyboardEvent} event */
  const onKeyDown = (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    if (event.key === "z") zoom();
    if (event.key === "ArrowLeft" && !isZoomed) step(-1);
    if (event.key === "ArrowRight" && !isZoomed) step(1);
  };
  const place = images.length > 1
    ? `${t("{number} of {total}|images", { number: index + 1, total: images.length })} · `
    : "";
  const facts = `${place}${file.width} × ${file.height} · ${showSize(file.size)}`;
  const swipe = useSwipe(images.length > 1 && !isZoomed && step);
  return h(
    "div",
    { class: "viewer-frame", onKeyDown },
    h(ViewerBar, { file, facts, close }, tool("search", t("Actual size"), zoom, { "aria-pressed": isZoomed })),
    h("div", {
      class: isZoomed ? "stage zoomed" : "stage",
      role: "group",
      "aria-label": t("Image"),
      tabindex: 0,
      autofocus: true,
      ...swipe,
      onClick: (/** @type {Event} */ event) => event.target === event.currentTarget && close(),
    }, h(Shown, { key: file.id, file, onClick: zoom })),
    images.length > 1 && tool("back", t("Previous image"), () => step(-1), { class: "tool turn" }),
    images.length > 1 && tool("forward", t("Next image"), () => step(1), { class: "tool turn next" }),
  );
}

/** @param {Attached[]} files @param {Attached} first */
export function openViewer(files, first) {
  const images = files.filter((file) => kindOf(file) === "image");
  return openFrame(t("Image viewer"), (close) => h(Viewer, { images, first, close }));
}
