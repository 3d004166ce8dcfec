// Plays the voices of a call on the chosen speaker, and notices a browser that refuses.
// Voices go straight into elements, because a browser aligns only those with their cameras.

import { effect, signal } from "../../lib/signal.js";
import { wakeAudio } from "./audio.js";
import { chosen } from "./chosen.js";

/** Whether the browser wants a click before it plays. */
export const isSoundBlocked = signal(false);

/** They outlast a connection, because Safari allows sound for each element. @type {HTMLAudioElement[]} */
const players = [];

/** A speaker that is gone leaves the default one. @param {HTMLAudioElement} player */
export function setSpeaker(player) {
  const { speaker } = chosen.value;
  if (speaker) player.setSinkId?.(speaker).catch(() => {});
}

function start() {
  isSoundBlocked.value = false;
  for (const player of players) {
    player.play().catch(({ name }) => {
      if (name === "NotAllowedError" && player.srcObject) isSoundBlocked.value = true;
    });
  }
}

/** Call it inside a click. */
export function unblockSound() {
  if (!isSoundBlocked.peek()) return;
  wakeAudio();
  start();
}

/** The system can pause it, for example for a phone call. The user would then think that nobody speaks. */
function newPlayer() {
  const player = document.createElement("audio");
  player.setAttribute("data-testid", "call-voice");
  player.onpause = () => {
    if (player.srcObject && player.paused && !player.ended) isSoundBlocked.value = true;
  };
  return player;
}

/** No streams end the sound. @param {MediaStream[]} streams */
function play(streams) {
  if (!streams.length) {
    for (const player of players) {
      player.srcObject = null;
      player.remove();
    }
    isSoundBlocked.value = false;
    return;
  }

  streams.forEach((stream, slot) => {
    const player = players[slot] ??= newPlayer();
    if (player.srcObject !== stream) player.srcObject = stream;
    if (!player.isConnected) document.body.append(player);
    setSpeaker(player);
  });
  start();
}

/** Returns the function that ends it. @param {() => MediaStream[]} voices reads signals */
export function playVoices(voices) {
  const stop = effect(() => play(voices()));
  addEventListener("click", unblockSound, true);
  return () => {
    stop();
    removeEventListener("click", unblockSound, true);
    play([]);
  };
}
