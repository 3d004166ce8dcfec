//! Writes texts as JSON. Most need no escapes, and are copied at once instead of byte by byte.

use serde::{Deserialize, Serialize, Serializer};
use serde_json::ser::{Formatter, Serializer as JsonSerializer};
use std::io;

/// A text for [`write()`]. Any other JSON serializer would write the text as an array of bytes.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(transparent)]
pub struct PlainStr<'a>(pub &'a str);

impl Serialize for PlainStr<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self(text) = *self;
        match has_escapes(text) {
            true => serializer.serialize_str(text),
            false => serializer.serialize_bytes(text.as_bytes()),
        }
    }
}

/// Whether JSON must escape a byte of `text` (RFC 8259, section 7). The loop has no early exit, so that the compiler
/// can vectorize it.
fn has_escapes(text: &str) -> bool {
    text.bytes().fold(false, |found, byte| found | (byte < b' ') | (byte == b'"') | (byte == b'\\'))
}

/// Compact JSON that writes a byte array as a string without escapes.
struct Plain;

impl Formatter for Plain {
    fn write_byte_array<W: ?Sized + io::Write>(&mut self, writer: &mut W, text: &[u8]) -> io::Result<()> {
        writer.write_all(b"\"")?;
        writer.write_all(text)?;
        writer.write_all(b"\"")
    }
}

/// Serializes `value`. `space` is the initial capacity in bytes.
pub fn write<T: Serialize>(value: &T, space: usize) -> serde_json::Result<Vec<u8>> {
    let mut json = Vec::with_capacity(space);
    value.serialize(&mut JsonSerializer::with_formatter(&mut json, Plain))?;
    Ok(json)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_text_is_written_as_serde_json_writes_it() {
        let every = (0..=0x2ff).filter_map(char::from_u32);
        let more = ["\u{2028}", "\u{1f600}", "\u{ffff}", "\u{10ffff}", "", "\"", "\\", "plain"];
        for special in every.map(String::from).chain(more.map(str::to_owned)) {
            for text in [special.clone(), format!("{}{special}", "before ".repeat(9)), format!("{special} and behind")]
            {
                let json = write(&PlainStr(&text), 0).expect("JSON");
                assert_eq!(json, serde_json::to_vec(&text).expect("JSON"), "{text:?}");
            }
        }
    }
}
