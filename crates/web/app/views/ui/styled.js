// Lets a screen wait for its own style sheet.

import { h } from "../../lib/dom.js";
import { lazy } from "../../lib/lazy.js";
/** @import { Component } from "../../lib/dom.js" */

/**
 * @template {object} P
 * @param {string} sheet its path in `app` @param {Component<P>} screen @returns {Component<P>}
 */
export function styled(sheet, screen) {
  const isLoaded = lazy(() => Promise.resolve(true), sheet);
  return (props) => isLoaded() ? h(screen, props) : h("div", { class: "pane" });
}
