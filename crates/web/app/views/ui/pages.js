// A list that the server gives page by page, for as long as a component shows it.

import { reasonOf } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useMemo, useState } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { isOffline } from "../../lib/network.js";
import { Loading, useRetry } from "./loading.js";

/** Typing in a filter causes one request, and not one for each letter. */
const SETTLE_MS = 120;

/**
 * @template T
 * @typedef {{ items: T[], next?: string | null, total?: number }} Page
 */
/**
 * @template T
 * @typedef {Page<T> & { key: string | null, error: string, isLoading: boolean }} State
 */

/**
 * Reads the first page whenever `key` changes. The earlier items stay until the new ones are there.
 * @template T
 * @param {string} key
 * @param {(cursor: string | undefined, signal: AbortSignal) => Promise<Page<T>>} read
 */
export function usePages(key, read) {
  const [state, setState] = useState(/** @type {State<T>} */ ({ items: [], key: null, error: "", isLoading: true }));
  const own = useMemo(() => ({ reading: new AbortController(), pages: 1 }), [key]);
  /** @param {T[]} items @param {string | undefined} cursor @param {number} pages */
  const load = async (items, cursor, pages) => {
    own.reading.abort();
    const { signal } = own.reading = new AbortController();
    setState((old) => ({ ...old, isLoading: true }));
    try {
      let page;
      do {
        page = await read(page?.next ?? cursor, signal);
        items = [...items, ...page.items];
      } while (--pages > 0 && page.next);
      if (!signal.aborted) setState({ ...page, items, key, error: "", isLoading: false });
    } catch (error) {
      if (!signal.aborted) setState({ items, key, error: reasonOf(error), isLoading: false });
    }
  };
  useEffect(() => {
    const timer = setTimeout(() => load([], undefined, 1), state.key === null ? 0 : SETTLE_MS);
    return () => {
      clearTimeout(timer);
      own.reading.abort();
    };
  }, [key]);
  const reload = () => load([], undefined, own.pages);
  useRetry({ error: state.error, reload });

  const isCurrent = state.key === key;
  return {
    ...state,
    isCurrent,
    isEmpty: state.key !== null && !state.error && !state.items.length && !state.next,
    more() {
      if (!isCurrent || state.isLoading || !state.next) return;
      own.pages += 1;
      load(state.items, state.next, 1);
    },
    /** Reads all shown pages again, so the list keeps its length. */
    reload,
    /** @param {(items: T[]) => T[]} change */
    edit: (change) => setState((old) => ({ ...old, items: change(old.items) })),
  };
}

/**
 * The end of a list: its shape while it loads, its error, or the button for the next page.
 * @param {{ list: Omit<State<unknown>, "items"> & { more: () => void, reload: () => unknown }, label?: string }} props
 */
export function More({ list, label = t("Show more") }) {
  if (list.error || list.key === null || (list.isLoading && isOffline())) return h(Loading, { of: list });

  const button = { type: "button", class: "button", "aria-busy": list.isLoading, onClick: list.more };
  return Boolean(list.next) && h("div", { class: "more-rows" }, h("button", button, label));
}

/** The end of a list that has all its items, and shows them in steps. @param {string} label @param {() => void} onClick */
export const moreButton = (label, onClick) =>
  h("div", { class: "more-rows" }, h("button", { type: "button", class: "button", onClick }, label));
