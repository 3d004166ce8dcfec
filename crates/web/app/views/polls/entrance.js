// The part of polls that belongs to the first load. The rest loads on demand.

import { lazy } from "../../lib/lazy.js";
import { confirmed } from "../../store/session.js";
import { keptVotes } from "../../store/unanswered.js";

export const pollViews = lazy(() => import("./card.js"), "views/polls/polls.css");

// The code of polls sends the votes of an earlier visit when it loads. Their polls may not be shown.
confirmed.then(() => {
  if (keptVotes.all().length) pollViews();
});
