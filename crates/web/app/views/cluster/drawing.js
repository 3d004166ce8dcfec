// Draws a cluster: this browser, the gateways, the primary in the middle, and the other data nodes.

import { prefersReducedMotion } from "../../lib/device.js";
import { h } from "../../lib/dom.js";
import { shapes } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
/** @import { Child } from "../../lib/dom.js" */
/** @import { IconName } from "../../lib/icons.js" */

/**
 * A gateway or a data node. `state` is a word of the API, and `hooks` are further attributes.
 * @typedef {{ voter: string, title: string, state: string, note: string, lag?: number | null, isMarked?: boolean, hooks?: object }} Part
 */
/**
 * `middle` is the primary of the view, even if it is offline. `own` is the gateway of this browser.
 * @typedef {{ gateways: Part[], nodes: Part[], middle?: string, own?: string }} Scene
 */
/** @typedef {{ x: number, y: number, width: number }} Place `x` is the left edge, and `y` is the middle. */

/** No voter can have this name. */
export const YOU = "(you)";
const HEIGHT = 56;
const ROW = 116;
const TITLE_MAX = 12;
const COLUMNS = { you: [20, 88], gateway: [152, 168], middle: [372, 172], node: [596, 184] };

/** @param {Scene} scene */
function layout({ gateways, nodes, middle }) {
  const others = nodes.filter(({ voter }) => voter !== middle);
  const rows = Math.max(gateways.length, others.length, 2);
  const row = rows > 2 ? ROW - 36 : ROW;
  const height = rows * row + 28;
  /** @type {Map<string, Place>} */
  const places = new Map();
  /** @type {(voters: string[], column: number[]) => void} */
  const place = (voters, [x, width]) =>
    voters.forEach((voter, index) =>
      places.set(voter, { x, width, y: height / 2 + row * (index + 0.5 - voters.length / 2) })
    );
  place([YOU], COLUMNS.you);
  place(gateways.map(({ voter }) => voter), COLUMNS.gateway);
  place(nodes.map(({ voter }) => voter).filter((voter) => voter === middle), COLUMNS.middle);
  place(others.map(({ voter }) => voter), COLUMNS.node);
  return { height, places };
}

/** A curve between the facing edges of two boxes. @param {Place} from @param {Place} to */
function curve(from, to) {
  const start = from.x < to.x ? from.x + from.width : from.x;
  const end = from.x > to.x ? to.x + to.width : to.x;
  const bend = from.x === to.x ? from.x - 40 : (start + end) / 2;
  return `M${start} ${from.y}C${bend} ${from.y} ${bend} ${to.y} ${end} ${to.y}`;
}

/** @param {Part} part @param {IconName} glyph @param {Place | undefined} place */
function box({ voter, title, state, note, lag, isMarked, hooks }, glyph, place) {
  if (!place) return null;
  const { x, y, width } = place;
  const style = { transform: `translate(${x}px, ${y - HEIGHT / 2}px)` };
  const bar = Math.min(width - 60, Math.ceil(Math.log2(1 + (lag ?? 0)) * 8));
  return h(
    "g",
    { key: voter, class: `box-of is-${state}${isMarked ? " is-marked" : ""}`, style, ...hooks },
    h("title", null, title),
    h("rect", { class: "part", width, height: HEIGHT, rx: 12 }),
    h("g", { class: "glyph", transform: "translate(13 17) scale(0.92)" }, shapes(glyph)),
    h(
      "text",
      { class: "name", x: 45, y: note ? 25 : 33 },
      title.length > TITLE_MAX ? `${title.slice(0, TITLE_MAX - 1)}…` : title,
    ),
    note && h("text", { class: "note", x: 45, y: 42 }, note),
    note && h("circle", { class: "lamp", cx: width - 16, cy: 20, r: 4 }),
    bar > 0 && h("rect", { class: "lag", x: 45, y: 47, width: bar, height: 3, rx: 1.5 }),
  );
}

/** @param {Scene} scene @param {Map<string, Place>} places */
function wires({ gateways, nodes, own }, places) {
  /** @type {(from: string | undefined, to: string | undefined, isLive: boolean) => Child} */
  const wire = (from, to, isLive) => {
    const [start, end] = [places.get(from ?? ""), places.get(to ?? "")];
    return start && end && h("path", { class: isLive ? "wire live" : "wire", d: curve(start, end) });
  };
  const primary = nodes.find(({ state }) => state === "primary")?.voter;
  const copies = nodes.filter(({ state }) => state === "replica" || state === "syncing");
  return [
    wire(YOU, own, true),
    gateways.filter(({ state }) => state !== "offline").map(({ voter }) => wire(voter, primary, voter === own)),
    copies.map(({ voter, state }) => wire(primary, voter, state === "replica")),
  ];
}

/**
 * A drawing keeps its size in a narrow window, and scrolls.
 * @param {{ box: string, label: string, children?: Child }} props
 */
export const Figure = ({ box, label, children }) =>
  h(
    "figure",
    { class: "sideways", tabindex: 0 },
    h("svg", { class: "drawing", viewBox: box, role: "img", "aria-label": label }, children),
  );

/** `markers` gets the empty group that `travel` uses. @param {{ scene: Scene, markers: { current: Element | null }, hasBrowser?: boolean }} props */
export function Drawing({ scene, markers, hasBrowser }) {
  const { height, places } = layout(scene);
  const label = [...scene.nodes, ...scene.gateways].map(({ title, note }) => `${title}: ${note}.`).join(" ");
  return h(
    Figure,
    { box: `${hasBrowser ? 0 : 66} 0 800 ${height}`, label: label || t("No process is known.") },
    h("g", null, wires(scene, places)),
    hasBrowser && box({ voter: YOU, title: t("You"), state: "browser", note: "" }, "person", places.get(YOU)),
    h("g", null, scene.gateways.map((part) => box(part, "gateway", places.get(part.voter)))),
    h("g", null, scene.nodes.map((part) => box(part, "node", places.get(part.voter)))),
    h("g", { ref: markers }),
  );
}

/**
 * Moves a marker from one box to another.
 * @param {Element | null} markers @param {Scene} scene @param {(string | undefined)[]} ends @param {number} ms
 */
export async function travel(markers, scene, ends, ms) {
  const { places } = layout(scene);
  const [from, to] = ends.map((voter) => places.get(voter ?? ""));
  if (!markers || !from || !to || from === to || prefersReducedMotion()) return;
  const marker = document.createElementNS("http://www.w3.org/2000/svg", "circle");
  marker.setAttribute("class", "marker");
  marker.setAttribute("r", "5");
  marker.style.offsetPath = `path("${curve(from, to)}")`;
  markers.append(marker);
  await marker.animate({ offsetDistance: ["0%", "100%"] }, { duration: ms, easing: "ease-in-out" }).finished.catch(
    () => {},
  );
  marker.remove();
}
