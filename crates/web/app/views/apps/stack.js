// The rules for the stack of an app's modal views. A signal and the answer to a submission can overtake each other.

/** @typedef {{ action: string, app: string, seal: string, version: number, view: any }} ViewNews */

/** @param {ViewNews[]} stack @param {ViewNews} news */
export function withView(stack, news) {
  const { id, root_view_id: root } = news.view;
  if (news.action === "open") return [news];
  if (news.action === "push") return stack[0]?.view.id === root ? [...stack, news] : stack;
  return stack.map((old) => old.view.id === id && old.version < news.version ? news : old);
}

/** @param {ViewNews[]} stack @param {string} id the submitted view @param {{ view_action?: string, view?: ViewNews }} answer */
export function afterSubmission(stack, id, { view_action: action, view }) {
  // An answer has no action if a newer update has replaced its view.
  if (!action || !stack.some((one) => one.view.id === id)) return stack;
  if (view) return withView(stack, view);
  return action === "clear" ? [] : stack.filter((one) => one.view.id !== id);
}
