// Joins the items of one direct conversation, one thread or one channel into one card.

/** @typedef {{ id: string, channel: string, reason: string, thread?: string | null }} Listed */
/** `ids` are oldest first. @typedef {{ key: string, ids: string[], channel: string, reason: string, thread?: string | null }} Group */

/**
 * A mention and an `@channel` each ask for an answer of their own, so they stand alone.
 * @param {Listed[]} items newest first
 * @returns {Group[]} by their newest items
 */
export function groupsOf(items) {
  /** @type {Map<string, Group>} */
  const groups = new Map();
  for (const { id, channel, reason, thread } of items) {
    const key = ["direct", "reply", "channel"].includes(reason) ? `${reason} ${thread ?? channel}` : id;
    const group = groups.get(key) ?? { key, ids: [], channel, reason, thread };
    group.ids.unshift(id);
    groups.set(key, group);
  }
  return [...groups.values()];
}

/**
 * The cards while the user writes in one of them. That card stays, and no card moves, because it would lose the focus.
 * @param {Group[]} before @param {Group[]} now @param {string} answered the key of that card
 */
export function steadied(before, now, answered) {
  const kept = before.flatMap((old) => now.find(({ key }) => key === old.key) ?? (old.key === answered ? old : []));
  return [...now.filter((group) => !kept.includes(group)), ...kept];
}
