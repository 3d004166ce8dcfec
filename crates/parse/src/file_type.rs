//! Decides the type of an uploaded or imported file, and the type under which it is served.

use crate::images::shown_size;
use crate::media_type::MediaType;
use imagesize::ImageType;
use lockstep_chat::{Invalid, MimeType};

pub const BYTES: &str = "application/octet-stream";

/// The types that a browser shows by itself.
pub const IMAGES: [&str; 4] = ["image/png", "image/jpeg", "image/gif", "image/webp"];

/// Audio and video: the type, its usual extension, and other names that programs give it. Playlists are left out, because
/// they make a player request further addresses.
const MEDIA: [(&str, &str, &[&str]); 11] = [
    ("video/mp4", "mp4", &["video/x-m4v"]),
    ("video/webm", "webm", &[]),
    ("video/ogg", "ogv", &[]),
    ("video/quicktime", "mov", &[]),
    ("audio/mpeg", "mp3", &["audio/mp3"]),
    ("audio/mp4", "m4a", &["audio/x-m4a", "audio/m4a"]),
    ("audio/aac", "aac", &["audio/vnd.dlna.adts"]),
    ("audio/ogg", "ogg", &["audio/opus"]),
    ("audio/webm", "weba", &[]),
    ("audio/wav", "wav", &["audio/x-wav", "audio/wave", "audio/vnd.wave"]),
    ("audio/flac", "flac", &["audio/x-flac"]),
];

/// The type under which a file is served. No such type can run as a page or a script.
pub fn served_type(kind: &str) -> &'static str {
    let is = |known: &&str| known.eq_ignore_ascii_case(kind);
    let media = || MEDIA.iter().find(|(usual, _, others)| is(usual) || others.iter().any(is)).map(|known| known.0);
    // The uploader's spelling must not make an image: `kind_of` has checked only this one.
    IMAGES.into_iter().find(|image| *image == kind).or_else(media).unwrap_or(BYTES)
}

/// All results of `served_type`.
pub fn served_types() -> impl Iterator<Item = &'static str> {
    [BYTES].into_iter().chain(IMAGES).chain(MEDIA.map(|known| known.0))
}

/// Gives audio and video without a type the one of their extension. curl and `lockstep post` declare no type.
pub fn or_by_name(kind: MimeType, name: &str) -> MimeType {
    if kind.as_str() != BYTES {
        return kind;
    }

    let extension = name.rsplit_once('.').unwrap_or_default().1;
    let known = MEDIA.iter().find(|known| known.1.eq_ignore_ascii_case(extension));
    known.and_then(|known| MimeType::new(known.0).ok()).unwrap_or(kind)
}

/// The type of a file, and an image's width and height in pixels. The web page shows images, so only the content
/// decides whether a file is one.
pub fn kind_of(first: &[u8], declared: MediaType<'_>) -> Result<(MimeType, Option<(u32, u32)>), Invalid> {
    let image = match imagesize::image_type(first) {
        Ok(ImageType::Png) => Some("image/png"),
        Ok(ImageType::Jpeg) => Some("image/jpeg"),
        Ok(ImageType::Gif) => Some("image/gif"),
        Ok(ImageType::Webp) => Some("image/webp"),
        _ => None,
    };
    if let Some(image) = image
        && let Some(pixels) = shown_size(first)
    {
        return Ok((MimeType::new(image)?, Some(pixels)));
    }
    let declared = declared.essence();
    // curl sends the form type by default, so that type is ignored.
    let is_type = !declared.starts_with("image/") && declared != "application/x-www-form-urlencoded";
    let kind = if is_type { MimeType::new(declared).ok() } else { None };
    Ok((kind.map_or_else(|| MimeType::new(BYTES), Ok)?, None))
}
