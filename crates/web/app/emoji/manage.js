// The dialogs that add and remove the team's emoji.

import { reasonOf, request } from "../api/client.js";
import { pause } from "../api/retry.js";
import { h } from "../lib/dom.js";
import { plural, rich, showNumber, t } from "../lib/language.js";
import { signal } from "../lib/signal.js";
import { isEmojiName, NAME_BYTES_MAX } from "../text/emoji-names.js";
import { confirmed, openDialog } from "../views/ui/dialog.js";
import { Field, Form } from "../views/ui/form.js";
import { attempt, toast } from "../views/ui/toast.js";
import { customs, unaliased } from "./custom.js";
import { reloadCustom } from "./follow.js";
import { nameOfFile, pictureOf, toName } from "./prepare.js";

/** @typedef {{ added: number, refused: [string, string][], isOver: boolean }} Progress */

const SLOW_DOWN_MS = 3_000;
const NO_NAME = t("A name needs 1 to 80 letters or digits. A letter outside a-z counts as two or more.");

/** @param {string} name */
const pathOf = (name) => /** @type {const} */ (`/v1/emoji/${encodeURIComponent(name)}`);

/** @param {string} name @param {File} file */
async function put(name, file) {
  if (!isEmojiName(name)) throw new Error(NO_NAME);
  await request("PUT", pathOf(name), await pictureOf(file));
}

/** @param {string} label @param {string} name @param {object} more */
const nameField = (label, name, more) =>
  h(Field, { label, name, required: true, maxlength: NAME_BYTES_MAX + 2, autocapitalize: "none", ...more });

/** @param {File} file */
const addOne = (file) =>
  openDialog({ title: t("Add an emoji"), class: "narrow" }, (close) => {
    const send = async (/** @type {Record<string, string>} */ { name }) => {
      await put(toName(name), file);
      await reloadCustom();
      close();
      toast(t(":{name}: is added.", { name: toName(name) }));
    };
    const hint = rich("For {file}. People type the name between colons.", { file: h("bdi", null, file.name) });
    const field = nameField(t("Name"), "name", { value: nameOfFile(file), hint });
    return h(Form, { testid: "new-emoji", action: t("Add"), cancel: close, send }, field);
  });

/** A large folder can meet the limit of requests. @param {File} file @param {() => boolean} isWanted */
async function putWithRetries(file, isWanted) {
  for (;;) {
    try {
      return await put(nameOfFile(file), file);
    } catch (error) {
      if (Object(error).status !== 429 || !isWanted()) throw error;
      await pause(SLOW_DOWN_MS);
    }
  }
}

/** @param {Progress} progress @param {number} total @param {() => void} close */
function report({ added, refused, isOver }, total, close) {
  const words = isOver
    ? plural(total, "{added} of {count} file added.", "{added} of {count} files added.", { added: showNumber(added) })
    : plural(total, "Adding {count} file. Keep this page open.", "Adding {count} files. Keep this page open.");
  const line = (/** @type {[string, string]} */ [name, reason]) =>
    h("li", null, h("b", null, h("bdi", null, name)), h("span", { class: "meta" }, reason));
  return [
    h("p", { role: "status" }, words),
    !isOver && h("progress", { max: total, value: added + refused.length, "aria-label": t("Files") }),
    refused.length > 0 && [
      h("h3", null, t("Not added")),
      h("ul", { class: "refused-files", tabindex: 0, "aria-label": t("Not added") }, refused.map(line)),
    ],
    h(
      "div",
      { class: "buttons" },
      h("button", { type: "button", class: "button", onClick: close }, isOver ? t("Done") : t("Stop")),
    ),
  ];
}

/** Each file's name becomes its emoji's name. Closing the dialog stops the work. @param {File[]} files */
async function addMany(files) {
  const progress = signal(/** @type {Progress} */ ({ added: 0, refused: [], isOver: false }));
  const options = { title: t("Add emoji"), testid: "emoji-report", class: "emoji-report" };
  const { element } = openDialog(options, (close) => report(progress.value, files.length, close));
  for (const file of files) {
    if (!element.isConnected) break;
    const old = progress.value;
    progress.value = await putWithRetries(file, () => element.isConnected).then(
      () => ({ ...old, added: old.added + 1 }),
      (error) => /** @type {Progress} */ ({ ...old, refused: [...old.refused, [file.name, reasonOf(error)]] }),
    );
  }
  await reloadCustom();
  progress.value = { ...progress.value, isOver: true };
  if (!element.isConnected) {
    toast(plural(progress.value.added, "Stopped after {count} new emoji.", "Stopped after {count} new emoji."));
  }
}

/** A folder's hidden files, such as `.DS_Store`, are left out. @param {File[]} chosen */
export function addFiles(chosen) {
  const files = chosen.filter(({ name }) => !name.startsWith(".")).sort((a, b) => a.name.localeCompare(b.name));
  if (files.length === 1) addOne(files[0]);
  else if (files.length) addMany(files);
  else toast(t("The folder has no pictures."), { bad: true });
}

/** @param {string} [original] */
export const addAlias = (original) =>
  openDialog({
    title: original ? t("Add an alias of :{name}:", { name: original }) : t("Add an alias"),
    class: "narrow",
  }, (close) => {
    const send = async (/** @type {Record<string, string>} */ fields) => {
      const name = toName(fields.name);
      const of = unaliased(original ?? toName(fields.of));
      if (!isEmojiName(name) || !isEmojiName(of)) throw new Error(NO_NAME);
      await request("PUT", `${pathOf(name)}/alias`, { of });
      await reloadCustom();
      close();
      toast(t(":{alias}: now shows :{original}:.", { alias: name, original: of }));
    };
    return h(
      Form,
      { testid: "new-alias", action: t("Add"), cancel: close, send, blame: { emoji_taken: "name" } },
      !original &&
        nameField(t("Emoji|a single one"), "of", { hint: t("The name of a standard emoji, or of one of the team.") }),
      nameField(t("Further name"), "name", {}),
    );
  });

/** @param {string} name */
export async function removeEmoji(name) {
  const aliases = [...customs.peek()?.values() ?? []].filter(({ alias_of }) => alias_of === name);
  const text = aliases.length
    ? t("Messages and reactions then show its name as text. Its aliases go, too: {aliases}.", {
      aliases: aliases.map((one) => `:${one.name}:`).join(", "),
    })
    : t("Messages and reactions then show its name as text.");
  if (!await confirmed({ title: t("Remove :{name}:?", { name }), text, action: t("Remove"), danger: true })) return;
  await attempt(request("DELETE", pathOf(name)));
  await reloadCustom();
}
