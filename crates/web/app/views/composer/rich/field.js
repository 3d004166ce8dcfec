// The formatted field. It loads after the first paint, and takes the place of the plain one.

import { h } from "../../../lib/dom.js";
import { useCallback, useLayoutEffect, useRef } from "../../../lib/hooks.js";
import { Editor } from "./editor.js";
/** @import { Listeners } from "../field.js" */

/**
 * @param {object} props
 * @param {import("../formats.js").FieldRef} props.field
 * @param {string} props.value
 * @param {Listeners} props.listeners
 * @param {Record<string, any>} props.attributes
 */
export function RichField({ field, value, listeners, attributes: { readonly, placeholder, ...attributes } }) {
  const newest = useRef(listeners);
  newest.current = listeners;
  const editor = useRef(/** @type {Editor | null} */ (null));
  const update = () => void Object.assign(field.current ?? {}, { value, readOnly: Boolean(readonly) });
  // The effects of the components around it use the field, and come before its own effects.
  const ref = useCallback((/** @type {any} */ element) => {
    editor.current?.destroy();
    editor.current = element && new Editor(element, newest);
    field.current = element;
    update();
  }, []);
  useLayoutEffect(update);
  return h("div", {
    ...attributes,
    ref,
    role: "textbox",
    tabindex: 0,
    "aria-multiline": true,
    "aria-readonly": Boolean(readonly),
    "aria-placeholder": placeholder,
  });
}
