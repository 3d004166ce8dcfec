// The sentences for an assistant's actions. The part in `<a>` links to the message, if there is one.

import { rich, richPlural } from "../../lib/language.js";
/** @import { AssistantActivity } from "../../api/types.js" */
/** @import { Child } from "../../lib/dom.js" */

/** @typedef {{ assistant: Child, a: (text: Child[]) => Child }} Parts */
/** @typedef {Parts & { conversation: string, words: string }} Values */

/** By tool. @type {Record<string, (values: Values, count: number) => Child[]>} */
const SENTENCES = {
  search_messages: (values) =>
    values.words
      ? rich("{assistant} searched for <a>“{words}”</a>", values)
      : rich("{assistant} searched for <a>messages</a>", values),
  list_conversations: (values, count) =>
    richPlural(
      count,
      "{assistant} listed <a>{count} conversation</a>",
      "{assistant} listed <a>{count} conversations</a>",
      values,
    ),
  find_people: (values, count) =>
    richPlural(count, "{assistant} found <a>{count} person</a>", "{assistant} found <a>{count} people</a>", values),
  read_person: (values) =>
    values.words
      ? rich("{assistant} read <a>the profile of {name}</a>", { ...values, name: values.words })
      : rich("{assistant} read <a>a profile</a>", values),
  read_channel: (values, count) =>
    values.conversation
      ? richPlural(
        count,
        "{assistant} read <a>{count} message in {conversation}</a>",
        "{assistant} read <a>{count} messages in {conversation}</a>",
        values,
      )
      : richPlural(
        count,
        "{assistant} read <a>{count} message</a>",
        "{assistant} read <a>{count} messages</a>",
        values,
      ),
  read_thread: (values) =>
    values.conversation
      ? rich("{assistant} read <a>a thread in {conversation}</a>", values)
      : rich("{assistant} read <a>a thread</a>", values),
  read_inbox: (values) => rich("{assistant} read <a>your Inbox</a>", values),
  read_file({ words: file, ...values }) {
    if (!file) {
      return values.conversation
        ? rich("{assistant} read <a>a file in {conversation}</a>", values)
        : rich("{assistant} read <a>a file</a>", values);
    }
    return values.conversation
      ? rich("{assistant} read <a>the file “{file}” in {conversation}</a>", { ...values, file })
      : rich("{assistant} read <a>the file “{file}”</a>", { ...values, file });
  },
  list_alerts: (values) => rich("{assistant} listed <a>alerts</a>", values),
  who_is_on_call: (values) => rich("{assistant} looked up <a>who is on call</a>", values),
  send_message: (values) =>
    values.conversation
      ? rich("{assistant} wrote <a>a message in {conversation}</a>", values)
      : rich("{assistant} wrote <a>a message</a>", values),
  schedule_message: (values) =>
    values.conversation
      ? rich("{assistant} scheduled <a>a message in {conversation}</a>", values)
      : rich("{assistant} scheduled <a>a message</a>", values),
  add_reaction: (values) =>
    values.conversation
      ? rich("{assistant} reacted to <a>a message in {conversation}</a>", values)
      : rich("{assistant} reacted to <a>a message</a>", values),
  mark_read: (values) =>
    values.conversation
      ? rich("{assistant} marked <a>{conversation} as read</a>", values)
      : rich("{assistant} marked <a>a conversation as read</a>", values),
  mark_done: (values, count) =>
    richPlural(
      count,
      "{assistant} marked <a>{count} item of your Inbox as done</a>",
      "{assistant} marked <a>{count} items of your Inbox as done</a>",
      values,
    ),
};

/** @param {AssistantActivity} activity @param {string} conversation its label, or nothing @param {Parts} parts */
export const describeAction = ({ tool, count, words }, conversation, parts) =>
  SENTENCES[tool]?.({ ...parts, conversation, words: words ?? "" }, count) ??
    rich("{assistant} used <a>{tool}</a>", { ...parts, tool });
