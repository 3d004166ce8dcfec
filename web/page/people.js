// Screens about people: sign-in, invitation, users and the audit trail, and the user's own password and tokens.

import { confirmed, dialog, h, sentence, showDay, showWhole } from "./dom.js";
import { read, write } from "./keep.js";

export const SILENT = "The gateway does not answer. Try again.";

const alertLine = () => h("p", { class: "bad", role: "alert", hidden: true });

function complain(error, answer) {
  error.hidden = false;
  error.textContent = sentence(answer?.body?.detail ?? SILENT);
}

// Returns whether the request succeeded, and shows the error otherwise.
export function isDone(app, answer) {
  if (answer?.status < 300) return true;
  app.notice(sentence(answer?.body?.detail ?? SILENT));
  return false;
}

export const input = (label, name, attributes) => h("label", null, label, h("input", { name, required: true, autocapitalize: "none", ...attributes }));

const password = (label, name, autocomplete) => input(label, name, { type: "password", autocomplete, maxlength: "200" });

// A form that sends its fields, and says what was wrong.
export function form(testid, button, children, send) {
  const error = alertLine();
  const submit = async (event) => {
    event.preventDefault();
    const fields = Object.fromEntries(new FormData(event.target));
    const sender = event.target.querySelector("button[type=submit]");
    sender.disabled = true;
    const answer = await send(fields, event.target).catch(() => null);
    sender.disabled = false;
    error.hidden = true;
    if (!(answer?.status < 300)) complain(error, answer);
  };
  return h("form", { "data-testid": testid, onsubmit: submit }, children, error, h("button", { type: "submit", class: "primary" }, button));
}

/**
 * Sends a request that creates a token or a link. Asks for the password if the gateway wants it.
 * @param {{ user: string, server: { askOverHttp: Function } }} app
 * @param {string} method
 * @param {string} path
 * @param {object} [body]
 * @returns {Promise<{ status: number, body: any }>} the last answer
 */
async function askWithPassword(app, method, path, body) {
  let answer = await app.server.askOverHttp(method, path, { body });
  if (answer.body.code !== "password_needed") return answer;
  const cancelled = { status: answer.status, body: { detail: "Nothing was done, because this needs your password." } };
  return new Promise((done) => {
    /** @param {{ password: string }} typed */
    const send = async ({ password }) => {
      answer = await app.server.askOverHttp(method, path, { body: { ...body, password } });
      if (["wrong_password", "too_many_tries"].includes(answer.body.code)) return answer;
      done(answer);
      element.close();
      return answer;
    };
    const fields = [username(app.user), password("Your password", "password", "current-password")];
    const element = dialog("password-needed", "Confirm that it is you", h("h2", null, "Confirm that it is you"), form("own-password", "Confirm", fields, send));
    element.addEventListener("close", () => done(cancelled));
  });
}

/** @typedef {{ id: string, kind: string, name: string }} Token */

/** @returns {Promise<Token[]>} the user's tokens that outlive a change of the password */
async function lastingTokens() {
  const answer = await fetch("/v1/tokens");
  if (!answer.ok) throw new Error(SILENT);
  return (await answer.json()).tokens.filter((/** @type {Token} */ token) => ["program", "webhook"].includes(token.kind));
}

// A token can create further tokens while the page revokes it.
const REVOKE_ROUNDS_MAX = 5;

/** @returns {Promise<boolean>} whether no such token is left */
async function revokeLastingTokens() {
  for (let round = 0; round < REVOKE_ROUNDS_MAX; round += 1) {
    const tokens = await lastingTokens();
    if (!tokens.length) return true;
    await Promise.all(tokens.map(({ id }) => fetch(`/v1/tokens/${id}`, { method: "DELETE" })));
  }
  return false;
}

/**
 * After a new password: lists the tokens that still work, and offers to revoke them all.
 * @param {() => void} [onRevoked]
 * @returns {Promise<void>}
 */
async function offerToRevoke(onRevoked) {
  const tokens = await lastingTokens().catch(() => []);
  if (!tokens.length) return;
  const revoke = async () => {
    if (!(await revokeLastingTokens())) return { status: 500, body: { detail: "Some tokens are left. Try again." } };
    element.close();
    onRevoked?.();
    return { status: 200 };
  };
  const title = "These programs still act in your name";
  const keep = h("button", { type: "button", autofocus: true, onclick: () => element.close() }, "Keep them");
  const element = dialog("lasting-tokens", title, [
    h("h2", null, title),
    h("ul", null, tokens.map((token) => h("li", null, h("bdi", null, tokenName(token))))),
    h("p", null, "A new password does not end their tokens. If somebody else had your password or your browser, revoke them all."),
    form("revoke-all", "Revoke all", [], revoke),
    keep,
  ]);
}

/**
 * @param {Token} token
 * @returns {string}
 */
const tokenName = ({ kind, name }) => ({ program: name, webhook: `The webhook for ${name}`, browser: "A browser" })[kind] ?? "A link for a new password";

function alone(title, element, ...notes) {
  requestAnimationFrame(() => element.querySelector("input:not([hidden])")?.focus());
  element.prepend(h("h1", null, title));
  element.append(...notes.map((note) => h("p", { class: "muted" }, note)));
  return h("main", { class: "signin" }, element);
}

export function signIn(app, isClosed) {
  const handle = input("Your handle", "handle", { autocomplete: "username", maxlength: "80" });
  const fields = isClosed ? [handle, password("Your password", "password", "current-password")] : [handle];
  const note = isClosed
    ? "An admin can give you a link for a new password."
    : "Others see this name beside your messages. This cluster is open: nobody checks who you are.";
  return alone("Lockstep", form("signin", "Sign in", fields, (typed) => app.signIn("/v1/session", typed)), note);
}

// Password managers store the password under this name.
const username = (handle) => h("input", { name: "handle", value: handle, autocomplete: "username", readonly: true, hidden: true });

// The handle and the link's secret are behind `#`, where no server and no proxy sees them.
export function invitation(app) {
  const [handle, secret] = location.hash.slice(1).split("/");
  if (!secret) {
    return alone("Invitation", h("div", null), "This link is not complete. Copy all of it, or ask an admin for a new one.");
  }
  const send = async ({ password }) => {
    const answer = await app.signIn("/v1/password", { secret, password });
    if (answer.status === 200) offerToRevoke();
    return answer;
  };
  const name = decodeURIComponent(handle);
  const fields = [username(name), password("Choose a password", "password", "new-password")];
  return alone(`Welcome, ${name}`, form("signin", "Go in", fields, send), "It has at least 10 characters. Several words are easy to remember.");
}

const when = (text) => showWhole(new Date(text));

// The cluster notes the time of the last use to about an hour.
const lastUse = (what, at) => at && `${what}: ${showDay(at)}`;

export async function all(app, path, name) {
  const found = [];
  for (let cursor = ""; cursor !== null; ) {
    const { status, body } = await app.server.askOverHttp("GET", `${path}?limit=1000${cursor && `&cursor=${encodeURIComponent(cursor)}`}`);
    if (status !== 200) throw new Error(body?.detail ?? SILENT);
    found.push(...body[name]);
    cursor = body.next ?? null;
  }
  return found;
}

const failure = (error) => h("p", { class: "bad", role: "alert" }, sentence(error.message));

// A secret that is shown once.
function shown(place, label, secret) {
  const copy = () => navigator.clipboard?.writeText(secret);
  place.replaceChildren(
    h("p", null, label),
    h("div", { class: "secret" }, h("code", { "data-testid": "secret" }, secret), h("button", { type: "button", onclick: copy }, "Copy")),
  );
}

function userRow(app, user, { reload, place }) {
  const isInvited = !user.disabled && !user.has_password;
  const signs = [user.admin && "admin", user.disabled && "removed", isInvited && "invited", lastUse("last seen", user.seen_at)].filter(Boolean);
  const path = `/v1/users/${encodeURIComponent(user.handle)}`;
  const change = async (method, rest, body) => {
    const answer = await askWithPassword(app, method, path + rest, body).catch(() => null);
    if (!isDone(app, answer)) return;
    if (answer.body.link) shown(place, `${user.handle} sets a new password here, within a week:`, answer.body.link);
    reload();
  };
  const remove = async () => {
    const question = `Remove ${user.handle}? The user is signed out everywhere. Messages stay.`;
    if (await confirmed(question, "Remove")) change("DELETE", "");
  };
  const button = (label, onclick) => h("button", { type: "button", onclick }, label);
  const setAdmin = async () => {
    const isOwn = user.handle === app.user;
    if (isOwn && !(await confirmed("End your own admin role? Only another admin can give it back.", "End it"))) return;
    await change("PATCH", "", { admin: !user.admin });
    if (isOwn) location.reload();
  };
  return h("li", { "data-testid": "user", "data-handle": user.handle }, [
    h("span", { class: "name" }, app.people.show(user.handle)),
    h("span", { class: "muted" }, signs.join(", ")),
    h("span", { class: "row" }, [
      button("New link", () => change("POST", "/link")),
      !user.disabled && button(user.admin ? "End admin role" : "Make admin", setAdmin),
      !user.disabled && button("Remove", remove),
    ]),
  ]);
}

const ACTIONS = {
  cluster_closed: "closed the cluster",
  user_added: "added",
  link_created: "made a link for",
  user_disabled: "removed",
  password_set: "set the password of",
  signed_in: "signed in as",
  token_created: "created a token for",
  token_revoked: "revoked a token of",
  admin_made: "gave the admin role to",
  admin_ended: "ended the admin role of",
  message_deleted: "deleted a message of",
};

const OWN_ACTIONS = { password_set: "set a password", signed_in: "signed in", token_created: "created a token", token_revoked: "revoked a token" };

function auditRow({ at, by, type, user }) {
  const own = user === by && OWN_ACTIONS[type];
  const what = own ? [` ${own}`] : [` ${ACTIONS[type] ?? type} `, user && h("bdi", null, user)];
  return h("li", null, h("span", { class: "muted" }, when(at)), " ", h("bdi", null, by), what);
}

export function users(app) {
  const [list, trail, place] = [h("ul", { class: "people" }), h("ul", { class: "trail" }), h("div", { role: "status" })];
  const reload = async () => {
    try {
      const found = await all(app, "/v1/users", "users");
      list.replaceChildren(...found.map((user) => userRow(app, user, { reload, place })));
      const { body } = await app.server.askOverHttp("GET", "/v1/audit?limit=50");
      trail.replaceChildren(...(body.entries ?? []).map(auditRow));
    } catch (error) {
      list.replaceChildren(failure(error));
    }
  };
  const add = async ({ handle, admin }, element) => {
    const body = { handle, admin: admin === "on" };
    const answer = await askWithPassword(app, "POST", "/v1/users", body);
    if (answer.status === 201) {
      shown(place, `Send this link to ${answer.body.handle}. It works once, within a week:`, answer.body.link);
      element.reset();
      reload();
    }
    return answer;
  };
  if (!app.isAdmin) {
    const why = app.isClosed ? "Only admins manage users." : "This cluster is open: anybody can take any handle, so there are no accounts to manage.";
    return [h("p", null, why)];
  }
  reload();
  const fields = [
    input("Invite somebody", "handle", { placeholder: "ada", autocomplete: "off", maxlength: "40" }),
    h("label", { class: "check" }, h("input", { type: "checkbox", name: "admin" }), "Admin"),
  ];
  return [form("invite", "Invite", fields, add), place, list, h("h2", null, "What happened"), trail];
}

function tokenRow(app, token, reload) {
  const revoke = async () => {
    const question = token.kind === "browser" ? "Sign this browser out?" : `Revoke the token of ${token.name}? The program stops working at once.`;
    if (!(await confirmed(question, "Revoke"))) return;
    const answer = await app.server.askOverHttp("DELETE", `/v1/tokens/${token.id}`).catch(() => null);
    isDone(app, answer);
    reload();
  };
  const name = tokenName(token);
  const scope = { read: "only reads", post: "only posts" }[token.scope];
  return h("li", null, [
    h("span", { class: "name" }, h("bdi", null, name)),
    h("span", { class: "muted" }, [scope, `since ${when(token.created_at)}`, lastUse("last used", token.used_at)].filter(Boolean).join(", ")),
    h("button", { type: "button", onclick: revoke }, "Revoke"),
  ]);
}

// Tells the reloaded page that it follows a change of the password.
const PASSWORD_CHANGED = "password-changed";

/**
 * A new password also ends the session of this page's socket. The page must not reload before it has the new cookie.
 * @param {{ server: { askOverHttp: Function, on: { signedOut: () => void } } }} app
 * @param {{ old: string, password: string }} body
 * @returns {Promise<{ status: number, body: any } | null>} null if the gateway did not answer
 */
async function changePassword({ server }, body) {
  const { signedOut } = server.on;
  server.on.signedOut = () => {};
  const answer = await server.askOverHttp("POST", "/v1/password", { body }).catch(() => null);
  if (answer?.status === 200) {
    write(PASSWORD_CHANGED, true);
    location.reload();
  } else {
    server.on.signedOut = signedOut;
  }
  return answer;
}

// For the settings: the user's own password and tokens.
export function account(app) {
  if (!app.hasAccount) return [];
  const [list, place] = [h("ul", { class: "people" }), h("div", { role: "status" })];
  const reload = async () => {
    const answer = await app.server.askOverHttp("GET", "/v1/tokens").catch(() => null);
    const rows = answer?.status === 200 ? answer.body.tokens.map((token) => tokenRow(app, token, reload)) : [failure(new Error(SILENT))];
    list.replaceChildren(...rows);
  };
  const create = async (body, element) => {
    const answer = await askWithPassword(app, "POST", "/v1/tokens", body);
    if (answer.status === 201) {
      shown(place, "This token is shown once. Try it:", `curl ${location.origin}/v1/channels -H 'Authorization: Bearer ${answer.body.token}'`);
      element.reset();
      reload();
    }
    return answer;
  };
  const change = (body) => changePassword(app, body);
  if (read(PASSWORD_CHANGED, false)) {
    write(PASSWORD_CHANGED, undefined);
    app.notice("The password is changed. Your other browsers are signed out.");
    offerToRevoke(reload);
  }
  const rename = async ({ display_name }) => {
    const answer = await app.server.askOverHttp("PATCH", "/v1/me", { body: { display_name: display_name.trim() || null } });
    if (answer.status < 300) {
      app.people.hear({ handle: app.user, display_name: display_name.trim() || null });
      app.notice("The name is changed.");
    }
    return answer;
  };
  const name = input("Name that others see", "display_name", { value: app.people.chosen ?? "", required: false, autocapitalize: "words", autocomplete: "name", maxlength: "80" });
  reload();
  const passwords = [username(app.user), password("Password so far", "old", "current-password"), password("New password", "password", "new-password")];
  return [
    app.hasNames && [h("h2", null, "Name"), form("display-name", "Change", name, rename)],
    h("h2", null, "Password"),
    form("password", "Change", passwords, change),
    h("h2", null, "Programs and browsers"),
    h("p", { class: "muted" }, "Each of them has a token, and acts in your name."),
    list,
    form("token", "Create a token", input("Name of a program", "name", { placeholder: "backup", autocomplete: "off", maxlength: "80" }), create),
    place,
  ];
}
