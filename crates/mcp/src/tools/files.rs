//! The tool that reads a file: a text in pages, or a picture.

use super::{Outcome, Refused, Session, Tool, id};
use data_encoding::BASE64;
use lockstep_chat::{FileId, Invalid, PART_BYTES_MAX, Refusal};
use lockstep_gateway::error::{ApiError, ServiceError};
use lockstep_parse::encodings::{Encoding, decode, guess};
use lockstep_parse::file_type::IMAGES;
use lockstep_parse::names;
use serde::Deserialize;
use serde_json::json;
use std::ops::Range;
use utoipa::ToSchema;

const PAGE_BYTES: u32 = 40_000;
/// The longest byte order mark.
const MARK_BYTES: u32 = 3;
/// Common models refuse a larger picture in Base64.
const PICTURE_BYTES_MAX: u32 = 3 << 20;

/// Reads a file of a message: a text in pages, or a picture of up to 3 MiB. For other files, it gives a link that
/// the person can open.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ReadFile {
    /// The `id` of one of a message's `files`.
    file_id: String,
    /// The `next_cursor` of the previous page.
    cursor: Option<String>,
}

async fn content(session: &Session<'_>, id: FileId, Range { start, end }: Range<u32>) -> Result<Vec<u8>, ApiError> {
    let mut claim = session.budget.claim(0);
    claim.try_set(3 * (end - start + PART_BYTES_MAX) as usize)?; // The bytes, their Base64, and the answer.
    let file = session.context.api.service.file(session.context.caller.if_authenticated()?, id);
    let mut offset = start - start % PART_BYTES_MAX;
    let mut bytes = Vec::new();
    while offset < end {
        let part = file.read_at(offset).await?;
        let wanted = start.saturating_sub(offset) as usize..part.len().min((end - offset) as usize);
        bytes.extend_from_slice(part.get(wanted).unwrap_or_default());
        let length = u32::try_from(part.len()).ok().filter(|length| *length > 0);
        offset = offset.saturating_add(length.ok_or(ApiError::Internal("a part of the file is empty"))?);
    }
    Ok(bytes)
}

/// The text of a page, and how many bytes it covers. `None` for bytes that are no text. `head` begins the file.
fn text_of(head: &[u8], bytes: &[u8], is_last: bool) -> Option<(String, usize)> {
    let encoding = Encoding::for_bom(head).map_or_else(|| guess(bytes), |(marked, _)| marked);
    let text_until = |end: usize| decode(&bytes[..end], encoding).text;

    // A page can end inside a character, which has at most four bytes.
    let is_whole = |end: &usize| is_last || !text_until(*end).ends_with(char::REPLACEMENT_CHARACTER);
    let end = (0..=bytes.len()).rev().take(4).find(is_whole).unwrap_or(bytes.len());
    let text = text_until(end);
    (!text.contains('\0')).then(|| (text.into_owned(), end))
}

impl Tool for ReadFile {
    const NAME: &str = "read_file";
    const TITLE: &str = "Read a file";

    async fn run(self, session: &Session<'_>) -> Result<Outcome, Refused> {
        let id = FileId(id("file_id", &self.file_id)?);
        let state = session.context.read(lockstep_chat::ReadFile { id }).await?;
        let info = state.file.info;
        if state.received < info.bytes {
            return Err(ServiceError::Operation(Refusal::FileNotFound(id).into()).into());
        }
        let link = format!("{}/v1/files/{id}", session.context.api.url);
        let mut result = json!({ "name": info.name, "type": info.kind, "bytes": info.bytes, "link": link });
        let words = names::status(info.name.as_str());
        if IMAGES.contains(&info.kind.as_str()) && info.bytes <= PICTURE_BYTES_MAX {
            let mut picture = json!({ "type": "image", "mimeType": info.kind });
            picture["data"] = BASE64.encode(&content(session, id, 0..info.bytes).await?).into();
            return Ok(Outcome { attached: Some(picture), words, ..Outcome::of(&result) });
        }
        let start = self.cursor.as_deref().filter(|text| !text.is_empty()).map_or(Some(0), |text| text.parse().ok());
        let start = start.filter(|start| *start <= info.bytes);
        let start = start.ok_or_else(|| Invalid::new("cursor", "must be the `next_cursor` of the previous page"))?;
        let end = start.saturating_add(PAGE_BYTES).min(info.bytes);
        let bytes = content(session, id, start..end).await?;
        let page = match start {
            _ if info.kind.as_str() == "application/pdf" => None,
            0 => text_of(&bytes, &bytes, end == info.bytes),
            _ => text_of(&content(session, id, 0..MARK_BYTES.min(info.bytes)).await?, &bytes, end == info.bytes),
        };
        match page {
            Some((text, _)) if end == info.bytes => result["text"] = text.into(),
            Some((text, length)) => {
                result["text"] = text.into();
                result["next_cursor"] = (start as usize + length).to_string().into();
            }
            None => result["unreadable"] = json!("This is no text and no small picture. Give the person the link."),
        }
        Ok(Outcome { words, ..Outcome::of(&result) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_pages_of_a_file_in_utf_16_end_between_characters() {
        let file = Vec::from_iter("\u{feff}ab👋c".encode_utf16().flat_map(u16::to_le_bytes));
        assert_eq!(text_of(&file[..3], &file[..9], false), Some(("ab".to_owned(), 6)));
        assert_eq!(text_of(&file[..3], &file[6..], true), Some(("👋c".to_owned(), 6)));
    }

    #[test]
    fn an_older_encoding_is_text_and_zero_bytes_are_not() {
        assert_eq!(text_of(b"Vie", b"Viele Gr\xfc\xdfe", true), Some(("Viele Grüße".to_owned(), 11)));
        assert_eq!(text_of(b"PK\x03", b"PK\x03\x04\0\0", true), None);
    }
}
