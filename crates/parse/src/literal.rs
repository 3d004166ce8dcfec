//! Keeps the text of an outside sender from becoming markup.

use crate::markdown::escaped;
use lockstep_text::{SIGNS, harmless};

/// A plain text for a message: it mentions nobody, and hides no address. A character takes at most 6 bytes.
pub fn literal(plain: &str) -> String {
    let mut text = String::new();
    for character in escaped(&harmless(plain)).replace("](", "] (").replace('＠', "@").chars() {
        let is_in_word = character == '_' && text.ends_with(|last: char| last.is_ascii_alphanumeric());
        match SIGNS.iter().find(|(_, sign)| sign.starts_with(character) && !is_in_word) {
            Some((entity, _)) => text.push_str(entity),
            None => text.push(character),
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_text_of_a_sender_stays_plain() {
        let sent = "@ada <!channel> *a* _b_ `c` disk_used > 1 &amp; &#64;bob";
        let parts = lockstep_text::parse(&literal(sent));

        assert_eq!(parts.plain(), sent);
        assert!(parts.mentions().is_empty() && !parts.calls_everyone());
        assert_eq!(literal("[a](b) c_d ＠ada"), "[a] (b) c_d &#64;ada");
    }
}
