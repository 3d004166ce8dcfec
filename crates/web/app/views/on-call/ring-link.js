// The screen behind the link of a ring. It needs no sign-in, but a click, because mail servers open links to scan them.

import { get, request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { Welcome } from "../account/welcome.js";
import { Form } from "../ui/form.js";
import { usePages } from "../ui/pages.js";
/** @import { RingOutcome, RingPreview } from "../../api/types.js" */
/** @import { Route } from "../../store/router.js" */

/** @param {RingOutcome} outcome */
function wordsOf({ state, acknowledged_by: owner }) {
  if (state === "resolved") return { title: t("Resolved"), text: t("This alert is resolved already.") };
  if (state === "firing") {
    return { title: t("Firing"), text: t("Somebody has escalated this alert since. Open it to acknowledge it again.") };
  }
  const text = owner ? t("{name} has acknowledged this alert.", { name: `@${owner}` }) : t("The ringing stops.");
  return { title: t("Acknowledged"), text };
}

/** Key it by the token. @param {{ route: Route }} props */
export function RingLink({ route: { hash } }) {
  const [outcome, setOutcome] = useState(/** @type {RingOutcome | null} */ (null));
  const path = `/v1/rings/${encodeURIComponent(hash) || "-"}`;
  const send = () => request("POST", path).then(setOutcome);

  // The button must also work if this read fails or hangs.
  const read = usePages(
    path,
    async (_, signal) => ({ items: [/** @type {RingPreview} */ (await get(path, { signal }))] }),
  );
  const ring = read.items.at(0);
  const { title, text } = outcome
    ? wordsOf(outcome)
    : { title: t("Ringing you"), text: t("If you acknowledge, you take the alert on, and nobody else is rung.") };
  return h(
    Welcome,
    { title, text: h("span", { role: "status" }, text) },
    ring && h("p", { "data-testid": "ring-preview" }, h("strong", {}, ring.title), !outcome && [h("br"), ring.text]),
    !outcome && h(Form, { testid: "acknowledge-ring", action: t("Acknowledge"), large: true, send }),
    h("a", { class: "button l", href: "/alerts" }, t("Show the alerts")),
  );
}
