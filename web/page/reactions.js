// Reactions below a message, and the dialog that adds one.

import { dialog, h, sentence } from "./dom.js";
import { EMOJI } from "./emoji.js";
import { newKey, read, write } from "./keep.js";

const SHOWN_MAX = 40;
const LATEST_MAX = 8;
const FIRST = ["+1", "tada", "heart", "joy", "eyes", "white_check_mark", "clap", "thinking_face"];

const name = /^[a-z0-9_+'-]+(::[a-z0-9_+'-]+)?$/;

// `clap::skin-tone-3` is shown without its tone, and an unknown name as it is.
const picture = (reaction) => EMOJI[reaction] ?? EMOJI[reaction.split("::")[0]] ?? `:${reaction}:`;

const countOf = (message, reaction) => (message.reactions ?? []).find((one) => one.name === reaction)?.count ?? 0;

// The reactions of a message after the user's change.
function expected({ reactions = [] }, reaction, user, isOn) {
  const old = reactions.find((one) => one.name === reaction) ?? { name: reaction, count: 0, users: [] };
  if (old.users.includes(user) === isOn) return reactions;
  const next = { ...old, count: old.count + (isOn ? 1 : -1), users: isOn ? [...old.users, user] : old.users.filter((one) => one !== user) };
  return (old.count ? reactions.map((one) => (one === old ? next : one)) : [...reactions, next]).filter((one) => one.count);
}

// `toggles`: a reaction that the user had given already is taken back. Of many users, the page does not know all.
export async function react(app, message, reaction, isOn, toggles = false) {
  const before = countOf(message, reaction);
  const path = `/v1/messages/${message.id}/reactions?name=${encodeURIComponent(reaction)}`;
  const key = newKey();
  const show = (is) => app.changed({ id: message.id, reactions: expected(message, reaction, app.user, is) }, ["reactions"]);
  const wasOn = message.reactions?.some((one) => one.name === reaction && one.users.includes(app.user)) ?? false;
  show(isOn);
  const answer = await app.insist(() => app.server.ask(isOn ? "PUT" : "DELETE", path, { key }));
  if (answer?.status < 300) {
    const given = answer.body.message.reactions?.find((one) => one.name === reaction);
    const isUnknown = given && !given.users.includes(app.user) && given.count === before;
    if (isOn && toggles && isUnknown) return react(app, message, reaction, false);
    app.changed({ reactions: [], ...answer.body.message }, ["reactions"]);
  } else {
    show(wasOn);
    app.notice(sentence(answer?.body?.detail ?? "The reaction was not stored: the gateway does not answer."));
  }
}

export function reactions(app, message) {
  return (message.reactions ?? []).map((one) => {
    const isOwn = one.users.includes(app.user);
    const names = one.users.slice(0, 20).map((user) => app.people.text(user)).join(", ");
    const more = one.count > 20 ? ` and ${one.count - 20} more` : "";
    return h(
      "button",
      {
        type: "button",
        class: "reaction",
        "data-testid": "reaction",
        "data-name": one.name,
        "data-count": one.count,
        "aria-pressed": String(isOwn),
        title: `:${one.name}: ${names}${more}`,
        onclick: () => react(app, message, one.name, !isOwn, true),
      },
      `${picture(one.name)} ${one.count}`,
    );
  });
}

// Enter takes the first hit. A name that no emoji has will do, too.
export function pick(app, message) {
  const latest = read("reactions", FIRST);
  const input = h("input", { type: "search", "aria-label": "Reaction", placeholder: "tada", autocapitalize: "none", autocomplete: "off" });
  const list = h("div", { class: "picks" });
  const choose = (reaction) => {
    element.close();
    write("reactions", [reaction, ...latest.filter((one) => one !== reaction)].slice(0, LATEST_MAX));
    react(app, message, reaction, true);
  };
  const show = () => {
    const typed = input.value.trim().toLowerCase().replace(/^:|:$/g, "").replace(/\s+/g, "_");
    const known = Object.keys(EMOJI).filter((one) => one.includes(typed));
    const begins = (one) => Number(!one.startsWith(typed));
    const found = typed ? known.sort((one, other) => begins(one) - begins(other)) : [...new Set([...latest, ...known])];
    const all = typed && !found.includes(typed) && name.test(typed) ? [...found.slice(0, SHOWN_MAX - 1), typed] : found.slice(0, SHOWN_MAX);
    list.replaceChildren(
      ...all.map((one) => h("button", { type: "button", title: `:${one}:`, "aria-label": one, "data-name": one, onclick: () => choose(one) }, picture(one))),
    );
    if (!all.length) list.replaceChildren(h("p", { class: "muted" }, "A reaction is a name such as tada or +1."));
  };
  input.addEventListener("input", show);
  input.addEventListener("keydown", (event) => {
    if (event.key !== "Enter" || event.isComposing) return;
    event.preventDefault();
    list.querySelector("button")?.click();
  });
  const element = dialog("picker", "React", h("h2", null, "React"), input, list);
  show();
  input.focus();
}
