// The public channels whose events the web app needs, whether the user has joined them or not.

import { signal } from "../lib/signal.js";
import { isGenerated } from "./channels.js";

/** The keys go into an address, and proxies limit its length. */
const NAMED_MAX = 60;

/** The most important ones come first. @type {Record<"timelines" | "inbox" | "list", string[]>} */
const needs = { timelines: [], inbox: [], list: [] };

/** Sorted keys. */
export const named = signal(/** @type {string[]} */ ([]));

/** An address may hold anything, and the gateway refuses a stream with an invalid key. @param {string} key */
const isPublic = (key) => /^[a-z0-9][a-z0-9_-]{0,79}$/i.test(key) && !isGenerated(key);

/** Adds the channels of one more page of a list. @param {string[]} keys */
export const needToo = (keys) => need("list", [...new Set([...keys, ...needs.list])].slice(0, NAMED_MAX));

/** @param {keyof typeof needs} part @param {string[]} keys */
export function need(part, keys) {
  needs[part] = keys;
  const next = [...new Set(Object.values(needs).flat())].filter(isPublic).slice(0, NAMED_MAX).sort();
  if (next.join() !== named.peek().join()) named.value = next;
}
