// Looks up the people and channels that a text names. A name that nobody has gets no pill.

import { findChannel, titleOf } from "../../store/channels.js";
import { findPerson } from "../../store/people.js";

/** @param {string} handle */
export function personName(handle) {
  const found = findPerson(handle);
  return found && (found.display_name || found.handle);
}

/** @param {string} name */
export function channelName(name) {
  const found = findChannel(name);
  return found && titleOf(found.name);
}
