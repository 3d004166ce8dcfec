//! The meaning of a stored text. Mentions, search, Slack's API and the terminal all read it through [`parse`].
//!
//! The markup is Slack's, with the Markdown that people type out of habit: see `docs/use/writing.md`. The parser runs
//! in linear time, and its depth of calls does not depend on the input.
//!
//! The web page has the same parser in `crates/web/app/text`, file by file. `tests/cases.json` and a random test compare them.
//! So change both together.

mod angles;
mod blocks;
mod emoji;
mod fold;
mod harmless;
pub mod ids;
mod inline;
mod letters;
mod links;
mod loose;
mod markdown;
mod names;
mod parts;
mod pattern;
mod plain;
mod stem;
mod strict;
mod tokens;

pub use angles::{escaped, people_in_angles};
pub use blocks::parse;
pub use emoji::{emoji_of, first_emoji_name, name_of_emoji, normal_emoji_name};
pub use fold::{contains_at_word_start, fold, is_word_edge, without_accents};
pub use harmless::{harmless, is_unsafe};
pub use inline::is_emphasis;
pub use letters::SIGNS;
pub use loose::{Fit, LooseWord, fold_but_umlauts};
pub use parts::{Block, BlockKind, Span, SpanKind, Style};
pub use pattern::Pattern;
pub use plain::{MENTIONED_MAX, Parts, has_markup};
pub use stem::Stem;
pub use strict::{rewritten, strict};
pub use tokens::{Token, may_hide_words, tokens};
