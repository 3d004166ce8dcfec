// The admin's choices in a cluster of version 11.

import { cluster } from "../../../store/connection.js";

/** In doubt, the page offers the safer choice, and the server decides. */
export const canKeepGuestsFromApps = () => (cluster.value?.version ?? Infinity) > 11;
