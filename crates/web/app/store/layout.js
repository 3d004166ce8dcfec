// The changes that a user makes to the sidebar. Each names its target, so it also fits sections that another device has changed.

/** @import { Change, Section } from "./sidebar.js" */

/** These two hold what is in no other section, in an order of their own. @param {string} id */
export const isAutomatic = (id) => id === "channels" || id === "direct";

/** @type {<T>(list: T[], one: T, at: number) => T[]} */
const inserted = (list, one, at) => list.toSpliced(at < 0 ? list.length : at, 0, one);

/** @param {string} id @param {Partial<Section>} fields @returns {Change} */
export const patched = (id, fields) => (all) => all.map((one) => one.id === id ? { ...one, ...fields } : one);

/** A new section stands above "Channels". @param {string} id @param {string} name @returns {Change} */
export const added = (id, name) => (all) =>
  all.some((one) => one.id === id)
    ? all
    : inserted(all, { id, name, channels: [], folded: false }, all.findIndex((one) => one.id === "channels"));

/** Its conversations return to the built-in sections. @param {string} id @returns {Change} */
export const removed = (id) => (all) => all.filter((one) => one.id !== id);

/** @param {string} id @param {string} [next] the section that will follow it; none for the end @returns {Change} */
export const sectionMoved = (id, next) => (all) => {
  const moved = all.find((one) => one.id === id);
  const others = removed(id)(all);
  return moved && id !== next ? inserted(others, moved, others.findIndex((one) => one.id === next)) : all;
};

/** @param {string} key @param {string} id its new section @param {string} [next] the conversation that will follow it @returns {Change} */
export const conversationMoved = (key, id, next) => (all) =>
  key === next || !all.some((one) => one.id === id) ? all : all.map((one) => {
    const others = one.channels.filter((other) => other !== key);
    const isTarget = one.id === id && !isAutomatic(id);
    return { ...one, channels: isTarget ? inserted(others, key, others.indexOf(next ?? "")) : others };
  });
