// The team's own emoji. The list loads when a name is asked for that no standard emoji has.

import { urlOf } from "../api/client.js";
import { signal } from "../lib/signal.js";
import { normalName } from "../text/emoji-names.js";

/** @import { CustomEmoji } from "../api/types.js" */

/** By name. Undefined until the server has responded, and while it does not know the endpoint. */
export const customs = signal(/** @type {Map<string, CustomEmoji> | undefined} */ (undefined));

/** @type {Promise<unknown> | undefined} */
let following;

/** Loads the list once, and keeps it current. It never rejects. */
export const loadCustom = () =>
  following ??= import("./follow.js").then(({ followEmoji }) => followEmoji()).catch(() => {});

function all() {
  loadCustom();
  return customs.value;
}

/** The name for which an alias stands. Any other name only gets its normal spelling. A skin tone is kept. @param {string} name */
export const unaliased = (name) => normalName(name).replace(/^[^:]+/, (base) => all()?.get(base)?.alias_of ?? base);

/** The address of the picture. A component that calls this is drawn again when the list changes. @param {string} name */
export function customEmoji(name) {
  const path = all()?.get(unaliased(name).split("::")[0])?.picture;
  return path ? urlOf(path) : undefined;
}

/** With the aliases. */
export const customNames = () => [...all()?.keys() ?? []];
