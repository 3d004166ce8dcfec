//! The size of an image as browsers show it.
//!
//! Only the orientation is read from the EXIF data, and no pointer in it is followed. A general EXIF parser needs
//! gigabytes for a small file whose directories overlap.

/// A larger image is an ordinary file. A browser needs 4 bytes for each pixel.
const PIXELS_MAX: u64 = 64_000_000;
const JPEG: &[u8] = b"\xff\xd8";
const ORIENTATION_TAG: usize = 0x112;

/// The width and height. `None` if showing the image would take too much of a browser's memory.
pub fn shown_size(first: &[u8]) -> Option<(u32, u32)> {
    // imagesize takes a JPEG's fill byte for a marker, and can then find another size than a browser does.
    let size = if first.starts_with(JPEG) { size_of_jpeg(first)? } else { imagesize::blob_size(first).ok()? };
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

/// The marker and the data of each segment of a JPEG. A segment has 0xff once or more, its marker, and a length that
/// counts itself. Any other byte, and a marker without a length, ends the list.
fn segments(file: &[u8]) -> impl Iterator<Item = (u8, &[u8])> {
    let mut rest = file.strip_prefix(JPEG).unwrap_or_default();
    std::iter::from_fn(move || {
        let fill = rest.iter().position(|byte| *byte != 0xff).filter(|fill| *fill > 0)?;
        let [marker @ (0xc0..=0xcf | 0xdb..), after @ ..] = &rest[fill..] else { return None };
        let (segment, next) = after.split_at_checked(big_endian(after.get(..2)?.iter()))?;
        rest = next;
        Some((*marker, segment.get(2..)?))
    })
}

/// The header of a frame has the precision, the height and the width.
fn size_of_jpeg(file: &[u8]) -> Option<imagesize::ImageSize> {
    let is_frame = |marker: &u8| matches!(marker, 0xc0..=0xc3 | 0xc5..=0xc7 | 0xc9..=0xcb | 0xcd..=0xcf);
    let (_, frame) = segments(file).find(|(marker, _)| is_frame(marker))?;
    Some(imagesize::ImageSize { width: big_endian(frame.get(3..5)?.iter()), height: big_endian(frame[1..3].iter()) })
}

fn exif_of_jpeg(file: &[u8]) -> Option<&[u8]> {
    segments(file).filter(|(marker, _)| *marker == 0xe1).find_map(|(_, data)| data.strip_prefix(b"Exif\0\0"))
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
    let (entries, _) = entries.as_chunks::<12>();
    let entry = entries.iter().take(number(count)).find(|entry| number(&entry[..2]) == ORIENTATION_TAG)?;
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
    fn a_fill_byte_does_not_hide_the_size_of_a_jpeg() {
        let frame =
            |side: u16| [&b"\xff\xc0\0\x08\x08"[..], &side.to_be_bytes(), &side.to_be_bytes(), b"\x01"].concat();
        for (side, size) in [(16_000, None), (9, Some((9, 9)))] {
            // A reader that takes the fill byte for a marker lands inside the comment, at the small frame.
            let mut jpeg = b"\xff\xd8\xff\xff\xfe\xff\xff".to_vec();
            jpeg.resize(4 + 0xfeff, 0);
            jpeg.extend(frame(1));
            jpeg.resize(5 + 0xffff, 0);
            jpeg.extend(frame(side));
            assert_eq!(imagesize::blob_size(&jpeg).map(|size| size.width).ok(), Some(1));
            assert_eq!(shown_size(&jpeg), size);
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
