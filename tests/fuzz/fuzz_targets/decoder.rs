//! Fuzzes the decoder of link previews. The input is a picture, or a media type, a line break and a page.
//!
//! Each text is one short line. Each picture becomes a small JPEG of the stated size.

#![no_main]

#[path = "../../../crates/outgoing/src/preview/picture.rs"]
mod picture;
#[path = "../../../crates/outgoing/src/preview/tags.rs"]
mod tags;

use libfuzzer_sys::fuzz_target;
use lockstep_fuzz::child;
use lockstep_parse::images::shown_size;
use picture::Thumbnail;
use std::io::Cursor;
use std::ops::RangeInclusive;
use tags::{TITLE_CHARS_MAX, Tags};

/// These sizes would take seconds for one input. The decoder refuses larger ones at once.
const SLOW_PIXELS: RangeInclusive<u64> = (16 << 10)..=(16 << 20);

fn check_page(data: &[u8]) {
    let (kind, page) = data.split_at(data.iter().position(|byte| *byte == b'\n').unwrap_or(0));
    let tags = Tags::of(page, &String::from_utf8_lossy(kind));
    let Some(title) = tags.title else { return };
    assert!(!title.is_empty());
    for (text, chars_max) in [(title, TITLE_CHARS_MAX), (tags.description.unwrap_or_default(), 300)] {
        assert!(text.chars().count() <= chars_max + 1 && !text.contains(['\n', '\r']), "{text:?}");
    }
}

fn check_picture(data: &[u8], format: image::ImageFormat) {
    let (width, height) =
        image::ImageReader::with_format(Cursor::new(data), format).into_dimensions().unwrap_or((0, 0));
    if SLOW_PIXELS.contains(&(u64::from(width) * u64::from(height))) {
        return;
    }
    let Some(Thumbnail { jpeg, pixels }) = Thumbnail::of(data) else { return };
    assert!(jpeg.starts_with(b"\xff\xd8") && pixels.0.max(pixels.1) <= 360, "{pixels:?}");
    assert_eq!(shown_size(&jpeg), Some(pixels));
}

fuzz_target!(init: child::raise_boundary(), |data: &[u8]| {
    child::run(|| match image::guess_format(data) {
        Ok(format) => check_picture(data, format),
        Err(_) => check_page(data),
    });
});
