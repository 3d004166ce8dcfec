// The first tab of a channel's details: its names, topic and description, and the ways out.

import { isPhone } from "../../lib/device.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { plural, rich, t } from "../../lib/language.js";
import { showDate } from "../../lib/time.js";
import { channel, iconOf, isGenerated } from "../../store/channels.js";
import { isJoined } from "../../store/joined.js";
import { nameOf } from "../../store/people.js";
import { channelPath } from "../../store/router.js";
import { escape, typed } from "../../text/escape.js";
import { Text } from "../text/text.js";
import { copy, Field, Form } from "../ui/form.js";
import { changeChannel, deleteChannel, leaveChannel, makePrivate, setArchived } from "./actions.js";
import { channelName, withTitle } from "./names.js";
import { mayChange, mayDelete, mayMakePrivate, maySetTopic } from "./rights.js";

/** The channel's texts as the form shows them. @param {string} key @returns {Record<string, string>} */
function textsOf(key) {
  const { current_name, title, topic, purpose } = channel(key);
  return { name: current_name ?? key, title: title ?? "", topic: typed(topic ?? ""), purpose: typed(purpose ?? "") };
}

/** @type {Record<string, (text: string) => string>} */
const STORED = { name: channelName, title: (text) => text, topic: escape, purpose: escape };

/** @param {{ name: string, close: () => void }} props */
function Describe({ name: key, close }) {
  // Only the fields that the user has touched are sent, so a change by somebody else stays.
  const [edits, setEdits] = useState(/** @type {Record<string, string>} */ ({}));
  const texts = textsOf(key);
  const changes = withTitle(edits, texts.name);
  const send = async () => {
    for (const [name, text] of Object.entries(changes)) {
      if (text.trim() === texts[name]) continue;
      await changeChannel(key, { [name]: STORED[name](text.trim()) || null }).catch((error) => {
        throw Object.assign(error, { body: { field: name } });
      });
    }
    close();
  };
  const field = (/** @type {string} */ label, /** @type {string} */ name, /** @type {object} */ more) => {
    const onInput = (/** @type {any} */ event) => setEdits({ ...edits, [name]: event.target.value });
    return h(Field, {
      label,
      name,
      value: edits[name] ?? changes[name] ?? texts[name],
      onInput,
      maxlength: 80,
      ...more,
    });
  };
  const form = { testid: "describe", action: t("Save"), cancel: close, send };
  const topic = field(t("Topic"), "topic", {
    maxlength: 250,
    autofocus: !isPhone(),
    placeholder: t("What is going on right now?"),
  });
  if (!mayChange(key)) return [facts(key, false), h(Form, form, topic)];
  return h(
    Form,
    form,
    isGenerated(key)
      ? field(t("Name"), "title", {
        icon: "lock",
        required: true,
        hint: t("Bots that post by this name need the new one."),
      })
      : h(
        "div",
        { class: "halves" },
        field(t("Name"), "name", {
          icon: iconOf(key),
          required: true,
          autocapitalize: "none",
          hint: changes.name === edits.name
            ? t("Old links keep working.")
            : t("The channel will be #{name}.", { name: changes.name }),
        }),
        field(t("Title (optional)"), "title", { hint: t("Shown in place of the name.") }),
      ),
    topic,
    field(t("Description"), "purpose", { maxlength: 250, placeholder: t("What is this channel for?") }),
  );
}

/** @param {string} key */
function facts(key, hasTopic = true) {
  const { current_name, topic, purpose } = channel(key);
  const fact = (/** @type {string} */ label, /** @type {string | null | undefined} */ text) =>
    h(
      "div",
      null,
      h("dt", { class: "label" }, label),
      h(
        "dd",
        null,
        text ? h(Text, { text, testid: null }) : h("span", { class: "muted" }, t("None|no topic or description")),
      ),
    );
  return h(
    "dl",
    null,
    !isGenerated(key) &&
      h("div", null, h("dt", { class: "label" }, t("Name")), h("dd", null, `#${current_name ?? key}`)),
    hasTopic && fact(t("Topic"), topic),
    fact(t("Description"), purpose),
  );
}

/** @param {string} key */
const copyLink = (key) => copy(new URL(channelPath(key), location.href).href);

/** @param {{ name: string, close: () => void }} props */
export function About({ name: key, close }) {
  const { archived, created_at, created_by, retention_days } = channel(key);
  const button = (/** @type {() => Promise<boolean>} */ run) => ({
    type: "button",
    class: "button",
    onClick: async () => await run() && close(),
  });
  return [
    maySetTopic(key) ? h(Describe, { name: key, close }) : facts(key),
    h(
      "footer",
      null,
      h(
        "p",
        { class: "meta" },
        created_by && created_at &&
          [
            rich("Created by {name} on {date}.", {
              name: h("bdi", null, nameOf(created_by)),
              date: showDate(created_at),
            }),
            " ",
          ],
        retention_days &&
          [
            plural(
              retention_days,
              "Messages are deleted after {count} day.",
              "Messages are deleted after {count} days.",
              { count: retention_days },
            ),
            " ",
          ],
        !mayChange(key) && t("Its creator and admins can rename this channel."),
      ),
      h("button", { type: "button", class: "button", onClick: () => copyLink(key) }, icon("link"), t("Copy link")),
      isJoined(key) && h("button", button(() => leaveChannel(key)), icon("leave"), t("Leave channel")),
      mayChange(key) &&
        h(
          "button",
          button(() => setArchived(key, !archived)),
          icon("archive"),
          archived ? t("Unarchive channel") : t("Archive channel"),
        ),
      mayMakePrivate(key) && h("button", button(() => makePrivate(key)), icon("lock"), t("Make private")),
      mayDelete(key) && h("button", button(() => deleteChannel(key)), icon("delete"), t("Delete channel")),
    ),
  ];
}
