// The dialog for the short text beside the user's name.

import { call } from "../../api/client.js";
import { emojiOf, loadEmoji } from "../../emoji/emoji.js";
import { h } from "../../lib/dom.js";
import { learnPerson, person } from "../../store/people.js";
import { me } from "../../store/session.js";
import { openDialog } from "../ui/dialog.js";
import { Field, Form } from "../ui/form.js";
import { attempt } from "../ui/toast.js";

const USUAL = ["📅 In a meeting", "🏠 Working remotely", "🤒 Out sick", "🌴 On holiday"];

export function openStatus() {
  const value = person(me()).status ?? "";
  openDialog({ title: "Set a status", testid: "status", class: "narrow" }, (close) => {
    const send = async (/** @type {Record<string, string>} */ { status: typed }) => {
      if (typed.includes(":")) await loadEmoji();
      const status = typed.replace(/:([\w+-]+):/g, (whole, name) => emojiOf(name) ?? whole);
      await call("PATCH", "/v1/me", { status });
      learnPerson({ handle: me(), status: status.trim() || undefined });
      close();
    };
    const chip = (/** @type {string} */ status, label = status) =>
      h("button", { type: "button", class: "chip", onClick: () => attempt(send({ status })) }, label);
    return h(
      Form,
      { action: "Save", cancel: close, send },
      h(Field, { label: "Status", name: "status", value, maxlength: 80, hint: "It stays until you clear it." }),
      h("div", { class: "chips" }, USUAL.map((status) => chip(status)), value && chip("", "Clear status")),
    );
  });
}
