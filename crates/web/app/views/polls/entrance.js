// The part of polls that belongs to the first load. The rest loads on demand.

import { lazy } from "../../lib/lazy.js";

export const pollViews = lazy(() => import("./card.js"), "views/polls/polls.css");
