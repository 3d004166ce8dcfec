// Changes a scheduled message, or a reminder without a message.

import { request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useRef } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { loadScheduled } from "../../store/later.js";
import { resolveNamesNow, warnOfUnknown } from "../../store/typed-names.js";
import { warnOfUnnotified } from "../../store/unreached.js";
import { editable, escape } from "../../text/escape.js";
import { lengthError, TextField } from "../composer/field.js";
import { Formats } from "../composer/formats.js";
import { chooseTime } from "../times/times.js";
import { confirmed, openDialog } from "../ui/dialog.js";
import { Form } from "../ui/form.js";
import { attempt, toast } from "../ui/toast.js";
import { useTyped } from "../ui/typed.js";

/** It also reads the list after a refusal, because the message may have gone out. @param {string} method @param {string} path @param {object} [body] */
const write = (method, path, body) =>
  request(method, `/v1/scheduled/${path}`, body).finally(loadScheduled).catch((error) => {
    throw error.code === "scheduled_not_found"
      ? new Error(t("This message has been sent or deleted meanwhile."))
      : error;
  });

/** @param {string} id */
export const cancel = (id) => attempt(write("DELETE", id));

/** @param {string} id */
export const sendNow = async (id) => await attempt(write("POST", `${id}/send`)) && toast(t("Sent"));

/** @param {Element} anchor @param {string} id @param {"remind" | "send"} kind */
export async function reschedule(anchor, id, kind) {
  const at = await chooseTime(anchor, kind);
  if (at) await attempt(write("PATCH", id, { at }));
}

/** @param {string} id */
export async function askToDelete(id) {
  const text = t("It will not be sent, and its text is lost.");
  if (await confirmed({ title: t("Delete this message?"), text, action: t("Delete"), danger: true })) await cancel(id);
}

/** @param {string} id */
export async function askToEnd(id) {
  const question = {
    title: t("Delete this reminder?"),
    text: t("It will not come again."),
    action: t("Delete"),
    danger: true,
  };
  if (await confirmed(question)) await cancel(id);
}

/** @typedef {{ id: string, text: string, channel?: string | null }} Edited */

/** @param {{ scheduled: Edited, close: () => void }} props */
function Edit({ scheduled: { id, text: stored, channel }, close }) {
  const first = editable(stored);
  const [value, setValue, forget] = useTyped(`scheduled:${id}`, first);
  const field = useRef(/** @type {HTMLTextAreaElement | null} */ (null));
  // A layout effect would come before the dialog opens.
  useEffect(() => {
    field.current?.focus();
    field.current?.setSelectionRange(value.length, value.length);
  }, []);
  const error = lengthError(value);
  const disabled = Boolean(error) || !value.trim();
  const end = () => {
    forget();
    close();
  };
  const send = async () => {
    if (value === first) return end();
    const { text, unknown } = await resolveNamesNow(escape(value));
    await write("PATCH", id, { text });
    warnOfUnknown(unknown);
    if (channel) warnOfUnnotified(channel, text);
    end();
  };
  const onSubmit = () => disabled || field.current?.closest("form")?.requestSubmit();
  const attributes = { "data-testid": "editor", "data-kept": "" };
  return h(
    Form,
    { action: t("Save"), send, cancel: end, disabled },
    h(
      "div",
      { class: "composer editor downward scheduled-text" },
      h(TextField, { field, channel: channel ?? "", label: t("Text"), value, attributes, onText: setValue, onSubmit }),
      error && h("p", { class: "error-line", role: "alert" }, error),
      h(Formats, { field }),
    ),
  );
}

/** @param {Edited} scheduled */
export const edit = (scheduled, title = t("Edit the scheduled message")) =>
  openDialog(
    { title, testid: "edit-scheduled" },
    (close) => h(Edit, { scheduled, close }),
  );
