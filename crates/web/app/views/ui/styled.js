// Lets a screen wait for its own style sheet.

import { inPane, onDemand } from "./on-demand.js";
/** @import { Component } from "../../lib/dom.js" */

/**
 * @template {object} P
 * @param {string} sheet its path in `app` @param {Component<P>} screen @returns {Component<P>}
 */
export const styled = (sheet, screen) => onDemand(() => Promise.resolve(screen), [sheet], inPane);
