// The small screens: channels, search, stars, settings. Those about people are in `people.js`.

import { createPrivate, directForm } from "./details.js";
import { confirmed, h } from "./dom.js";
import { found } from "./found.js";
import { read, removeAll, write } from "./keep.js";
import { wordsOf } from "./mark.js";
import { noticesChoice } from "./notices.js";
import * as people from "./people.js";

function screen(app, name, title, ...children) {
  return h("main", { class: "screen", "data-testid": name }, h("header", { class: "title" }, app.backButton(), h("h1", null, title)), children);
}

export function missing(app) {
  return h(
    "main",
    { class: "screen", "data-testid": "missing" },
    h("header", { class: "title" }, app.backButton(), h("h1", null, "Nothing here")),
    h("p", null, "This conversation or message does not exist, or you cannot read it."),
    h("p", null, h("a", { href: "/channels" }, "See all channels")),
  );
}

function newChannel(app) {
  const input = h("input", { name: "name", required: true, placeholder: "release-2", autocomplete: "off", autocapitalize: "none" });
  const error = h("p", { class: "bad", role: "alert", hidden: true });
  const isPrivate = h("input", { type: "checkbox", name: "private" });
  const create = async (event) => {
    event.preventDefault();
    if (isPrivate.checked) {
      const answer = await createPrivate(app, input.value.trim()).catch(() => null);
      error.hidden = answer?.status < 300;
      error.textContent = answer?.body?.detail ?? people.SILENT;
      return;
    }
    const name = input.value.trim().replace(/^#/, "").toLowerCase().replace(/\s+/g, "-");
    const answer = await app.server.ask("PUT", `/v1/channels/${encodeURIComponent(name)}`).catch(() => null);
    if (answer?.status < 300) return app.go(`/c/${encodeURIComponent(answer.body.channel.name)}`);
    error.hidden = false;
    error.textContent = answer?.body?.detail ?? people.SILENT;
  };
  return h("form", { class: "new-channel", "data-testid": "new-channel", onsubmit: create }, [
    h("label", null, "New channel", input),
    app.channels.isShared && h("label", { class: "check" }, isPrivate, "Private"),
    h("button", { type: "submit", class: "primary" }, "Create"),
    error,
  ]);
}

const link = (app) => ({ name, topic }) => {
  const { name: title, address } = app.channels.title(name);
  const label = ["# ", h("bdi", null, title), address && h("small", { class: "muted" }, ` ${address}`), topic && h("span", { class: "topic" }, topic)];
  return h("li", null, h("a", { href: `/c/${encodeURIComponent(name)}`, "data-testid": "result" }, label));
};

export function channels(app) {
  const [list, archive] = [h("ul", { class: "places" }), h("ul", { class: "places", "data-testid": "archive" })];
  const archived = h("section", { hidden: true }, h("h2", null, "Archived"), archive);
  app.channels.load().then((all) => {
    // The list of all channels has no private ones.
    const own = [...app.channels.joined].map((name) => app.channels.get(name)).filter((one) => one.archived && !all.includes(one));
    const old = [...all.filter((one) => one.archived), ...own];
    list.replaceChildren(...all.filter((one) => !one.archived).map(link(app)));
    archive.replaceChildren(...old.map(link(app)));
    archived.hidden = !old.length;
    if (!all.length) list.replaceChildren(h("li", { class: "muted" }, "There is no channel yet. Create the first one."));
  });
  return screen(app, "channels", "Channels", newChannel(app), directForm(app), list, archived);
}

export function search(app, url) {
  const input = h("input", { type: "search", name: "q", value: url.searchParams.get("q") ?? "", "aria-label": "Search", placeholder: "deploy from:ada in:general" });
  const wanted = () => input.value.trim();
  const path = () => `/v1/search?limit=20&q=${encodeURIComponent(wanted())}`;
  const list = found(app, { path, words: () => wordsOf(wanted()), more: "Search further back", none: "No message has all of this." });
  const again = (event) => {
    event?.preventDefault();
    history.replaceState(null, "", `/search?q=${encodeURIComponent(wanted())}`);
    if (wanted()) list.refresh();
  };
  if (wanted()) list.refresh();
  app.view = { ...list.view, refresh: () => wanted() && list.refresh() };
  setTimeout(() => input.focus());
  const form = h("form", { class: "search", role: "search", onsubmit: again }, input, h("button", { type: "submit", class: "primary" }, "Search"));
  return screen(app, "search", "Search", form, list.parts);
}

export function stars(app) {
  const list = found(app, { path: () => "/v1/stars?limit=100", more: "Show older ones", none: "Star a message to find it here again." });
  app.view = list.view;
  list.refresh();
  return screen(app, "stars", "Stars", list.parts);
}

function choice(name, label, values, change) {
  const chosen = read(name, Object.keys(values)[0]);
  const option = ([value, text]) => {
    const choose = () => {
      write(name, value);
      change?.(value);
    };
    return h("label", null, h("input", { type: "radio", name, checked: value === chosen, onchange: choose }), text);
  };
  return h("fieldset", null, h("legend", null, label), Object.entries(values).map(option));
}

export function settings(app) {
  const leave = async () => {
    if (!(await confirmed("Sign out? The drafts in this browser are deleted.", "Sign out"))) return;
    removeAll("draft:");
    removeAll("edit:");
    app.signOut();
  };
  return screen(
    app,
    "settings",
    "Settings",
    choice("theme", "Colours", { auto: "As the system", light: "Light", dark: "Dark" }, app.setTheme),
    noticesChoice(),
    choice("enter", "Enter in the composer", { sends: "Sends the message", adds: "Adds a line; Ctrl+Enter sends" }),
    h("p", null, "You are ", h("strong", null, h("bdi", null, app.user)), ". ", h("button", { type: "button", onclick: leave }, "Sign out")),
    people.account(app),
  );
}

export const users = (app) => screen(app, "users", "Users", people.users(app));

export const invite = (app) => screen(app, "invite", "Invitation", h("p", null, "You are signed in. "), h("p", null, h("a", { href: "/" }, "Go in")));
