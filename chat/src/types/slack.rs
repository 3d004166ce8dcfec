//! Slack-style ids of channels and users: `general` is `CGENERALZ9`, and `ada` is `UADAZ9Z9Z9`. The encoding is
//! reversible, so no id is stored.
//!
//! Letters become upper case, and digits stay. `ZZ` is `z`, `Z0` is `-`, `Z1` is `_`, and `ZX41` is the byte 0x41. `Z9`
//! pads short ids, because some clients mistake a short id for a name. The name of a private conversation is an id
//! already.

use crate::types::names::{ChannelName, UserName, is_private_id};
use std::fmt::Write as _;

/// The id of the only team.
pub const TEAM: &str = "TLOCKSTEP";

/// The minimum length of an id, including its prefix.
const BYTES_MIN: usize = 9;

fn id(kind: char, name: &str) -> String {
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

fn name(kind: char, of: &str) -> Option<String> {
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

pub fn channel_id(channel: &ChannelName) -> String {
    if channel.is_private() { channel.as_str().to_owned() } else { id('C', channel.as_str()) }
}

pub fn channel_of(id: &str) -> Option<ChannelName> {
    if is_private_id(id) {
        return ChannelName::new(id).ok();
    }
    ChannelName::new(&name('C', id)?).ok()
}

pub fn user_id(user: &str) -> String {
    id('U', user)
}

pub fn user_of(id: &str) -> Option<UserName> {
    UserName::new(&name('U', id)?).ok()
}

/// The id of a program that posts under the user's name.
pub fn bot_id(user: &str) -> String {
    id('B', user)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_name_has_one_id_and_is_found_by_it() {
        for (name, id) in [
            ("general", "CGENERALZ9"),
            ("a", "CAZ9Z9Z9Z9"),
            ("z9", "CZZ9Z9Z9Z9"),
            ("ops-2_zoo", "COPSZ02Z1ZZOO"),
            ("GABCDEFGHIJKLMNOPQRST", "GABCDEFGHIJKLMNOPQRST"),
        ] {
            let channel = ChannelName::new(name).expect("a name");
            assert_eq!(channel_id(&channel), id);
            assert_eq!(channel_of(id), Some(channel), "{id}");
            assert!(id.len() >= BYTES_MIN && id.bytes().all(|byte| byte.is_ascii_uppercase() || byte.is_ascii_digit()));
        }
        for name in ["ada", "Ada.L", "z", "~!", "x_y-z"] {
            let user = UserName::new(name).expect("a name");
            assert_eq!(user_of(&user_id(name)), Some(user), "{name}");
        }
        assert_eq!((user_id("Ada"), bot_id("ada")), ("UZX41DAZ9".to_owned(), "BADAZ9Z9Z9".to_owned()));
    }

    #[test]
    fn a_malformed_id_has_no_name() {
        for id in ["", "C", "general", "CGENERAL", "CGENERALZ9Z9", "CgeneralZ9", "CZX", "CGENERALZXé", "UADAZ9Z9Z9"] {
            assert_eq!(channel_of(id), None, "{id}");
        }
        assert_eq!(user_of("CGENERALZ9"), None);
    }
}
