// Decides whether a message mentions the user.

import { me } from "./session.js";

/** @param {{ text: string }} message */
export function mentionsMe({ text }) {
  const name = me().replace(/[\\^$.*+?()[\]{}|/]/g, "\\$&");
  return new RegExp(`(?<![\\p{L}\\p{N}])@${name}(?![.-]*[a-z0-9_])`, "iu").test(text);
}
