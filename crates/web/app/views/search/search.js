// The search in all messages. The address holds its words and filters, so a reload and Back keep them.

import { withQuery } from "../../api/client.js";
import { browserZone, today } from "../../lib/days.js";
import { isPhone } from "../../lib/device.js";
import { h } from "../../lib/dom.js";
import { useEffect, useMemo, useState } from "../../lib/hooks.js";
import { plural, t } from "../../lib/language.js";
import { replace } from "../../store/router.js";
import { me } from "../../store/session.js";
import { useFocus } from "../ui/focus.js";
import { Filter } from "../ui/form.js";
import { More } from "../ui/pages.js";
import { Empty, Screen } from "../ui/screen.js";
import { styled } from "../ui/styled.js";
import { useWatch } from "../ui/watch.js";
import { Filters } from "./filters.js";
import { Hits, useMessages } from "./hits.js";
import { hasPeriod, RECENT, withRecent } from "./period.js";
import { hasFilters, markedWords, withoutFilters } from "./query.js";
/** @import { Route } from "../../store/router.js" */

/** Bookmarks of earlier releases have their period in `days`. @param {Route} route */
function queryOf({ query }) {
  const typed = query.get("q")?.trim() ?? "";
  const days = Number(query.get("days"));
  return days === 1 || RECENT.has(days) ? withRecent(typed, days) : typed;
}

function tips() {
  const tip = (/** @type {string} */ example, /** @type {string} */ meaning) =>
    h("div", null, h("dt", null, example), h("dd", { class: "meta" }, meaning));
  return h(
    "div",
    { class: "tips" },
    h("h2", null, t("Type to narrow it down")),
    h(
      "dl",
      null,
      tip(`from:${me()}`, t("Written by a person, or from:me")),
      tip(`from:"${t("Ann Alpha|example of a name")}"`, t("A name with blanks needs quotes")),
      tip("in:#general", t("In a channel")),
      tip(`in:@${t("name|of a person")}`, t("In a direct conversation")),
      tip(`before:${today().slice(0, 8)}01`, t("Before a day. Also after: and on:")),
      tip("on:yesterday", t("On that day. Also on:today")),
      tip("has:file", t("With a file or an image")),
      tip(`"${t("exact words")}"`, t("This phrase, in this order")),
      tip("deploy -staging", t('Without a word, or -"a phrase"')),
      tip("depl", t("Words that begin like this")),
    ),
  );
}

/** @param {{ query: string }} props */
function Results({ query }) {
  const time_zone = hasPeriod(query) ? browserZone() : undefined;
  const list = useMessages("/v1/search", { q: query, time_zone });
  useWatch(() => false, list.reload);
  const words = useMemo(() => markedWords(query), [query]);
  const bare = withoutFilters(query);
  const wider = bare && hasFilters(query) &&
    h("a", { class: "button", href: withQuery("/search", { q: bare }) }, t("Search without filters"));
  const { length } = list.items;
  const count = list.next
    ? plural(length, "The newest result", "The newest {count} results", { count: length })
    : plural(length, "{count} result", "{count} results");
  const summary = list.items.length > 0 &&
    [
      h("b", null, count),
      !list.next && list.items.length > 1 && h("span", { class: "muted" }, ` · ${t("Newest first")}`),
    ];
  return [
    h("p", { role: "status" }, summary, list.isEmpty && h("span", { class: "unseen" }, t("No results"))),
    list.isEmpty &&
    h(Empty, { icon: "search", title: t("No results"), text: t("Check the spelling, or try fewer words.") }, wider),
    h(Hits, { ids: list.items, words }),
    h(More, { list, label: t("Search further back") }),
  ];
}

/** @param {{ route: Route }} props */
function Searching({ route }) {
  const query = queryOf(route);
  const [typed, onInput] = useState(query);
  // Enter searches again, also for the same words.
  const [round, setRound] = useState(0);
  useEffect(() => onInput(query), [query]);
  useFocus("main [name=q]", !query || !isPhone());
  const search = (/** @type {string} */ text) => {
    onInput(text);
    replace(withQuery("/search", { q: text.trim() }));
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
        query
          ? h(Results, { key: `${round} ${query}`, query })
          : h(Empty, { icon: "search", title: t("What are you looking for?"), text }),
      ),
      tips(),
    ),
  );
}

export const Search = styled("views/search/screen.css", Searching);
