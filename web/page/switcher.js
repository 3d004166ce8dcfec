// Ctrl+K: the quickest way to a conversation or a screen.

import { openDirect } from "./details.js";
import { dialog, h } from "./dom.js";
import { isDone } from "./people.js";

const SCREENS = { Channels: "/channels", Search: "/search", Stars: "/stars", Cluster: "/cluster", Settings: "/settings" };
const OPTIONS_MAX = 12;

// People to whom the user has not written yet.
function people(app, typed) {
  const { channels } = app;
  const known = new Set(channels.shown.map((name) => channels.get(name).members ?? []).filter(({ length }) => length === 2).flat());
  const wanted = channels.isShared ? app.people.others.filter((handle) => !known.has(handle) && app.people.matches(handle, typed)) : [];
  const write = (handle) => async () => isDone(app, await openDirect(app, [handle]).catch(() => null));
  return wanted.map((handle) => ({ label: `@ ${app.people.name(handle)}`, note: handle, go: write(handle) }));
}

function places(app, typed) {
  const { channels } = app;
  const to = (path) => () => app.go(path);
  const channel = (name) => {
    const { sign, name: label, address } = channels.title(name);
    return { label: sign + label, note: address, go: to(`/c/${encodeURIComponent(name)}`) };
  };
  const find = (names) => {
    const found = names.filter((name) => channels.matches(name, typed)).map(channel);
    const isFirst = ({ label }) => label.toLowerCase().startsWith(typed, 2);
    return found.sort((a, b) => isFirst(b) - isFirst(a));
  };
  const others = channels.open.filter((name) => !channels.joined.has(name));
  const screens = Object.entries(SCREENS).filter(([label]) => label.toLowerCase().includes(typed));
  return [...find(channels.shown), ...find(others), ...screens.map(([label, path]) => ({ label, go: to(path) })), ...people(app, typed)];
}

export function openSwitcher(app) {
  const input = h("input", { type: "text", "aria-label": "Go to", placeholder: "Go to a channel, a person or a screen", autocomplete: "off" });
  const list = h("ul", { role: "listbox", "aria-label": "Places" });
  const element = dialog("switcher", "Go to", input, list);
  const show = (chosen = 0) => {
    const typed = input.value.trim();
    const shown = places(app, typed.replace(/^[#@]\s*/, "").toLowerCase()).slice(0, OPTIONS_MAX);
    if (typed) shown.push({ label: `Search for “${typed}”`, go: () => app.go(`/search?q=${encodeURIComponent(typed)}`) });
    const option = ({ label, note, go }, i) => {
      const choose = () => {
        element.close();
        go();
      };
      const notes = note && !label.endsWith(` ${note}`) ? [" ", h("small", null, note)] : [];
      return h("li", { role: "option", "aria-selected": String(i === chosen), onclick: choose }, label, notes);
    };
    list.replaceChildren(...shown.map(option));
  };
  const selected = () => [...list.children].findIndex((option) => option.ariaSelected === "true");
  input.addEventListener("input", () => show());
  input.addEventListener("keydown", (event) => {
    const options = [...list.children];
    const place = selected();
    const step = { ArrowUp: -1, ArrowDown: 1 }[event.key];
    if (step && options.length) {
      event.preventDefault();
      options.forEach((option, i) => (option.ariaSelected = String(i === (place + step + options.length) % options.length)));
    } else if (event.key === "Enter" && !event.isComposing && options[place]) {
      event.preventDefault();
      options[place].click();
    }
  });
  show();
  app.people.load().then(() => show(selected()));
  input.focus();
}

const KEYS = [
  ["Ctrl+K", "go to a conversation or a screen"],
  ["Alt+Up, Alt+Down", "previous or next conversation; with Shift, only those with unread messages"],
  ["Shift+Tab in the composer", "to the messages; Up, Down, Home and End move there"],
  ["Up in an empty composer", "edit your last message"],
  ["t, r, s, c, u on a message", "reply in thread, react, star, copy link, mark as unread"],
  ["e, Delete on a message", "edit, delete"],
  ["Shift+Esc", "mark the conversation as read"],
  ["Esc", "close, or back to the composer"],
  ["Ctrl+Enter", "send"],
  ["Ctrl+/", "this table"],
];

export function openKeys() {
  const row = ([key, action]) => h("tr", null, h("th", { scope: "row" }, key), h("td", null, action));
  const element = dialog("keys", "Keys", h("h2", null, "Keys"), h("table", null, KEYS.map(row)));
  element.append(h("button", { type: "button", onclick: () => element.close() }, "Close"));
}
