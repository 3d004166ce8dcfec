// Finds the team's emoji by what a person has typed.

import { customNames } from "./custom.js";
import { findNames } from "./search.js";

/** The best match comes first. @param {string} text */
export const findCustom = (text) => findNames(customNames(), text).map(({ name }) => name);
