// The dialog that forwards a message to a channel or a person.
//
// A forward is not in the outbox, so it holds the page until its response.

import { reasonOf } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useMemo, useRef, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { plural, t } from "../../lib/language.js";
import { holdPage } from "../../lib/reload.js";
import { isDirect, isPrivate, labelOf, partnersOf, searchChannels, titleOf } from "../../store/channels.js";
import { joined } from "../../store/joined.js";
import { absenceOf, isGuestAccount, nameOf, person, searchPeople } from "../../store/people.js";
import { isShared, me } from "../../store/session.js";
import { unread } from "../../store/unread.js";
import { copyCard } from "../cards/embeds.js";
import { whyClosed } from "../channels/rights.js";
import { signOf } from "../channels/sign.js";
import { NO_COMMENT } from "../text/stock.js";
import { Avatar } from "../ui/avatar.js";
import { confirmed, openDialog } from "../ui/dialog.js";
import { Check, Filter, Form } from "../ui/form.js";
import { usePages } from "../ui/pages.js";
import { NO_MATCH, rank } from "../ui/rank.js";
import { toast } from "../ui/toast.js";
import { useTyped } from "../ui/typed.js";
import { postForward } from "./forwarding.js";
import { GuestLine } from "./guests.js";
import { isReceiver, OWN_BOT } from "./receivers.js";
/** @import { Message } from "../../store/messages.js" */
/** @import { Target } from "./forwarding.js" */

const TARGETS_MAX = 20;

/** @param {string} key @returns {Target} */
function conversation(key) {
  const partners = isDirect(key) ? partnersOf(key) : [];
  const handle = partners.length === 1 ? partners[0] : undefined;
  return { id: handle ? `@${handle}` : key, title: titleOf(key), key, handle };
}

/** @param {string} q @param {AbortSignal} signal @returns {Promise<Target[]>} */
async function search(q, signal) {
  if (!q) return [];
  const query = { q, limit: TARGETS_MAX };
  const [channels, people] = await Promise.all([
    searchChannels(query, signal).then((page) => page.channels, () => []),
    isShared() ? searchPeople(query, signal).then((page) => page.users, () => []) : [],
  ]);
  return [
    ...channels.map(({ name }) => conversation(name)),
    ...people.map(({ handle }) => ({ id: `@${handle}`, title: nameOf(handle), handle })),
  ];
}

/** The best match first, and else the most recent conversation. @param {string} typed @param {Target[]} found @param {string} source */
function targetsFor(typed, found, source) {
  const newest = (/** @type {string} */ key) => key === source ? "" : unread.peek(key)?.newest ?? "0";
  const own = [...joined.value].sort((a, b) => newest(b).localeCompare(newest(a))).map(conversation);
  const fit = (/** @type {Target} */ { title, handle }) => typed ? rank([title, handle ?? title], typed) : 0;
  const seen = new Set();
  return [...own, ...found]
    .filter(isReceiver)
    .filter((one) => !seen.has(one.id) && seen.add(one.id) && fit(one) < NO_MATCH && !(one.key && whyClosed(one.key)))
    .sort((a, b) => fit(a) - fit(b))
    .slice(0, TARGETS_MAX);
}

/** @param {Target} target */
const nameOfTarget = ({ key, title }) => key ? labelOf(key) : title;

/** @param {Message} message @param {Target} target */
function mayForward({ channel, files }, target) {
  if (!isPrivate(channel) || channel === target.key) return true;
  const source = isDirect(channel)
    ? t("This message is from your conversation with {names}.", { names: titleOf(channel) })
    : t("This message is from {channel}.", { channel: labelOf(channel) });
  const count = target.handle ? 1 : partnersOf(target.key ?? "").length;
  const readers = target.handle || isDirect(target.key ?? "")
    ? plural(count, "{names} will see its text and its author.", "{names} will see its text and its author.", {
      names: target.title,
    })
    : t("Everybody who can read {channel} will see its text and its author.", { channel: nameOfTarget(target) });
  const attached = files?.length ? t("Its files go along.") : "";
  return confirmed({
    title: t("Forward from a private conversation?"),
    text: `${source} ${readers} ${attached}`.trim(),
    action: t("Forward"),
    isCautious: true,
  });
}

/** @param {Target} target @param {boolean} isChosen @param {(target: Target) => void} choose */
function option(target, isChosen, choose) {
  const { id, key, title, handle = "" } = target;
  return h(
    "label",
    { key: id, class: "option" },
    h("input", { type: "radio", class: "unseen", name: "to", checked: isChosen, onChange: () => choose(target) }),
    key ? signOf(key) : h(Avatar, { handle, size: "xs" }),
    h("bdi", { class: "cut" }, title),
    handle && handle !== title && h("span", { class: "meta cut" }, handle),
    handle && isGuestAccount(handle) && h("span", { class: "meta" }, t("Guest")),
    handle && absenceOf(person(handle)) && h("span", { class: "meta" }, absenceOf(person(handle))),
    isChosen && icon("check", "end"),
  );
}

/** @param {{ source: string, chosen: Target | null, choose: (target: Target) => void, onEnter: () => void }} props */
function Targets({ source, chosen, choose, onEnter }) {
  const [text, setText] = useState("");
  const typed = text.trim().replace(/^[#@]/, "");
  const found = usePages(typed, async (_, signal) => ({ items: await search(typed, signal) }));
  const targets = targetsFor(typed, found.items, source);
  // Enter chooses, and never sends: the list may have changed under the user's fingers.
  const onKeyDown = (/** @type {KeyboardEvent} */ event) => {
    if (event.key !== "Enter" || event.isComposing) return;
    event.preventDefault();
    if (!targets.length) return;
    choose(targets[0]);
    onEnter();
  };
  return [
    h(Filter, { label: t("Find a channel or a person"), name: "find", value: text, onInput: setText, onKeyDown }),
    h(
      "div",
      { class: "targets", role: "radiogroup", "aria-label": t("Forward to") },
      targets.map((target) => option(target, target.id === chosen?.id, choose)),
      !targets.length && found.isCurrent && h("p", { class: "muted", role: "status" }, t("No matches")),
    ),
  ];
}

/** The cards that the readers will see. @param {Message} message @param {number} attached the number of its files that go along */
function cardsOf(message, attached) {
  const copy = message.text === NO_COMMENT && message.forwarded || message;
  // The bot repeats any text as a reminder, so the server names the sender instead.
  const user = copy.user === OWN_BOT ? me() : copy.user;
  // The server adds the inner copy to the comment, as a quote.
  const inner = message.text !== NO_COMMENT && message.forwarded;
  const source = h(
    "span",
    { class: "cut" },
    isDirect(message.channel)
      ? t("with {names}", { names: labelOf(message.channel) })
      : t("in {conversation}", { conversation: labelOf(message.channel) }),
  );
  const count = "file_count" in copy ? copy.file_count : message.files?.length ?? 0;
  return [
    h("div", { class: "copy" }, copyCard({ ...copy, user }, count - attached, source)),
    inner && h("div", { class: "copy" }, copyCard(inner, 0, null)),
  ];
}

/** @param {string} value @param {(text: string) => void} set @param {{ current: HTMLElement | null }} ref */
function commentField(value, set, ref) {
  const label = t("Add a comment");
  const onInput = (/** @type {any} */ event) => set(event.target.value);
  const input = { ref, name: "comment", value, onInput, autocomplete: "off", "data-kept": true };
  return h("label", { class: "input" }, h("input", { ...input, "aria-label": label, placeholder: label }));
}

/** `signal` aborts when the dialog closes. @param {{ opened: Message, close: () => void, signal: AbortSignal }} props */
function Forward({ opened, close, signal }) {
  // The preview does not follow edits, because one could come just before a press.
  const [message, onChange] = useState(opened);
  const [chosen, choose] = useState(/** @type {Target | null} */ (null));
  const [comment, setComment, forget] = useTyped(`forward:${message.id}`);
  const [hasFiles, setHasFiles] = useState(true);
  const [number, onFile] = useState(0);
  const field = useRef(/** @type {HTMLElement | null} */ (null));
  const tries = useMemo(() => ({ keys: new Map(), copies: new Map(), signal, onFile, onChange }), []);
  const total = message.files?.length ?? 0;

  const send = async (/** @type {Record<string, string>} */ fields, /** @type {HTMLFormElement} */ form) => {
    const sent = fields.files ? message : { ...message, files: [] };
    if (!chosen || !await mayForward(sent, chosen)) return;

    // An inert field would lose the focus.
    if (fields.files) /** @type {HTMLElement} */ (form.querySelector("[type=submit]")).focus();
    try {
      await postForward(sent, chosen, fields.comment, tries).finally(holdPage());
    } catch (error) {
      if (!signal.aborted) throw error;
      toast(error === signal.reason ? t("The forward was cancelled.") : reasonOf(error), { bad: true });
      return;
    }

    close();
    forget();
    toast(t("Forwarded to {conversation}", { conversation: nameOfTarget(chosen) }));
  };

  // A change during the copy would not count, so the fields are inert.
  const choices = h(
    "div",
    { class: "fields", inert: number > 0 || undefined },
    h(Targets, { source: message.channel, chosen, choose, onEnter: () => field.current?.focus() }),
    cardsOf(message, hasFiles ? total : 0),
    total > 0 && h(Check, {
      name: "files",
      label: plural(total, "Include {count} file", "Include {count} files"),
      checked: hasFiles,
      onChange: () => setHasFiles(!hasFiles),
    }),
    commentField(comment, setComment, field),
    chosen?.key && h(GuestLine, { channel: chosen.key }),
  );
  const action = chosen ? t("Forward to {conversation}", { conversation: nameOfTarget(chosen) }) : t("Forward");
  return h(
    Form,
    { action, send, large: true, disabled: !chosen },
    choices,
    number > 0 && h("p", { class: "meta", role: "status" }, t("Copying file {number} of {total}…", { number, total })),
  );
}

/** @param {Message} message */
export function openForward(message) {
  const control = new AbortController();
  const layer = openDialog(
    { title: t("Forward"), testid: "forward", class: "forward" },
    (close) => h(Forward, { opened: message, close, signal: control.signal }),
  );
  layer.closed.then(() => control.abort());
  return layer;
}
