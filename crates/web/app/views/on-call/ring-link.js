// The screen behind the link of a ring. It needs no sign-in, but a click, because mail servers open links to scan them.

import { get, request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { icon, logo } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { anchorsOf } from "../alerts/parts.js";
import { dotted, lasted, severityName } from "../alerts/words.js";
import { Form } from "../ui/form.js";
import { usePages } from "../ui/pages.js";
/** @import { RingOutcome, RingPreview } from "../../api/types.js" */
/** @import { Route } from "../../store/router.js" */

/** @param {RingOutcome} outcome */
function wordsOf({ state, acknowledged_by: owner }) {
  if (state === "resolved") return { title: t("Resolved"), text: t("This alert is resolved already.") };
  if (state === "firing") {
    return { title: t("Firing"), text: t("This alert has rung again since. Open it to acknowledge it again.") };
  }
  const text = owner ? t("{name} has acknowledged this alert.", { name: `@${owner}` }) : t("The ringing stops.");
  return { title: t("Acknowledged"), text };
}

/** @param {RingPreview | undefined} ring */
function ringingWords(ring) {
  const time = ring?.opened_at && lasted((Date.now() - Date.parse(ring.opened_at)) / 1_000);
  return {
    title: time ? t("Firing for {time}", { time }) : t("Ringing you"),
    text: t("If you acknowledge, you take the alert on, and nobody else is paged."),
  };
}

/** @param {RingPreview} ring */
const about = (ring) =>
  h(
    "div",
    { class: "alert-preview", "data-testid": "ring-preview" },
    h("h2", { dir: "auto" }, ring.title),
    h("p", { dir: "auto" }, ring.text),
    h("p", { class: "meta" }, dotted([severityName(ring), ring.team && `@${ring.team}`])),
    h("span", { class: "alert-links" }, anchorsOf(ring.links)),
  );

/** Key it by the token. @param {{ route: Route }} props */
export function RingLink({ route: { hash } }) {
  const [outcome, setOutcome] = useState(/** @type {RingOutcome | null} */ (null));
  const path = /** @type {const} */ (`/v1/rings/${encodeURIComponent(hash) || "-"}`);
  const send = () => request("POST", path).then(setOutcome);

  // The button must also work if this read fails or hangs.
  const read = usePages(
    path,
    async (_, signal) => ({ items: [await get(path, { signal })] }),
  );
  const ring = read.items.at(0);
  const count = ring?.count ?? 1;
  const { title, text } = outcome ? wordsOf(outcome) : ringingWords(ring);
  const action = count > 1 ? t("Acknowledge all {count}", { count }) : t("Acknowledge");
  return h(
    "main",
    { class: "alert-call alert-link", "data-state": outcome?.state ?? "firing" },
    h("div", { class: "row" }, logo()),
    h(
      "div",
      { class: "alert-cause" },
      h("span", { class: "alert-bell" }, icon(outcome ? "check" : "ring")),
      h("h1", { class: "alert-state" }, title),
      ring && about(ring),
    ),
    h(
      "div",
      { class: "alert-choices" },
      h("p", { role: "status" }, text),
      !outcome && h(Form, { testid: "acknowledge-ring", action, large: true, send }),
      h("a", { class: "button l", href: ring?.path ?? "/alerts" }, t("Open to escalate or snooze")),
    ),
  );
}
