// Changes a scheduled message, or a reminder without a message.

import { call } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { loadScheduled } from "../../store/later.js";
import { resolveNamesNow, tellOfUnknown } from "../../store/typed-names.js";
import { escape, typed } from "../../text/escape.js";
import { confirmed, openDialog } from "../ui/dialog.js";
import { Form } from "../ui/form.js";
import { attempt, toast } from "../ui/toast.js";
import { chooseTime } from "./times.js";

/** It also reads the list after a refusal, because the message may have gone out. @param {string} method @param {string} path @param {object} [body] */
const write = (method, path, body) =>
  call(method, `/v1/scheduled/${path}`, body).finally(loadScheduled).catch((error) => {
    throw error.code === "scheduled_not_found" ? new Error("This message has been sent or deleted meanwhile.") : error;
  });

/** @param {string} id */
export const cancel = (id) => attempt(write("DELETE", id));

/** @param {string} id */
export const sendNow = async (id) => await attempt(write("POST", `${id}/send`)) && toast("Sent");

/** @param {Element} anchor @param {string} id @param {"remind" | "send"} kind */
export async function reschedule(anchor, id, kind) {
  const at = await chooseTime(anchor, kind);
  if (at) await attempt(write("PATCH", id, { at }));
}

/** @param {string} id */
export async function askToDelete(id) {
  const text = "It will not be sent, and its text is lost.";
  if (await confirmed({ title: "Delete this message?", text, action: "Delete", danger: true })) await cancel(id);
}

/** @param {{ id: string, text: string }} scheduled */
export const edit = ({ id, text: stored }) =>
  openDialog({ title: "Edit the scheduled message", testid: "edit-scheduled" }, (close) => {
    const first = typed(stored);
    const send = async (/** @type {Record<string, string>} */ fields) => {
      if (fields.text === first) return close();
      const { text, unknown } = await resolveNamesNow(escape(fields.text));
      await write("PATCH", id, { text });
      tellOfUnknown(unknown);
      close();
    };
    const field = { name: "text", "aria-label": "Text", dir: "auto", rows: 6, required: true, autofocus: true };
    return h(
      Form,
      { action: "Save", send, cancel: close },
      h("textarea", { class: "input scheduled-text", ...field, defaultValue: first }),
    );
  });
