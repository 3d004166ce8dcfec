// The menus of a conversation's row and of a section.

import { flush, h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { arrange } from "../../store/arrange.js";
import { isDirect, labelOf } from "../../store/channels.js";
import { levelOf, setLevel, summary } from "../../store/inbox.js";
import { added, conversationMoved, isAutomatic, patched, removed, sectionMoved } from "../../store/layout.js";
import { sections, sectionTitle, stored } from "../../store/sidebar.js";
import { hasUnread } from "../../store/unread.js";
import { markConversationRead, markSectionRead } from "./mark-read.js";
import { confirmed, openDialog } from "../ui/dialog.js";
import { Field, Form } from "../ui/form.js";
import { chosenMark, openMenu } from "../ui/menu.js";
import { closeConversation } from "./actions.js";
import { leaveChannel } from "./actions.js";
/** @import { Change } from "../../store/sidebar.js" */
/** @import { Item } from "../ui/menu.js" */

const NAME_MAX = 80;

/** A button that moves loses the focus, so its successor of the same name takes it. @param {Change[]} changes */
function move(...changes) {
  const label = document.activeElement?.getAttribute("aria-label");
  arrange(...changes);
  flush();
  if (!label || document.activeElement !== document.body) return;
  /** @type {HTMLElement | null} */ (document.querySelector(`.sidebar [aria-label="${CSS.escape(label)}"]`))?.focus();
}

/** @param {{ title: string, action: string, value?: string }} words @param {(name: string) => void} take */
const askForName = ({ title, action, value }, take) =>
  openDialog({ title, testid: "section", class: "narrow" }, (close) => {
    const send = (/** @type {Record<string, string>} */ { name }) => {
      if (!name.trim()) return Promise.reject(new Error(t("A section needs a name.")));
      close();
      return Promise.resolve(take(name.trim()));
    };
    const field = h(Field, { label: t("Name"), name: "name", value, required: true, maxlength: NAME_MAX });
    return h(Form, { action, send, cancel: close }, field);
  });

/** @param {string} [key] its first conversation */
export const newSection = (key) =>
  askForName({ title: t("New section"), action: t("Create") }, (name) => {
    const id = crypto.getRandomValues(new Uint32Array(2)).join("-");
    move(added(id, name), ...key ? [conversationMoved(key, id)] : []);
  });

/** @param {string} id @param {string} title @param {boolean} isEmpty */
async function removeSection(id, title, isEmpty) {
  const text = t("Its conversations return to “Channels” and “Direct messages”.");
  if (isEmpty || await confirmed({ title: t("Remove “{section}”?", { section: title }), text, action: t("Remove") })) {
    move(removed(id));
  }
}

/** @param {string[]} all @param {string} one @param {(next?: string) => void} moveBefore @returns {Item[]} */
function steps(all, one, moveBefore) {
  const at = all.indexOf(one);
  return [
    at > 0 && { label: t("Move up"), icon: "up", run: () => moveBefore(all[at - 1]) },
    at < all.length - 1 && { label: t("Move down"), icon: "down", run: () => moveBefore(all[at + 2]) },
  ];
}

/** @param {Element} anchor @param {string} id */
export function openSectionMenu(anchor, id) {
  const shown = sections.value.filter((one) => one.id !== "favourites" || one.keys.length);
  const section = shown.find((one) => one.id === id);
  if (!section || !stored.value) return;
  const title = sectionTitle(section);
  const isOwn = Boolean(section.name);
  const rename = () =>
    askForName(
      { title: t("Rename the section"), action: t("Save"), value: title },
      (name) => move(patched(id, { name })),
    );
  openMenu(anchor, {
    label: title,
    items: [
      section.keys.some(hasUnread) &&
      { label: t("Mark section as read"), icon: "check", run: () => markSectionRead(section.keys) },
      "-",
      isOwn && { label: t("Rename"), icon: "edit", run: rename },
      ...steps(shown.map((one) => one.id), id, (next) => move(sectionMoved(id, next))),
      "-",
      { label: t("New section"), icon: "folder", run: () => newSection() },
      "-",
      isOwn &&
      { label: t("Remove section"), icon: "delete", run: () => removeSection(id, title, !section.keys.length) },
    ],
  });
}

/** @param {string} key */
const homeOf = (key) => isDirect(key) ? "direct" : "channels";
/** @param {string} key */
const sectionOf = (key) => sections.value.find(({ keys }) => keys.includes(key));

/** @param {Element | null} anchor @param {string} key */
function openMoveMenu(anchor, key) {
  const targets = sections.value.filter(({ id }) => !isAutomatic(id) || id === homeOf(key)).map((one) => ({
    label: sectionTitle(one),
    hint: one === sectionOf(key) && chosenMark(),
    run: () => one.keys.includes(key) || move(conversationMoved(key, one.id)),
  }));
  openMenu(anchor, {
    label: t("Move to"),
    head: () => h("h2", { class: "meta menu-title" }, t("Move to")),
    items: [...targets, "-", { label: t("New section…"), run: () => newSection(key) }],
  });
}

/** Its list of sections has "Favourites", too. @param {Element | null} anchor @param {string} key @returns {Item} */
export const moveItem = (anchor, key) =>
  stored.value && sectionOf(key) && { label: t("Move to…"), icon: "folder", run: () => openMoveMenu(anchor, key) };

/** The items that put a conversation into a section. @param {Element | null} anchor @param {string} key @returns {Item[]} */
function sectionItems(anchor, key) {
  const section = stored.value && sectionOf(key);
  if (!section) return [];
  const [label, id] = section.id === "favourites"
    ? [t("Remove from Favourites"), homeOf(key)]
    : [t("Add to Favourites"), "favourites"];
  return [
    { label, icon: "flag", run: () => move(conversationMoved(key, id)) },
    moveItem(anchor, key),
  ];
}

/** @param {Element} anchor @param {string} key */
function close(anchor, key) {
  // The row goes, so the focus moves to its section.
  anchor.closest(".section")?.querySelector("button")?.focus();
  closeConversation(key);
}

/** @param {Element} anchor @param {string} key */
export function openRowMenu(anchor, key) {
  const { id = "channels", keys = [] } = sectionOf(key) ?? {};
  const isMuted = levelOf(key) === "mute";
  const mute = () => setLevel(key, isMuted ? "mentions" : "mute");
  openMenu(anchor, {
    label: labelOf(key),
    testid: "row-menu",
    head: () => h("h2", { class: "meta menu-title cut phone-only" }, labelOf(key)),
    items: [
      ...sectionItems(anchor, key),
      ...isAutomatic(id) ? [] : steps(keys, key, (next) => move(conversationMoved(key, id, next))),
      "-",
      hasUnread(key) && { label: t("Mark as read"), icon: "check", run: () => markConversationRead(key) },
      summary.value && { label: isMuted ? t("Unmute") : t("Mute"), icon: isMuted ? "bell" : "mute", run: mute },
      "-",
      isDirect(key)
        ? { label: t("Close conversation"), icon: "close", run: () => close(anchor, key) }
        : { label: t("Leave channel"), icon: "leave", danger: true, run: () => leaveChannel(key) },
    ],
  });
}
