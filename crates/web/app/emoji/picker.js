// The emoji picker. The focus stays in the search field, and the arrow keys move a mark through the emoji.

import { isTouch } from "../lib/device.js";
import { h, memo } from "../lib/dom.js";
import { useMemo, useRef, useState } from "../lib/hooks.js";
import { icon } from "../lib/icons.js";
import { t } from "../lib/language.js";
import { isGuest } from "../store/session.js";
import { openPopover } from "../views/ui/popover.js";
import { customs, loadCustom } from "./custom.js";
import { emojiOf, emojiTable, loadEmoji } from "./emoji.js";
import { noteUse, oftenUsed, skinTone } from "./recent.js";
import { allSections, COLUMNS, foundSections, markedIn, moved } from "./sections.js";
import { Emoji, isEmoji } from "./view.js";

/** @import { Cell, Section, Spot } from "./sections.js" */

/** @type {Record<string, number>} */
const STEPS = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -COLUMNS, ArrowDown: COLUMNS };
const TONES = [
  t("Yellow|skin tone"),
  t("Light|skin tone"),
  t("Medium-light|skin tone"),
  t("Medium|skin tone"),
  t("Medium-dark|skin tone"),
  t("Dark|skin tone"),
];
const LIST = "emoji-list";
/** @type {Spot} */
const FIRST = [0, 0];

/** @param {Spot} spot */
const idOf = (spot) => `emoji-${spot.join("-")}`;

/** @param {Event} event @returns {Spot | undefined} */
function spotOf({ target }) {
  const [, section, cell] = /** @type {Element} */ (target).id.split("-").map(Number);
  return cell >= 0 ? [section, cell] : undefined;
}

/** @param {Cell} cell */
const drawn = ({ name, picture }) => picture ?? h(Emoji, { name });

const Group = memo((/** @type {{ section: Section, index: number, marked: number }} */ { section, index, marked }) => {
  const option = (/** @type {Cell} */ one, /** @type {number} */ cell) =>
    h("div", {
      id: idOf([index, cell]),
      role: "option",
      class: one.isUnknown ? "named" : undefined,
      "aria-label": one.title,
      "aria-selected": cell === marked,
      "data-name": one.name,
    }, one.isUnknown ? t("React with :{name}:", { name: one.name }) : drawn(one));
  const rows = String(Math.ceil(section.cells.length / COLUMNS));
  return h(
    "div",
    { role: "group", "aria-label": section.title },
    h("div", { class: "kind", "aria-hidden": true }, section.title),
    h("div", { class: "emojis", style: { "--rows": rows } }, section.cells.map(option)),
  );
});

/** @param {{ cell?: Cell }} props */
function Footer({ cell }) {
  const [isOpen, setOpen] = useState(false);
  const toggle = useRef(/** @type {HTMLElement | null} */ (null));
  const hand = (/** @type {number} */ tone) => emojiOf(`raised_hand::skin-tone-${tone}`);
  const choice = (/** @type {string} */ title, /** @type {number} */ index) => {
    const onclick = () => {
      skinTone.value = index + 1;
      setOpen(false);
      toggle.current?.focus();
    };
    const marks = { title, "aria-label": title, "aria-pressed": skinTone.value === index + 1 };
    return h("button", { type: "button", class: "tool", onclick, ...marks }, hand(index + 1));
  };
  const marks = { title: t("Skin tone"), "aria-label": t("Skin tone"), "aria-expanded": isOpen };
  return h(
    "div",
    { class: "row chosen" },
    !isOpen && cell && !cell.isUnknown && [
      h("span", { class: "big", "aria-hidden": true }, drawn(cell)),
      h("p", { class: "cut" }, h("b", null, cell.title), " ", h("span", { class: "muted" }, `:${cell.name}:`)),
    ],
    h("span", { class: "end" }),
    !isOpen && customs.value && !isGuest() &&
      h("a", { class: "tool", href: "/emoji", title: t("Add emoji"), "aria-label": t("Add emoji") }, icon("plus")),
    emojiTable.value &&
      h(
        "button",
        { type: "button", class: "tool", ref: toggle, onclick: () => setOpen(!isOpen), ...marks },
        hand(skinTone.value),
      ),
    isOpen && h("div", { class: "tones", role: "group", "aria-label": t("Skin tones") }, TONES.map(choice)),
  );
}

/** @param {{ sections: Section[], current: number, onChoose: (index: number) => void }} props */
function Kinds({ sections, current, onChoose }) {
  const button = (/** @type {Section} */ { title, icon: name }, /** @type {number} */ index) => {
    const marks = { title, "aria-label": title, "aria-pressed": index === current };
    return h("button", { type: "button", class: "tool", onclick: () => onChoose(index), ...marks }, icon(name));
  };
  return h("div", { class: "kinds", role: "group", "aria-label": t("Categories") }, sections.map(button));
}

/** The sections, the marked spot, and what changes them. @param {boolean} anyName */
function usePicker(anyName) {
  const table = emojiTable.value;
  const tone = skinTone.value;
  const custom = customs.value;
  const [text, setText] = useState("");
  const [mark, setMark] = useState(/** @type {Spot | null} */ (null));
  const [current, setCurrent] = useState(0);
  const list = useRef(/** @type {HTMLElement | null} */ (null));
  const all = useMemo(() => allSections(table, { often: oftenUsed(), tone, custom }), [table, tone, custom]);
  const find = (/** @type {string} */ typed) =>
    foundSections(emojiTable.value, { often: oftenUsed(), tone, custom: customs.value }, typed, anyName);
  const sections = useMemo(() => text.trim() ? find(text) : all, [all, text]);
  const groups = () => /** @type {HTMLElement[]} */ ([...list.current?.children ?? []]);
  const search = (/** @type {string} */ typed) => {
    setText(typed);
    setMark(null);
    list.current?.scrollTo(0, 0);
  };
  const jump = (/** @type {number} */ index) => {
    search("");
    setMark([index, 0]);
    queueMicrotask(() => list.current?.scrollTo(0, groups()[index].offsetTop));
  };
  const onscroll = () => {
    const top = list.current?.scrollTop ?? 0;
    setCurrent(groups().findLastIndex((group) => group.offsetTop <= top + 1));
  };
  return { text, mark, setMark, current, list, all, sections, find, search, jump, onscroll };
}

/** @param {KeyboardEvent} event @param {ReturnType<typeof usePicker>} picker @param {(cell?: Cell) => void} take */
function press(event, { text, mark, setMark, sections, find }, take) {
  if (event.isComposing || event.keyCode === 229) return;
  const spot = mark ?? FIRST;
  const step = STEPS[event.key];
  const cell = sections[spot[0]]?.cells[spot[1]];
  // Left and Right move the caret in a typed text, until Up or Down has moved the mark.
  if (step && cell && (mark || !text || Math.abs(step) > 1)) {
    const next = moved(sections, spot, step);
    setMark(next);
    document.getElementById(idOf(next))?.scrollIntoView({ block: "nearest" });
  } else if (event.key !== "Enter") return;
  else if (emojiTable.value || !text) take(markedIn(sections, mark) && cell);
  else loadEmoji().then(() => find(text)).then((found) => take(markedIn(found, null) && found[0].cells[0]));
  event.preventDefault();
}

/** @param {{ anyName: boolean, choose: (name: string) => void }} props */
function Picker({ anyName, choose }) {
  const picker = usePicker(anyName);
  const { text, mark, setMark, current, list, all, sections, search, jump, onscroll } = picker;
  const field = useRef(/** @type {HTMLElement | null} */ (null));
  // The keyboard of a phone would cover the emoji, so there the list has the focus.
  const focusesList = isTouch();
  const spot = markedIn(sections, mark);
  const cellAt = (/** @type {Spot | undefined} */ at) => at && sections[at[0]]?.cells[at[1]];
  const take = (/** @type {Cell | undefined} */ cell) => cell && choose(cell.name);
  const input = h("input", {
    ref: field,
    role: "combobox",
    "aria-label": t("Find an emoji"),
    "aria-expanded": true,
    "aria-controls": LIST,
    "aria-activedescendant": spot && cellAt(spot) && idOf(spot),
    placeholder: t("Find an emoji"),
    autocapitalize: "none",
    autocomplete: "off",
    spellcheck: false,
    value: text,
    oninput: (/** @type {any} */ event) => search(event.target.value),
    onkeydown: (/** @type {KeyboardEvent} */ event) => press(event, picker, take),
  });
  const onChoose = (/** @type {number} */ index) => {
    jump(index);
    if (!focusesList) field.current?.focus();
  };
  const pointer = {
    onclick: (/** @type {Event} */ event) => take(cellAt(spotOf(event))),
    onmousemove: (/** @type {Event} */ event) => setMark(spotOf(event) ?? mark),
  };
  const groups = sections.map((section, index) =>
    h(Group, { section, index, marked: index === spot?.[0] ? spot[1] : -1 })
  );
  return [
    h("label", { class: "input s" }, icon("search"), input),
    h(Kinds, { sections: all, current: text ? -1 : current, onChoose }),
    h(
      "div",
      {
        id: LIST,
        role: "listbox",
        "aria-label": t("Emoji"),
        tabindex: -1,
        autofocus: focusesList,
        ref: list,
        onscroll,
        ...pointer,
      },
      groups,
    ),
    h("p", { class: "nothing muted", role: "status" }, !sections.length && t("No emoji found")),
    h(Footer, { cell: cellAt(spot) }),
  ];
}

/** @param {HTMLElement | null} anchor @param {boolean} anyName */
export async function openPicker(anchor, anyName) {
  /** @type {string | undefined} */
  let chosen;
  loadCustom();
  const options = { label: t("Emoji"), testid: "picker", class: "picker" };
  await openPopover(anchor, options, (close) => {
    const choose = (/** @type {string} */ name) => {
      chosen = name;
      if (isEmoji(name)) noteUse(name);
      close();
    };
    return h(Picker, { anyName, choose });
  }).closed;
  return chosen;
}
