// The list of risks on the screen "Cluster". The server reads all accounts for it, so it has a slow poll of its own.

import { request, sentence } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useState } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { attempt } from "../ui/toast.js";
import { withCode } from "./advice.js";
/** @import { Risk, RiskList } from "../../api/types.js" */

const POLL_MS = 30_000;

/** @param {Risk} risk @param {(list: RiskList) => void} show */
function row({ id, cause, remedy, accepted_by: admin }, show) {
  const toggle = () => attempt(request(admin ? "DELETE" : "PUT", `/v1/risks/${id}/acceptance`).then(show));
  const causeId = `risk-${id}`;

  return h(
    "li",
    { key: id, class: admin ? "accepted" : null, "data-testid": "risk" },
    h(
      "div",
      { class: "grow" },
      h("h4", { id: causeId, lang: "en" }, `${sentence(cause)}.`),
      h("p", { lang: "en" }, withCode(remedy.replace(/[^`]$/, "$&."))),
      admin && h("p", { class: "meta" }, t("Accepted by {name}", { name: `@${admin}` })),
    ),
    h(
      "button",
      { type: "button", class: "button s", "aria-describedby": causeId, onClick: toggle },
      admin ? t("Undo") : t("Accept risk"),
    ),
  );
}

export function Risks() {
  const [{ risks }, show] = useState(/** @type {RiskList} */ ({ risks: [] }));

  useEffect(() => {
    // During an outage the last list stays. The rest of the screen shows the outage.
    const load = () => request("GET", "/v1/risks").then(show, () => {});
    load();
    const timer = setInterval(() => document.visibilityState === "visible" && load(), POLL_MS);
    return () => clearInterval(timer);
  }, []);

  return risks.length > 0 && h(
    "section",
    { class: "box risks" },
    h("h3", null, t("Risks")),
    h("p", { class: "meta" }, t("These work today, but will hurt on a bad day.")),
    h("ul", null, risks.map((risk) => row(risk, show))),
  );
}
