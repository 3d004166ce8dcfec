// Looks up the people, channels and screens that a text names. A name that nobody has gets no pill.

import { findChannel, titleOf } from "../../store/channels.js";
import { gateways } from "../../store/connection.js";
import { findPerson } from "../../store/people.js";
import { ownPath } from "../../text/own-links.js";

const { origin } = globalThis.location ?? {};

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

/** The path of a link to this server, under the name of any gateway. @param {string} href */
export const pathOf = (href) => ownPath(href, [origin, ...gateways.peek().map(({ url }) => url)]);
