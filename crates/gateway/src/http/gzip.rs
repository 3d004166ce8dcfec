//! Decompresses the gzip of a body.

use crate::error::ApiError;
use bytes::Bytes;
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
