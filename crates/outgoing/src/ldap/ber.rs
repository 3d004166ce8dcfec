//! The part of the Basic Encoding Rules that LDAP uses: tags of one byte, and definite lengths (RFC 4511, section 5.1).

pub(super) const BOOLEAN: u8 = 0x01;
pub(super) const INTEGER: u8 = 0x02;
pub(super) const BYTES: u8 = 0x04;
pub(super) const ENUMERATED: u8 = 0x0a;
pub(super) const SEQUENCE: u8 = 0x30;
pub(super) const SET: u8 = 0x31;
/// In the first byte of a length, this bit says that the other bits count the bytes of the length.
const LONG: u8 = 0x80;

pub(super) fn element(tag: u8, content: &[u8]) -> Vec<u8> {
    let length = content.len().to_be_bytes();
    let digits = Vec::from_iter(length.into_iter().skip_while(|digit| *digit == 0));
    match u8::try_from(content.len()) {
        Ok(short) if short < LONG => [&[tag, short], content].concat(),
        _ => [&[tag, LONG | u8::try_from(digits.len()).unwrap_or_default()], &digits[..], content].concat(),
    }
}

pub(super) fn text(text: &str) -> Vec<u8> {
    element(BYTES, text.as_bytes())
}

pub(super) fn number(tag: u8, value: u32) -> Vec<u8> {
    // The encoding is the shortest one that leaves room for the sign.
    let count = (u32::BITS - value.leading_zeros()) as usize / 8 + 1;
    element(tag, &Vec::from_iter(u64::from(value).to_be_bytes().into_iter().skip(8 - count)))
}

/// How many bytes of a length follow its first one.
pub(super) fn further_digits(first: u8) -> usize {
    if first > LONG { usize::from(first - LONG) } else { 0 }
}

pub(super) fn length(first: u8, further: &[u8]) -> Option<usize> {
    match first {
        ..LONG => Some(first.into()),
        LONG => None,
        _ => unsigned(further),
    }
}

fn unsigned(digits: &[u8]) -> Option<usize> {
    digits.iter().try_fold(0_usize, |sum, digit| sum.checked_mul(256)?.checked_add((*digit).into()))
}

/// Reads elements that follow each other. It does not descend by itself, so deep nesting costs nothing.
#[derive(Clone, Copy, Debug)]
pub(super) struct Reader<'a>(pub(super) &'a [u8]);

impl Reader<'_> {
    pub(super) fn is_empty(self) -> bool {
        self.0.is_empty()
    }

    /// The tag and the content of the next element.
    pub(super) fn any(&mut self) -> Option<(u8, Self)> {
        let (&[tag, first], rest) = self.0.split_first_chunk()?;
        let (further, rest) = rest.split_at_checked(further_digits(first))?;
        let (content, rest) = rest.split_at_checked(length(first, further)?)?;
        self.0 = rest;
        Some((tag, Self(content)))
    }

    pub(super) fn take(&mut self, wanted: u8) -> Option<Self> {
        self.any().filter(|(tag, _)| *tag == wanted).map(|(_, content)| content)
    }

    pub(super) fn number(&mut self, tag: u8) -> Option<u32> {
        let digits = self.take(tag).filter(|digits| !digits.is_empty())?;
        u32::try_from(unsigned(digits.0)?).ok()
    }

    pub(super) fn text(&mut self) -> Option<String> {
        String::from_utf8(self.take(BYTES)?.0.to_vec()).ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_and_lengths_have_their_shortest_form() {
        assert_eq!(
            [0, 127, 128, 500].map(|value| number(INTEGER, value)),
            [&[2, 1, 0][..], &[2, 1, 127], &[2, 2, 0, 128], &[2, 2, 1, 244]]
        );
        assert_eq!(element(BYTES, &[0; 300])[..4], [4, 0x82, 1, 44]);
    }

    #[test]
    fn a_padded_length_of_active_directory_is_read_and_a_wrong_one_is_refused() {
        assert_eq!(Reader(&[4, 0x84, 0, 0, 0, 1, b'a']).text().as_deref(), Some("a"));
        for wrong in [&[4, 2, b'a'][..], &[4, 0x80, 0, 0], &[4, 0x89, 1, 0, 0, 0, 0, 0, 0, 0, 0], &[4]] {
            assert_eq!(Reader(wrong).text(), None, "{wrong:?}");
        }
    }
}
