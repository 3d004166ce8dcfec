// For unit tests: a gateway in memory. The test decides when each request runs, and when responses and events arrive.

import "./storage.js";
import { link } from "../app/api/client.js";
import { loadSession } from "../app/store/session.js";

globalThis.fetch = (path) => {
  const session = { user: "ada", cluster: "open", account: false, admin: false, edits: true };
  return Promise.resolve(Response.json(path === "/v1/session" ? session : {}));
};
await loadSession();

/** Lets the store's chains of promises run to their end. */
export async function settle() {
  for (let turn = 0; turn < 40; turn += 1) await null;
}

let lastId = 0;

export class Gateway {
  messages = [];
  events = [];
  /** Each has `run()`, `answer(answer?)` and `lose()`. */
  requests = [];
  keys = new Map();
  /** A real gateway may also give fewer messages than were asked for. */
  pageSize = (limit) => limit;

  constructor(channel) {
    this.channel = channel;
    link.carrier = (method, path, options) =>
      new Promise((resolve, reject) => {
        const end = (how, value) => {
          this.requests.splice(this.requests.indexOf(request), 1);
          how(value);
          return settle();
        };
        const request = {
          method,
          ...options,
          run: () => request.result ??= structuredClone(this.serve(method, new URL(path, "http://gateway"), options)),
          answer: (answer = request.run()) => end(resolve, answer),
          lose: () => end(reject, new Error("lost")),
        };
        this.requests.push(request);
      });
  }

  post(user, fields) {
    const id = `1700000000.${String(++lastId).padStart(6, "0")}`;
    const message = { id, channel: this.channel, user, posted_at: new Date().toISOString(), starred_by: [], ...fields };
    this.messages.push(message);
    this.events.push({ type: "message_posted", message: { ...message } });
    return message;
  }

  edit(message, text) {
    message.text = text;
    this.events.push({ type: "message_edited", message: { ...message } });
  }

  serve(method, { pathname, searchParams }, { key, body }) {
    const id = pathname.split("/")[3];
    if (method === "POST") {
      if (!this.keys.has(key)) this.keys.set(key, this.post("ada", body));
      return { status: 201, copies: 3, body: { message: this.keys.get(key) } };
    }
    if (pathname.endsWith("/replies")) return this.page(({ thread }) => thread === id, searchParams);
    if (pathname.endsWith("/messages")) return this.page((one) => one.channel === id && !one.thread, searchParams);
    const message = this.messages.find((one) => one.id === id);
    return message ? { status: 200, body: { message } } : { status: 404, body: { code: "not_found" } };
  }

  page(isListed, query) {
    const { order, before = "9", after = "", cursor, limit } = Object.fromEntries(query);
    const isAsc = order === "asc";
    const isInRange = ({ id }) => id > after && id < before && (!cursor || (isAsc ? id > cursor : id < cursor));
    const all = this.messages.filter((one) => isListed(one) && isInRange(one));
    const messages = (isAsc ? all : all.reverse()).slice(0, this.pageSize(Number(limit)));
    const has_more = messages.length < all.length;
    return { status: 200, body: { messages, has_more, next: has_more ? messages.at(-1).id : null } };
  }
}
