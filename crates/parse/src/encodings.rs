//! Turns bytes into text. Every input of the program passes through [`decode`].

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
pub use encoding_rs::{Encoding, UTF_8};
use std::borrow::Cow;

/// A guess examines this much, from the first byte beyond ASCII on.
const SAMPLE_BYTES: usize = 4 << 10;

pub struct Decoded<'a> {
    /// U+FFFD replaces the bytes that are invalid in the encoding.
    pub text: Cow<'a, str>,
    encoding: &'static Encoding,
    has_invalid_bytes: bool,
}

/// Why bytes are not text. The message lacks its subject: "the body", or the name of a file.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum Undecodable {
    #[error("has bytes that are not {encoding} in line {line}, and may be in an older encoding such as Windows-1252")]
    InvalidBytes { encoding: &'static str, line: usize },
    #[error("has zero bytes, so it is either not text, or UTF-16 without a byte order mark")]
    ZeroBytes,
}

/// A byte order mark overrides `encoding`, and is removed.
pub fn decode<'a>(bytes: &'a [u8], encoding: &'static Encoding) -> Decoded<'a> {
    let (text, encoding, has_invalid_bytes) = encoding.decode(bytes);
    Decoded { text, encoding, has_invalid_bytes }
}

/// The encoding that a `charset` parameter names, or else UTF-8.
pub fn declared(charset: Option<&str>) -> &'static Encoding {
    charset.and_then(|name| Encoding::for_label(name.as_bytes())).unwrap_or(UTF_8)
}

/// The likely encoding of a document that declares none, as Firefox guesses it. The bytes may end inside a character.
///
/// Use it only for a text that is shown or searched. A wrong guess must never change a message or a setting.
pub fn guess(bytes: &[u8]) -> &'static Encoding {
    let sample = &bytes[..bytes.len().min(Encoding::ascii_valid_up_to(bytes) + SAMPLE_BYTES)];
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(sample, false);
    detector.guess(None, Utf8Detection::Allow)
}

impl<'a> Decoded<'a> {
    pub fn error(&self) -> Option<Undecodable> {
        if self.text.contains('\0') {
            return Some(Undecodable::ZeroBytes);
        }
        self.has_invalid_bytes.then(|| {
            let valid = self.text.split(char::REPLACEMENT_CHARACTER).next().unwrap_or_default();
            Undecodable::InvalidBytes { encoding: self.encoding.name(), line: 1 + valid.matches('\n').count() }
        })
    }

    /// The text, unless a part of it was lost.
    pub fn strict(self) -> Result<Cow<'a, str>, Undecodable> {
        self.error().map_or(Ok(self.text), Err)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(bytes: &[u8], charset: Option<&str>) -> Result<String, Undecodable> {
        decode(bytes, declared(charset)).strict().map(Cow::into_owned)
    }

    fn utf_16(text: &str, bytes_of: fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(bytes_of).collect()
    }

    #[test]
    fn a_byte_order_mark_or_a_charset_names_the_encoding() {
        for (bytes, charset) in [
            ("Grüße".as_bytes().to_vec(), None),
            ("\u{feff}Grüße".as_bytes().to_vec(), Some("latin1")),
            (utf_16("\u{feff}Grüße", u16::to_le_bytes), None),
            (utf_16("\u{feff}Grüße", u16::to_be_bytes), None),
            (utf_16("Grüße", u16::to_le_bytes), Some("utf-16")),
            (b"Gr\xfc\xdfe".to_vec(), Some("latin1")),
        ] {
            assert_eq!(read(&bytes, charset).as_deref(), Ok("Grüße"), "{bytes:?}");
        }
    }

    #[test]
    fn an_undeclared_encoding_is_refused_with_its_cause() {
        for charset in [None, Some("utf-8"), Some("no-such-charset")] {
            assert_eq!(read(b"a\nb\xfc", charset), Err(Undecodable::InvalidBytes { encoding: "UTF-8", line: 2 }));
        }
        assert_eq!(read(&utf_16("Grüße", u16::to_le_bytes), None), Err(Undecodable::ZeroBytes));
    }

    #[test]
    fn the_encoding_of_a_document_is_guessed_from_its_first_letters_beyond_ascii() {
        let log = "started\n".repeat(1_000);
        for (label, words) in
            [("utf-8", "Viele Grüße"), ("latin1", "Viele Grüße"), ("shift_jis", "会議の資料を送ります")]
        {
            let text = log.clone() + words;
            let (bytes, ..) = declared(Some(label)).encode(&text);
            assert_eq!(decode(&bytes, guess(&bytes)).text, text, "{label}");
        }
    }
}
