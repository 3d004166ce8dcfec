// Names the file of a recorded voice message. `describe.js` recognizes the name.

/** The name of a voice message holds its length, which a browser's recording lacks. @param {number} seconds @param {string} type */
export function voiceName(seconds, type) {
  const whole = Math.max(1, Math.round(seconds));
  const extension = type.includes("mp4") ? "m4a" : type.includes("ogg") ? "ogg" : "weba";
  // Every reader's web app recognizes a voice message by this name.
  // deno-lint-ignore texts/untranslated
  return `Voice message (${Math.floor(whole / 60)}m${String(whole % 60).padStart(2, "0")}s).${extension}`;
}
