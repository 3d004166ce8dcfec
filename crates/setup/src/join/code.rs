//! The text of a join code: a secret, the fingerprint of the cluster's authority, an address, and a checksum.

use crate::SetupError;
use data_encoding::BASE32_DNSSEC as BASE32;

const CHECKSUM_BYTES: usize = 4;

pub(super) type Secret = [u8; 16];
pub(super) type Fingerprint = [u8; 16];

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Code {
    pub secret: Secret,
    pub authority: Fingerprint,
    /// The join port of the machine that made the code.
    pub address: String,
}

pub(super) fn digest<const BYTES: usize>(bytes: &[u8]) -> [u8; BYTES] {
    let mut digest = [0; BYTES];
    blake3::Hasher::new().update(bytes).finalize_xof().fill(&mut digest);
    digest
}

impl Code {
    pub fn text(&self) -> String {
        let mut bytes = [&self.secret[..], &self.authority, self.address.as_bytes()].concat();
        bytes.extend(digest::<CHECKSUM_BYTES>(&bytes));
        BASE32.encode(&bytes)
    }

    /// Ignores case, and the white space of a wrapped line.
    pub fn parse(typed: &str) -> Result<Self, SetupError> {
        let parse = || {
            let bytes = BASE32.decode(String::from_iter(typed.split_whitespace()).as_bytes()).ok()?;
            let (body, _) = bytes.split_last_chunk::<CHECKSUM_BYTES>().filter(|(body, sum)| **sum == digest(body))?;
            let (&secret, rest) = body.split_first_chunk()?;
            let (&authority, address) = rest.split_first_chunk()?;
            Some(Self { secret, authority, address: String::from_utf8(address.into()).ok()? })
        };
        parse().ok_or_else(|| {
            SetupError::new("the code is mistyped or incomplete. Copy all of it from `lockstep join-code`")
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_wrong_or_missing_character_is_noticed() {
        let code = Code { secret: [1; 16], authority: [2; 16], address: "10.0.0.1:7103".into() };
        let text = code.text();
        assert_eq!(Code::parse(&format!(" {}\n {}", &text[..9], text[9..].to_uppercase())), Ok(code));
        for place in 0..text.len() {
            let mut wrong = text.clone();
            wrong.replace_range(place..=place, if &text[place..=place] == "a" { "b" } else { "a" });
            assert!(Code::parse(&wrong).is_err() && Code::parse(&text[..place]).is_err(), "{wrong}");
        }
    }
}
