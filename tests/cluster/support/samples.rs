//! Small files that tests import or upload.

use serde_json::Value;
use std::path::Path;

/// An archive as a folder.
pub fn archive(folder: &Path, files: &[(&str, Value)]) -> String {
    for (name, content) in files {
        let path = folder.join(name);
        std::fs::create_dir_all(path.parent().expect("a folder")).expect("made");
        std::fs::write(path, content.to_string()).expect("written");
    }
    folder.to_string_lossy().into_owned()
}

/// A picture of one pixel. All its bytes are ASCII, so it fits into a text.
pub const GIF: &str = "GIF89a\x01\0\x01\0\0\0\0,\0\0\0\0\x01\0\x01\0\0\x02\x02D\x01\0;";
