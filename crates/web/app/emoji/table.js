// Slack's table of emoji: the look-up by name, with skin tones. `crates/web/tools/emoji_table.py` writes the data.

/**
 * The picture, its names, its description if that differs from the first name, the picture in skin tone 2, and the
 * picture of two people in the tones 2 and 3.
 * @typedef {[string, string, string, string?, string?]} Row
 */

/**
 * @typedef {object} Emoji
 * @property {string} picture
 * @property {string[]} names The first one is Slack's own.
 * @property {string} title
 * @property {string} category
 * @property {string} [toned]
 * @property {string} [mixed]
 */

/** @typedef {{ all: Emoji[], byName: Map<string, Emoji> }} Table */

/**
 * @param {Record<string, Row[]>} categories
 * @returns {Table}
 */
export function tableOf(categories) {
  const all = Object.entries(categories).flatMap(([category, rows]) =>
    rows.map(([picture, list, description, toned, mixed]) => {
      const names = list.split(" ");
      return { picture, names, title: description || names[0].replace(/[_-]/g, " "), category, toned, mixed };
    })
  );
  return { all, byName: new Map(all.flatMap((one) => one.names.map((name) => [name, one]))) };
}

/** @param {string} tone Slack's number, from 2 to 6. */
const modifier = (tone) => String.fromCodePoint(0x1f3f9 + Number(tone));

/**
 * The picture for a name such as `tada`, `+1::skin-tone-3` or `handshake::skin-tone-2-5`. An emoji that has no skin
 * ignores the tone.
 * @param {Table} table
 * @param {string} name
 */
export function pictureIn(table, name) {
  const [base, suffix = ""] = name.split("::");
  const emoji = table.byName.get(base);
  const [, first, second = first] = suffix.match(/^skin-tone-([2-6])(?:-([2-6]))?$/) ?? [];
  if (!emoji?.toned || !first) return emoji?.picture;
  const model = first !== second && emoji.mixed || emoji.toned;
  return model.replace(/[\u{1f3fb}\u{1f3fc}]/gu, (found) => modifier(found === modifier("2") ? first : second));
}

/**
 * The name of an emoji in a skin tone. Tone 1 is the yellow default.
 * @param {Emoji} emoji
 * @param {string} name
 * @param {number} tone
 */
export function withTone(emoji, name, tone) {
  return emoji.toned && tone > 1 ? `${name}::skin-tone-${tone}` : name;
}
