//! Fuzzes Slack's export archive. The input is a zip, or else files: each begins with `==`, its name and a line break.
//!
//! The checks of each import apply. An archive that was packed again gives the same import.

#![no_main]

use libfuzzer_sys::fuzz_target;
use lockstep_chat::Import;
use lockstep_fuzz::import::checked_writes;
use lockstep_import::slack::walk::Walk;
use std::collections::BTreeMap;
use std::io::{Cursor, Write};
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipWriter};

/// A zip with the files of the input, each below `folder`.
fn packed(text: &str, folder: &str) -> Option<Vec<u8>> {
    let files: BTreeMap<_, _> = text.split("==").filter_map(|file| file.split_once('\n')).collect();
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, content) in files {
        let options = SimpleFileOptions::default().compression_method(CompressionMethod::Stored);
        zip.start_file(format!("{folder}{name}"), options).ok()?;
        zip.write_all(content.as_bytes()).ok()?;
    }
    Some(zip.finish().ok()?.into_inner())
}

/// Checks the import of an archive, and returns its writes. None if the archive is refused.
fn import(zip: &[u8]) -> Option<Vec<Import>> {
    let mut file = tempfile::NamedTempFile::new().expect("a file");
    file.write_all(zip).expect("written");
    Some(checked_writes(Box::new(Walk::open(file.path()).ok()?)))
}

fuzz_target!(|data: &[u8]| {
    if data.starts_with(b"PK") {
        import(data);
    } else if let [Some(plain), Some(nested)] =
        ["", "Export/"].map(|folder| packed(&String::from_utf8_lossy(data), folder))
    {
        assert_eq!(import(&plain), import(&nested));
    }
});
