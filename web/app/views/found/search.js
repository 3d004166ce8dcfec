// The search in all messages. The address holds its words and filters, so a reload and Back keep them.

import { withQuery } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useMemo, useState } from "../../lib/hooks.js";
import { replace } from "../../store/router.js";
import { me } from "../../store/session.js";
import { wordsOf } from "../../text/found.js";
import { useFocus } from "../ui/focus.js";
import { Filter } from "../ui/form.js";
import { isPhone } from "../ui/layer.js";
import { counted, More } from "../ui/pages.js";
import { Empty, Screen } from "../ui/screen.js";
import { useWatch } from "../ui/watch.js";
import { Filters, PERIODS } from "./filters.js";
import { Hits, useMessages } from "./hits.js";
import { withoutFilters } from "./query.js";
/** @import { Route } from "../../store/router.js" */

/** The first midnight of a period. @param {string} days */
function beginOf(days) {
  const now = new Date();
  return new Date(now.getFullYear(), now.getMonth(), now.getDate() + 1 - Number(days)).toISOString();
}

function tips() {
  const tip = (/** @type {string} */ example, /** @type {string} */ meaning) =>
    h("div", null, h("dt", null, example), h("dd", { class: "meta" }, meaning));
  return h(
    "div",
    { class: "tips" },
    h("h2", null, "Type to narrow it down"),
    h(
      "dl",
      null,
      tip(`from:${me()}`, "Written by a person"),
      tip("in:#general", "In a channel"),
      tip('"exact words"', "This phrase, in this order"),
      tip("depl", "Words that begin like this"),
    ),
  );
}

/** @param {{ query: string, days: string }} props */
function Results({ query, days }) {
  const list = useMessages("/v1/search", { q: query, after: days ? beginOf(days) : undefined });
  useWatch(() => false, list.reload);
  const words = useMemo(() => wordsOf(query), [query]);
  const bare = withoutFilters(query);
  const wider = bare && (bare !== query || days) &&
    h("a", { class: "button", href: withQuery("/search", { q: bare }) }, "Search without filters");
  const count = list.next ? `The newest ${list.items.length} results` : counted(list.items.length, "result");
  const summary = list.items.length > 0 &&
    [h("b", null, count), !list.next && list.items.length > 1 && h("span", { class: "muted" }, " · Newest first")];
  return [
    h("p", { role: "status" }, summary, list.isEmpty && h("span", { class: "unseen" }, "No results")),
    list.isEmpty &&
    h(Empty, { icon: "search", title: "No results", text: "Check the spelling, or try fewer words." }, wider),
    h(Hits, { ids: list.items, words }),
    h(More, { list, label: "Search further back" }),
  ];
}

/** @param {{ route: Route }} props */
export function Search({ route }) {
  const query = route.query.get("q")?.trim() ?? "";
  const days = Object.keys(PERIODS).find((days) => days === route.query.get("days")) ?? "";
  const [typed, onInput] = useState(query);
  // Enter searches again, also for the same words.
  const [round, setRound] = useState(0);
  useEffect(() => onInput(query), [query]);
  useFocus("main [name=q]", !query || !isPhone());
  const search = (/** @type {{ query?: string, days?: string }} */ change) => {
    replace(withQuery("/search", { q: (change.query ?? typed).trim(), days: change.days ?? days }));
    setRound(round + 1);
  };
  const onSubmit = (/** @type {Event} */ event) => {
    event.preventDefault();
    search({});
  };
  const field = {
    label: "Search messages",
    name: "q",
    class: "query",
    maxlength: null,
    enterkeyhint: "search",
    value: typed,
    onInput,
  };
  const text = "Find messages in all public channels, and in your own conversations.";
  return h(
    Screen,
    { name: "search", title: "Search", wide: true },
    h(
      "div",
      { class: "search" },
      h(
        "form",
        { class: "head", role: "search", onSubmit },
        h(Filter, field),
        h(Filters, { query, typed, days, search }),
      ),
      h(
        "div",
        { class: "results" },
        query
          ? h(Results, { key: `${round} ${days} ${query}`, query, days })
          : h(Empty, { icon: "search", title: "What are you looking for?", text }),
      ),
      tips(),
    ),
  );
}
