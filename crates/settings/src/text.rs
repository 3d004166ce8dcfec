//! Reads a text file as people save it: in UTF-8, or in UTF-16 with a byte order mark, and with any line ends.

use super::SettingsError;
use lockstep_parse::encodings::{UTF_8, decode};
use std::path::Path;

pub(super) struct Text {
    /// Lines end with `\n`. U+FFFD replaces bytes that are invalid in the file's encoding.
    pub(super) text: String,
    /// Set if the file is not valid text. The caller decides whether that matters.
    pub(super) broken: Option<SettingsError>,
}

/// `purpose` says in an error what the file is for.
pub(super) fn read(path: &Path, purpose: &str) -> Result<Text, SettingsError> {
    let failed = |reason: String| SettingsError::File { path: path.display().to_string(), reason };
    let bytes = std::fs::read(path)
        .map_err(|error| failed(format!("cannot be read: {error}. Check the path and the permissions of {purpose}")))?;

    let decoded = decode(&bytes, UTF_8);
    let broken = decoded.error().map(|error| failed(format!("the file {error}. Save it as UTF-8")));
    Ok(Text { text: decoded.text.replace("\r\n", "\n").replace('\r', "\n"), broken })
}

/// The text of a file that must be valid throughout. `purpose` says in an error what the file is for.
pub fn read_text(path: &Path, purpose: &str) -> Result<String, SettingsError> {
    let Text { text, broken } = read(path, purpose)?;
    broken.map_or(Ok(text), Err)
}
