// The icons and the logo. An icon has a grid of 24 px and round strokes, and takes the colour of its text.

import { h } from "./dom.js";

/** @type {(cx: number, cy: number, r: number) => import("./dom.js").VNode} */
const ring = (cx, cy, r) => h("circle", { cx, cy, r });
/** @type {typeof ring} */
const dot = (cx, cy, r) => h("circle", { cx, cy, r, fill: "currentColor", stroke: "none" });
/** @type {(...sizes: number[]) => import("./dom.js").VNode} */
const box = (x, y, width, height, rx) => h("rect", { x, y, width, height, rx });
/** @type {(transform: string, d: string) => import("./dom.js").VNode} */
const turned = (transform, d) => h("path", { transform, d });

/** A string is the outline of a path. */
const SHAPES = {
  search: [ring(10.75, 10.75, 6.5), "m15.6 15.6 4.4 4.4"],
  thread: ["M4 20v-9.5A6.5 6.5 0 0 1 10.5 4h3A6.5 6.5 0 0 1 20 10.5v3a6.5 6.5 0 0 1-6.5 6.5z", "M9 10h6.5M9 14h4"],
  inbox: [box(3.5, 4, 17, 16, 4.5), "M3.5 13h4.7c.5 1.8 1.9 2.8 3.8 2.8s3.3-1 3.8-2.8h4.7"],
  pin: ["M9.5 4h5v6l3.5 5H6l3.5-5zM8 4h8m-4 11v5.5"],
  home: [
    "M4 11.2c0-.8.3-1.5.9-2L10.7 4a2 2 0 0 1 2.6 0l5.8 5.2c.6.5.9 1.2.9 2V17a3 3 0 0 1-3 3H7a3 3 0 0 1-3-3z",
    "M9.5 15.5h5",
  ],
  company: ["M5 20V7a3 3 0 0 1 3-3h4a3 3 0 0 1 3 3v13M15 10h1.5a3 3 0 0 1 3 3v7M3 20h18M8.5 8.5h3M8.5 12h3M8.5 15.5h3"],
  hash: ["M10.2 4.5 8 19.5M16 4.5l-2.2 15M5.2 9.2h14.3M4.5 14.8h14.3"],
  lock: [box(5, 10, 14, 10, 3.2), "M8.3 10V7.7a3.7 3.7 0 0 1 7.4 0V10M12 14.2v1.6"],
  down: ["m6.5 9.5 5.5 5.5 5.5-5.5"],
  back: ["M14.5 5.5 8 12l6.5 6.5"],
  plus: ["M12 5.5v13M5.5 12h13"],
  close: ["m6.5 6.5 11 11m0-11-11 11"],
  check: ["m5 12.8 4.6 4.4L19 7.2"],
  more: [dot(5.5, 12, 1.6), dot(12, 12, 1.6), dot(18.5, 12, 1.6)],
  person: [ring(12, 8.3, 3.8), "M5 20c.7-3.2 3.3-4.8 7-4.8s6.3 1.6 7 4.8"],
  people: [
    ring(9.3, 8.6, 3.4),
    "M3.2 19.3c.6-2.8 2.8-4.2 6.1-4.2s5.5 1.4 6.1 4.2M16 5.6a3.3 3.3 0 0 1 0 6M18.2 15.5c1.4.7 2.3 2 2.7 3.8",
  ],
  bell: ["M4.7 17c1.2-1.4 1.6-3 1.6-5V9.5a5.7 5.7 0 0 1 11.4 0V12c0 2 .4 3.6 1.6 5zM10.3 20.3h3.4"],
  mute: ["M13 17H4.7c1.2-1.4 1.6-3 1.6-5V10M9.5 4.4a5.7 5.7 0 0 1 8.2 5.1v3.2M10.3 20.3h3.4M4 4l16 16"],
  smile: [ring(12, 12, 8.5), dot(9.2, 10, 1.1), dot(14.8, 10, 1.1), "M8.7 14.2c.8 1.2 1.9 1.8 3.3 1.8s2.5-.6 3.3-1.8"],
  react: [
    "M19.5 12.5a8 8 0 1 1-8-8M18.5 2.8v5.4M15.8 5.5h5.4M8.4 14.6c.7 1.1 1.8 1.7 3.1 1.7s2.4-.6 3.1-1.7",
    dot(8.9, 10.8, 1.1),
    dot(14.1, 10.8, 1.1),
  ],
  at: [ring(11.8, 12, 3.4), "M15.2 8.6v4.6c0 1.4.9 2.3 2.2 2.3 2 0 3.1-1.6 3.1-3.7A8.5 8.5 0 1 0 15 20"],
  attach: [
    turned("rotate(35 12 12)", "M17.5 8v7a5.5 5.5 0 0 1-11 0V7.2a3.7 3.7 0 0 1 7.4 0V15a1.9 1.9 0 0 1-3.8 0V8.5"),
  ],
  format: ["M2.8 18 7.5 6l4.7 12M4.5 14h6M21 11.5V18", ring(17.9, 14.8, 3.1)],
  code: ["M8.5 7 3.5 12l5 5M15.5 7l5 5-5 5"],
  send: ["M12 19V5.5M6.2 11 12 5.2l5.8 5.8"],
  reply: ["M9 5.5 4 10.5l5 5M4.5 10.5H13a7 7 0 0 1 7 7v1"],
  file: ["M13.5 3.5h-5a3 3 0 0 0-3 3v11a3 3 0 0 0 3 3h7a3 3 0 0 0 3-3v-9zM9 12.5h6M9 16h3.5"],
  download: ["M12 4v11M7.5 10.7l4.5 4.5 4.5-4.5M5.5 19.5h13"],
  link: [turned("rotate(-40 12 12)", "M10 7.5H7.5a4.5 4.5 0 0 0 0 9H10M14 7.5h2.5a4.5 4.5 0 0 1 0 9H14M8.5 12h7")],
  copy: [box(8.5, 8.5, 11.5, 11.5, 3.2), "M4 14V8a4 4 0 0 1 4-4h6"],
  edit: ["m4.5 19.5.8-4.3L15.6 4.9a2.5 2.5 0 0 1 3.5 3.5L8.8 18.7zM13.5 19.5h6"],
  delete: ["M4.5 7h15M9.5 3.8h5M6.5 7l.7 10.5A2.7 2.7 0 0 0 9.9 20h4.2a2.7 2.7 0 0 0 2.7-2.5L17.5 7M12 11v5"],
  unread: ["M20 12v1.5a6.5 6.5 0 0 1-6.5 6.5H4v-9.5A6.5 6.5 0 0 1 10.5 4H12", dot(18, 6, 3)],
  clock: [ring(12, 12, 8.5), "M12 7.5V12.3h3.7"],
  date: [box(4, 5.5, 16, 14.5, 3.8), "M8.5 3.5v3.7M15.5 3.5v3.7M8 11.5h8"],
  warning: [
    "M10.2 5a2.1 2.1 0 0 1 3.6 0l6.7 11.5a2.1 2.1 0 0 1-1.8 3.1H5.3a2.1 2.1 0 0 1-1.8-3.1zM12 9.3v3.7",
    dot(12, 16.2, 1.1),
  ],
  ok: [ring(12, 12, 8.5), "m8.3 12.3 2.6 2.6 4.8-5.3"],
  retry: ["M19.5 13A7.5 7.5 0 1 1 17.8 7.3M18.5 3.5V8H14"],
  offline: ["M8 9.3A4.7 4.7 0 0 0 7.5 18.5H14M11 5.7a5.7 5.7 0 0 1 6.4 4.7 4.1 4.1 0 0 1 3.2 5.6M4 4l16 16"],
  camera: [
    "M3.5 10a3 3 0 0 1 3-3H8l1.3-2.3h5.4L16 7h1.5a3 3 0 0 1 3 3v6.3a3 3 0 0 1-3 3h-11a3 3 0 0 1-3-3z",
    ring(12, 12.8, 3),
  ],
  key: [ring(7.5, 12, 4), "M11.5 12h9v3.5M16.7 12v2.5"],
  passkey: [
    ring(9.5, 8, 3.7),
    "M3.2 19.5c.5-3.2 2.9-5 6.3-5 1.1 0 2.2.2 3 .6M18 14.7v6M18 18.5h2.2",
    ring(18, 12.2, 2.5),
  ],
  eye: ["M3 12c2.2-4 5.2-6 9-6s6.8 2 9 6c-2.2 4-5.2 6-9 6s-6.8-2-9-6z", ring(12, 12, 2.5)],
  shield: ["M12 3.5c2.2 1.5 4.5 2.3 7.2 2.5v5.5c0 4.3-2.6 7.3-7.2 9-4.6-1.7-7.2-4.7-7.2-9V6c2.7-.2 5-1 7.2-2.5z"],
  settings: ["M4 8h7.5M16.5 8H20M4 16h3.5M12.5 16H20", ring(14, 8, 2.5), ring(10, 16, 2.5)],
  pulse: ["M3.5 12.5h3.7l2.6-6.5 4.2 12 2.7-5.5h3.8"],
  node: [box(4, 4.5, 16, 15, 4), "M4 12h16", dot(8, 8.3, 1.1), dot(8, 15.7, 1.1)],
  gateway: ["M5 20v-9a7 7 0 0 1 14 0v9M3 20h18M9.5 20v-7.5a2.5 2.5 0 0 1 5 0V20"],
  copies: ["M11 6h9M7.5 12h9M4 18h9"],
  play: ["M7.5 5.2v13.6L18.5 12z"],
  leave: ["M10.5 4H8a3.5 3.5 0 0 0-3.5 3.5v9A3.5 3.5 0 0 0 8 20h2.5M10 12h10M16.2 8l4 4-4 4"],
  leaf: ["M5 19 13.5 10.5M7 17C4.5 10 9.5 4.5 19.5 4.5 19.5 14.5 14 19.5 7 17z"],
  cup: ["M4.5 9h12v5.5a5 5 0 0 1-5 5h-2a5 5 0 0 1-5-5zM16.5 10.5h1.3a2.6 2.6 0 0 1 0 5.2h-1.5M8.5 4v2M12.5 4v2"],
  globe: [ring(12, 12, 8.5), "M3.5 12h17M12 3.5c-4.5 4.5-4.5 12.5 0 17 4.5-4.5 4.5-12.5 0-17"],
  bulb: ["M9 16.5c0-2.5-3-3-3-7a6 6 0 0 1 12 0c0 4-3 4.5-3 7zM10 20.2h4"],
  flag: ["M5.5 20.5V4.5h13l-2.8 4.7 2.8 4.7h-13"],
  up: ["m6.5 14.5 5.5-5.5 5.5 5.5"],
  forward: ["M9.5 5.5 16 12l-6.5 6.5"],
  bold: ["M7 12h6.5a3.7 3.7 0 0 1 0 7.4H7V4.6h5.5a3.7 3.7 0 0 1 0 7.4"],
  italic: ["M10.5 5h7M6.5 19h7M14 5l-4 14"],
  strike: [
    "M4.5 12h15M16.5 7.5C16 5.7 14.3 4.7 12 4.7c-2.6 0-4.3 1.4-4.3 3.4M7.3 16.3c.5 2 2.3 3 4.7 3 2.7 0 4.6-1.4 4.6-3.6",
  ],
  quote: ["M5 5v14M10 7.5h9M10 12h9M10 16.5h5.5"],
  list: ["M10 6.5h10M10 12h10M10 17.5h10", dot(5, 6.5, 1.3), dot(5, 12, 1.3), dot(5, 17.5, 1.3)],
  numbers: ["M11 6.5h9M11 12h9M11 17.5h9M4 5.5l1.7-1v5M4 15c.5-1.5 3-1.3 3 .4 0 1.3-3 2.4-3 3.8h3"],
  block: [box(3.5, 4, 17, 16, 4), "M10 9.5 7.5 12l2.5 2.5M14 9.5l2.5 2.5-2.5 2.5"],
  image: [box(3.5, 4, 17, 16, 4), "m4 16.5 5-4.5 8 7.5", dot(15.3, 9.3, 1.5)],
  info: [ring(12, 12, 8.5), "M12 11.5V16", dot(12, 8.2, 1.1)],
  keyboard: [box(3, 6, 18, 12, 3), "M7 10h.01M10.3 10h.01M13.7 10h.01M17 10h.01M8.5 14.3h7"],
  slash: [box(4, 4, 16, 16, 4.5), "m13.8 8-3.6 8"],
  bolt: ["M13 3.5 5.5 13.5h6l-.5 7 7.5-10h-6z"],
  archive: [box(3.5, 4.5, 17, 4.5, 1.5), "M5 9v7.5a3 3 0 0 0 3 3h8a3 3 0 0 0 3-3V9M10 13h4"],
  later: ["M6 20V7a3 3 0 0 1 3-3h6a3 3 0 0 1 3 3v13l-6-4.2z"],
  share: ["m15 5.5 5 5-5 5M19.5 10.5H11a7 7 0 0 0-7 7v1"],
  call: ["M4 15v-3a8 8 0 0 1 16 0v3", box(4, 13, 4.6, 7, 2.2), box(15.4, 13, 4.6, 7, 2.2)],
  microphone: [box(9, 3.5, 6, 11, 3), "M5.5 11.5a6.5 6.5 0 0 0 13 0M12 18v2.5"],
  pause: ["M9 6v12M15 6v12"],
  poll: ["M6 19v-6M12 19V5M18 19V9.5"],
  assistant: [
    "M11 5c.7 4.7 2.8 6.8 7.5 7.5-4.7.7-6.8 2.8-7.5 7.5-.7-4.7-2.8-6.8-7.5-7.5C8.2 11.8 10.3 9.7 11 5zM18.5 3.5v4M16.5 5.5h4",
  ],
  stop: [box(6, 6, 12, 12, 3)],
  folder: ["M3.5 8a3 3 0 0 1 3-3h3l2 2.5h6a3 3 0 0 1 3 3V16a3 3 0 0 1-3 3h-11a3 3 0 0 1-3-3z"],
  device: [box(5, 5, 14, 10.5, 2.5), "M3 19h18"],
  phone: [box(6.5, 3, 11, 18, 3), "M11 17.5h2"],
  mail: [box(3.5, 5.5, 17, 13, 3), "m4.5 8 7.5 5.5L19.5 8"],
  speaker: ["M4 10v4h3.5l4.5 4.5v-13L7.5 10zM15.5 9.2a4 4 0 0 1 0 5.6M18.2 6.5a7.8 7.8 0 0 1 0 11"],
  escalate: ["m6.5 12 5.5-5.5 5.5 5.5M6.5 18l5.5-5.5 5.5 5.5"],
  heart: ["M12 19.5C6.5 16 3.5 12.8 3.5 9.3A4.4 4.4 0 0 1 12 7.7a4.4 4.4 0 0 1 8.5 1.6c0 3.5-3 6.7-8.5 10.2z"],
  out: ["M7.5 16.5l9-9M9 7.5h7.5V15"],
  ring: [
    "M5.5 17c1.1-1.3 1.5-2.8 1.5-4.6V10.5a5 5 0 0 1 10 0v1.9c0 1.8.4 3.3 1.5 4.6z",
    "M10.3 20.3h3.4M3 9a8 8 0 0 1 2.6-5M21 9a8 8 0 0 0-2.6-5",
  ],
  siren: ["M7 16.5V13a5 5 0 0 1 10 0v3.5M12 3v1.8M4.6 6.1l1.3 1.3M19.4 6.1l-1.3 1.3", box(4.5, 16.5, 15, 4, 1.5)],
  swap: ["M4.5 8.5h15l-4-4M19.5 15.5h-15l4 4"],
  taken: [ring(12, 12, 8.5), h("path", { d: "M12 7a5 5 0 0 1 0 10z", fill: "currentColor", stroke: "none" })],
};

/** @typedef {keyof typeof SHAPES} IconName */

/** The shapes of an icon, for use inside a drawing. @param {IconName} name */
export const shapes = (name) => SHAPES[name].map((d) => (typeof d === "string" ? h("path", { d }) : d));

/** The renderer skips a node that it has drawn before. @type {Map<string, import("./dom.js").VNode>} */
const icons = new Map();

/**
 * Screen readers skip an icon, so a button without words needs an `aria-label`.
 * @param {IconName} name
 * @param {string} [classes] "s" makes it small.
 */
export function icon(name, classes) {
  const key = `${name} ${classes}`;
  const props = { class: classes ? `icon ${classes}` : "icon", viewBox: "0 0 24 24", "aria-hidden": true };
  const vnode = icons.get(key) ?? h("svg", props, shapes(name));
  icons.set(key, vnode);
  return vnode;
}

export const logo = () =>
  h(
    "svg",
    { class: "logo", viewBox: "0 0 32 32", "aria-hidden": true },
    h("path", {
      d: "M11 0h10a11 11 0 0 1 11 11v10a11 11 0 0 1-11 11H3a3 3 0 0 1-3-3V11A11 11 0 0 1 11 0z",
      fill: "#0b6959",
    }),
    h("path", {
      d: "M15 10h8.5M11.75 16h8.5M8.5 22H17",
      stroke: "#f7f4ea",
      "stroke-width": 3.4,
      "stroke-linecap": "round",
    }),
  );
