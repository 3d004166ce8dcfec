//! The path of the picture of a custom emoji.

use lockstep_chat::CustomEmoji;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};

const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_');

/// `None` for an alias.
pub fn picture_path(CustomEmoji { name, alias_of, added_at, .. }: &CustomEmoji) -> Option<String> {
    alias_of
        .is_none()
        .then(|| format!("/v1/emoji/{}/picture?v={added_at}", utf8_percent_encode(name.as_str(), ESCAPED)))
}
