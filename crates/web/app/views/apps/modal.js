// An app's modal. It shows the top view of a stack, and each view keeps its typed values.

import { flush, h } from "../../lib/dom.js";
import { useEffect, useRef, useState } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { signal } from "../../lib/signal.js";
import { interact } from "../../store/apps.js";
import { nameOf } from "../../store/people.js";
import { Block, plain } from "../cards/blocks.js";
import { Surface } from "../cards/controls/surface.js";
import { listOf } from "../cards/extras.js";
import { Avatar } from "../ui/avatar.js";
import { DialogHead, mayDiscard } from "../ui/dialog.js";
import { openLayer } from "../ui/layer.js";
import { afterSubmission, withView } from "./stack.js";
/** @import { Layer } from "../ui/layer.js" */
/** @import { ViewUpdate } from "./stack.js" */

// deno-lint-ignore texts/untranslated
const FOCUSABLE = ":is(input, textarea, button)";

const stack = signal(/** @type {ViewUpdate[]} */ ([]));
/** By the id of the view. @type {Map<string, Surface>} */
let surfaces = new Map();
/** @type {Layer | null} */
let layer = null;

/** @param {ViewUpdate[]} next */
function show(next) {
  surfaces = new Map(next.map(({ seal, view }) => {
    const surface = surfaces.get(view.id) ?? new Surface();
    surface.isForm = Boolean(view.submit);
    surface.show({ seal }, listOf(view.blocks));
    return [view.id, surface];
  }));
  stack.value = next;
  if (!next.length) return layer?.close();
  const label = plain(next[next.length - 1].view.title);
  if (layer?.element.isConnected) return layer.element.setAttribute("aria-label", label);
  const own = layer = openLayer({ label, testid: "modal", class: "dialog app-modal", dismiss }, Top);
  // A change of the screen closes the layer itself.
  own.closed.then(() => layer === own && leave(true));
}

/** @param {ViewUpdate} news */
export const hearView = (news) => show(withView(stack.peek(), news));

/** @param {boolean} all */
function leave(all) {
  const views = stack.peek();
  if (!views.length) return;
  const { seal, view } = views[all ? 0 : views.length - 1];
  // The modal closes also if the app is down.
  interact("close", { seal, all, values: surfaces.get(view.id)?.values.state }).catch(() => {});
  show(all ? [] : views.slice(0, -1));
}

async function dismiss() {
  const isChanged = [...surfaces.values()].some(({ values }) => values.isChanged);
  if (!isChanged || await mayDiscard()) leave(true);
}

/** The errors that need no request, with their `block_id`. @param {HTMLFormElement} form @param {Surface} surface */
function ownErrors(form, { values }) {
  const missing = values.parts.filter((part) =>
    part.block.type === "input" && !part.block.optional && values.isEmpty(part)
  );
  const wrong = [...form.querySelectorAll("input")].filter(({ validity, value }) =>
    !validity.valid && (value || validity.badInput)
  );
  return [
    ...missing.map(({ block }) => [block.block_id, t("This field is required.")]),
    ...wrong.map((field) => [field.closest("[data-block]")?.getAttribute("data-block"), field.validationMessage]),
  ];
}

/** @param {HTMLElement | null} form @param {string[]} areas selectors, the best first */
function focusIn(form, areas) {
  const field = areas.map((area) => form?.querySelector(`${area} ${FOCUSABLE}`)).find(Boolean) ?? form;
  if (field instanceof HTMLElement) field.focus();
}

/** @param {HTMLFormElement} form @param {any} view @param {Surface} surface */
async function submit(form, view, surface) {
  surface.errors.clear();
  let errors = ownErrors(form, surface);
  if (!errors.length) {
    const response = await surface.send("submit");
    if (!response) return;
    if (!response.errors) return show(afterSubmission(stack.peek(), view.id, response));
    errors = Object.entries(response.errors);
  }
  for (const [id, text] of errors) surface.errors.set(id, plain(text));
  const inputs = listOf(view.blocks).filter(({ type }) => type === "input").map(({ block_id }) => block_id);
  surface.failure.value = errors.filter(([id]) => !inputs.includes(id)).map(([, text]) => plain(text)).join(" ");
  flush();
  focusIn(form, [".field:has(.error-note)"]);
}

/** @param {{ news: ViewUpdate, surface: Surface, isPushed: boolean }} props */
function View({ news: { app, view }, surface, isPushed }) {
  const ref = useRef(/** @type {HTMLFormElement | null} */ (null));
  const [isBusy, setBusy] = useState(false);
  const focusFirst = () => focusIn(ref.current, ["[data-first=true]", ".field"]);
  useEffect(focusFirst, []);
  // An update may have removed the focused control, or brought the first field.
  useEffect(() => [document.body, ref.current].some((one) => one === document.activeElement) && focusFirst(), [view]);
  const onSubmit = async (/** @type {Event} */ event) => {
    event.preventDefault();
    if (isBusy || !view.submit || !ref.current) return;
    setBusy(true);
    await submit(ref.current, view, surface).finally(() => setBusy(false));
  };
  const onKeyDown = (/** @type {KeyboardEvent} */ event) =>
    event.key === "Enter" && (event.ctrlKey || event.metaKey) && onSubmit(event);
  const back = plain(view.close) ||
    (isPushed && !view.clear_on_close ? t("Back") : view.submit ? t("Cancel") : t("Close"));
  const blocks = listOf(view.blocks).map((block) => h(Block, { key: block.block_id, block, surface }));
  // Without a field, the keyboard needs another way to scroll.
  const tabindex = surface.values.parts.length ? null : 0;
  return h(
    "form",
    { ref, tabindex: -1, novalidate: true, onSubmit, onKeyDown },
    h(DialogHead, { close: dismiss }, plain(view.title)),
    h(
      "p",
      { class: "row meta app-from" },
      h(Avatar, { handle: app, size: "xs", app: true }),
      h("bdi", null, nameOf(app)),
      h("span", { class: "tag" }, t("App")),
    ),
    h("div", { class: "cards scroll", tabindex }, h("div", { class: "card dialog-body" }, blocks)),
    h(
      "div",
      { class: "dialog-body" },
      surface.errorNote(),
      h(
        "div",
        { class: "buttons" },
        h("button", { type: "button", class: "button", onClick: () => leave(view.clear_on_close === true) }, back),
        view.submit &&
          h("button", { type: "submit", class: "button primary", "aria-busy": isBusy }, plain(view.submit)),
      ),
    ),
  );
}

function Top() {
  const news = stack.value.at(-1);
  const surface = surfaces.get(news?.view.id);
  return news && surface && h(View, { key: news.view.id, news, surface, isPushed: stack.value.length > 1 });
}
