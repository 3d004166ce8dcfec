// Stands in for content that is not there yet: as a shape, as a note that it needs the connection, or as its failure.
//
// `get` repeats a read until a response comes. A read that has failed is repeated with each new connection, and by a button.

import { reasonOf } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useMemo, useRef } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { isOffline } from "../../lib/network.js";
import { signal } from "../../lib/signal.js";
import { coalesced } from "../../store/batch.js";
import { connection } from "../../store/connection.js";
/** @import { Child } from "../../lib/dom.js" */

/** @typedef {{ error: string, reload: () => unknown }} Attempt */

/** Repeats a failed read when the connection returns. @param {Attempt} attempt */
export function useRetry({ error, reload }) {
  useEffect(() => {
    if (!error) return;
    return connection.subscribe(() => {
      if (connection.peek().state === "live") reload();
    });
  }, [error, reload]);
}

/**
 * Reads a value whenever `key` changes. `reload` keeps the old value, also after a failure, and never rejects.
 * It resolves when a read that began after its call has set the value or the error.
 * @template T
 * @param {string} key @param {() => Promise<T>} read
 * @param {unknown[]} [inputs] A change of one of them causes a `reload`.
 * @returns {{ value: T | undefined, error: string, reload: () => Promise<void> }}
 */
export function useLoad(key, read, inputs = []) {
  const newest = useRef({ key, read });
  newest.current = { key, read };

  const { state, reload } = useMemo(() => {
    const state = signal({ value: /** @type {T | undefined} */ (undefined), error: "" });
    const reload = coalesced(async () => {
      if (newest.current.key !== key) return;
      try {
        state.value = { value: await newest.current.read(), error: "" };
      } catch (error) {
        state.value = { ...state.peek(), error: reasonOf(error) };
      }
    });
    return { state, reload };
  }, [key]);

  const loaded = { ...state.value, reload };
  useEffect(() => void reload(), [reload, ...inputs]);
  useRetry(loaded);
  return loaded;
}

/** @param {"loading" | "offline" | "failed"} state @param {Child[]} children */
const frame = (state, ...children) =>
  h("div", { key: state, class: "loading", "data-testid": "loading", "data-state": state }, ...children);

/** `action` is the label of the button after a failure. @param {{ of?: Attempt, rows?: number, action?: string }} props */
export function Loading({ of, rows = 4, action = t("Try again") }) {
  if (isOffline()) {
    const text = t("This needs a connection. It loads as soon as you are back.");
    return frame("offline", h("p", { class: "row muted" }, icon("offline"), text));
  }

  if (of?.error) {
    return frame(
      "failed",
      h("p", { class: "error-note", role: "alert" }, icon("warning"), of.error),
      h("button", { type: "button", class: "button", onClick: () => of.reload() }, action),
    );
  }

  const shapes = Array.from({ length: rows }, () => h("div", null, h("span", null)));
  return frame(
    "loading",
    h("div", { class: "loading-rows", role: "progressbar", "aria-label": t("Loading…") }, shapes),
  );
}
