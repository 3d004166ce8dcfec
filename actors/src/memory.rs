//! Finds the memory of the machine or the container, and gives each cache its share of it.
//!
//! The lowest limit counts: that of the machine, or of a control group above this process. Containers and systemd's
//! `MemoryMax` set the latter.

use lockstep_chat::table::memo;
use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};

const MIB: u64 = 1 << 20;
/// Between the sizes of 1 GiB and 2 GiB, of which a kernel reports somewhat less.
const SMALL_BYTES_MAX: u64 = 1_536 * MIB;

/// 0 until it is known.
static TOTAL_BYTES: AtomicU64 = AtomicU64::new(0);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Shares {
    /// The engine's cache of blocks.
    pub cache_bytes: u64,
    /// For each thread that has a memo.
    pub memo_bytes: usize,
    pub search_bytes: u64,
    /// The JSON of the pages that a gateway keeps.
    pub kept_pages_bytes: u64,
    /// Whether memory is too scarce to be spent on speed.
    pub is_small: bool,
}

impl Shares {
    fn of(total_bytes: u64) -> Self {
        Self {
            cache_bytes: (total_bytes / 32).clamp(8 * MIB, 48 * MIB),
            memo_bytes: (total_bytes / 20).clamp(8 * MIB, memo::BYTES_MAX as u64) as usize,
            search_bytes: (total_bytes / 16).clamp(16 * MIB, 1_024 * MIB),
            kept_pages_bytes: (total_bytes / 64).clamp(2 * MIB, 128 * MIB),
            is_small: total_bytes <= SMALL_BYTES_MAX,
        }
    }
}

/// Replaces the memory that the system reports, unless it is 0. A cache that exists already keeps its size.
pub fn assume(total_bytes: u64) {
    TOTAL_BYTES.store(total_bytes, Ordering::Relaxed);
}

pub fn shares() -> Shares {
    if TOTAL_BYTES.load(Ordering::Relaxed) == 0 {
        assume(reported_bytes());
    }
    Shares::of(TOTAL_BYTES.load(Ordering::Relaxed))
}

fn reported_bytes() -> u64 {
    let machine = nix::sys::sysinfo::sysinfo().map_or(u64::MAX, |info| info.ram_total());
    let meminfo = std::fs::read_to_string("/proc/meminfo").unwrap_or_default();
    let groups = std::fs::read_to_string("/proc/self/cgroup").unwrap_or_default();

    let limits = [meminfo_total_bytes(&meminfo), group_limit(&groups, Path::new("/sys/fs/cgroup"))];
    limits.into_iter().flatten().fold(machine, u64::min)
}

/// An LXC container, as in Proxmox, cannot see the control group that has its limit, and `sysinfo` reports the memory
/// of the host. Only `/proc/meminfo` shows the limit there.
fn meminfo_total_bytes(meminfo: &str) -> Option<u64> {
    let total = meminfo.lines().find_map(|line| line.strip_prefix("MemTotal:"))?;
    let kibibytes = total.trim().strip_suffix(" kB")?.parse::<u64>().ok()?;
    kibibytes.checked_mul(1_024).filter(|bytes| *bytes > 0)
}

/// `groups` has lines such as `0::/a/b` in cgroup v2, and `4:memory:/a/b` in v1. A container may see only the root of
/// its path.
fn group_limit(groups: &str, root: &Path) -> Option<u64> {
    let mut limits = Vec::new();
    for line in groups.lines() {
        let (folder, file, path) = match Vec::from_iter(line.splitn(3, ':'))[..] {
            [_, "", path] => ("", "memory.max", path),
            [_, "memory", path] => ("memory", "memory.limit_in_bytes", path),
            _ => continue,
        };

        for group in Path::new(path.trim_start_matches('/')).ancestors() {
            let text = std::fs::read_to_string(root.join(folder).join(group).join(file)).unwrap_or_default();
            limits.extend(text.trim().parse::<u64>().ok());
        }
    }
    limits.into_iter().min()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn limit(groups: &str, files: &[(&str, &str)]) -> Option<u64> {
        let root = tempfile::tempdir().expect("a folder");
        for (name, text) in files {
            let path = root.path().join(name);
            std::fs::create_dir_all(path.parent().expect("a parent")).expect("created");
            std::fs::write(path, text).expect("written");
        }
        group_limit(groups, root.path())
    }

    #[test]
    fn the_lowest_limit_above_the_process_counts() {
        let files = [("a/b/memory.max", "max\n"), ("a/memory.max", "900\n"), ("c/memory.max", "1\n")];
        assert_eq!(limit("0::/a/b\n", &files), Some(900));
        assert_eq!(limit("0::/\n", &files), None);
    }

    #[test]
    fn a_container_of_cgroup_v1_finds_its_limit_at_the_root() {
        let files = [("memory/memory.limit_in_bytes", "500\n")];
        assert_eq!(limit("5:cpu:/docker/1\n4:memory:/docker/1\n", &files), Some(500));
    }

    #[test]
    fn an_lxc_container_finds_its_limit_in_meminfo() {
        let meminfo = "MemTotal:        1048576 kB\nMemFree:          524288 kB\n";
        assert_eq!(meminfo_total_bytes(meminfo), Some(1_024 * MIB));

        for unusable in ["", "MemFree: 1 kB", "MemTotal: 0 kB", "MemTotal: 1 MB"] {
            assert_eq!(meminfo_total_bytes(unusable), None, "{unusable}");
        }
    }

    #[test]
    fn a_small_machine_keeps_most_of_its_memory_from_the_caches() {
        for total_bytes in [256 * MIB, 1_024 * MIB] {
            let shares = Shares::of(total_bytes);
            assert!(shares.is_small);
            assert!(shares.cache_bytes + 3 * shares.memo_bytes as u64 + shares.search_bytes < total_bytes / 4);
        }
        assert!(!Shares::of(1_900 * MIB).is_small);
    }
}
