//! The size of an image as browsers show it.
//!
//! Only the orientation is read from the EXIF data, and no pointer in it is followed. A general EXIF parser needs
//! gigabytes for a small file whose directories overlap.

/// A larger image is an ordinary file. A browser needs 4 bytes for each pixel.
const PIXELS_MAX: u64 = 64_000_000;
const ORIENTATION_TAG: usize = 0x112;

/// The width and height. `None` if showing the image would take too much of a browser's memory.
pub fn shown_size(first: &[u8]) -> Option<(u32, u32)> {
    let size = imagesize::blob_size(first).ok()?;
    let (mut width, mut height) = (u32::try_from(size.width).ok()?, u32::try_from(size.height).ok()?);
    if first.starts_with(b"GIF8") {
        // Browsers enlarge the screen of a GIF for a frame that exceeds it. Without any frame, the size is unknown.
        let (right, bottom) = frame_corners(first).reduce(|one, next| (one.0.max(next.0), one.1.max(next.1)))?;
        (width, height) = (width.max(right), height.max(bottom));
    }
    let orientation = exif_of_jpeg(first).or_else(|| exif_of_png(first)).and_then(orientation);
    // These four orientations turn the image by a quarter.
    let shown = if matches!(orientation, Some(5..=8)) { (height, width) } else { (width, height) };
    (1..=PIXELS_MAX).contains(&(u64::from(width) * u64::from(height))).then_some(shown)
}

fn big_endian<'a>(bytes: impl Iterator<Item = &'a u8>) -> usize {
    bytes.fold(0, |number, byte| number << 8 | usize::from(*byte))
}

/// The lower right corner of each frame of a GIF, as far as these bytes reach.
fn frame_corners(file: &[u8]) -> impl Iterator<Item = (u32, u32)> {
    let palette_bytes = |flags: u8| if flags & 0x80 == 0 { 0 } else { 6 << (flags & 7) };
    let mut rest = file.get(10).and_then(|flags| file.get(13 + palette_bytes(*flags)..));
    std::iter::from_fn(move || {
        while let [b'!', _label, data @ ..] = rest? {
            rest = after_sub_blocks(data);
        }
        // A frame has its left, top, width and height, its flags, its palette, a code size and its data.
        let frame = rest?.strip_prefix(b",").filter(|frame| frame.len() >= 9)?;
        let number = |at: usize| u32::from(u16::from_le_bytes([frame[at], frame[at + 1]]));
        rest = frame.get(10 + palette_bytes(frame[8])..).and_then(after_sub_blocks);
        Some((number(0) + number(4), number(2) + number(6)))
    })
}

/// Each sub-block of a GIF begins with its length. An empty one is the last.
fn after_sub_blocks(mut rest: &[u8]) -> Option<&[u8]> {
    loop {
        let (length, data) = rest.split_first()?;
        rest = data.get(usize::from(*length)..)?;
        if *length == 0 {
            return Some(rest);
        }
    }
}

/// A segment has two bytes of marker, and a length that counts itself.
fn exif_of_jpeg(file: &[u8]) -> Option<&[u8]> {
    let mut rest = file.strip_prefix(b"\xff\xd8")?;
    loop {
        let [0xff, marker, after @ ..] = rest else { return None };
        let (segment, next) = after.split_at_checked(big_endian(after.get(..2)?.iter()))?;
        if let (0xe1, Some(exif)) = (marker, segment.get(2..)?.strip_prefix(b"Exif\0\0")) {
            return Some(exif);
        }
        rest = next;
    }
}

/// A chunk has four bytes each of length and type, its data, and a checksum.
fn exif_of_png(file: &[u8]) -> Option<&[u8]> {
    let mut rest = file.strip_prefix(b"\x89PNG\r\n\x1a\n")?;
    loop {
        let (data, next) = rest.get(8..)?.split_at_checked(big_endian(rest[..4].iter()))?;
        if &rest[4..8] == b"eXIf" {
            return Some(data);
        }
        rest = next.get(4..)?;
    }
}

/// The orientation in the first directory. An entry has 12 bytes: tag, type, count and value.
fn orientation(exif: &[u8]) -> Option<usize> {
    let is_little = exif.starts_with(b"II");
    let number = |bytes: &[u8]| if is_little { big_endian(bytes.iter().rev()) } else { big_endian(bytes.iter()) };
    let (count, entries) = exif.get(number(exif.get(4..8)?)..)?.split_at_checked(2)?;
    let entry = entries.chunks_exact(12).take(number(count)).find(|entry| number(&entry[..2]) == ORIENTATION_TAG)?;
    Some(number(&entry[8..10]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_gif_is_as_large_as_its_frames() {
        let head = b"GIF89a\x01\0\x01\0\x80\0\0rgbRGB!\xf9\x04\0\0\0\0\0";
        let frame =
            |side: u16| [&b",\0\0\0\0"[..], &side.to_le_bytes(), &side.to_le_bytes(), b"\0\x02\x01,\0"].concat();
        for (sides, size) in
            [(&[1][..], Some((1, 1))), (&[9, 1], Some((9, 9))), (&[20_000], None), (&[1, 20_000], None), (&[], None)]
        {
            let gif: Vec<u8> = head.iter().copied().chain(sides.iter().flat_map(|side| frame(*side))).collect();
            assert_eq!(shown_size(&gif), size, "{sides:?}");
            assert!((0..gif.len()).all(|end| frame_corners(&gif[..end]).count() <= sides.len()), "a cut file");
        }
    }

    #[test]
    fn the_orientation_is_read_in_both_byte_orders_and_no_cut_file_panics() {
        let exif = b"II*\0\x08\0\0\0\x02\0\x69\x87\x04\0\x01\0\0\0\x08\0\0\0\x12\x01\x03\0\x01\0\0\0\x06\0\0\0";
        let head = b"\x89PNG\r\n\x1a\n\0\0\0\x0dIHDR\0\0\0\x08\0\0\0\x06\x08\x02\0\0\0crc.";
        let png = [&head[..], &[0, 0, 0, exif.len() as u8], b"eXIf", exif].concat();
        assert_eq!(shown_size(&png), Some((6, 8)), "the first entry points back to its own directory");
        let exif = b"MM\0*\0\0\0\x08\0\x01\x01\x12\0\x03\0\0\0\x01\0\x08\0\0";
        let jpeg = [&b"\xff\xd8\xff\xe0\0\x02\xff\xe1\0\x1eExif\0\0"[..], exif].concat();
        assert_eq!(exif_of_jpeg(&jpeg).and_then(orientation), Some(8));
        for file in [&png, &jpeg] {
            for cut in (0..file.len()).map(|end| &file[..end]) {
                assert_eq!(exif_of_jpeg(cut).or(exif_of_png(cut)), None);
            }
        }
    }
}
