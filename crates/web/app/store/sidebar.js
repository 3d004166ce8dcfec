// The sections of the sidebar, and their conversations. A cluster with accounts keeps them for all devices of the user.

import { t } from "../lib/language.js";
import { computed, signal } from "../lib/signal.js";
import { coalesced } from "./batch.js";
import { readList } from "./changes.js";
import { channels, isDirect, titleOf } from "./channels.js";
import { hasDraftIn } from "./drafts.js";
import { keepLoaded } from "./events.js";
import { joined } from "./joined.js";
import { folded } from "./preferences.js";
import { openChannel } from "./router.js";
import { isShared, me } from "./session.js";
import { unread } from "./unread.js";

/** A built-in section has no name. @typedef {{ id: string, name: string | null, channels: string[], folded: boolean }} Section */
/** It must do no harm if the sections already have the change. @typedef {(sections: Section[]) => Section[]} Change */

/** @type {Record<string, string>} */
const BUILT_IN = { favourites: t("Favourites"), channels: t("Channels"), direct: t("Direct messages") };

/** Null while the cluster keeps no sections. The user can then only fold the built-in ones, in this browser. */
export const stored = signal(/** @type {{ sections: Section[], revision?: string | null } | null} */ (null));
/** The user's changes that the cluster has not confirmed yet. */
export const unsaved = signal(/** @type {Change[]} */ ([]));

export const loadSections = coalesced(async () => {
  stored.value = isShared() ? await readList("sidebar") : null;
});
keepLoaded(["sidebar_changed"], loadSections);

/** The stored sections with the built-in ones that they lack, and with these changes. @param {Change[]} changes */
export function layoutWith(changes) {
  const known = stored.value?.sections ?? [];
  const lacking = Object.keys(BUILT_IN).filter((id) => !known.some((one) => one.id === id));
  const added = lacking.map((id) => ({
    id,
    name: null,
    channels: [],
    folded: !stored.value && folded.value.includes(id),
  }));
  return changes.reduce((all, change) => change(all), /** @type {Section[]} */ ([...known, ...added]));
}

export const layout = computed(() => layoutWith(unsaved.value));

/** @param {Section} section */
export const sectionTitle = ({ id, name }) => name ?? BUILT_IN[id];

const listed = computed(() =>
  [...joined.value].filter((key) => !channels.get(key)?.archived && !channels.get(key)?.closed)
);

const byTitle = computed(() => {
  const titled = listed.value.filter((key) => !isDirect(key)).map((key) => ({ key, title: titleOf(key) }));
  return titled.sort((a, b) => a.title.localeCompare(b.title)).map(({ key }) => key);
});

/** An id begins with its time in seconds. @param {string} key */
const lastUse = (key) => unread.get(key)?.newest ?? String(Date.parse(channels.get(key)?.created_at ?? "") / 1000);

/** Others must not see that somebody has only begun to write to them. @param {string} key */
const isBegun = (key) =>
  unread.get(key)?.newest || channels.get(key)?.created_by === me() || openChannel() === key || hasDraftIn(key);

const byRecency = computed(() =>
  listed.value.filter((key) => isDirect(key) && isBegun(key)).sort((a, b) => lastUse(a) < lastUse(b) ? 1 : -1)
);

/** The sections with the keys that they show. Favourites and own sections have the user's order. */
export const sections = computed(() => {
  const free = new Set([...byTitle.value, ...byRecency.value]);
  const placed = layout.value.map((one) => ({ ...one, keys: one.channels.filter((key) => free.delete(key)) }));
  for (const key of free) placed.find(({ id }) => id === (isDirect(key) ? "direct" : "channels"))?.keys.push(key);
  return placed;
});

/** All conversations of the sidebar, from the top. */
export const sidebarKeys = () => sections.value.flatMap(({ keys }) => keys);
