// Draws the recorded phases of a view change on an axis of milliseconds.

import { h } from "../../lib/dom.js";
import { plural, t } from "../../lib/language.js";
import { Figure } from "./drawing.js";
import { leavers, lostPrimary, pauseOf, titleOf } from "./record.js";
/** @import { ViewChange } from "../../api/types.js" */
/** @import { Child } from "../../lib/dom.js" */
/** @import { Step } from "./record.js" */

/** The rows reach from LEFT to RIGHT, and the change from BEGIN to END. */
const [LEFT, BEGIN, END, RIGHT] = [100, 230, 850, 994];
const [TOP, ROW] = [46, 40];
const LETTER_WIDTH = 6.8;

/** Japanese signs are twice as wide as letters. @param {string} text */
const widthOf = (text) => (text.length + (text.match(/[\u3000-\u9fff\uff00-\uff60]/g)?.length ?? 0)) * LETTER_WIDTH;

/** The first title that fits is shown. @param {string} kind @param {number} from @param {number} to @param {string[]} titles */
function bar(kind, from, to, ...titles) {
  const title = titles.find((title) => widthOf(title) + 14 < to - from);
  return [
    h("rect", {
      class: kind,
      x: from,
      width: Math.max(2, to - from - 3),
      height: 24,
      rx: Math.min(6, (to - from) / 3),
    }),
    title && h("text", { class: `on-${kind}`, x: from + 8, y: 16 }, title),
  ];
}

/** @param {string} word */
const lost = (word) => [
  h("path", { class: "lost", d: `m${BEGIN + 10} 8 8 8m0-8-8 8` }),
  h("text", { class: "lost-text", x: BEGIN + 26, y: 16 }, word),
  h("path", { class: "lost", "stroke-dasharray": "1 5", d: `M${BEGIN + 86} 12H${RIGHT}` }),
];

/** Round numbers of milliseconds, at most six. @param {number} total */
function ticks(total) {
  const power = 10 ** Math.max(0, Math.floor(Math.log10(total / 5)));
  const gap = [1, 2, 5, 10].map((times) => times * power).find((gap) => total / gap <= 5) ?? total;
  return Array.from({ length: Math.floor(total / gap) + 1 }, (_, index) => index * gap);
}

/** @param {ViewChange} change @param {number} from where the pause begins */
function writes(change, from) {
  const text = pauseOf(change);
  const width = widthOf(text) + 8;
  return [
    h("path", { class: "wire live", d: `M${LEFT} 12H${from}M${END} 12H${RIGHT}` }),
    h("path", { class: "wire", "stroke-dasharray": "2 4", d: `M${from} 12H${END}` }),
    h("rect", { class: "pause", x: (BEGIN + END - width) / 2, y: 2, width, height: 20 }),
    h("text", { class: "note", x: (BEGIN + END) / 2, y: 16, "text-anchor": "middle" }, text),
  ];
}

/** @param {ViewChange} change @param {ViewChange | undefined} before @param {Child} election @returns {[string, Child][]} */
function rowsOf(change, before, election) {
  const next = String(change.primary);
  const gone = leavers(change);
  const old = lostPrimary(change) ?? (before && String(before.primary));
  /** @type {[string, Child][]} */
  const rows = [];
  if (old && old !== next) {
    const after = lostPrimary(change)
      ? lost(t("Lost|node"))
      : gone.includes(old)
      ? lost(t("Left|the cluster"))
      : bar("part", BEGIN, RIGHT + 3, t("Replica"));
    rows.push([titleOf(old), [bar("solid", LEFT, BEGIN + 3, t("Primary|node")), after]]);
  }
  rows.push([t("Election"), election]);
  const stays = old === next && !lostPrimary(change);
  const rise = [bar("part", LEFT, END, t("Replica")), bar("solid", END, RIGHT + 3, t("New primary"))];
  rows.push([titleOf(next), stays ? bar("solid", LEFT, RIGHT + 3, t("Primary|node")) : rise]);
  return rows;
}

/**
 * `reached` is the index of the last step that a replay has shown.
 * @param {{ change: ViewChange, before?: ViewChange, steps: Step[], reached: number }} props
 */
export function Timeline({ change, before, steps, reached }) {
  // The pause can be longer than all phases: no phase covers the time from the decision until the new view begins.
  const total = Math.max(change.stall_ms ?? 0, steps.reduce((sum, { ms }) => sum + (ms ?? 0), 0));
  if (!change.decision || !total) return null;
  const x = (/** @type {number} */ ms) => BEGIN + (END - BEGIN) * ms / total;
  const votes = plural(
    change.decision.votes,
    "Promised by {got} of {count} voters",
    "Promised by {got} of {count} voters",
    { got: change.decision.promised.length },
  );
  let at = 0;
  const election = steps.map(({ name, title, ms }, index) => {
    if (name === "serving") at = total - (ms ?? 0);
    const shown = bar("span", x(at), x(at += ms ?? 0), name === "promised" ? votes : title, title);
    return h("g", { class: index > reached ? "is-ahead" : null }, ms ? shown : null);
  });
  const rows = rowsOf(change, before, election);
  if (typeof change.stall_ms === "number") {
    rows.push([t("Writes|noun"), writes(change, x(total - change.stall_ms))]);
  }
  const height = rows.length * ROW + 8;
  return h(
    Figure,
    {
      box: `0 0 1014 ${height + TOP}`,
      label: `${steps.map(({ title, ms }) => t("{step}: {ms} ms", { step: title, ms: `${ms}` })).join(", ")}.`,
    },
    h("rect", { class: "pause", x: BEGIN, y: 34, width: END - BEGIN, height }),
    ticks(total).map((ms) => [
      h("path", { class: "grid", d: `M${x(ms)} 34v${height}` }),
      h("text", { class: "note", x: x(ms), y: 26, "text-anchor": "middle" }, t("{ms} ms", { ms })),
    ]),
    rows.map(([title, parts], index) =>
      h(
        "g",
        { transform: `translate(0 ${TOP + index * ROW})` },
        h("text", { class: "note", x: 20, y: 16 }, title),
        parts,
      )
    ),
  );
}
