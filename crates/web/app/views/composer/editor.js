// Edits a stored message in place. The browser keeps the typed text until it is saved or cancelled.

import { ApiError, reasonOf } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useLayoutEffect, useRef, useState } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { isOffline } from "../../lib/network.js";
import { editMessage } from "../../store/actions.js";
import { labelOf } from "../../store/channels.js";
import { keepEdit, unsavedEdit } from "../../store/edits.js";
import { peekMessage, reread } from "../../store/messages.js";
import { notify } from "../../store/notice.js";
import { resolveNamesNow, warnOfUnknown } from "../../store/typed-names.js";
import { warnOfUnnotified } from "../../store/unreached.js";
import { editable, escape } from "../../text/escape.js";
import { ownText } from "../cards/content.js";
import { toast } from "../ui/toast.js";
import { lengthError, TextField } from "./field.js";
import { Formats, tool } from "./formats.js";
import { emojiButton } from "./tools.js";

/** @import { Message } from "../../store/messages.js" */

/** @typedef {{ message: Message, onClose: () => void, onResume: () => void }} Props */

const EMPTY = t("A message needs a text. To remove it, delete it in its menu.");
const MEANWHILE = t("The message was changed in another window. Save again to replace that text.");

/** The text of an edit, and the way to save it. @param {Props} props */
function useEdit({ message, onClose, onResume }) {
  const [first] = useState(() => editable(ownText(message)));
  const [edit, setEdit] = useState(() => unsavedEdit(message.id) ?? { text: first, known: message.edited_at ?? null });
  const [error, setError] = useState("");
  const [isSaving, setSaving] = useState(false);
  const isOpen = useRef(true);
  useLayoutEffect(() => () => isOpen.current = false, []);
  const change = (/** @type {typeof edit} */ next) => {
    setEdit(next);
    keepEdit(message.id, next.text === first ? undefined : { ...next, channel: message.channel, savedAt: Date.now() });
  };
  const end = () => {
    keepEdit(message.id, undefined);
    onClose();
  };
  const cancel = () => {
    const dropped = unsavedEdit(message.id);
    end();
    if (!dropped || isSaving) return;

    const undo = () => {
      keepEdit(message.id, dropped);
      onResume();
    };
    toast(t("Your edit was discarded."), { undo });
  };
  const tooLong = lengthError(edit.text);
  const canSave = !isSaving && !tooLong && Boolean(edit.text.trim());
  const save = async () => {
    if (!edit.text.trim()) return setError(EMPTY);
    if (!canSave) return;
    if (edit.text === first && !error) return end();
    // The extras of a message from a Slack client hold its old text, too.
    const extras = message.extras
      ? { ...message.extras, text: undefined, blocks: undefined, attachments: undefined }
      : undefined;
    setSaving(true);
    try {
      const { text, unknown } = await resolveNamesNow(escape(edit.text));
      await editMessage(message, { text, extras, edited_at: edit.known });
      warnOfUnknown(unknown.filter((word) => !first.includes(`@${word}`)));
      warnOfUnnotified(message.channel, text, { before: message.text });
      end();
    } catch (failure) {
      const isOvertaken = failure instanceof ApiError && failure.code === "edited_meanwhile";
      if (isOvertaken) {
        await reread(message.id);
        change({ ...edit, known: peekMessage(message.id)?.edited_at ?? null });
      }
      setError(isOvertaken ? MEANWHILE : reasonOf(failure));
      setSaving(false);
      const conversation = labelOf(message.channel);
      if (!isOpen.current) {
        notify(t("Your edit in {conversation} was not saved. Go there to try again.", { conversation }));
      }
    }
  };
  const setText = (/** @type {string} */ text) => {
    if (error === EMPTY) setError("");
    change({ ...edit, text });
  };
  return { text: edit.text, setText, error: tooLong || error, isSaving, canSave, save, cancel };
}

/** @param {Props} props */
export function Editor(props) {
  const { message } = props;
  const { text, setText, error, isSaving, canSave, save, cancel } = useEdit(props);
  const field = useRef(/** @type {HTMLTextAreaElement | null} */ (null));
  const [showsFormats, setShowsFormats] = useState(false);
  useLayoutEffect(() => {
    field.current?.focus();
    field.current?.setSelectionRange(text.length, text.length);
    field.current?.closest(".editor")?.scrollIntoView({ block: "nearest" });
  }, []);
  const onkeydown = (/** @type {KeyboardEvent} */ event) => {
    // The keys of a message must not act on it while it is edited.
    if (!event.ctrlKey && !event.metaKey) event.stopPropagation();
    if (event.key === "Escape") cancel();
  };
  const isHigh = (field.current?.getBoundingClientRect().top ?? 0) < innerHeight / 2;
  return h(
    "div",
    { class: isHigh ? "composer editor downward" : "composer editor", onkeydown },
    h(TextField, {
      field,
      channel: message.channel,
      label: t("Edit message"),
      value: text,
      attributes: { "data-testid": "editor", readonly: isSaving },
      onText: setText,
      onSubmit: save,
    }),
    isSaving && isOffline() && h("p", { class: "error-line calm", role: "status" }, t("Waiting for the connection")),
    error && h("p", { class: "error-line", role: "alert" }, error),
    h(
      "div",
      { class: "tools" },
      tool(t("Format"), "format", () => setShowsFormats(!showsFormats), { "aria-expanded": showsFormats }),
      emojiButton(field),
      h("button", { type: "button", class: "button s end", onclick: cancel }, t("Cancel")),
      h("button", { type: "button", class: "button s primary", disabled: !canSave, onclick: save }, t("Save")),
    ),
    showsFormats && h(Formats, { field }),
  );
}
