//! Makes a small JPEG of a page's picture. So readers never get the bytes of another site.

use image::codecs::jpeg::JpegEncoder;
use image::{DynamicImage, ImageDecoder, ImageReader, Limits, Rgb, RgbImage};
use std::io::Cursor;

/// Twice the size on the page, for sharp screens.
const SIDE_MAX: u32 = 360;
/// A decoded pixel takes up to 8 bytes.
const PIXELS_MAX: u64 = 16 << 20;
const DECODER_BYTES_MAX: u64 = 128 << 20;
const QUALITY: u8 = 80;

pub struct Thumbnail {
    pub jpeg: Vec<u8>,
    /// The width and the height.
    pub pixels: (u32, u32),
}

/// Reads the size from the header, before any pixel takes memory.
fn decoded(bytes: &[u8]) -> Option<DynamicImage> {
    let mut reader = ImageReader::new(Cursor::new(bytes)).with_guessed_format().ok()?;
    let mut limits = Limits::default();
    limits.max_alloc = Some(DECODER_BYTES_MAX);
    reader.limits(limits);
    let mut decoder = reader.into_decoder().ok()?;
    let (width, height) = decoder.dimensions();
    (1..=PIXELS_MAX).contains(&(u64::from(width) * u64::from(height))).then_some(())?;
    let orientation = decoder.orientation().ok()?;
    let mut image = DynamicImage::from_decoder(decoder).ok()?;
    if width.max(height) > SIDE_MAX {
        image = image.thumbnail(SIDE_MAX, SIDE_MAX);
    }
    image.apply_orientation(orientation);
    Some(image)
}

impl Thumbnail {
    /// `None` for a picture that is damaged, too large, or no PNG, JPEG, GIF or WebP. Transparent parts become white.
    pub fn of(bytes: &[u8]) -> Option<Self> {
        let image = decoded(bytes)?.into_rgba8();
        let on_white = |x, y| {
            let [red, green, blue, alpha] = image.get_pixel(x, y).0.map(u32::from);
            Rgb([red, green, blue]
                .map(|part| u8::try_from((part * alpha + 255 * (255 - alpha)) / 255).unwrap_or(u8::MAX)))
        };
        let mut jpeg = Vec::new();
        JpegEncoder::new_with_quality(&mut jpeg, QUALITY)
            .encode_image(&RgbImage::from_fn(image.width(), image.height(), on_white))
            .ok()?;
        Some(Self { jpeg, pixels: image.dimensions() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use image::{ImageFormat, RgbaImage};

    fn file(format: ImageFormat, (width, height): (u32, u32)) -> Vec<u8> {
        let mut bytes = Cursor::new(Vec::new());
        RgbaImage::new(width, height).write_to(&mut bytes, format).expect("encoded");
        bytes.into_inner()
    }

    #[test]
    fn a_picture_shrinks_and_keeps_its_shape() {
        for (size, expected) in [((720, 40), (360, 20)), ((3, 2), (3, 2)), ((1, 2_000), (1, 360))] {
            let thumbnail = Thumbnail::of(&file(ImageFormat::Png, size)).expect("a thumbnail");
            assert_eq!(thumbnail.pixels, expected);
            assert!(image::load_from_memory(&thumbnail.jpeg).expect("a JPEG").into_rgb8().get_pixel(0, 0).0[0] > 250);
        }
    }

    #[test]
    fn a_huge_or_damaged_picture_is_refused() {
        let mut huge = file(ImageFormat::Gif, (1, 1));
        huge[6..10].copy_from_slice(&[0x00, 0x11, 0x00, 0x11]); // The screen has 4,352 pixels a side.
        assert!(Thumbnail::of(&huge).is_none());
        let mut whole =
            [ImageFormat::Png, ImageFormat::Gif, ImageFormat::WebP].map(|format| file(format, (4, 4))).to_vec();
        whole.push(Thumbnail::of(&whole[0]).expect("a thumbnail").jpeg);
        for bytes in whole {
            assert!(Thumbnail::of(&bytes).is_some() && Thumbnail::of(&bytes[..12]).is_none());
            (0..bytes.len()).for_each(|end| drop(Thumbnail::of(&bytes[..end])));
        }
    }
}
