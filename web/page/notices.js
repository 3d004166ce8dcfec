// Notifications of the browser, while the page is open: direct messages, mentions, and replies in the user's threads.

import { isDirect } from "./channels.js";
import { h } from "./dom.js";
import { read, write } from "./keep.js";
import { typed } from "./text.js";
import { mentions } from "./unread.js";

const OLD_MS = 60_000;
const TEXT_MAX = 200;

// Browsers offer them to pages with https:// and on this machine.
const isPossible = () => "Notification" in window && isSecureContext;
// The permission comes last, because reading it takes about half a millisecond.
const isOn = () => read("notices", false) && isPossible() && Notification.permission === "granted";

export class Notices {
  constructor(app) {
    this.app = app;
    this.threads = new Map();
  }

  async hear(message) {
    const { channel, thread, user, text, posted_at: at } = message;
    if (user === this.app.user) return thread && this.threads.set(thread, true);
    if (!isOn() || Date.now() - Date.parse(at) > OLD_MS) return;
    const isForUser = isDirect(channel) || mentions(text, this.app.user) || (thread && (await this.takesPart(thread)));
    if (isForUser && !this.isSeen(message)) this.show(message);
  }

  isSeen({ channel, id, thread, broadcast }) {
    const { unread, view } = this.app;
    const isShown = view?.channel === channel && (((!thread || broadcast) && view.isEnd) || (thread && view.side?.thread === thread));
    return unread.upTo(channel) >= id || (isShown && document.hasFocus());
  }

  // Whether the user wrote in a thread.
  async takesPart(thread) {
    if (!this.threads.has(thread)) {
      const { server, user } = this.app;
      const [first, replies] = await Promise.all([server.read(`/v1/messages/${thread}`), server.read(`/v1/messages/${thread}/replies`)]);
      const all = [first.body.message, ...(replies.body.messages ?? [])];
      this.threads.set(thread, all.some((message) => message?.user === user));
    }
    return this.threads.get(thread);
  }

  show({ channel, id, user, text }) {
    const { people, channels } = this.app;
    const { sign, name } = channels.title(channel);
    const title = isDirect(channel) ? people.text(user) : `${people.text(user)} in ${sign.trim()}${name}`;
    try {
      // One for each conversation, also if several tabs are open.
      const notice = new Notification(title, { body: typed(text).slice(0, TEXT_MAX), tag: channel });
      notice.onclick = () => {
        window.focus();
        this.app.go(`/c/${encodeURIComponent(channel)}/${id}`);
        notice.close();
      };
    } catch {
      // Chrome on Android shows none for a page that is open.
    }
  }
}

// The choice in the settings. Only there does the page ask for the browser's permission.
export function noticesChoice() {
  const note = h("p", { class: "muted", role: "status" }, isPossible() ? null : "Your browser allows this only for addresses with https://.");
  const change = async () => {
    if (box.checked && (await Notification.requestPermission()) !== "granted") {
      box.checked = false;
      note.textContent = "Your browser does not allow it. The settings of the browser can change that.";
    }
    write("notices", box.checked);
  };
  const box = h("input", { type: "checkbox", name: "notices", checked: isOn(), disabled: !isPossible(), onchange: change });
  return h("fieldset", null, h("legend", null, "Notifications"), h("label", null, box, "Direct messages, mentions, and replies in your threads, while this page is open"), note);
}
