//! Measures the disk of a node, for its report at the peer port and for its metrics.

use lockstep_actors::gateway::{DiskKinds, DiskReport};
use lockstep_actors::storage::{INDEX_FOLDER, guard};
use lockstep_actors::{Node, files};
use nix::sys::statvfs::statvfs;
use std::os::unix::fs::MetadataExt;
use std::path::Path;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DiskUsage {
    pub size_bytes: u64,
    /// The space that is available to this user.
    pub free_bytes: u64,
}

/// Blocks if the disk hangs.
pub(crate) fn report(node: &Node, directory: &Path) -> Option<DiskReport> {
    // A walk through all files would take too long.
    let copies_bytes = node.storage().files().bytes();
    let search_bytes = used_bytes(&directory.join(INDEX_FOLDER));
    let kinds = node.stored_bytes().map(|stored| DiskKinds {
        files_bytes: stored.files + copies_bytes,
        messages_bytes: stored.others,
        search_bytes,
        reserve_bytes: guard::reserve_bytes(directory),
    });
    let used_bytes = used_bytes_without(directory, &[files::FOLDER, INDEX_FOLDER]) + copies_bytes + search_bytes;
    let DiskUsage { size_bytes, free_bytes } = disk_usage(directory)?;
    Some(DiskReport { used_bytes, free_bytes, kinds, size_bytes: Some(size_bytes) })
}

/// The size and free space of the disk that holds `directory`. Blocks if the disk hangs.
pub fn disk_usage(directory: &Path) -> Option<DiskUsage> {
    let disk_level = statvfs(directory).ok()?;
    let block_bytes = disk_level.fragment_size();
    let bytes = |blocks: u64| blocks.saturating_mul(block_bytes);
    Some(DiskUsage { size_bytes: bytes(disk_level.blocks()), free_bytes: bytes(disk_level.blocks_available()) })
}

/// The disk usage of a directory and its subdirectories. Skips files that vanish during the scan. Blocks if the disk
/// hangs.
pub fn used_bytes(directory: &Path) -> u64 {
    used_bytes_without(directory, &[])
}

fn used_bytes_without(directory: &Path, skipped: &[&str]) -> u64 {
    let Ok(found) = std::fs::read_dir(directory) else { return 0 };
    let sizes =
        found.flatten().filter(|entry| !skipped.iter().any(|name| entry.file_name() == *name)).filter_map(|entry| {
            let metadata = entry.metadata().ok()?; // Does not follow symbolic links.
            Some(if metadata.is_dir() { used_bytes(&entry.path()) } else { metadata.blocks().saturating_mul(512) })
        });
    sizes.sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_usage_of_a_directory_is_the_sum_of_its_files() {
        let dir = tempfile::tempdir().expect("a directory");
        assert_eq!(used_bytes(dir.path()), 0);
        std::fs::create_dir(dir.path().join("below")).expect("a folder");
        std::fs::write(dir.path().join("below/file"), vec![7; 100_000]).expect("a file");
        std::fs::File::create(dir.path().join("hole"))
            .and_then(|file| file.set_len(1 << 30))
            .expect("a file with a hole");
        let used = used_bytes(dir.path());
        assert!((100_000..1 << 20).contains(&used), "{used}");
        assert_eq!(used_bytes(Path::new("/nowhere")), 0);
    }

    #[test]
    fn the_system_tells_of_a_disk() {
        let disk = disk_usage(Path::new(".")).expect("there is a disk");
        assert!(disk.size_bytes > 0 && disk.free_bytes <= disk.size_bytes, "{disk:?}");
        assert_eq!(disk_usage(Path::new("/nowhere")), None);
    }
}
