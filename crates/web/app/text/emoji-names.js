// The rule for the names of emoji. Mirrors `crates/text/src/emoji.rs`.

export const NAME_BYTES_MAX = 80;

/** A pattern for one character of a name in a text: a visible letter, mark or digit of any script, or one of three signs. */
export const EMOJI_LETTER = /(?:(?![A-Z\p{DI}])[\p{L}\p{M}\p{N}_+-])/u.source;
/** A stored name may also have an apostrophe. */
export const EMOJI_NAME = `(?:${EMOJI_LETTER}|')+`;

const REACTION = new RegExp(`^${EMOJI_NAME}(?:::${EMOJI_NAME})?$`, "u");

/** The one spelling of a name. @param {string} typed */
export const normalName = (typed) => typed.toLowerCase().normalize("NFC");

/** Whether the gateway takes this name for a reaction. @param {string} name from `normalName` */
export const isEmojiName = (name) => new TextEncoder().encode(name).length <= NAME_BYTES_MAX && REACTION.test(name);
