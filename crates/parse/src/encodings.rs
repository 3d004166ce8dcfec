//! Turns bytes into text, in the encodings that programs send.

use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE};
use std::borrow::Cow;

/// The reason, for people.
#[derive(Debug, PartialEq, Eq)]
pub struct Undecodable(pub String);

/// Detects UTF-16 without a byte order mark. This works if exactly one byte of the first character is 0, as in ASCII
/// characters.
pub fn utf_16(body: &[u8]) -> Option<&'static Encoding> {
    match body {
        [0, 1..=255, ..] => Some(UTF_16BE),
        [1..=255, 0, ..] => Some(UTF_16LE),
        _ => None,
    }
}

/// Decodes the body. A byte order mark decides first, then the zero bytes of UTF-16. Otherwise valid UTF-8 takes
/// precedence over `charset`.
pub fn characters<'a>(body: &'a [u8], charset: Option<&str>) -> Result<Cow<'a, str>, Undecodable> {
    if let Some((encoding, mark_bytes)) = Encoding::for_bom(body) {
        return decoded(encoding, &body[mark_bytes..]);
    }
    if let Some(encoding) = utf_16(body) {
        return decoded(encoding, body);
    }
    let error = match std::str::from_utf8(body) {
        Ok(text) => return Ok(Cow::Borrowed(text)),
        Err(error) => error,
    };
    match charset.and_then(|name| Encoding::for_label(name.as_bytes())) {
        Some(encoding) if encoding != UTF_8 => decoded(encoding, body),
        Some(_) | None => Err(not_utf_8(body, error.valid_up_to())),
    }
}

/// Decodes the beginning of a file by its byte order mark, or else as UTF-8. Invalid bytes become U+FFFD.
pub fn lossy(bytes: &[u8]) -> Cow<'_, str> {
    UTF_8.decode(bytes).0
}

fn decoded<'a>(encoding: &'static Encoding, body: &'a [u8]) -> Result<Cow<'a, str>, Undecodable> {
    let text = encoding.decode_without_bom_handling_and_without_replacement(body);
    text.ok_or_else(|| Undecodable(format!("the body is not valid {}. Send UTF-8", encoding.name())))
}

fn not_utf_8(body: &[u8], at: usize) -> Undecodable {
    let byte = body.get(at).copied().unwrap_or_default();
    Undecodable(format!(
        "the body is not UTF-8: byte {at} is {byte:#04x}. Send UTF-8, or name the encoding, such as Content-Type: text/plain; \
         charset=windows-1252"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_is_read_in_the_encodings_that_programs_send() {
        let text = "{\"text\": \"Gr\u{fc}\u{df}e \u{1f44b}\"}";
        let utf_16: Vec<u16> = text.encode_utf16().collect();
        let little: Vec<u8> = utf_16.iter().flat_map(|unit| unit.to_le_bytes()).collect();
        let big: Vec<u8> = utf_16.iter().flat_map(|unit| unit.to_be_bytes()).collect();
        let marked = |mark: &[u8], bytes: &[u8]| [mark, bytes].concat();
        for bytes in [
            text.as_bytes().to_vec(),
            marked(&[0xef, 0xbb, 0xbf], text.as_bytes()),
            marked(&[0xff, 0xfe], &little),
            marked(&[0xfe, 0xff], &big),
            little,
            big,
        ] {
            assert_eq!(characters(&bytes, None).expect("text"), text, "{bytes:?}");
        }
        assert_eq!(characters(b"Gr\xfc\xdfe", Some("latin1")).expect("text"), "Gr\u{fc}\u{df}e");
        assert_eq!(characters("\u{fc}".as_bytes(), Some("latin1")).expect("text"), "\u{fc}", "the charset is wrong");
    }

    #[test]
    fn an_unknown_encoding_is_named_with_the_byte_that_shows_it() {
        for charset in [None, Some("utf-8"), Some("no-such-charset")] {
            let Err(Undecodable(reason)) = characters(b"ab\xfc", charset) else { panic!("it is no UTF-8") };
            assert!(reason.contains("byte 2 is 0xfc"), "{reason}");
        }
        assert!(characters(&[0xff, 0xfe, 0x00], None).is_err(), "half a character");
    }
}
