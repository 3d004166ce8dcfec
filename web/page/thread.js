// A thread beside its conversation: the first message, its replies, and a composer.

import { Conversation, PAGE } from "./conversation.js";
import { h } from "./dom.js";

export class Thread extends Conversation {
  header() {
    const close = () => this.app.openThread(null);
    return h("header", { class: "title" }, [
      h("h2", null, "Thread"),
      h("button", { type: "button", class: "quiet", onclick: close, title: "Close (Esc)", "aria-label": "Close the thread" }, "✕"),
    ]);
  }

  describe() {
    const { archived } = this.app.channels.get(this.channel);
    this.archived.hidden = !archived;
    this.composer.describe({ name: "Reply in thread", prompt: "Reply", isArchived: archived });
  }

  shows({ id, thread }) {
    return id === this.thread || thread === this.thread;
  }

  // The first message stands before its replies.
  async read(query, limit = PAGE) {
    const page = await this.bodyOf(await this.app.server.read(`/v1/messages/${this.thread}/replies?limit=${limit}&${query}`));
    if (!page || page.has_more || query.startsWith("order=asc")) return page;
    const first = await this.bodyOf(await this.app.server.read(`/v1/messages/${this.thread}`));
    return first && { ...page, messages: [...page.messages, first.message] };
  }

  // Only the conversation has a read position.
  seen() {}
}
