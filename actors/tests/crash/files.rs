//! The files that the recorded process stores, and what a crash may leave of them.

use lockstep_actors::files::FileFolder;
use lockstep_chat::{FILE_CHUNK_BYTES, FileId, Manifest};
use lockstep_protocol::ids::Timestamp;
use std::fs::{self, File};
use std::io;
use std::path::Path;
use std::sync::LazyLock;

pub const COUNT: usize = 3;

/// The second file is flushed once while it is written.
static FILES: LazyLock<[(Manifest, Vec<u8>); COUNT]> = LazyLock::new(|| {
    [10, 4 * FILE_CHUNK_BYTES + 10, 20].map(|bytes| {
        let content = Vec::from_iter((0..bytes).map(|at| (at % 251) as u8));
        (Manifest::of(FileId(Timestamp(bytes.into())), &content), content)
    })
});

/// Stores all files in `below/data`, and calls `acknowledge` after each. Stops at the first error.
pub fn run(below: &Path, mut acknowledge: impl FnMut()) -> io::Result<()> {
    fs::create_dir(below.join("data"))?;
    File::open(below)?.sync_all()?;
    let folder = FileFolder::open(&below.join("data"))?;
    for (manifest, content) in FILES.iter() {
        for (number, chunk) in (0..).zip(content.chunks(FILE_CHUNK_BYTES as usize)) {
            folder.write(manifest.id, number, chunk)?;
        }
        folder.promote(&manifest.name())?;
        acknowledge();
    }
    Ok(())
}

/// Each acknowledged file must have a copy, and each copy must be whole.
pub fn objection(directory: &Path, acknowledged: usize) -> Option<String> {
    let folder = FileFolder::open(directory).expect("opens");
    let is_wrong = |(number, (manifest, _)): (usize, &(Manifest, _))| {
        let is_due = number < acknowledged || folder.has_copy(&manifest.name());
        is_due && manifest.chunks().any(|chunk| folder.read_copy(&chunk).is_none())
    };
    FILES.iter().enumerate().position(is_wrong).map(|number| format!("file {number} is not whole"))
}
