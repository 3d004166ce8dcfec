//! Decompresses the gzip of a body.

use crate::error::ApiError;
use actix_web::http::header::{CONTENT_ENCODING, HeaderMap};
use bytes::{Buf, Bytes};
use flate2::read::MultiGzDecoder;
use std::io::{self, Read};

/// The magic bytes of gzip. No text begins with them.
const GZIP: &[u8] = &[0x1f, 0x8b];
/// The worst gzip of this size takes about 3 ms.
const STEP_BYTES: usize = 1 << 10;

/// The first bytes decide, because clients do not always send `Content-Encoding`.
pub fn is_packed(body: &[u8]) -> bool {
    body.starts_with(GZIP)
}

/// Whether `Content-Encoding` declares gzip. Any other encoding is refused.
pub fn is_declared(headers: &HeaderMap) -> Result<bool, ApiError> {
    let all = headers.get_all(CONTENT_ENCODING).flat_map(|value| value.as_bytes().split(|byte| *byte == b','));
    let all = all.map(|name| name.trim_ascii().to_ascii_lowercase());
    match &Vec::from_iter(all.filter(|name| !name.is_empty() && name != b"identity"))[..] {
        [] => Ok(false),
        [name] if name == b"gzip" || name == b"x-gzip" => Ok(true),
        _ => Err(ApiError::UnsupportedMediaType(
            "the only supported Content-Encoding is gzip; send the body with gzip, or uncompressed",
        )),
    }
}

/// Gives its bytes in steps. It refuses one read between two steps, and all reads while it waits for more bytes.
#[derive(Default)]
struct Steps {
    rest: Bytes,
    is_between: bool,
    is_last: bool,
}

impl Steps {
    fn needs_input(&self) -> bool {
        self.rest.is_empty() && !self.is_last
    }
}

impl Read for Steps {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if std::mem::take(&mut self.is_between) || self.needs_input() {
            return Err(io::ErrorKind::WouldBlock.into());
        }
        self.is_between = self.rest.len() > STEP_BYTES;
        (&mut self.rest).take(STEP_BYTES).reader().read(buffer)
    }
}

pub(super) enum Step {
    More,
    NeedsInput,
    End,
}

/// Decompresses a body while it arrives. Other tasks should run between the steps, because 1 MiB of empty blocks takes
/// seconds.
pub(super) struct Unpacker(MultiGzDecoder<Steps>);

impl Default for Unpacker {
    fn default() -> Self {
        Self(MultiGzDecoder::new(Steps::default()))
    }
}

impl Unpacker {
    /// Takes the next bytes after `Step::NeedsInput`, or `None` at the end of the body.
    pub(super) fn add(&mut self, bytes: Option<Bytes>) {
        match bytes {
            Some(bytes) => self.0.get_mut().rest = bytes,
            None => self.0.get_mut().is_last = true,
        }
    }

    /// Appends at most `bytes_max` bytes.
    pub(super) fn step(&mut self, unpacked: &mut Vec<u8>, bytes_max: usize) -> Result<Step, ApiError> {
        match (&mut self.0).take(bytes_max as u64).read_to_end(unpacked) {
            Ok(bytes) if bytes < bytes_max => Ok(Step::End),
            Ok(_) => Ok(Step::More),
            Err(error) if error.kind() != io::ErrorKind::WouldBlock => {
                Err(ApiError::Malformed(format!("the body is damaged gzip: {error}")))
            }
            Err(_) if self.0.get_ref().needs_input() => Ok(Step::NeedsInput),
            Err(_) => Ok(Step::More),
        }
    }
}

/// Decompresses a whole body, up to `bytes_max`. `hold` must allow the bytes that each step adds.
pub async fn unpacked(
    body: &[u8],
    bytes_max: usize,
    hold: impl Fn(usize) -> Result<(), ApiError>,
) -> Result<Bytes, ApiError> {
    let mut unpacker = Unpacker::default();
    unpacker.add(Some(Bytes::copy_from_slice(body)));
    unpacker.add(None);

    let mut unpacked = Vec::new();
    loop {
        let before = unpacked.len();
        let step = unpacker.step(&mut unpacked, bytes_max - before + 1);
        if unpacked.len() > bytes_max {
            return Err(ApiError::BodyTooLarge { bytes_max });
        }
        hold(unpacked.len() - before)?;
        match step? {
            Step::End => return Ok(unpacked.into()),
            Step::More | Step::NeedsInput => tokio::task::yield_now().await,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use flate2::Compression;
    use flate2::write::GzEncoder;
    use std::io::Write;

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
