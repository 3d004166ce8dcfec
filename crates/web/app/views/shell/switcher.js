// Ctrl+K: the quickest way to a conversation, a person, a screen or an action.
// It is part of the first script, because keys that are typed while it loads would land in the composer.

import { h } from "../../lib/dom.js";
import { useEffect, useRef, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { draft, setDraft } from "../../store/drafts.js";
import { channelPath, go } from "../../store/router.js";
import { openDialog } from "../ui/dialog.js";
import { attempt } from "../ui/toast.js";
import { showChord } from "./chords.js";
import { askServer, fitOf, placesFor, searchPlace } from "./places.js";
/** @import { Place } from "./places.js" */

/** `sign` counts as typed first. With `search`, the field only searches. @typedef {{ label?: string, sign?: string, search?: (words: string) => unknown }} Mode */

const TYPING_MS = 80;
/** After this time, Enter takes the best place that the browser knows. */
const TIMEOUT_MS = 1_500;

/** The server's places, and whether they are those for the typed text. @param {string} typed @returns {[Place[], boolean]} */
function useFound(typed) {
  const [found, setFound] = useState({ typed: "", places: /** @type {Place[]} */ ([]) });
  useEffect(() => {
    if (!typed) return;
    const stop = new AbortController();
    const ask = () =>
      askServer(typed, stop.signal).then((places) => stop.signal.aborted || setFound({ typed, places }));
    const timers = [setTimeout(ask, TYPING_MS), setTimeout(() => setFound((old) => ({ ...old, typed })), TIMEOUT_MS)];
    return () => {
      stop.abort();
      timers.forEach(clearTimeout);
    };
  }, [typed]);
  return [found.places, !typed || found.typed === typed];
}

/** @param {{ place: Place, id: string, isActive: boolean, choose: (place: Place) => void }} props */
const Option = ({ place, id, isActive, choose }) =>
  h(
    "div",
    { id, class: "option", role: "option", "aria-selected": isActive, onClick: () => choose(place) },
    place.sign,
    h("bdi", { class: "cut" }, place.title),
    place.note && h("span", { class: "meta cut" }, place.note),
    place.keys && h("kbd", { class: "end wide-only" }, showChord(place.keys)),
    Boolean(place.count) && h("span", { class: "count end" }, place.count),
  );

/**
 * People type on while the server creates a conversation. The field takes that text, and it becomes the draft.
 * @param {() => Promise<string>} begin @param {HTMLInputElement} field
 */
async function beginWhileTyping(begin, field) {
  field.value = "";
  const channel = await begin();
  if (field.value) setDraft({ channel }, { text: draft({ channel }).text + field.value });
  if (field.isConnected) go(channelPath(channel));
}

/** @param {Mode & { close: () => void }} props */
function Switcher({ close, label, sign = "", search }) {
  const [text, setText] = useState("");
  // The selection stays with its place when the server's places arrive.
  const [chosen, setChosen] = useState("");
  const [isEntered, setEntered] = useState(false);
  const [opening, setOpening] = useState("");
  const field = useRef(/** @type {HTMLInputElement | null} */ (null));
  const typed = (text.startsWith(sign) ? "" : sign) + text.trim();
  const [found, isComplete] = useFound(search ? "" : typed);
  const places = search ? [searchPlace(typed, search)] : placesFor(typed, found);
  const active = Math.max(0, places.findIndex(({ id }) => id === chosen));
  const choose = (/** @type {Place} */ place) => {
    if (opening) return;
    if (!place.begin || !field.current) {
      close();
      return void place.open?.();
    }
    setEntered(false);
    setOpening(place.title);
    field.current.focus();
    attempt(beginWhileTyping(place.begin, field.current)).then(() => setOpening(""));
  };
  // Enter can come before the answer of the server, which may have a better place.
  const isSure = isComplete || chosen !== "" || fitOf(places[0], typed) <= 1;
  useEffect(() => void (isEntered && isSure && choose(places[active])));
  useEffect(() => document.getElementById(`place-${active}`)?.scrollIntoView({ block: "nearest" }), [active]);
  const onKeyDown = (/** @type {KeyboardEvent} */ event) => {
    const step = { ArrowUp: -1, ArrowDown: 1 }[event.key];
    if (event.isComposing || (!step && event.key !== "Enter")) return;
    event.preventDefault();
    if (opening) return;
    if (step) setChosen(places[(active + step + places.length) % places.length].id);
    else setEntered(true);
  };
  const onInput = (/** @type {Event} */ event) => {
    if (opening) return;
    setText(/** @type {HTMLInputElement} */ (event.target).value);
    setChosen("");
    setEntered(false);
  };
  const input = h("input", {
    role: "combobox",
    "aria-label": label ?? t("Go to"),
    "aria-expanded": true,
    "aria-controls": "places",
    "aria-autocomplete": "list",
    "aria-activedescendant": `place-${active}`,
    ref: field,
    placeholder: opening ? t("Message {name}", { name: opening }) : label ?? t("Search, go to, or do something"),
    autocomplete: "off",
    autocapitalize: "none",
    autofocus: true,
    onInput,
    onKeyDown,
  });
  const options = places.map((place, at) =>
    h(Option, { key: place.id, id: `place-${at}`, place, isActive: at === active, choose })
  );
  return [
    h(
      "div",
      { class: "asking" },
      icon("search"),
      input,
      h("button", { type: "button", class: "tool", "aria-label": t("Close"), onClick: close }, icon("close")),
    ),
    h("div", { id: "places", role: "listbox", "aria-label": t("Places"), tabindex: -1 }, options),
  ];
}

/** @param {Mode} mode */
export function openFinder(mode) {
  openDialog(
    { title: mode.label ?? t("Go to"), testid: "switcher", class: "switcher", bare: true },
    (close) => h(Switcher, { ...mode, close }),
  );
}

export const openSwitcher = () => openFinder({});
