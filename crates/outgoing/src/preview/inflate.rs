//! Undoes the encodings `gzip` and `deflate`, in the decoder's process. The bytes decide, because headers are often wrong.

use flate2::read::{MultiGzDecoder, ZlibDecoder};
use std::io::Read;

/// Gives at most `bytes_max` inflated bytes. Bytes that are not compressed stay as they are.
pub(super) fn plain(bytes: Vec<u8>, bytes_max: usize) -> Vec<u8> {
    let limit = bytes_max as u64;
    let mut inflated = Vec::new();
    // The limit of the download may have cut the stream. Its beginning still has the title.
    let _ = match bytes.as_slice() {
        all @ [0x1f, 0x8b, ..] => MultiGzDecoder::new(all).take(limit).read_to_end(&mut inflated),
        all @ [0x78, ..] => ZlibDecoder::new(all).take(limit).read_to_end(&mut inflated),
        _ => Ok(0),
    };

    if inflated.is_empty() { bytes } else { inflated }
}

#[cfg(test)]
mod tests {
    use super::*;
    use flate2::Compression;
    use flate2::read::{GzEncoder, ZlibEncoder};

    fn read_all(mut encoder: impl Read) -> Vec<u8> {
        let mut bytes = Vec::new();
        encoder.read_to_end(&mut bytes).expect("compressed");
        bytes
    }

    #[test]
    fn a_compressed_page_is_inflated_up_to_the_limit_also_if_it_is_cut() {
        let page = b"x<title>A</title>".repeat(10_000);
        let gzip = read_all(GzEncoder::new(page.as_slice(), Compression::fast()));
        let zlib = read_all(ZlibEncoder::new(page.as_slice(), Compression::default()));

        for packed in [gzip, zlib] {
            assert!(plain(packed[..packed.len() - 10].to_vec(), 1 << 20).starts_with(&page[..100]));
            assert_eq!(plain(packed, 100), page[..100]);
        }
        assert_eq!(plain(page.clone(), 1 << 20), page);
    }
}
