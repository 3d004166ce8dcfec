// Loads the views of streamed replies and of agents' statuses on demand.

import { lazy } from "../../lib/lazy.js";

export const agentViews = lazy(() => import("./views.js"), "views/agents/agents.css");
