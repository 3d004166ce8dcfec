// Writes the props of an element into the document: attributes, a few properties, and listeners.

/** The user changes these, so they are compared with the element, and not with the last props. */
const LIVE = ["value", "checked", "selected", "indeterminate"];
const SKIPPED = new Set(["children", "ref", "key", ...LIVE]);
/** For these attributes, "false" is a value. */
const WORDED = /^(aria-|data-|draggable$|spellcheck$|contenteditable$)/i;
/** @type {Record<string, string>} */
const ALIASES = { className: "class", htmlFor: "for" };

/** @type {WeakMap<EventTarget, Record<string, ((event: Event) => void) | undefined>>} */
const handlers = new WeakMap();

/** @this {EventTarget} @param {Event} event */
function bubbled(event) {
  handlers.get(this)?.[event.type]?.(event);
}

/** @this {EventTarget} @param {Event} event */
function captured(event) {
  // deno-lint-ignore texts/untranslated
  handlers.get(this)?.[`${event.type} capture`]?.(event);
}

/** @param {Element} element @param {string} name @param {any} handler */
function listen(element, name, handler) {
  const isCapture = /(?<!Pointer)Capture$/.test(name);
  const type = name.slice(2, isCapture ? -7 : undefined).toLowerCase();
  const own = handlers.get(element) ?? {};
  handlers.set(element, own);
  // deno-lint-ignore texts/untranslated
  own[isCapture ? `${type} capture` : type] = handler || undefined;
  element[handler ? "addEventListener" : "removeEventListener"](type, isCapture ? captured : bubbled, isCapture);
}

/** @param {any} element @param {string} name @param {any} value @param {any} old */
function write(element, name, value, old) {
  if (name.startsWith("on")) return listen(element, name, value);
  if (name === "defaultValue" || name === "defaultChecked") return void (element[name] = value ?? "");
  if (name === "style") {
    // The content security policy forbids the attribute, but not the object.
    for (const key of Object.keys({ ...old, ...value })) {
      if (key.includes("-")) element.style.setProperty(key, value?.[key] ?? "");
      else element.style[key] = value?.[key] ?? "";
    }
    return;
  }
  const attribute = ALIASES[name] ?? name;
  const isWorded = WORDED.test(name);
  if (value === null || value === undefined || (value === false && !isWorded)) element.removeAttribute(attribute);
  else element.setAttribute(attribute, value === true && !isWorded ? "" : value);
}

/** @param {Element} element @param {Record<string, any>} props @param {Record<string, any>} old */
export function writeAttributes(element, props, old) {
  for (const name in old) if (!(name in props) && !SKIPPED.has(name)) write(element, name, undefined, old[name]);
  for (const name in props) {
    if (props[name] !== old[name] && !SKIPPED.has(name)) write(element, name, props[name], old[name]);
  }
}

/**
 * Comes after the children, because a `select` takes only the value of one of its options.
 * @param {any} element
 * @param {Record<string, any>} props
 */
export function writeLive(element, props) {
  for (const name of LIVE) {
    const value = props[name];
    if (value === undefined || value === null) continue;
    if (String(element[name]) !== String(value)) element[name] = value;
  }
}
