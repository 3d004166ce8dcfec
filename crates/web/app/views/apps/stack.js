// The rules for the stack of an app's modal views. A signal and the response to a submission can overtake each other.

/** @typedef {{ action: string, app: string, seal: string, version: number, view: any }} ViewUpdate */

/** @param {ViewUpdate[]} stack @param {ViewUpdate} update */
export function withView(stack, update) {
  const { id, root_view_id: root } = update.view;
  if (update.action === "open") return [update];
  if (update.action === "push") return stack[0]?.view.id === root ? [...stack, update] : stack;
  return stack.map((old) => old.view.id === id && old.version < update.version ? update : old);
}

/** @param {ViewUpdate[]} stack @param {string} id the submitted view @param {{ view_action?: string, view?: ViewUpdate }} answer */
export function afterSubmission(stack, id, { view_action: action, view }) {
  // A response has no action if a newer update has replaced its view.
  if (!action || !stack.some((one) => one.view.id === id)) return stack;
  if (view) return withView(stack, view);
  return action === "clear" ? [] : stack.filter((one) => one.view.id !== id);
}
