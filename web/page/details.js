// The dialog that changes the title, the topic and the members of a conversation, and archives it. And the forms that begin a private one.

import { isDirect, isPrivate, path } from "./channels.js";
import { confirmed, dialog, h } from "./dom.js";
import { form, input, isDone } from "./people.js";

async function open(app, body) {
  const answer = await app.server.askOverHttp("POST", "/v1/conversations", { body });
  if (answer.status < 300) {
    await app.channels.loadJoined();
    app.go(`/c/${answer.body.channel.name}`);
  }
  return answer;
}

export const createPrivate = (app, name) => open(app, { title: name, members: [] });

export const openDirect = (app, handles) => open(app, { members: handles });

export function directForm(app) {
  if (!app.channels.isShared) return [];
  const handle = input("Write to somebody", "handle", { placeholder: "ada", autocomplete: "off", maxlength: "80" });
  const send = ({ handle }) => openDirect(app, handle.split(/[\s,]+/).filter(Boolean));
  return [form("direct", "Write", handle, send)];
}

// In a closed cluster, only admins change a channel.
const mayChange = (app) => app.isAdmin || !app.isClosed;

async function change(app, channel, body) {
  const answer = await app.server.askOverHttp("PATCH", path(channel), { body });
  if (answer.status < 300) await app.channels.reload(channel);
  return answer;
}

const archive = async (app, channel, archived) => isDone(app, await change(app, channel, { archived }).catch(() => null));

// Stands above the messages of an archived channel.
export function archivedNote(app, channel) {
  const restore = () => archive(app, channel, false);
  return h("div", { class: "bar", "data-testid": "archived", role: "status" }, [
    "This channel is archived. Nobody can write here.",
    mayChange(app) && h("button", { type: "button", onclick: restore }, "Bring it back"),
  ]);
}

function names(app, channel, close) {
  const { title, topic } = app.channels.get(channel);
  if (!mayChange(app)) return topic && h("p", null, topic);
  const send = async (typed) => {
    let answer = { status: 200 };
    for (const [name, before] of Object.entries({ title, topic })) {
      const text = typed[name].trim() || null;
      if (text !== before && answer.status < 300) answer = await change(app, channel, { [name]: text });
    }
    if (answer.status < 300) close();
    return answer;
  };
  // Without its title, a private channel would be called by its key.
  const field = (label, name, value, maxlength) =>
    input(label, name, { value: value ?? "", required: name === "title" && isPrivate(channel), autocapitalize: null, autocomplete: "off", maxlength });
  return form("describe", "Save", [field("Title", "title", title, "80"), field("Topic", "topic", topic, "250")], send);
}

function members(app, channel) {
  const list = h("ul", { class: "people" });
  const ask = async (method, rest, body) => {
    const answer = await app.server.askOverHttp(method, `${path(channel)}/members${rest}`, { body });
    if (answer.status < 300) show();
    return answer;
  };
  const remove = async (handle) => {
    if (!(await confirmed(`Remove ${app.people.text(handle)}? This user can read nothing here any more.`, "Remove"))) return;
    isDone(app, await ask("DELETE", `?user=${encodeURIComponent(handle)}`).catch(() => null));
  };
  const mayRemove = app.isAdmin || app.channels.get(channel).created_by === app.user;
  const row = (handle) =>
    h("li", { "data-testid": "member", "data-handle": handle }, [
      h("span", { class: "name" }, app.people.show(handle)),
      mayRemove && handle !== app.user && h("button", { type: "button", onclick: () => remove(handle) }, "Remove"),
    ]);
  const show = async () => {
    const { body } = await app.server.askOverHttp("GET", `${path(channel)}/members?limit=1000`);
    list.replaceChildren(...(body.members ?? []).map(row));
  };
  const add = async ({ handle }, element) => {
    const answer = await ask("POST", "", { handle });
    if (answer.status < 300) element.reset();
    return answer;
  };
  show();
  return [
    h("h3", null, "Members"),
    list,
    form("add-member", "Add", input("Add somebody", "handle", { autocomplete: "off", maxlength: "80" }), add),
    h("p", { class: "muted" }, "New members see all earlier messages."),
  ];
}

export function openDetails(app, channel) {
  const { name, address } = app.channels.title(channel);
  const { archived } = app.channels.get(channel);
  const element = dialog("details", "Details", h("h2", null, "# ", h("bdi", null, name), address && h("small", { class: "muted" }, ` ${address}`)));
  const close = () => element.close();
  const setArchived = async () => {
    if (!archived && !(await confirmed("Archive this channel? Nobody can write here until it is brought back. Its messages stay.", "Archive"))) return;
    if (await archive(app, channel, !archived)) close();
  };
  const leave = async () => {
    if (isPrivate(channel) && !(await confirmed("Leave this private channel? Only a member can add you again.", "Leave"))) return;
    if (!isDone(app, await app.channels.leave(channel))) return;
    close();
    app.goOn();
  };
  const button = (label, onclick, title) => h("button", { type: "button", onclick, title }, label);
  const parts = [
    names(app, channel, close),
    isPrivate(channel) && members(app, channel),
    h("div", { class: "row actions" }, [
      mayChange(app) && button(archived ? "Bring it back" : "Archive", setArchived),
      button("Leave", leave, "Take it out of the sidebar"),
      button("Close", close),
    ]),
  ];
  element.append(...parts.flat().filter(Boolean));
}

// The button beside the name of a conversation. Nothing of a direct one can change.
export const menu = (app, channel) =>
  !isDirect(channel) && h("button", { type: "button", class: "quiet", onclick: () => openDetails(app, channel) }, "Details");
