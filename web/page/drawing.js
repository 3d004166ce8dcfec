// Draws a cluster: this browser, the gateways with their witnesses, and the data nodes. Each has a fixed place.

import { svg } from "./dom.js";

const WIDTH = 480;
const ROW = 92;
const COLUMNS = { browser: 40, gateway: 178, node: 330 };

const rows = (count, height) => (i) => (height * (i + 0.5)) / count;

// The layout: maps gateway names and node ids to points.
export function layout(gateways, nodes) {
  const height = ROW * Math.max(gateways.length, nodes.length, 2);
  const place = (names, x) => new Map(names.map((name, i) => [String(name), { x, y: rows(names.length, height)(i) }]));
  return { height, gateways: place(gateways, COLUMNS.gateway), nodes: place(nodes, COLUMNS.node), browser: { x: COLUMNS.browser, y: height / 2 } };
}

// The ends of a line from box to box, so that it crosses no text.
export const beside = ({ x, y }, dx) => ({ x: x + dx, y });
export const GATEWAY_EDGE = 62;
export const BROWSER_EDGE = 38;
export const GATEWAYS_LEFT = COLUMNS.gateway - GATEWAY_EDGE - 4;

export const line = (from, to, name = "way") => svg("line", { class: name, x1: from.x, y1: from.y, x2: to.x, y2: to.y });

export function label(at, dy, text, name = "") {
  return svg("text", { x: at.x, y: at.y + dy, class: name, "text-anchor": "middle" }, text);
}

// A data node: a circle with its id. `state` is a word of the API.
export function node(id, at, state, lag, attributes = {}) {
  const bar = Math.min(48, Math.ceil(Math.log2(1 + (lag ?? 0)) * 4));
  return svg("g", { class: `node ${state}`, "data-id": id, "data-state": state, "data-lag": lag ?? "", ...attributes }, [
    svg("circle", { cx: at.x, cy: at.y, r: 24 }),
    label(at, 6, id, "name"),
    svg("text", { x: at.x + 34, y: at.y - 2, class: "state" }, state),
    svg("text", { x: at.x + 34, y: at.y + 16, class: "small" }, lag ? `${lag} entries behind` : ""),
    bar > 0 && svg("rect", { class: "lag", x: at.x + 34, y: at.y + 22, width: bar, height: 4 }),
  ]);
}

// A gateway, and the witness in it.
export function gateway(name, at, witness, attributes = {}) {
  const state = witness?.state ?? "none";
  return svg("g", { class: `gateway ${state}`, "data-name": name, "data-state": state, ...attributes }, [
    svg("rect", { x: at.x - GATEWAY_EDGE, y: at.y - 20, width: 2 * GATEWAY_EDGE, height: 40, rx: 8 }),
    label(at, 5, name, "name"),
    label(at, 36, witness ? `witness: ${state}` : "", "small"),
  ]);
}

export function browser(at) {
  return svg("g", { class: "browser" }, svg("rect", { x: at.x - BROWSER_EDGE, y: at.y - 24, width: 2 * BROWSER_EDGE, height: 48, rx: 4 }), label(at, 5, "you", "name"));
}

// `left` is where the picture begins: a picture without the browser needs no room for it.
export function canvas(height, title, parts, left = 0) {
  return svg("svg", { viewBox: `${left} 0 ${WIDTH - left} ${height}`, role: "img", "aria-label": title, class: "drawing" }, parts);
}

export const isStill = () => matchMedia("(prefers-reduced-motion: reduce)").matches;

// Animates a marker along the points.
export async function travel(drawing, points, ms, name = "letter") {
  if (isStill()) return;
  const dot = svg("circle", { class: name, r: 5, cx: 0, cy: 0 });
  drawing.append(dot);
  const frames = points.map(({ x, y }) => ({ transform: `translate(${x}px, ${y}px)` }));
  await dot.animate(frames, { duration: ms, easing: "ease-in-out" }).finished.catch(() => {});
  dot.remove();
}
