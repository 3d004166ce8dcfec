//! Reads arguments in the forms that models write, because each refusal costs them a turn. The schemas name the exact form.

use lockstep_chat::{Emoji, Invalid, Text};
use lockstep_parse::{markdown, names};
use serde::de::{Deserializer, Error, Visitor};
use std::fmt;

/// Gives a single value as a text in lower case. Null is empty. The field names the expected value.
struct Scalar(&'static str);

impl Visitor<'_> for Scalar {
    type Value = String;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0)
    }

    fn visit_unit<E: Error>(self) -> Result<String, E> {
        Ok(String::new())
    }

    fn visit_bool<E: Error>(self, value: bool) -> Result<String, E> {
        Ok(value.to_string())
    }

    fn visit_u64<E: Error>(self, value: u64) -> Result<String, E> {
        Ok(value.to_string())
    }

    fn visit_f64<E: Error>(self, value: f64) -> Result<String, E> {
        Ok(value.to_string())
    }

    fn visit_str<E: Error>(self, value: &str) -> Result<String, E> {
        Ok(value.trim().to_ascii_lowercase())
    }
}

fn parsed<'de, D: Deserializer<'de>, T: std::str::FromStr>(
    from: D,
    expected: &'static str,
) -> Result<Option<T>, D::Error> {
    let text = from.deserialize_any(Scalar(expected))?;
    if text.is_empty() {
        return Ok(None);
    }

    text.parse().map(Some).map_err(|_| Error::custom(format!("must be {expected}")))
}

/// Takes `5`, `5.0` and `"5"`.
pub fn number<'de, D: Deserializer<'de>>(from: D) -> Result<Option<u32>, D::Error> {
    parsed(from, "a whole number such as 20")
}

/// Takes `true` and `"true"`.
pub fn flag<'de, D: Deserializer<'de>>(from: D) -> Result<Option<bool>, D::Error> {
    parsed(from, "true or false")
}

/// Takes a name, or the picture of a standard emoji.
pub fn emoji(typed: &str) -> Result<Emoji, Invalid> {
    let typed = typed.trim();
    let name = lockstep_text::name_of_emoji(typed).unwrap_or_else(|| typed.replace(' ', "+"));
    names::emoji(&name).map_err(|_| Invalid::new("emoji", "must be one emoji, or a name such as tada or +1"))
}

/// Converts the Markdown of a message, and refuses a text that shows nothing.
pub fn message_text(typed: &str) -> Result<Text, Invalid> {
    let has_no_width = |sign| matches!(sign, '\u{200b}'..='\u{200d}' | '\u{2060}' | '\u{feff}');
    if typed.chars().all(|sign| sign.is_whitespace() || lockstep_text::is_unsafe(sign) || has_no_width(sign)) {
        return Err(Invalid::new("text", "is blank; pass the words of the message"));
    }

    markdown::text_of(typed)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn numbers_and_flags_may_stand_in_quotes() {
        assert_eq!([json!(5), json!(5.0), json!(" 5")].map(|value| number(value).expect("read")), [Some(5); 3]);
        assert_eq!([json!(null), json!("")].map(|value| number(value).expect("read")), [None; 2]);
        assert_eq!([json!(true), json!("False")].map(|value| flag(value).expect("read")), [Some(true), Some(false)]);

        for value in [json!("many"), json!(-1), json!(1.5), json!([5]), json!(true)] {
            assert!(number(value).expect_err("refused").to_string().contains("a whole number"));
        }
    }

    #[test]
    fn a_reaction_is_a_name_or_a_picture() {
        let all = ["👍", " 👍🏽 ", "\u{2139}", ":Tada:", "了解"].map(|typed| emoji(typed).expect("a name").to_string());

        assert_eq!(all, ["+1", "+1::skin-tone-4", "information_source", "tada", "了解"]);
        assert_eq!(emoji("👍🎉").expect_err("two").field, "emoji");
    }

    #[test]
    fn a_blank_text_is_refused() {
        for typed in ["", " ", "\n\t", "\u{3000}\u{a0}", "\u{200b}\u{200e}"] {
            assert_eq!(message_text(typed).expect_err("blank").field, "text");
        }
        assert_eq!(message_text("👍").expect("a text").as_str(), "👍");
    }
}
