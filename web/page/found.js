// Lists of messages from all conversations: the starred ones, and those that a search finds.

import { h, showWhole } from "./dom.js";
import { mark } from "./mark.js";
import { show } from "./text.js";

// The gateway may return a short page after a long scan. More pages are fetched up to this number of hits.
const ENOUGH = 20;

function line(app, message, words) {
  const { sign, name } = app.channels.title(message.channel);
  const about = [h("bdi", null, app.people.text(message.user)), ` in ${sign.trim()}${name}, ${showWhole(new Date(message.posted_at))}`];
  const link = { href: `/c/${encodeURIComponent(message.channel)}/${message.id}`, "data-testid": "result", "data-id": message.id };
  const text = message.deleted_at ? h("p", { class: "muted" }, "This message was deleted") : mark(show(message.text), words);
  return h("li", null, h("a", link, h("span", { class: "muted" }, about)), text);
}

// `path()` gives the URL, `words()` the words to highlight, and `none` the text for an empty list.
export function found(app, { path, words = () => [], more: label, none }) {
  const list = h("ul", { class: "found" });
  const more = h("button", { type: "button", hidden: true }, label);
  const state = h("p", { class: "muted", role: "status" });
  let reading = 0;
  const load = async (next) => {
    const own = ++reading;
    let count = 0;
    more.hidden = true;
    state.textContent = "Looking …";
    do {
      const { status, body } = await app.server.read(path() + next);
      if (own !== reading) return;
      if (status !== 200) return (state.textContent = body?.detail ?? "The gateway does not answer.");
      list.append(...body.messages.map((message) => line(app, message, words())));
      count += body.messages.length;
      next = body.has_more ? `&cursor=${body.next}` : null;
    } while (next && count < ENOUGH);
    state.textContent = list.children.length ? "" : none;
    more.hidden = !next;
    more.onclick = () => load(next);
  };
  const refresh = () => {
    list.replaceChildren();
    load("");
  };
  // A text that is edited or deleted meanwhile must not stay.
  const update = (message) => list.querySelector(`[data-id="${message.id}"]`)?.closest("li").replaceWith(line(app, message, words()));
  const close = () => (reading += 1);
  return { parts: [list, state, more], view: { isOfAll: true, update, refresh, close }, refresh };
}
