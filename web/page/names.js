// The names that people choose. Two of them may choose the same name, so the handle always stands beside it.

import { h } from "./dom.js";
import { all } from "./people.js";

const STALE_MS = 60_000;

export class People {
  constructor(app, displayName) {
    Object.assign(this, { app, known: new Map(), loadedAt: 0 });
    this.known.set(app.user, { handle: app.user, display_name: displayName });
  }

  add(handle) {
    if (!this.known.has(handle)) this.known.set(handle, { handle });
  }

  // The display name that the user chose.
  get chosen() {
    return this.known.get(this.app.user).display_name;
  }

  name(handle) {
    return this.known.get(handle)?.display_name || handle;
  }

  // The name, and the handle behind it if that is something else.
  show(handle, attributes) {
    const name = this.name(handle);
    return [h("bdi", attributes, name), name !== handle && [" ", h("bdi", { class: "handle" }, handle)]];
  }

  // The name and the handle as plain text.
  text(handle) {
    const name = this.name(handle);
    return name === handle ? name : `${name} (${handle})`;
  }

  matches(handle, typed) {
    return `${handle}\n${this.name(handle)}`.toLowerCase().includes(typed.toLowerCase());
  }

  // Whether the handle or a word of the name begins like this.
  begins(handle, typed) {
    return [handle, ...this.name(handle).split(/\s+/)].some((word) => word.toLowerCase().startsWith(typed.toLowerCase()));
  }

  // Other people with an account.
  get others() {
    return [...this.known.values()].filter((one) => one.added_at && !one.disabled && one.handle !== this.app.user).map(({ handle }) => handle);
  }

  // Handles a change of a display name.
  hear(account) {
    this.known.set(account.handle, { ...this.known.get(account.handle), ...account });
    this.app.namesChanged();
  }

  // Events tell of new names, but not of new accounts. So the page asks again from time to time.
  async load() {
    if (!this.app.hasAccount || Date.now() - this.loadedAt < STALE_MS) return;
    this.loadedAt = Date.now();
    const found = await all(this.app, "/v1/users", "users").catch(() => []);
    if (!found.length) this.loadedAt = 0;
    for (const user of found) this.known.set(user.handle, user);
    if (found.length) this.app.namesChanged();
  }
}
