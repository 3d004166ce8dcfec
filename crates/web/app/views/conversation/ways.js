// The ways from a conversation to the dialogs and screens about it. Their code loads on demand.

/** @import { Reader } from "./reader.js" */

/** @param {string} key */
export const starsPath = (key) => `/stars?in=${encodeURIComponent(key)}`;

/** @param {string} key @param {"about" | "members"} [tab] */
export const showDetails = async (key, tab) => (await import("../channels/details.js")).openDetails(key, tab);

/** @param {string} key @param {string[]} [handles] */
export const addPeople = async (key, handles) => (await import("../channels/details.js")).openAddPeople(key, handles);

/** @param {Element} anchor @param {Reader} reader @param {number} [at] */
export const showDates = async (anchor, reader, at) => (await import("./dates.js")).openDateMenu(anchor, reader, at);
