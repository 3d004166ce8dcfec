// The bar that takes the composer's place during a voice message: record, listen, discard, send.

import { reasonOf } from "../../../api/client.js";
import { h } from "../../../lib/dom.js";
import { useLayoutEffect, useRef, useState } from "../../../lib/hooks.js";
import { icon } from "../../../lib/icons.js";
import { t } from "../../../lib/language.js";
import { notify } from "../../../store/notice.js";
import { send } from "../../../store/outbox.js";
import { attach } from "../../files/drafts.js";
import { upload } from "../../files/upload.js";
import { attempt, toast } from "../../ui/toast.js";
import { tool } from "../formats.js";
import { Recording } from "./recording.js";
/** @import { Place } from "../../../store/drafts.js" */
/** @typedef {{ place: Place, broadcast: boolean, onSent?: () => void, onDone?: (text: string) => void, onClose: () => void }} Props */

const BARS = 120;

/** While it records, the newest bars stand at the right. Later the bars cover the whole recording. @param {Recording} recording */
function wave({ levels, state, seconds, length }) {
  const isLive = state.value === "recording";
  const step = Math.max(1, levels.length / BARS);
  const heights = isLive
    ? levels.slice(-BARS)
    : Array.from({ length: Math.min(BARS, levels.length) }, (_, at) =>
      Math.max(...levels.slice(at * step, (at + 1) * step)));
  const heard = state.value === "playing" ? heights.length * seconds.value / length : heights.length;
  const bar = (/** @type {number} */ level, /** @type {number} */ at) =>
    h("i", { class: at < heard ? "heard" : null, style: { height: `${Math.round(3 + level * 21)}px` } });
  return h("span", { class: isLive ? "levels live" : "levels", "aria-hidden": true }, heights.map(bar));
}

/** @param {Props} props */
function useRecording({ place, broadcast, onSent, onDone, onClose }) {
  const [recording] = useState(() => new Recording());
  const [transfer] = useState(() => new AbortController());
  const [isSending, setSending] = useState(false);
  /** Whether the user has sent or discarded it. */
  const isDecided = useRef(false);
  useLayoutEffect(() => {
    attempt(recording.start()).then((hasStarted) => hasStarted || onClose());
    const ask = (/** @type {Event} */ event) => recording.length && event.preventDefault();
    addEventListener("beforeunload", ask);
    return async () => {
      removeEventListener("beforeunload", ask);
      const file = await recording.close();
      if (!file?.size || isDecided.current) return;
      attach(place, [file]);
      toast(t("Your recording waits in the draft of its conversation."));
    };
  }, []);
  const discard = () => {
    isDecided.current = true;
    transfer.abort();
    onClose();
  };
  const submit = async () => {
    if (isDecided.current) return;
    isDecided.current = true;
    setSending(true);
    const file = /** @type {File} */ (await recording.stop());
    try {
      const { id } = await upload(place.channel, file, { signal: transfer.signal, onProgress() {} });
      const attached = [{ key: id, id, name: file.name, size: file.size, at: Date.now() }];
      send({ ...place, text: file.name, files: [id], attached, broadcast }, onDone);
      onSent?.();
      onClose();
    } catch (error) {
      if (transfer.signal.aborted) return;
      notify(`${t("The voice message was not sent.")} ${reasonOf(error)}`);
      isDecided.current = false;
      setSending(false);
    }
  };
  return { recording, isSending, discard, submit };
}

/** @param {Props} props */
export function Recorder(props) {
  const { recording, isSending, discard, submit } = useRecording(props);
  const group = useRef(/** @type {HTMLElement | null} */ (null));
  useLayoutEffect(() => group.current?.focus(), []);
  const state = recording.state.value;
  const seconds = Math.floor(recording.seconds.value);
  const note = state === "asking" ? t("Allow the microphone to begin.") : isSending ? t("Sending…") : "";
  return h(
    "div",
    {
      ref: group,
      class: "composer recorder",
      role: "group",
      "aria-label": t("Voice message"),
      tabindex: -1,
      "data-testid": "recorder",
      "data-state": state,
    },
    tool(t("Discard the recording"), "delete", discard),
    state === "recording" && icon("microphone"),
    h(
      "span",
      { class: "length", role: "timer" },
      `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`,
    ),
    h("span", { class: "meta cut note", role: "status" }, note),
    !note && wave(recording),
    state === "stopped"
      ? tool(t("Listen"), "play", () => attempt(recording.play()))
      : tool(t("Stop"), "stop", () => recording.stop(), { disabled: state === "asking" }),
    tool(t("Send the voice message"), "send", submit, {
      class: "tool send",
      disabled: state === "asking",
      "aria-busy": isSending,
    }),
  );
}
