//! Slack-style ids of channels and users: `general` is `CGENERALZ9`, and `ada` is `UADAZ9Z9Z9`. The encoding is
//! reversible, so no id is stored.
//!
//! Letters become upper case, and digits stay. `ZZ` is `z`, `Z0` is `-`, `Z1` is `_`, and `ZX41` is the byte 0x41. `Z9`
//! pads short ids, because some clients mistake a short id for a name. The name of a private conversation is an id
//! already.

use std::fmt::Write as _;

/// The minimum length of an id, including its prefix.
const BYTES_MIN: usize = 9;

/// `kind` is the first letter of the id: `U` for a user, `C` for a channel.
pub fn id(kind: char, name: &str) -> String {
    let mut id = String::from(kind);
    for byte in name.bytes() {
        match byte {
            b'z' => id.push_str("ZZ"),
            b'-' => id.push_str("Z0"),
            b'_' => id.push_str("Z1"),
            b'a'..=b'y' | b'0'..=b'9' => id.push(char::from(byte.to_ascii_uppercase())),
            _ => drop(write!(id, "ZX{byte:02X}")), // Writing to memory cannot fail.
        }
    }
    while id.len() < BYTES_MIN {
        id.push_str("Z9");
    }
    id
}

/// The name in an id of this kind.
pub fn name(kind: char, of: &str) -> Option<String> {
    let (mut name, mut rest) = (Vec::new(), of.strip_prefix(kind)?.as_bytes());
    loop {
        let (byte, after) = match rest {
            [] | [b'Z', b'9', ..] => break,
            [b'Z', b'Z', after @ ..] => (b'z', after),
            [b'Z', b'0', after @ ..] => (b'-', after),
            [b'Z', b'1', after @ ..] => (b'_', after),
            [b'Z', b'X', high, low, after @ ..] => {
                let digits = [*high, *low];
                (u8::from_str_radix(std::str::from_utf8(&digits).ok()?, 16).ok()?, after)
            }
            [plain, after @ ..] => (plain.to_ascii_lowercase(), after),
        };
        name.push(byte);
        rest = after;
    }
    // Accept only the canonical id of a name.
    String::from_utf8(name).ok().filter(|name| id(kind, name) == of)
}
