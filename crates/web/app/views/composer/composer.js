// The box for a new message. Its text is the draft of its place, so a message never goes to another conversation.

import { isTouch } from "../../lib/device.js";
import { h, Scope } from "../../lib/dom.js";
import { useLayoutEffect, useRef, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { newPoll } from "./poll.js";
import { lazy, loadSheet } from "../../lib/lazy.js";
import { statusesIn } from "../../store/agents.js";
import { channel as channelOf, isDirect, labelOf } from "../../store/channels.js";
import { draft, hasDraftReply, setDraft } from "../../store/drafts.js";
import { kept } from "../../store/keep.js";
import { later, scheduledIn } from "../../store/later.js";
import { send } from "../../store/outbox.js";
import { isGuest } from "../../store/session.js";
import { sendTyping } from "../../store/signals.js";
import { namesOf, needsUpload } from "../../store/unsent-file.js";
import { escape } from "../../text/escape.js";
import { agentViews } from "../agents/entrance.js";
import { onCallViews } from "../alerts/entrance.js";
import { whyClosed } from "../channels/rights.js";
import { filesOf, pasteFiles, renewFiles } from "../files/drafts.js";
import { AttachButton, Tray } from "../files/tray.js";
import { Typing } from "../people/presence.js";
import { confirmed } from "../ui/dialog.js";
import { attempt, toast } from "../ui/toast.js";
import { apply } from "./apply.js";
import { commandFailure, CommandLine, forgetFailure, isCommand, isPaging, keyOf, runCommand } from "./commands.js";
import { lengthError, TextField } from "./field.js";
import { appendLines } from "./format.js";
import { Formats, tool } from "./formats.js";
import { useLongPaste } from "./long-paste.js";
import { questionBefore, textToSend } from "./outgoing.js";
import { emojiButton, insert } from "./tools.js";
import { prepareRecording } from "./voice/entrance.js";

/** @import { Message } from "../../store/messages.js" */
/** @import { Place } from "../../store/drafts.js" */
/** @import { FieldRef } from "./formats.js" */
/**
 * `onDone`: the server has stored a message, or has run a command. `onUp`: Up in the empty field.
 * `onShow` scrolls to a message. `notes` stand in the line above the box.
 * @typedef {Place & { onSent?: () => void, onDone?: (text: string) => void, onUp?: () => void,
 *   notes?: import("../../lib/dom.js").Child, onShow?: (id: string) => void }} Props
 */

const showsFormats = kept("formats", false);

/** The fields on the screen, by place. @type {Map<string, FieldRef>} */
const fields = new Map();

/** @param {Place} place */
export const focusComposer = (place) => fields.get(keyOf(place))?.current?.focus();

/** @type {FieldRef | undefined} */
let newest;

/** The focus needs a layout, so it waits until the messages are drawn. The last new field gets it. @param {FieldRef} field */
function focusSoon(field) {
  const before = document.activeElement;
  newest = field;
  queueMicrotask(() => {
    const isFree = [before, document.body].includes(document.activeElement);
    if (newest === field && isFree) field.current?.focus({ preventScroll: true });
  });
}

/** Adds lines to the end of a draft. @param {Place} place @param {string} lines As a person would type them. */
export function insertText(place, lines) {
  const { text } = draft(place);
  const edit = appendLines(text, lines);
  const field = fields.get(keyOf(place))?.current;
  if (field && !field.readOnly) apply(field, edit);
  else setDraft(place, { text: text + edit.text });
}

/** @param {Place} place @param {string} prompt One that an agent has suggested. */
function takePrompt(place, prompt) {
  insertText(place, prompt);
  focusComposer(place);
}

/** @param {Place} place @param {Message} message */
export const quote = (place, message) =>
  attempt(import("./quote.js").then(({ quoted }) => insertText(place, quoted(message))));

/**
 * The keys that lead from the field to its messages.
 * @param {KeyboardEvent} event @param {HTMLTextAreaElement} field @param {Props["onUp"]} onUp
 */
function leave(event, field, onUp) {
  const list = field.closest("main, aside")?.querySelector("[data-testid=messages]");
  const row = /** @type {HTMLElement | null | undefined} */ (list?.querySelector("article[tabindex='0']"));
  const pages = { PageUp: -1, PageDown: 1 }[event.key];
  if (event.altKey || event.ctrlKey || event.metaKey) return;
  if (event.key === "ArrowUp" && !event.shiftKey && !field.value) onUp?.();
  else if (event.key === "Tab" && event.shiftKey && row) row.focus();
  else if (pages && list && !event.shiftKey && field.scrollHeight <= field.clientHeight + 1) {
    list.scrollBy(0, pages * 0.85 * list.clientHeight);
    event.stopPropagation();
  } else return;
  event.preventDefault();
}

/** @param {HTMLElement} button @param {FieldRef} field */
const showCommands = async (button, field) => (await import("./launcher.js")).openLauncher(button, field);

/** Browsers offer the microphone only with https:// and on this machine. */
const canRecord = () => Boolean(navigator.mediaDevices && window.MediaRecorder);

/** @param {Place} place @param {FieldRef} field @param {(anchor: Element) => unknown} [sendLater] */
function buttons(place, field, sendLater) {
  const wide = { class: "tool wide-only" };
  const askPoll = () => newPoll(place);
  const toggleFormats = () => showsFormats.value = !showsFormats.value;
  const more = async (/** @type {any} */ { currentTarget }) => {
    const actions = { showsFormats: showsFormats.value, toggleFormats, showCommands, askPoll, sendLater };
    (await import("./more.js")).openMore(currentTarget, field, actions);
  };
  return [
    tool(t("Attach or format"), "plus", more, { class: "tool more phone-only" }),
    h(AttachButton, { place, ...wide }),
    tool(t("Format"), "format", toggleFormats, { ...wide, "aria-expanded": showsFormats.value }),
    emojiButton(field),
    tool(t("Mention somebody"), "at", () => insert(field, "@"), wide),
    !place.thread && tool(t("New poll"), "poll", askPoll, wide),
    !place.thread && !isGuest() &&
    tool(t("Commands and shortcuts"), "slash", (event) => showCommands(event.currentTarget, field), wide),
  ];
}

/** @param {string} channel @param {boolean} checked @param {(is: boolean) => void} set */
function alsoBox(channel, checked, set) {
  const onchange = (/** @type {any} */ event) => set(event.target.checked);
  const words = isDirect(channel) ? t("Also as direct message") : t("Also in {channel}", { channel: labelOf(channel) });
  const box = h("input", { type: "checkbox", name: "broadcast", checked, onchange });
  return [
    h("span", { class: "divider wide-only" }),
    h("label", { class: "also" }, box, h("span", null, words)),
  ];
}

/** @param {Place} place @param {boolean} broadcast @param {Props["onDone"]} onStored */
function sendDraft(place, broadcast, onStored) {
  const { text, files: attached } = draft(place);
  send({ ...place, text: escape(text.trim() ? textToSend(text) : namesOf(attached)), attached, broadcast }, onStored);
  setDraft(place, { text: "", files: [] });
}

/** Why the draft cannot be sent, else "". @param {Place} place */
function draftError(place) {
  const refused = filesOf(place).find(({ reason }) => reason);
  return refused ? t("Remove {name} to send this message.", { name: refused.name }) : lengthError(draft(place).text);
}

/** The cluster keeps a scheduled message, so it needs the files first. @param {Element} anchor @param {Place} place @param {boolean} broadcast */
async function scheduleDraft(anchor, place, broadcast) {
  const { sendLater } = await import("./later.js");
  renewFiles(place);
  if (filesOf(place).some(needsUpload)) throw new Error(t("Choose a time once the files are uploaded."));
  return sendLater(anchor, place, broadcast);
}

/** The tick "Also in #channel" is a part of the draft. @param {Place} place */
function useBroadcast(place) {
  const { broadcast = false } = draft(place);
  const setBroadcast = (/** @type {boolean} */ is) => {
    if (is !== Boolean(draft(place).broadcast)) setDraft(place, { broadcast: is });
  };
  // The draft may have been discarded, or sent from another device.
  useLayoutEffect(() => {
    if (!hasDraftReply(place)) setBroadcast(false);
  }, []);
  return { broadcast, setBroadcast };
}

/** The ways in which a draft leaves the composer. @param {Place} place @param {FieldRef} field @param {Props} props */
function useSending(place, field, { onSent, onDone }) {
  const { broadcast, setBroadcast } = useBroadcast(place);
  /** The cluster is asked to schedule the draft. */
  const isBusy = useRef(false);
  const showBusy = () => toast(t("This message is being scheduled. Wait for the answer."));
  const end = () => {
    setBroadcast(false);
    field.current?.focus({ preventScroll: true });
  };
  const post = async () => {
    const question = questionBefore(place, draft(place).text, broadcast);
    if (question && !await confirmed(question)) return;
    sendDraft(place, broadcast, onDone);
    end();
    onSent?.();
  };
  const submit = async () => {
    if (isBusy.current) return showBusy();
    const { text } = draft(place);
    const outcome = isCommand(text) ? await runCommand(place) : "message";
    if (outcome === "message") return attempt(post());
    if (outcome === "kept") return;
    onDone?.(text);
    onSent?.();
  };
  const sendLater = async (/** @type {Element} */ anchor) => {
    if (isBusy.current) return showBusy();
    isBusy.current = true;
    await attempt(scheduleDraft(anchor, place, broadcast).then((isScheduled) => isScheduled && end()));
    isBusy.current = false;
  };
  return { broadcast, setBroadcast, submit, sendLater };
}

const laterModule = lazy(() => import("./later.js"));
const LATER_BUTTON = { class: "tool send send-later wide-only", "aria-haspopup": "menu" };

/** @param {Place} place */
function scheduledLine(place) {
  const waiting = scheduledIn(place);
  const Line = waiting.length > 0 && laterModule()?.ScheduledLine;
  return Line && h(Line, { waiting });
}

/** @param {string} channel @param {string | undefined} reason */
const closedLine = (channel, reason) =>
  h("p", { class: "row", "data-testid": "archived" }, icon(channelOf(channel).archived ? "archive" : "lock"), reason);

/** @param {{ channel: string, thread?: string }} place */
const fieldLabel = ({ channel, thread }) =>
  thread ? t("Reply") : t("Message {conversation}|write to", { conversation: labelOf(channel) });

/** `Recorder` is set during a recording. @param {FieldRef} field */
function useVoice(field) {
  const [code, setCode] = useState(/** @type {typeof import("./voice/recorder.js") | null} */ (null));
  const load = async () => {
    prepareRecording();
    return await Promise.all([import("./voice/recorder.js"), loadSheet("views/composer/voice/recorder.css")]);
  };
  const onClose = () => {
    setCode(null);
    if (!isTouch()) queueMicrotask(() => field.current?.focus());
  };
  return { Recorder: code?.Recorder, record: () => attempt(load().then(([loaded]) => setCode(loaded))), onClose };
}

/** Keeps the field in `fields` while it is on the screen. @param {Place} place */
function useField(place) {
  const field = useRef(/** @type {HTMLTextAreaElement | null} */ (null));
  useLayoutEffect(() => {
    fields.set(keyOf(place), field);
    field.current?.setSelectionRange(field.current.value.length, field.current.value.length);
    if (!isTouch()) focusSoon(field);
    return () => fields.delete(keyOf(place));
  }, []);
  return field;
}

/** @param {Props} props */
function Box(props) {
  const { channel, thread, onSent, onDone, onUp, onShow } = props;
  const place = { channel, thread: thread ?? undefined };
  const field = useField(place);
  const { broadcast, setBroadcast, ...sending } = useSending(place, field, props);
  const { Recorder, record, onClose } = useVoice(field);

  const { text } = draft(place);
  const { notePaste, offer } = useLongPaste(place, field, text);
  const reason = whyClosed(channel);
  const isClosed = Boolean(reason);
  const error = draftError(place);
  const canSend = !isClosed && !error && Boolean(text.trim() || filesOf(place).length);
  const submit = () => canSend && sending.submit();
  const sendLater = canSend && later.value && !isCommand(text) ? sending.sendLater : undefined;

  const label = fieldLabel(place);
  const input = h(TextField, {
    field,
    channel,
    label,
    value: text,
    draft: keyOf(place),
    hasCommands: !isGuest(),
    // The draft in a closed composer can still be copied.
    attributes: { "data-testid": "composer", placeholder: label, readonly: isClosed },
    onText: (next) => {
      setDraft(place, { text: next });
      forgetFailure(place);
      if (next.length > text.length && !next.startsWith("/")) sendTyping(place);
    },
    onSubmit: submit,
    onKey: (event) => field.current && leave(event, field.current, isClosed ? undefined : onUp),
    onPaste: (event) => {
      if (isClosed) return;
      pasteFiles(place, event);
      notePaste(event);
    },
  });

  const agent = (thread || statusesIn(channel).length > 0) && agentViews();
  const showReply = (/** @type {string} */ id) => {
    onShow?.(id);
    focusComposer(place);
  };
  const rest = isClosed ? closedLine(channel, reason) : [
    h(
      "div",
      { class: "tools" },
      buttons(place, field, sendLater),
      canRecord() &&
        tool(t("Record a voice message"), "microphone", record, { class: canSend ? "tool wide-only" : "tool record" }),
      thread && alsoBox(channel, broadcast, setBroadcast),
      tool(t("Send"), "send", submit, { class: "tool send", disabled: !canSend }),
      sendLater && tool(t("Send later"), "down", (event) => sendLater(event.currentTarget), LATER_BUTTON),
    ),
    thread && agent && onShow && h(agent.Meanwhile, { place, isWriting: Boolean(text), onShow: showReply }),
    showsFormats.value && h(Formats, { field }),
    h("div", { class: "attached" }, h(Tray, { place })),
    !isCommand(text) && offer,
    h(CommandLine, { place }),
    h("p", { class: "error-line", role: "status" }, error || commandFailure(place)),
  ];

  return h(
    "div",
    { class: "write" },
    agent && !isClosed && h(agent.AboveComposer, { place, onPrompt: (prompt) => takePrompt(place, prompt) }),
    props.notes,
    scheduledLine(place),
    isPaging(text) && !commandFailure(place) && onCallViews()?.pageLine(channel, text),
    h(
      "div",
      { key: "box", class: isClosed ? "composer archived" : "composer", hidden: Boolean(Recorder) },
      input,
      rest,
    ),
    Recorder && h(Recorder, { key: "voice", place, broadcast, onSent, onDone, onClose }),
    h(Typing, { place }),
  );
}

/** The draft, the undo history and the destination change in one step, while the editor stays. @param {Props} props */
export const Composer = (props) => h(Scope, { of: keyOf(props) }, h(Box, props));
