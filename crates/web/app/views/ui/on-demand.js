// Screens and tabs whose code loads when they are first shown.
//
// If the user looks at one that has failed, the web app reloads once by itself. Each reload waits for the gateway, because
// the browser would otherwise show its own error page.

import { h } from "../../lib/dom.js";
import { useEffect, useRef } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { lazy } from "../../lib/lazy.js";
import { untilOnline } from "../../lib/network.js";
import { reloadOnce } from "../../lib/reload.js";
import { BackButton } from "./back.js";
import { Loading } from "./loading.js";
/** @import { Child, Component } from "../../lib/dom.js" */

function Failed() {
  const isShown = useRef(true);
  const whenOnline = async (/** @type {() => void} */ reload) => {
    await untilOnline();
    if (isShown.current) reload();
  };
  useEffect(() => {
    whenOnline(reloadOnce);
    return () => isShown.current = false;
  }, []);

  const of = { error: t("This screen did not load"), reload: () => whenOnline(() => location.reload()) };
  return h(Loading, { of, action: t("Reload") });
}

/** The frame of a screen whose title is not known yet. A phone needs its way back. @param {Child} content */
export const inPane = (content) =>
  h(
    "div",
    { class: "pane" },
    h("div", { class: "bar" }, h(BackButton, null), h("span", { class: "loading-title" })),
    h("div", { class: "scroll" }, h("div", { class: "column screen" }, content)),
  );

/**
 * @param {() => Promise<Component<any>>} load
 * @param {(standIn: Child) => Child} frame
 * @returns {Component<any>}
 */
export function onDemand(load, frame = (standIn) => standIn) {
  const code = lazy(load);
  return (props) => {
    const view = code();
    if (view) return h(view, props);
    return frame(code.hasFailed.value ? h(Failed, null) : h(Loading, {}));
  };
}
