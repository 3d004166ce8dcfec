// The bar that takes the composer's place during a voice message: record, listen, discard, send.

import { h } from "../../../lib/dom.js";
import { useLayoutEffect, useRef, useState } from "../../../lib/hooks.js";
import { icon } from "../../../lib/icons.js";
import { t } from "../../../lib/language.js";
import { holdPage } from "../../../lib/reload.js";
import { attach, sendFiles } from "../../files/drafts.js";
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
  /** Whether the user has sent or discarded it. */
  const isDecided = useRef(false);
  useLayoutEffect(() => holdPage(() => recording.length > 0), []);
  useLayoutEffect(() => {
    // A discarded recording gets its answer late, and must not close the next one.
    attempt(recording.start()).then(() => recording.state.peek() === "asking" && !isDecided.current && onClose());
    return async () => {
      const file = await recording.close();
      if (!file?.size || isDecided.current) return;
      attach(place, [file]);
      toast(t("Your recording waits in the draft of its conversation."));
    };
  }, []);
  const discard = () => {
    isDecided.current = true;
    onClose();
  };
  const submit = async () => {
    if (isDecided.current) return;
    isDecided.current = true;
    const file = await recording.stop();
    onClose();
    if (!file?.size) return toast(t("The recording is empty, and was not sent."), { bad: true });

    sendFiles(place, [file], { broadcast, onStored: onDone });
    onSent?.();
  };
  return { recording, discard, submit };
}

/**
 * Stops the recording when its bar leaves sight. A phone hides a pane without removing it.
 * Returns the function that ends the watch.
 * @param {HTMLElement} bar @param {Recording} recording
 */
function stopOutOfSight(bar, recording) {
  const check = () => {
    if (!document.hidden && bar.getClientRects().length) return;
    if (recording.state.peek() === "recording") toast(t("The recording has stopped. It waits in its conversation."));
    recording.stop();
  };
  const sizes = new ResizeObserver(check);
  sizes.observe(bar);
  document.addEventListener("visibilitychange", check);
  // The user may have turned away while this code loaded.
  check();

  return () => {
    sizes.disconnect();
    document.removeEventListener("visibilitychange", check);
  };
}

/** @param {Props} props */
export function Recorder(props) {
  const { recording, discard, submit } = useRecording(props);
  const group = useRef(/** @type {HTMLElement | null} */ (null));
  useLayoutEffect(() => group.current?.focus(), []);
  useLayoutEffect(() => group.current && stopOutOfSight(group.current, recording), []);

  const state = recording.state.value;
  const seconds = Math.floor(recording.seconds.value);
  const note = state === "asking" ? t("Allow the microphone to begin.") : "";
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
    }),
  );
}
