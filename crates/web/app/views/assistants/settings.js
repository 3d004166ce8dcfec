// The tab of the settings that lists the user's assistants, changes what they may do, and disconnects them.

import { call, get, sentence } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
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
  const send = () => call("PUT", `/v1/assistants/${assistant.id}`, termsOf(choice)).then(close);
  return h(
    Form,
    { testid: "assistant-terms", action: "Save", cancel: close, send },
    h(TermsFields, { name: assistant.name, choice, onChange: setChoice }),
  );
}

/** @param {Assistant} assistant */
const change = (assistant) =>
  openDialog({ title: `Change what ${assistant.name} may do` }, (close) => h(Change, { assistant, close })).closed;

/** @param {Assistant} assistant */
async function disconnect({ id, name, ended }) {
  const action = ended ? "Remove" : "Disconnect";
  const text = `${
    ended ? "It leaves this list" : "It loses its access at once"
  }. Messages that it has scheduled stay under Later.`;
  if (await confirmed({ title: `${action} ${name}?`, text, action, danger: true })) {
    await attempt(call("DELETE", `/v1/tokens/${id}`));
  }
}

/** @param {Assistant} assistant */
function facts({ write, channels, ends_at }) {
  const all = {
    Access: write ? "Read and write" : "Only read",
    Where: channels?.map(labelOf).join(", ") ?? "All your conversations",
    Ends: showEnd(ends_at),
  };
  return h(
    "dl",
    null,
    Object.entries(all).map(([term, text]) => h("div", null, h("dt", null, term), h("dd", null, text))),
  );
}

/** @param {Listed} assistant @param {() => void} reload */
function grant(assistant, reload) {
  const { id, name, host, ended, ends_at, activity, isForbidden } = assistant;
  const use = ended ? `Its access ended on ${showDate(ends_at)}` : showUse(activity[0]?.at);
  const button = (/** @type {string} */ label, /** @type {(one: Assistant) => Promise<unknown>} */ run) => {
    const onClick = () => run(assistant).then(reload);
    const look = label === "Disconnect" ? "button s" : "button s plain";
    return h("button", { type: "button", class: look, "aria-label": `${label} ${name}`, onClick }, label);
  };
  return h(
    "li",
    { key: id, class: ended ? "grant ended" : "grant", "data-testid": "assistant" },
    assistantAvatar(),
    h(
      "div",
      null,
      h("b", null, h("bdi", null, name)),
      h("p", { class: "meta" }, `${host === "localhost" ? sentence(originOf(host)) : host} · ${use}`),
      isForbidden && !ended &&
        h("p", { class: "meta forbidden" }, "Your team does not allow it, so it cannot act now."),
    ),
    h(
      "div",
      { class: "row" },
      ended ? button("Remove", disconnect) : [button("Change", change), button("Disconnect", disconnect)],
    ),
    !ended && facts(assistant),
  );
}

/** @param {string} policy */
function address(policy) {
  if (policy === "off") {
    const text = "Your team has turned assistants off. An admin can allow them under Admin, Team, Assistants.";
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
        h("input", { readonly: true, "aria-label": "Address for assistants", value }),
      ),
      h("button", { type: "button", class: "button", onClick: () => copy(value) }, icon("copy"), "Copy"),
    ),
    h(
      "p",
      { class: "muted" },
      "Paste this address into the assistant. It sends you back here to choose what it may do.",
      policy !== "all" && ` Your team allows only these: ${policy.split(", ").map(originOf).join(", ")}.`,
    ),
  ];
}

export function AssistantSettings() {
  const [policy, setPolicy] = useState("");
  const list = usePages("", async (_, signal) => {
    const [{ assistants }, team] = await Promise.all(
      ["/v1/assistants", "/v1/team"].map((path) => get(path, { signal })),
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
      "Connected",
      "They act for you, and never see more than you do.",
      items.length ? h("ul", { class: "box grants" }, rows) : h("p", { class: "muted" }, "No assistant is connected."),
    ),
    items.length > 0 && setting("What they did", "Only you see this list.", h(Activity, { assistants: items })),
    setting(
      items.length ? "Connect another" : "Connect one",
      "Any assistant that speaks MCP.",
      h("div", { class: "connect" }, address(policy)),
    ),
  ];
}
