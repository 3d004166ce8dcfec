// Ctrl+K: the quickest way to a conversation, a person, a screen or an action.
// It is part of the first script, because keys that are typed while it loads would land in the composer.
//
// The first Enter chooses. Text behind it becomes a draft of that choice, and is never sent from here.
// Ctrl+K always begins a new question, so a late response cannot take text that is meant for somebody else.

import { reasonOf } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useRef, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { isOffline } from "../../lib/network.js";
import { draft, setDraft } from "../../store/drafts.js";
import { channelPath, go } from "../../store/router.js";
import { openDialog } from "../ui/dialog.js";
import { toast } from "../ui/toast.js";
import { isChord, showChord } from "./chords.js";
import { askServer, fitOf, placesFor, searchPlace } from "./places.js";
/** @import { Place } from "./places.js" */

/** `sign` counts as typed first. With `search`, the field only searches. @typedef {{ label?: string, sign?: string, search?: (words: string) => unknown }} Mode */

const TYPING_MS = 80;
/** After this time, Enter takes the best place that the browser knows, if it knows one. */
const TIMEOUT_MS = 1_500;

/** @typedef {"asked" | "late" | "answered" | "offline"} Progress */

/** The server's places, and how far the question for the typed text is. @param {string} typed @returns {[Place[], Progress]} */
function useFound(typed) {
  const [places, setPlaces] = useState(/** @type {Place[]} */ ([]));
  const [state, setState] = useState({ typed: "", progress: /** @type {Progress} */ ("answered") });
  useEffect(() => {
    if (!typed) return;
    const stop = new AbortController();
    const late = setTimeout(() => setState({ typed, progress: "late" }), TIMEOUT_MS);
    const ask = async () => {
      const found = await askServer(typed, stop.signal);
      if (stop.signal.aborted) return;
      clearTimeout(late);
      setPlaces(found);
      setState({ typed, progress: "answered" });
    };
    const timers = [setTimeout(ask, TYPING_MS), late];
    return () => {
      stop.abort();
      timers.forEach(clearTimeout);
    };
  }, [typed]);

  if (!typed) return [places, "answered"];
  const progress = state.typed === typed ? state.progress : "asked";
  return [places, progress !== "answered" && isOffline() ? "offline" : progress];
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
 * Opens a place, and creates its conversation if need be. What was typed since the choice becomes the draft there.
 * @param {Place} place @param {HTMLInputElement} field @param {() => void} close
 */
async function enter({ begin, channel: known, open }, field, close) {
  if (begin && isOffline()) throw new Error(t("You are offline. A new conversation needs a connection."));

  const channel = begin ? await begin() : known;
  if (channel && field.value) setDraft({ channel }, { text: draft({ channel }).text + field.value });
  if (!begin) {
    close();
    open?.();
  } else if (channel && field.isConnected) go(channelPath(channel));
}

/** Why Enter does not fall back to the search, or "". @param {string} words @param {Progress} progress @param {string} typedOn */
function searchProblem(words, progress, typedOn) {
  if (progress === "offline") return t("You are offline. Looking for “{words}” needs a connection.", { words });
  return typedOn && t("Nothing here is called “{words}”. Your text was not sent.", { words });
}

/** @param {Mode & { close: () => void }} props */
function Switcher({ close, label, sign = "", search }) {
  const [text, setText] = useState("");
  // The selection stays with its place when the server's places arrive.
  const [chosen, setChosen] = useState("");
  const [isEntered, setEntered] = useState(false);
  const [opening, setOpening] = useState("");
  const [problem, setProblem] = useState("");
  const field = useRef(/** @type {HTMLInputElement | null} */ (null));
  // People type their message right after the choice. It must never become a part of a search.
  const takesMessage = useRef(false);
  const typed = (text.startsWith(sign) ? "" : sign) + text.trim();
  const [found, progress] = useFound(search ? "" : typed);
  const places = search ? [searchPlace(typed, search)] : placesFor(typed, found);
  const active = Math.max(0, places.findIndex(({ id }) => id === chosen));
  const endQuestion = () => {
    if (field.current && !takesMessage.current) field.current.value = "";
    takesMessage.current = true;
    setProblem("");
  };
  const choose = (/** @type {Place} */ place) => {
    if (opening || !field.current) return;
    endQuestion();
    setEntered(false);
    if (place.begin) setOpening(place.title);
    field.current.focus();
    enter(place, field.current, close).catch((error) => setProblem(reasonOf(error))).then(() => setOpening(""));
  };
  // Enter can come before the response of the server, which may have a better place.
  const isFallback = !search && !chosen && places[0].id === "search";
  const isAwaited = progress === "asked" || (progress === "late" && isFallback);
  const isSure = !isAwaited || chosen !== "" || fitOf(places[0], typed) <= 1;
  useEffect(() => {
    if (!isEntered || !isSure) return;
    const reason = isFallback && searchProblem(typed, progress, field.current?.value ?? "");
    if (!reason) return choose(places[active]);
    setEntered(false);
    setProblem(reason);
  });
  useEffect(() => document.getElementById(`place-${active}`)?.scrollIntoView({ block: "nearest" }), [active]);
  const beginAgain = () => {
    if (field.current?.value) toast(t("Your text for “{words}” was not sent.", { words: opening || typed }));
    close();
    openSwitcher();
  };
  const onKeyDown = (/** @type {KeyboardEvent} */ event) => {
    // deno-lint-ignore texts/untranslated
    if (takesMessage.current && isChord(event, "Mod+K")) {
      event.preventDefault();
      event.stopPropagation();
      return beginAgain();
    }

    const step = { ArrowUp: -1, ArrowDown: 1 }[event.key];
    if (event.isComposing || (!step && event.key !== "Enter")) return;
    event.preventDefault();
    if (opening) return;
    if (step) return setChosen(places[(active + step + places.length) % places.length].id);
    endQuestion();
    setEntered(true);
  };
  const onInput = (/** @type {Event} */ event) => {
    if (takesMessage.current) return;
    setText(/** @type {HTMLInputElement} */ (event.target).value);
    setChosen("");
  };
  const input = h("input", {
    role: "combobox",
    "aria-label": label ?? t("Go to"),
    "aria-expanded": true,
    "aria-controls": "places",
    "aria-autocomplete": "list",
    // If the dialog opens on an option, Orca names neither the dialog nor the field.
    "aria-activedescendant": text || chosen ? `place-${active}` : undefined,
    ref: field,
    placeholder: opening
      ? t("Message {name}", { name: opening })
      : typed && takesMessage.current
      ? typed
      : label ?? t("Search, go to, or do something"),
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
    h("p", { class: "problem", role: "alert" }, problem),
    (opening || (isEntered && progress === "late")) &&
    h("p", { class: "waiting" }, t("Waiting for the server. Nothing is sent yet.")),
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
