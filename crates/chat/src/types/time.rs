//! Timestamps, which are also the ids of messages.

use serde::{Deserialize, Serialize};
use std::fmt;

/// Microseconds since 1970. Used for message ids, and to pass the wall clock as an argument.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Timestamp(pub u64);

/// The largest timestamp whose text form has only digits: ten of seconds, six of microseconds. It is in the year 2286.
pub const DECIMAL_TIMESTAMP_MAX: Timestamp = Timestamp(9 * LEADING + LEADING - 1);

/// The largest timestamp that the text form of an id can show.
pub const TIMESTAMP_MAX: Timestamp = Timestamp(35 * LEADING + LEADING - 1);

/// The place value of the first digit, in microseconds.
const LEADING: u64 = 1_000_000_000_000_000;

impl Timestamp {
    /// Parses an id such as `"1700000000.000123"`. The error text is meant for clients.
    ///
    /// Ids sort as text like their numbers. After `9999999999.999999` comes `a000000000.000000`. So ids keep growing
    /// even after a wrong clock has jumped to the year 2286.
    pub fn parse(text: &str) -> Result<Self, String> {
        let wrong = || format!("{text:?} is no message id: expected ten digits, a point and six digits");
        let (seconds, micros) = text.split_once('.').ok_or_else(wrong)?;
        let digits = |part: &str, count: usize| {
            let is_well_formed = part.len() == count && part.bytes().all(|b| b.is_ascii_digit());
            if is_well_formed { part.parse::<u64>().ok() } else { None }
        };
        let first =
            seconds.chars().next().filter(|first| !first.is_ascii_uppercase()).and_then(|first| first.to_digit(36));
        let rest = first.and_then(|_| digits(&seconds[1..], 9));
        match (first, rest, digits(micros, 6)) {
            (Some(first), Some(rest), Some(us)) => Ok(Self(u64::from(first) * LEADING + rest * 1_000_000 + us)),
            _ => Err(wrong()),
        }
    }
}

impl fmt::Display for Timestamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if *self > TIMESTAMP_MAX {
            return write!(f, "{}.{:06}", self.0 / 1_000_000, self.0 % 1_000_000);
        }
        // One write is twice as fast as formatting the parts, and a page has a hundred ids.
        let (mut text, mut rest) = (*b"0000000000.000000", self.0 % LEADING);
        for digit in text[1..].iter_mut().rev().filter(|digit| **digit != b'.') {
            *digit = b'0' + (rest % 10) as u8;
            rest /= 10;
        }
        text[0] = b"0123456789abcdefghijklmnopqrstuvwxyz"[(self.0 / LEADING) as usize];
        f.write_str(std::str::from_utf8(&text).unwrap_or_default())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn r3_ids_are_text_that_sorts_like_the_numbers() {
        let id = Timestamp(1_700_000_000_000_123);
        assert_eq!(id.to_string(), "1700000000.000123");
        assert_eq!(Timestamp(123_456).to_string(), "0000000000.123456");
        assert_eq!(Timestamp(TIMESTAMP_MAX.0 + 1).to_string(), "36000000000.000000", "no id, and yet told");
        let texts =
            [0, 1, LEADING, DECIMAL_TIMESTAMP_MAX.0, DECIMAL_TIMESTAMP_MAX.0 + 1, 11 * LEADING, TIMESTAMP_MAX.0]
                .map(Timestamp);
        assert_eq!(
            texts[3..5].iter().map(Timestamp::to_string).collect::<Vec<_>>(),
            ["9999999999.999999", "a000000000.000000"]
        );
        assert!(texts.map(|id| id.to_string()).is_sorted());
        for id in texts {
            assert_eq!(Timestamp::parse(&id.to_string()), Ok(id));
        }
        assert_eq!(Timestamp::parse("1700000000.000123"), Ok(id));
        assert_eq!(Timestamp::parse(&TIMESTAMP_MAX.to_string()), Ok(TIMESTAMP_MAX));
        for bad in [
            "",
            "1",
            "1700000000",
            "170000000.000123",
            "1700000000.00012",
            "+700000000.000123",
            "1700000000.000123 ",
            "A700000000.000123",
            "é700000000.000123",
            ".000123",
        ] {
            assert!(Timestamp::parse(bad).is_err(), "{bad:?} was taken for an id");
        }
    }
}
