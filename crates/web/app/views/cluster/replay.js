// Shows one view change, and plays it from its record about 100 times slower than it was.

import { sentence } from "../../api/client.js";
import { prefersReducedMotion } from "../../lib/device.js";
import { h } from "../../lib/dom.js";
import { useEffect, useRef, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { showWhole } from "../../lib/time.js";
import { Drawing, travel } from "./drawing.js";
import { headline, lostPrimary, stepsOf } from "./record.js";
import { actors, replayScene } from "./scenes.js";
import { Timeline } from "./timeline.js";
/** @import { ViewChange } from "../../api/types.js" */

const SLOWER = 100;
const STEP_MIN_MS = 1_000;
const STEP_MAX_MS = 2_000;
const LAST = 3;

/**
 * `run` numbers the replays, and a new number plays again. With 0, the record is only shown.
 * @param {{ change: ViewChange, before?: ViewChange, run: number, onPlay: () => void }} props
 */
export function Replay({ change, before, run, onPlay }) {
  const [shown, setShown] = useState({ run, index: 0 });
  const markers = useRef(/** @type {Element | null} */ (null));
  const steps = stepsOf(change);
  const isMoving = run > 0 && !prefersReducedMotion();
  const index = !isMoving ? LAST : shown.run === run ? shown.index : 0;
  const step = steps[index];
  const scene = replayScene(change, before, step.name);
  useEffect(() => {
    if (index === LAST) return;
    const ms = Math.min(STEP_MAX_MS, Math.max(STEP_MIN_MS, (step.ms ?? 0) * SLOWER));
    for (const voter of index ? actors(change, step.name) : []) {
      travel(markers.current, scene, [voter, String(change.cause.asked_by)], ms * 0.8);
    }
    const timer = setTimeout(() => setShown({ run, index: index + 1 }), ms);
    return () => clearTimeout(timer);
  }, [run, index]);
  const about = [run ? t("Replay of view {view}", { view: change.view }) : t("Last failover"), showWhole(change.at)];
  if (lostPrimary(change)) about.push(sentence(change.cause.text));
  const hooks = run ? { "data-testid": "replay", "data-view": change.view, "data-step": step.name } : {};
  return h(
    "section",
    { class: "box failover", "aria-label": t("View {view}", { view: change.view }), ...hooks },
    h(
      "header",
      { class: "row" },
      h("div", { class: "grow" }, h("h2", null, headline(change)), h("p", { class: "meta" }, about.join(" · "))),
      h("button", { type: "button", class: "button s", onClick: onPlay }, icon("play"), t("Replay")),
    ),
    run > 0 && h("div", { class: "dotted" }, h(Drawing, { scene, markers })),
    h(Timeline, { change, before, steps, reached: index }),
    h(
      "ol",
      { class: "phases" },
      steps.map(({ name, title, ms, text }) =>
        h(
          "li",
          { "data-name": name, "aria-current": isMoving && name === step.name ? "step" : null },
          h("b", null, title),
          ms !== null && t("{ms} ms", { ms }),
          h("p", null, text),
        )
      ),
    ),
  );
}
