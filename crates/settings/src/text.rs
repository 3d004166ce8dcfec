//! Reads a text file as people save it: in UTF-8 or UTF-16, with or without a byte order mark, and with any line ends.
//!
//! An older encoding cannot be recognized safely. The error names the line.

use super::SettingsError;
use encoding_rs::{Encoding, UTF_8};
use lockstep_parse::encodings::utf_16;
use std::path::Path;

pub(super) struct Text {
    /// Lines end with `\n`. U+FFFD replaces bytes that are invalid in the file's encoding.
    pub(super) text: String,
    /// Set if there were invalid bytes. The caller decides whether they matter.
    pub(super) broken: Option<SettingsError>,
}

/// Reads a file. `purpose` says in the error what the file is for.
pub(super) fn read(path: &Path, purpose: &str) -> Result<Text, SettingsError> {
    let failed = |reason: String| SettingsError::File { path: path.display().to_string(), reason };
    let bytes = std::fs::read(path)
        .map_err(|error| failed(format!("cannot be read: {error}. Check the path and the rights of {purpose}")))?;
    let (encoding, mark) = Encoding::for_bom(&bytes).unwrap_or_else(|| (utf_16(&bytes).unwrap_or(UTF_8), 0));
    let (text, is_broken) = encoding.decode_without_bom_handling(&bytes[mark..]);
    if text.contains('\0') {
        return Err(failed("this is not a text file. Save it as plain text in UTF-8".to_owned()));
    }
    let text = text.replace("\r\n", "\n").replace('\r', "\n");
    let broken = is_broken.then(|| failed(not_in(encoding, &text)));
    Ok(Text { text, broken })
}

fn not_in(encoding: &'static Encoding, text: &str) -> String {
    let before = text.split(char::REPLACEMENT_CHARACTER).next().unwrap_or_default();
    let (line, name) = (1 + before.matches('\n').count(), encoding.name());
    let guess = if encoding == UTF_8 { " It seems to be in an older encoding, such as Windows-1252." } else { "" };
    format!("line {line} is not in {name}.{guess} Save the file as UTF-8")
}
