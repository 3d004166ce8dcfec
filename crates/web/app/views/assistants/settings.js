// The tab of the settings that lists the user's assistants, changes what they may do, and disconnects them.

import { get, request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { enumerated, t } from "../../lib/language.js";
import { showDate } from "../../lib/time.js";
import { labelOf } from "../../store/channels.js";
import { onEvent } from "../../store/events.js";
import { setting } from "../account/parts.js";
import { confirmed, openDialog } from "../ui/dialog.js";
import { copy, Form } from "../ui/form.js";
import { More, usePages } from "../ui/pages.js";
import { attempt } from "../ui/toast.js";
import { Activity } from "./activity.js";
import { assistantAvatar, TermsFields } from "./fields.js";
import { allows, choiceOf, termsOf } from "./terms.js";
import { originOf, showEnd, showUse } from "./words.js";
/** @import { Assistant } from "../../api/types.js" */

/** @typedef {Assistant & { isForbidden: boolean }} Listed */

/** @param {{ assistant: Assistant, close: () => void }} props */
function Change({ assistant, close }) {
  const [choice, setChoice] = useState(choiceOf(assistant));
  const send = () => request("PUT", `/v1/assistants/${assistant.id}`, termsOf(choice)).then(close);
  return h(
    Form,
    { testid: "assistant-terms", action: t("Allow"), cancel: close, send },
    h(TermsFields, { name: assistant.name, choice, onChange: setChoice }),
  );
}

/** @param {Assistant} assistant */
const change = (assistant) =>
  openDialog(
    { title: t("Change what {name} may do", { name: assistant.name }) },
    (close) => h(Change, { assistant, close }),
  ).closed;

/** @param {Assistant} assistant */
async function disconnect({ id, name, ended }) {
  const question = ended
    ? {
      title: t("Remove {name}?", { name }),
      text: t("It leaves this list. Messages that it has scheduled stay under Later."),
      action: t("Remove"),
    }
    : {
      title: t("Disconnect {name}?", { name }),
      text: t("It loses its access at once. Messages that it has scheduled stay under Later."),
      action: t("Disconnect"),
    };
  if (await confirmed({ ...question, danger: true })) {
    await attempt(request("DELETE", `/v1/tokens/${id}`));
  }
}

/** @param {Assistant} assistant */
function facts({ write, channels, public_only, ends_at }) {
  const listed = channels ? enumerated(channels.map(labelOf)) : t("All your conversations");
  const all = [
    [t("Access|noun"), write ? t("Read and write") : t("Only read")],
    [t("Where"), public_only ? t("Public channels only") : listed],
    [t("Ends|before a date"), showEnd(ends_at)],
  ];
  return h(
    "dl",
    null,
    all.map(([term, text]) => h("div", null, h("dt", null, term), h("dd", null, text))),
  );
}

/** @param {Listed} assistant @param {() => void} reload */
function grant(assistant, reload) {
  const { id, name, host, ended, ends_at, activity, isForbidden } = assistant;
  const use = ended ? t("Its access ended on {date}", { date: showDate(ends_at) }) : showUse(activity[0]?.at);
  /** @param {string} text @param {string} label @param {(one: Assistant) => Promise<unknown>} run */
  const button = (text, label, run, isPlain = true) => {
    const onClick = () => run(assistant).then(reload);
    return h(
      "button",
      { type: "button", class: isPlain ? "button s plain" : "button s", "aria-label": label, onClick },
      text,
    );
  };
  return h(
    "li",
    { key: id, class: ended ? "grant ended" : "grant", "data-testid": "assistant" },
    assistantAvatar(),
    h(
      "div",
      null,
      h("b", null, h("bdi", null, name)),
      h("p", { class: "meta" }, `${host === "localhost" ? t("A program on your computer") : host} · ${use}`),
      isForbidden && !ended &&
        h("p", { class: "meta forbidden" }, t("Your team does not allow it, so it cannot act now.")),
    ),
    h(
      "div",
      { class: "row" },
      ended ? button(t("Remove"), t("Remove {name}", { name }), disconnect) : [
        button(t("Change"), t("Change {name}", { name }), change),
        button(t("Disconnect"), t("Disconnect {name}", { name }), disconnect, false),
      ],
    ),
    !ended && facts(assistant),
  );
}

/** @param {string} policy */
function address(policy) {
  if (policy === "off") {
    const text = t("Your team has turned assistants off. An admin can allow them under Admin, Team, Assistants.");
    return h("p", { "data-testid": "assistants-off" }, text);
  }
  const value = `${location.origin}/mcp`;
  return [
    h(
      "div",
      { class: "row" },
      h(
        "div",
        { class: "input s grow address" },
        h("input", { readonly: true, "aria-label": t("URL for assistants"), value }),
      ),
      h("button", { type: "button", class: "button", onClick: () => copy(value) }, icon("copy"), t("Copy")),
    ),
    h(
      "p",
      { class: "muted" },
      t("Paste this address into the assistant. It sends you back here to choose what it may do."),
      policy !== "all" &&
        [" ", t("Your team allows only these: {hosts}.", { hosts: policy.split(", ").map(originOf).join(", ") })],
    ),
  ];
}

export function AssistantSettings() {
  const [policy, setPolicy] = useState("");
  const list = usePages("", async (_, signal) => {
    const [{ assistants }, team] = await Promise.all(
      [get("/v1/assistants", { signal }), get("/v1/team", { signal })],
    );
    setPolicy(team.assistants);
    const listed = (/** @type {Assistant} */ one) => ({ ...one, isForbidden: !allows(team.assistants, one.host) });
    return { items: /** @type {Listed[]} */ (assistants.map(listed)) };
  });
  useEffect(() => {
    // People connect an assistant in another window, and come back.
    const ended = new AbortController();
    addEventListener("focus", list.reload, { signal: ended.signal });
    const stop = onEvent(({ type }) => type === "team_changed" && list.reload());
    return () => [stop(), ended.abort()];
  }, []);
  if (list.key === null || list.error) return h(More, { list });
  const { items } = list;
  const rows = items.toSorted((a, b) => Number(a.ended) - Number(b.ended)).map((one) => grant(one, list.reload));
  return [
    setting(
      t("Connected|assistants"),
      t("They act for you, and never see more than you do."),
      items.length
        ? h("ul", { class: "box grants" }, rows)
        : h("p", { class: "muted" }, t("No assistant is connected.")),
    ),
    items.length > 0 && setting(t("What they did"), t("Only you see this list."), h(Activity, { assistants: items })),
    setting(
      items.length ? t("Connect another|assistant") : t("Connect one|assistant"),
      t("Any assistant that speaks MCP."),
      h("div", { class: "connect" }, address(policy)),
    ),
  ];
}
