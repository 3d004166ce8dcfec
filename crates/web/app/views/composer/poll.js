// Opens the dialog for a new poll. Its question can notify a whole channel, as any text can.
//
// As in Matterpoll, `/poll` accepts `--anonymous` and `--votes=N`. Other flags are ignored.

import { mayNotifyAll } from "./outgoing.js";
/** @import { Place } from "../../store/drafts.js" */

/** @param {Place} place */
export async function newPoll(place, words = "") {
  const { openPoll } = await import("../polls/create.js");
  return openPoll(place, words, (question) => mayNotifyAll(place, question, false));
}
