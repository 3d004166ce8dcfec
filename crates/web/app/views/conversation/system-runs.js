// Merges the system messages that follow each other, so that 40 people who join make one line.

/** @import { SystemMessage } from "../../api/types.js" */

/** A person who joins or leaves has no other actor. @param {SystemMessage} message @returns {SystemMessage} */
const withoutSelf = (message) =>
  message.members.length === 1 && message.members[0] === message.user ? { ...message, user: null } : message;

/** @param {SystemMessage} message */
const dayOf = ({ at }) => new Date(at).toDateString();

/**
 * A run has one type, one actor and one day, and no message stands within it. It keeps the id and the time of its first.
 * Each moved thread has a line of its own.
 * @param {SystemMessage[]} all the oldest first @param {string[]} ids of the channel's messages
 */
export function merged(all, ids) {
  /** @type {SystemMessage[]} */
  const runs = [];
  for (const next of all.map(withoutSelf)) {
    const run = runs.at(-1);
    const continues = run && !next.thread && run.type === next.type && run.user === next.user &&
      dayOf(run) === dayOf(next) &&
      !ids.some((id) => id > run.id && id < next.id);
    if (!continues) runs.push({ ...next });
    else {
      run.members = [...new Set([...run.members, ...next.members])];
      run.others += next.others;
    }
  }
  return runs;
}
