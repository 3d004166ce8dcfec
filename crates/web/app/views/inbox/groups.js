// Joins the items of one direct conversation, one thread or one channel into one card.

/** @typedef {{ id: string, channel: string, reason: string, thread?: string | null }} Listed */
/**
 * `ids` are oldest first. `asking` are those of them that address the user.
 * @typedef {{ key: string, ids: string[], asking?: string[], channel: string, reason: string, thread?: string | null }} Group
 */

const SHOWN_MAX = 5;

/** These reasons ask for a reply. The strongest comes last, and names its card. */
const ASKING = ["everyone", "keyword", "mention"];

/** A message that asks for a reply shares its card only with its thread. @param {Listed} item */
function keyOf({ id, channel, reason, thread }) {
  if (ASKING.includes(reason)) return `thread/${thread ?? id}`;
  if (!["direct", "reply", "channel"].includes(reason)) return id;
  return thread ? `thread/${thread}` : `${reason}/${channel}`;
}

/**
 * @param {Listed[]} items newest first
 * @returns {Group[]} by their newest items
 */
export function groupsOf(items) {
  /** @type {Map<string, Group>} */
  const groups = new Map();
  for (const item of items) {
    const { id, channel, reason, thread } = item;
    const key = keyOf(item);
    const group = groups.get(key) ?? { key, ids: [], channel, reason, thread };
    group.ids.unshift(id);
    if (ASKING.includes(reason)) group.asking = [id, ...group.asking ?? []];
    if (ASKING.indexOf(reason) > ASKING.indexOf(group.reason)) group.reason = reason;
    groups.set(key, group);
  }
  return [...groups.values()];
}

/** The newest messages of a card. "Done" dismisses all, so one that addresses the user always shows. @param {Pick<Group, "ids" | "asking">} group */
export const shownOf = ({ ids, asking }, count = SHOWN_MAX) =>
  ids.filter((id, at) => at >= ids.length - count || asking?.includes(id));

/**
 * The cards while the user writes in one of them. That card stays, and no card moves, because it would lose the focus.
 * @param {Group[]} before @param {Group[]} now @param {string} answered the key of that card
 */
export function steadied(before, now, answered) {
  const kept = before.flatMap((old) => now.find(({ key }) => key === old.key) ?? (old.key === answered ? old : []));
  return [...now.filter((group) => !kept.includes(group)), ...kept];
}
