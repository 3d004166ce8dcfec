// The player of a voice message. It loads nothing until it plays, because the file's name has the length.

import { urlOf } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useRef, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { showNumber, t } from "../../lib/language.js";
import { contentPath, voiceSeconds } from "./describe.js";
import { BARS, barsPath, readLevels } from "./wave.js";
/** @import { Attached } from "./describe.js" */

const SPEEDS = [1, 1.5, 2];

/** Only one voice speaks at a time. @type {HTMLAudioElement | null} */
let speaking = null;

/** "0:19" @param {number} seconds */
const showLength = (seconds) => `${Math.floor(seconds / 60)}:${String(Math.floor(seconds % 60)).padStart(2, "0")}`;

/** @param {{ levels: number[], at: number, length: number, seek: (seconds: number) => void }} props */
function Track({ levels, at, length, seek }) {
  const heard = Math.min(BARS, Math.round(BARS * at / length));
  return h(
    "span",
    { class: "track" },
    h(
      "svg",
      { viewBox: `0 0 ${6 * BARS} 28`, preserveAspectRatio: "none", "aria-hidden": true },
      h("path", { class: "heard", d: barsPath(levels, 0, heard) }),
      h("path", { d: barsPath(levels, heard, BARS) }),
    ),
    h("input", {
      type: "range",
      max: length,
      value: Math.min(length, Math.floor(at)),
      "aria-label": t("Position|in a recording"),
      "aria-valuetext": t("{elapsed} of {length}", { elapsed: showLength(at), length: showLength(length) }),
      onInput: (/** @type {any} */ event) => seek(event.target.valueAsNumber),
    }),
  );
}

/** @param {{ file: Attached, onError: () => void }} props */
export function Voice({ file, onError }) {
  const audio = useRef(/** @type {HTMLAudioElement} */ (/** @type {unknown} */ (null)));
  const [isPlaying, setPlaying] = useState(false);
  const [at, setAt] = useState(0);
  const [speed, setSpeed] = useState(1);
  const [levels, setLevels] = useState(/** @type {number[] | null} */ (null));
  const length = voiceSeconds(file) || 1;
  const seek = (/** @type {number} */ seconds) => setAt(audio.current.currentTime = seconds);
  const onPlay = () => {
    if (speaking !== audio.current) speaking?.pause();
    speaking = audio.current;
    setPlaying(true);
    if (levels) return;
    setLevels([]);
    readLevels(file).then(setLevels, () => {}); // The bars stay even.
  };
  const toggle = () => isPlaying ? audio.current.pause() : audio.current.play().catch(() => {});
  const cycleSpeed = () => {
    const next = SPEEDS[(SPEEDS.indexOf(speed) + 1) % SPEEDS.length];
    setSpeed(audio.current.playbackRate = audio.current.defaultPlaybackRate = next);
  };
  const factor = `${showNumber(speed)}×`;
  const [sign, label] =
    /** @type {["pause" | "play", string]} */ (isPlaying ? ["pause", t("Pause")] : ["play", t("Play")]);
  return h(
    "div",
    { class: "voice", role: "group", "aria-label": t("Voice message") },
    h("audio", {
      ref: audio,
      preload: "none",
      src: urlOf(contentPath(file.id)),
      onPlay,
      onError,
      onPause: () => setPlaying(false),
      onEmptied: () => setPlaying(false),
      onTimeUpdate: () => setAt(audio.current?.ended ? 0 : audio.current?.currentTime),
    }),
    h("button", { type: "button", class: "tool", "aria-label": label, onClick: toggle }, icon(sign)),
    h(Track, { levels: levels ?? [], at, length, seek }),
    h("span", { class: "length" }, showLength(isPlaying || at ? at : length)),
    h(
      "button",
      { type: "button", class: "tag", "aria-label": t("Speed: {factor}", { factor }), onClick: cycleSpeed },
      factor,
    ),
  );
}
