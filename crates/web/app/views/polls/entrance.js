// The part of polls that belongs to the first load. The rest loads on demand.

import { lazy } from "../../lib/lazy.js";
/** @import { Place } from "../../store/drafts.js" */

export const pollViews = lazy(() => import("./card.js"), "views/polls/polls.css");

/** @param {Place} place */
export const newPoll = async (place, words = "") => (await import("./create.js")).openPoll(place, words);
