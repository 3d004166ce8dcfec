//! Decides the type of an uploaded or imported file.

use crate::error::ApiError;
use crate::parse::images::shown_size;
use crate::parse::media_type::MediaType;
use imagesize::ImageType;
use lockstep_protocol::operation::MimeType;

/// The type of a file, and an image's width and height in pixels. `said` is the declared type. The web page shows
/// images, so only the content decides whether a file is one.
pub fn kind_of(first: &[u8], said: MediaType<'_>) -> Result<(MimeType, Option<(u32, u32)>), ApiError> {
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
    let said = said.essence();
    // curl sends the form type by default, so that type is ignored.
    let is_type = !said.starts_with("image/") && said != "application/x-www-form-urlencoded";
    let kind = MimeType::new(said).ok().filter(|_| is_type);
    Ok((kind.map_or_else(|| MimeType::new("application/octet-stream"), Ok)?, None))
}
