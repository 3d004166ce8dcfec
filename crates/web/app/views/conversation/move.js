// The dialog that moves a message with its replies to another channel.

import { ApiError, request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { plural, t } from "../../lib/language.js";
import { isPrivate, labelOf, titleOf } from "../../store/channels.js";
import { countReplies } from "../../store/messages.js";
import { channelLine, matchWithPrivate } from "../channels/matches.js";
import { whyClosed } from "../channels/rights.js";
import { Combobox } from "../ui/combobox.js";
import { confirmed, openDialog } from "../ui/dialog.js";
import { Form } from "../ui/form.js";
import { attempt, toast } from "../ui/toast.js";
import { GuestLine } from "./guests.js";
/** @import { Message } from "../../store/messages.js" */

/** @param {string} source @param {string} target */
function effectOnReaders(source, target) {
  const channel = labelOf(target);
  if (isPrivate(source)) {
    return t("{source} is private. Everybody who can read {channel} will see what other people wrote in this thread.", {
      source: labelOf(source),
      channel,
    });
  }
  return isPrivate(target)
    ? t("{channel} is private. Only its members will see what other people wrote in this thread.", { channel })
    : t("{channel} has guests who cannot read this thread now. They will see what other people wrote in it.", {
      channel,
    });
}

/** @param {string} source @param {string} target */
const mayChangeReaders = (source, target) =>
  confirmed({
    title: t("Change who can read this thread?"),
    text: effectOnReaders(source, target),
    action: t("Move|a thread"),
    isCautious: true,
  });

/** Gives the new id, or null if the user has declined. @param {{ id: string, channel: string }} message @param {string} target */
async function moveTo({ id, channel }, target) {
  /** @type {(confirm: boolean) => Promise<string>} */
  const send = async (confirm) =>
    (await request("POST", `/v1/messages/${id}/move`, { channel: `#${target}`, confirm })).id;
  try {
    return await send(false);
  } catch (error) {
    if (!(error instanceof ApiError) || error.code !== "confirmation_needed") throw error;
    return await mayChangeReaders(channel, target) ? send(true) : null;
  }
}

/** @param {{ message: Message, close: () => void }} props */
function Move({ message, close }) {
  const [target, setTarget] = useState("");
  /** @type {typeof matchWithPrivate} */
  const find = async (...typed) =>
    (await matchWithPrivate(...typed)).filter(({ value }) => value !== message.channel && !whyClosed(value));

  /** @param {string} typed */
  const named = async (typed) => {
    const name = typed.trim().replace(/^#/, "").toLowerCase();
    const matches = name ? await find(name, new AbortController().signal) : [];
    return matches.find(({ value }) => titleOf(value).toLowerCase() === name)?.value;
  };

  /** @param {Record<string, string>} fields */
  const send = async (fields) => {
    const to = target || await named(fields.channel);
    if (!to) throw new Error(t("Choose a channel from the list first."));
    const id = await moveTo(message, to);
    if (!id) return;

    close();
    const undo = () => attempt(moveTo({ id, channel: to }, message.channel));
    toast(t("Moved to {channel}", { channel: labelOf(to) }), { undo });
  };

  const count = countReplies(message);
  const field = { label: t("Move to"), name: "channel", placeholder: target ? "" : t("Type a channel's name") };
  return h(
    Form,
    { action: t("Move|a thread"), cancel: close, send },
    h(
      Combobox,
      { ...field, autofocus: true, find, hidden: [target], onPick: setTarget, onErase: () => setTarget("") },
      target && h("span", { class: "pick channel-pick" }, channelLine(target)),
    ),
    target && h(GuestLine, { channel: target }),
    h(
      "p",
      { class: "meta" },
      count > 0 && [plural(count, "Its reply moves with it.", "Its {count} replies move with it."), " "],
      t("Nobody is notified, and old links lead to the new place."),
    ),
  );
}

/** @param {Message} message */
export const openMove = (message) =>
  openDialog({ title: t("Move to another channel"), testid: "move" }, (close) => h(Move, { message, close }));
