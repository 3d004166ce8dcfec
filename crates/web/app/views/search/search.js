// The search in all messages. The address holds its words and filters, so a reload and Back keep them.

import { withQuery } from "../../api/client.js";
import { isPhone } from "../../lib/device.js";
import { h } from "../../lib/dom.js";
import { useEffect, useMemo, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { plural, t } from "../../lib/language.js";
import { isOffline } from "../../lib/network.js";
import { browserZone } from "../../lib/time.js";
import { replace } from "../../store/router.js";
import { isShared } from "../../store/session.js";
import { useFocus } from "../ui/focus.js";
import { ErrorNote, Filter } from "../ui/form.js";
import { chosenMark, openMenu } from "../ui/menu.js";
import { More } from "../ui/pages.js";
import { Empty, Screen } from "../ui/screen.js";
import { useWatch } from "../ui/watch.js";
import { Filters } from "./filters.js";
import { Hits, LOOSE, moveInResults, useMessages } from "./hits.js";
import { withFullNames } from "./names.js";
import { hasPeriod, RECENT, withPlainDays, withRecent } from "./period.js";
import { problemOf, refusalOf } from "./problems.js";
import { hasFilters, markedWords, openNames, withoutFilters } from "./query.js";
import { tips } from "./tips.js";
/** @import { Route } from "../../store/router.js" */

/** Bookmarks of earlier releases have their period in `days`. @param {Route} route */
function queryOf({ query }) {
  const typed = query.get("q")?.trim() ?? "";
  const days = Number(query.get("days"));
  return days === 1 || RECENT.has(days) ? withRecent(typed, days) : typed;
}

/** The orders of the hits, by the parameter `sort`. @type {Record<string, string>} */
const ORDERS = { newest: t("Newest first"), relevance: t("Most relevant first") };

/** @param {string} q @param {string} sort */
const searchPath = (q, sort) => withQuery("/search", { q, sort: sort === "newest" ? null : sort });

/** @param {string} query @param {string} sort */
function orderButton(query, sort) {
  const items = Object.entries(ORDERS).map(([order, label]) => ({
    label,
    hint: order === sort && chosenMark(),
    run: () => replace(searchPath(query, order)),
  }));
  const onClick = (/** @type {any} */ event) =>
    openMenu(event.currentTarget, { label: t("Order of the results"), items });
  return h(
    "button",
    { type: "button", class: "button s", "aria-haspopup": "menu", onClick },
    ORDERS[sort],
    icon("down", "s"),
  );
}

/** @param {{ query: string, sort: string }} props */
function Results({ query, sort }) {
  const time_zone = hasPeriod(query) ? browserZone() : undefined;
  const list = useMessages(
    "/v1/search",
    { q: withPlainDays(query), ...LOOSE, sort, time_zone },
    refusalOf(query),
  );
  useWatch(() => false, list.reload);
  const words = useMemo(() => [...markedWords(query), ...list.forms], [query, list.forms.size]);
  const bare = withoutFilters(query);
  const wider = bare && hasFilters(query) &&
    h("a", { class: "button", href: searchPath(bare, sort) }, t("Search without filters"));
  const { length } = list.items;
  const first = sort === "newest"
    ? plural(length, "The newest result", "The newest {count} results", { count: length })
    : plural(length, "The first result", "The first {count} results", { count: length });
  const count = list.next ? first : plural(length, "{count} result", "{count} results");
  const status = h(
    "p",
    { role: "status" },
    length > 0 && h("b", null, count),
    list.isIncomplete &&
      h("span", { class: "muted" }, " ", t("The search is incomplete. It is still reading older messages.")),
    list.isEmpty && h("span", { class: "unseen" }, t("No results")),
  );
  return [
    h("div", { class: "found-head" }, status, words.length > 0 && !list.isEmpty && orderButton(query, sort)),
    list.isEmpty &&
    h(Empty, { icon: "search", title: t("No results"), text: t("Check the spelling, or try fewer words.") }, wider),
    list.isCurrent && h(Hits, { ids: list.items, words }),
    h(More, {
      list: list.isCurrent ? list : { ...list, key: null },
      label: sort === "newest" ? t("Search further back") : t("Show more"),
    }),
  ];
}

/** Whether the search can run. One with a full name gets quotes in its address first. @param {string} query @param {string} sort */
function useFullNames(query, sort) {
  const [checked, setChecked] = useState("");
  const isReady = checked === query || !openNames(query).length || isOffline();
  useEffect(() => {
    if (isReady) return;
    let isCurrent = true;
    withFullNames(query).then((quoted) => {
      if (!isCurrent) return;
      setChecked(quoted);
      if (quoted !== query) replace(searchPath(quoted, sort));
    });
    return () => isCurrent = false;
  }, [query, sort, isReady]);
  return isReady;
}

/** @param {{ route: Route }} props */
export function Search({ route }) {
  const query = queryOf(route);
  const sort = route.query.get("sort") === "relevance" ? "relevance" : "newest";
  const problem = problemOf(query, Boolean(isShared()));
  const isReady = useFullNames(query, sort);
  const [typed, onInput] = useState(query);
  // Enter searches again, also for the same words.
  const [round, setRound] = useState(0);
  useEffect(() => onInput(query), [query]);
  useFocus("main [name=q]", !query || !isPhone());
  const search = (/** @type {string} */ text) => {
    onInput(text);
    replace(searchPath(text.trim(), sort));
    setRound(round + 1);
  };
  const onSubmit = (/** @type {Event} */ event) => {
    event.preventDefault();
    search(typed);
  };
  const field = {
    label: t("Search messages"),
    name: "q",
    class: "query",
    maxlength: null,
    enterkeyhint: "search",
    value: typed,
    onInput,
    onKeyDown: moveInResults,
  };
  const text = t("Find messages in all public channels, and in your own conversations.");
  return h(
    Screen,
    { name: "search", title: t("Search|noun"), wide: true },
    h(
      "div",
      { class: "search" },
      h(
        "form",
        { class: "head", role: "search", onSubmit },
        h(Filter, field),
        h(Filters, { query, typed, search }),
      ),
      h(
        "div",
        { class: "results" },
        problem
          ? h(ErrorNote, null, problem)
          : query
          ? isReady && h(Results, { key: `${round} ${query}`, query, sort })
          : h(Empty, { icon: "search", title: t("What are you looking for?"), text }),
      ),
      tips(),
    ),
  );
}
