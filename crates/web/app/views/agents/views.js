// The lines that say what an agent is doing, the button that stops its reply, and its suggested prompts.
// None is a live region, because a status may change many times a second. The announcer reads the finished reply.

import { request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { rich, t } from "../../lib/language.js";
import { statusesIn } from "../../store/agents.js";
import { reread } from "../../store/messages.js";
import { nameOf } from "../../store/people.js";
import { isGrowing } from "../../store/streams.js";
import { whyClosed } from "../channels/rights.js";
import { attempt } from "../ui/toast.js";
import * as meanwhile from "./meanwhile.js";
/** @import { Place } from "../../store/drafts.js" */
/** @import { Message } from "../../store/messages.js" */

export const Meanwhile = meanwhile.Meanwhile;

const spinner = () => h("span", { class: "spinner" });

/** @param {{ id: string }} props */
function Stop({ id }) {
  const [isBusy, setBusy] = useState(false);
  const onClick = async () => {
    if (isBusy) return;
    setBusy(true);
    await attempt(request("POST", `/v1/messages/${id}/stop`));
    await reread(id);
    setBusy(false);
  };
  return h("button", { type: "button", class: "button s", "aria-busy": isBusy, onClick }, icon("stop"), t("Stop"));
}

/** It stands under a streamed message that grows, or that has ended early. @param {{ message: Message }} props */
export function StreamLine({ message }) {
  const { status, stopped_by: stopper } = message.stream ?? {};
  if (!isGrowing(message)) {
    const words = stopper ? rich("Stopped by {name}", { name: h("bdi", null, nameOf(stopper)) }) : t("Interrupted");
    return h("p", { class: "meta", "data-testid": "stream-end" }, words);
  }
  return h(
    "div",
    { class: "working", "data-testid": "working" },
    spinner(),
    h("bdi", { class: "cut" }, status || t("Writing…")),
    !whyClosed(message.channel) && h(Stop, { id: message.id }),
  );
}

/** "Scout is thinking…" @param {string} place the id of a thread, or the key of a conversation */
export const statusLines = (place) =>
  statusesIn(place).map(({ user, status }) =>
    status && h(
      "p",
      { class: "working", "data-testid": "agent-status" },
      spinner(),
      h("span", { class: "cut" }, h("bdi", null, nameOf(user)), " ", h("bdi", null, status)),
    )
  );

/** @param {{ place: Place, onPrompt: (text: string) => void }} props */
export function AboveComposer({ place, onPrompt }) {
  const key = place.thread ?? place.channel;
  const prompts = statusesIn(key).flatMap((one) => one.prompts);
  const prompt = (/** @type {(typeof prompts)[0]} */ { title, message }) => {
    const onClick = () => onPrompt(message);
    return h("button", { type: "button", class: "chip", title: message, onClick }, h("bdi", { class: "cut" }, title));
  };

  return statusesIn(key).length > 0 && h(
    "div",
    { class: "agent-offers" },
    statusLines(key),
    prompts.length > 0 &&
      h("div", { class: "chips", role: "group", "aria-label": t("Suggested prompts") }, prompts.map(prompt)),
  );
}
