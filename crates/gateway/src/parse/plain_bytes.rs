//! Turns the bytes of a body into text: decompresses gzip, and converts other encodings to UTF-8.

use crate::error::ApiError;
use bytes::Bytes;
use encoding_rs::{Encoding, UTF_8};
use flate2::read::MultiGzDecoder;
use lockstep_net::forms::utf_16;
use std::borrow::Cow;
use std::io::{self, Read};

/// The magic bytes of gzip. No text begins with them.
const GZIP: &[u8] = &[0x1f, 0x8b];
/// The worst gzip of this size takes about 3 ms.
const STEP_BYTES: usize = 1 << 10;

/// The first bytes decide, because clients do not always send `Content-Encoding`.
pub fn is_packed(body: &[u8]) -> bool {
    body.starts_with(GZIP)
}

/// Gives its bytes in steps, and refuses one read between two steps.
struct Steps<'a> {
    rest: &'a [u8],
    is_between: bool,
}

impl Read for Steps<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if std::mem::take(&mut self.is_between) {
            return Err(io::ErrorKind::WouldBlock.into());
        }
        self.is_between = self.rest.len() > STEP_BYTES;
        (&mut self.rest).take(STEP_BYTES as u64).read(buffer)
    }
}

/// Decompresses a gzip body, up to `bytes_max`. `hold` must allow the bytes that each step adds. Other tasks run between
/// the steps, because 1 MiB of empty blocks takes seconds.
pub async fn unpacked(
    body: &[u8],
    bytes_max: usize,
    hold: impl Fn(usize) -> Result<(), ApiError>,
) -> Result<Bytes, ApiError> {
    let mut decoder = MultiGzDecoder::new(Steps { rest: body, is_between: false }).take(bytes_max as u64 + 1);
    let mut unpacked = Vec::new();
    loop {
        let before = unpacked.len();
        let read = decoder.read_to_end(&mut unpacked);
        if unpacked.len() > bytes_max {
            return Err(ApiError::BodyTooLarge { bytes_max });
        }
        hold(unpacked.len() - before)?;
        match read {
            Ok(_) => return Ok(unpacked.into()),
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => tokio::task::yield_now().await,
            Err(error) => return Err(ApiError::Malformed(format!("the body is damaged gzip: {error}"))),
        }
    }
}

/// Decodes the body. A byte order mark decides first, then the zero bytes of UTF-16. Otherwise valid UTF-8 takes
/// precedence over `charset`.
pub fn characters<'a>(body: &'a [u8], charset: Option<&str>) -> Result<Cow<'a, str>, ApiError> {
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

fn decoded<'a>(encoding: &'static Encoding, body: &'a [u8]) -> Result<Cow<'a, str>, ApiError> {
    let text = encoding.decode_without_bom_handling_and_without_replacement(body);
    text.ok_or_else(|| ApiError::Malformed(format!("the body is not valid {}. Send UTF-8", encoding.name())))
}

fn not_utf_8(body: &[u8], at: usize) -> ApiError {
    let byte = body.get(at).copied().unwrap_or_default();
    ApiError::Malformed(format!(
        "the body is not UTF-8: byte {at} is {byte:#04x}. Send UTF-8, or name the encoding, such as Content-Type: text/plain; \
         charset=windows-1252"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use flate2::Compression;
    use flate2::write::GzEncoder;
    use std::io::Write;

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
            let Err(ApiError::Malformed(reason)) = characters(b"ab\xfc", charset) else { panic!("it is no UTF-8") };
            assert!(reason.contains("byte 2 is 0xfc"), "{reason}");
        }
        assert!(characters(&[0xff, 0xfe, 0x00], None).is_err(), "half a character");
    }

    fn packed(bytes: &[u8]) -> Bytes {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::best());
        encoder.write_all(bytes).expect("a Vec takes all");
        encoder.finish().expect("a Vec takes all").into()
    }

    /// Also counts the steps.
    fn unpack(body: &[u8], bytes_max: usize) -> (Result<Bytes, ApiError>, usize) {
        let mut work = Box::pin(unpacked(body, bytes_max, |_| Ok(())));
        let mut steps = 1;
        loop {
            match futures_util::FutureExt::now_or_never(&mut work) {
                Some(result) => return (result, steps),
                None => steps += 1,
            }
        }
    }

    #[test]
    fn gzip_is_unpacked_up_to_the_limit_of_a_body() {
        assert_eq!(unpack(&packed(b"text"), 4), (Ok("text".into()), 1));
        assert_eq!(unpack(&packed(&[b' '; 10_000_000]), 1_000).0, Err(ApiError::BodyTooLarge { bytes_max: 1_000 }));
        assert!(matches!(unpack(&packed(b"text")[..12], 1_000).0, Err(ApiError::Malformed(_))));
    }

    /// The members end at every place of a step.
    #[test]
    fn gzip_is_unpacked_in_steps_of_its_input() {
        let text = Vec::from_iter(std::iter::repeat_with(|| fastrand::u8(..)).take(50_000));
        let body = [packed(b"x").repeat(STEP_BYTES), packed(&text).to_vec()].concat();
        let (result, steps) = unpack(&body, 100_000);
        assert_eq!(result, Ok([vec![b'x'; STEP_BYTES], text].concat().into()));
        assert!(steps >= body.len() / STEP_BYTES, "{steps} steps");
    }
}
