// The files of a message. Each has its final size before it loads, so nothing moves under a reader.

import { urlOf } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { BOX, contentPath, downloadOf, fit, kindOf, showFacts, thumbnailPath } from "./describe.js";
/** @import { Attached } from "./describe.js" */

/** @param {{ file: Attached, note?: string }} props */
const Card = ({ file, note }) =>
  h(
    "a",
    { class: "file", ...downloadOf(file), title: file.name },
    h("span", { class: "tile" }, icon("file")),
    h(
      "span",
      { class: "grow" },
      h("b", { class: "cut" }, h("bdi", null, file.name)),
      h("span", { class: "meta cut" }, note ?? showFacts(file)),
    ),
    icon("download"),
  );

/** @param {{ file: Attached, all: Attached[] }} props */
function Picture({ file, all }) {
  const [broken, setBroken] = useState("");
  const { width, height } = fit(file, BOX);
  const href = urlOf(contentPath(file.id));
  /** @param {MouseEvent} event */
  const open = (event) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    const images = all.filter((other) => kindOf(other) === "image");
    import("./viewer.js").then(({ openViewer }) => openViewer(images, file), () => window.open(href));
  };
  const src = urlOf(thumbnailPath(file.id));
  if (src === broken) return h(Card, { file });
  const onError = () => setBroken(src);
  // The box stays even if the image has another shape: release 0.2.0 stored the size of a photo without its rotation.
  const style = { aspectRatio: `${width} / ${height}` };
  return h(
    "a",
    { class: "picture", href, target: "_blank", rel: "noopener", "aria-haspopup": "dialog", onClick: open },
    h("img", { loading: "lazy", decoding: "async", src, alt: file.name, width, height, style, onError }),
  );
}

/** The keys of a player must not act on its message. @param {KeyboardEvent} event */
function keepKeys(event) {
  if (!event.altKey && /^(Arrow|Home$|End$|Enter$| $)/.test(event.key)) event.stopPropagation();
}

/** @param {{ file: Attached }} props */
function Player({ file }) {
  const [hasFailed, setFailed] = useState(false);
  return h(
    "div",
    { class: "player" },
    h(kindOf(file), {
      preload: "metadata",
      src: urlOf(contentPath(file.id)),
      controls: true,
      playsinline: true,
      "aria-label": file.name,
      onKeyDown: keepKeys,
      onError: () => setFailed(true),
    }),
    h(Card, { file, note: hasFailed ? "Cannot be played here. Download it." : undefined }),
  );
}

/** @param {{ files?: Attached[] | null }} props */
export function Attachments({ files }) {
  if (!files?.length) return null;
  const rows = files.map((file) => {
    const kind = kindOf(file);
    const shown = kind === "image" ? h(Picture, { file, all: files }) : h(kind === "other" ? Card : Player, { file });
    return h("li", { key: file.id, "data-testid": "file", "data-id": file.id, "data-kind": kind }, shown);
  });
  return h("ul", { class: "files" }, rows);
}
