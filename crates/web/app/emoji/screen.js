// The screen that lists the team's emoji.

import { h } from "../lib/dom.js";
import { useEffect, useState } from "../lib/hooks.js";
import { icon } from "../lib/icons.js";
import { plural, t } from "../lib/language.js";
import { nameOf } from "../store/people.js";
import { isAdmin, isGuest, me } from "../store/session.js";
import { Filter } from "../views/ui/form.js";
import { Loading } from "../views/ui/loading.js";
import { openMenu } from "../views/ui/menu.js";
import { moreButton } from "../views/ui/pages.js";
import { Empty, Screen } from "../views/ui/screen.js";
import { customNames, customs, loadCustom } from "./custom.js";
import { addAlias, addFiles, removeEmoji } from "./manage.js";
import { findNames } from "./search.js";
import { Emoji } from "./view.js";
/** @import { CustomEmoji } from "../api/types.js" */

const PAGE = 120;

/** A folder's picker takes no filter of types. @param {Record<string, unknown>} kind */
function chooseFiles(kind) {
  document.querySelector("[data-testid=emoji-files]")?.remove();
  const input = Object.assign(document.createElement("input"), { type: "file", hidden: true, ...kind });
  input.dataset.testid = "emoji-files";
  input.onchange = () => {
    input.remove();
    addFiles([...input.files ?? []]);
  };
  // Safari sends no event to a field outside the document.
  document.body.append(input);
  input.click();
}

/** @param {any} event */
const openAdding = (event) =>
  openMenu(event.currentTarget, {
    label: t("Add emoji"),
    align: "end",
    items: [
      { label: t("Choose pictures"), icon: "image", run: () => chooseFiles({ multiple: true, accept: "image/*" }) },
      { label: t("Choose a folder"), icon: "folder", run: () => chooseFiles({ webkitdirectory: true }) },
      { label: t("Add an alias"), icon: "link", run: () => addAlias() },
    ],
  });

/** @param {{ emoji: CustomEmoji }} props */
function Entry({ emoji: { name, alias_of, added_by } }) {
  const label = t("Actions for :{name}:", { name });
  const onClick = (/** @type {any} */ event) =>
    openMenu(event.currentTarget, {
      label,
      align: "end",
      items: [
        { label: t("Add an alias"), icon: "link", run: () => addAlias(alias_of ?? name) },
        (isAdmin() || added_by === me()) &&
        { label: t("Remove"), icon: "delete", danger: true, run: () => removeEmoji(name) },
      ],
    });
  const about = [
    alias_of && t("Alias of :{name}:", { name: alias_of }),
    alias_of && added_by && " · ",
    added_by && h("bdi", null, nameOf(added_by)),
  ];
  const tool = { type: "button", class: "tool", "aria-label": label, "aria-haspopup": "menu", onClick };
  return h(
    "li",
    { class: "row box", "data-testid": "custom-emoji", "data-name": name },
    h("span", { class: "sample", "aria-hidden": true }, h(Emoji, { name })),
    h("span", { class: "grow" }, h("b", { class: "cut" }, `:${name}:`), h("span", { class: "meta cut" }, about)),
    !isGuest() && h("button", tool, icon("more")),
  );
}

/** @param {{ all: Map<string, CustomEmoji> }} props */
function List({ all }) {
  const [typed, onInput] = useState("");
  const [count, setCount] = useState(PAGE);
  const names = typed.trim() ? findNames(customNames(), typed).map(({ name }) => name) : customNames().sort();
  const entry = (/** @type {string} */ name) =>
    h(Entry, { key: name, emoji: /** @type {CustomEmoji} */ (all.get(name)) });
  return [
    h(Filter, { label: t("Find an emoji"), value: typed, onInput }),
    h("p", { class: "meta", role: "status" }, plural(names.length, "{count} emoji", "{count} emoji")),
    h("ul", { class: "custom-emojis" }, names.slice(0, count).map(entry)),
    names.length > count && moreButton(t("Show more"), () => setCount(count + PAGE)),
  ];
}

/** @param {Map<string, CustomEmoji> | undefined} all */
function content(all) {
  if (all?.size) return h(List, { all });
  const text = all
    ? t("Add pictures, one by one or a whole folder. Everybody can then use them in messages and reactions.")
    : t("They are not available yet.");
  return h(Empty, { icon: "smile", title: t("No custom emoji"), text: all && isGuest() ? null : text });
}

export function EmojiScreen() {
  const [isReady, setReady] = useState(false);
  useEffect(() => void loadCustom().then(() => setReady(true)), []);
  const all = customs.value;
  const add = { type: "button", class: "button primary", "aria-haspopup": "menu", onClick: openAdding };
  const tools = all && !isGuest() && h("button", add, icon("plus"), t("Add emoji"));
  return h(
    Screen,
    { name: "emoji", title: t("Custom emoji"), tools, wide: true },
    isReady ? content(all) : h(Loading, {}),
  );
}
