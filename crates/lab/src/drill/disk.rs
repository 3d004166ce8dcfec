//! Simulates a full disk. A tmpfs is mounted over a data node's directory, and later shrunk to the size of its
//! contents.
//!
//! Mounting needs root. Without root, the drill skips this fault.

use nix::sys::statvfs::statvfs;
use std::io;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// More than any drill writes.
const SIZE_MIB: u64 = 8 * 1_024;
/// Shrinking fails if the contents have grown meanwhile, so it is retried.
const TRIES_MAX: u32 = 1_000;

/// The disk; unmounted when dropped.
#[derive(Debug)]
pub struct SmallDisk(PathBuf);

impl SmallDisk {
    /// Creates the directory and mounts the disk there. `None` without the permission.
    pub fn mount(at: &Path) -> Option<Self> {
        std::fs::create_dir_all(at).ok()?;
        let mounted = mount(&format!("size={SIZE_MIB}m"), at);
        mounted.is_ok().then(|| Self(at.to_owned()))
    }

    /// Shrinks the disk until no space is free.
    pub fn fill(&self) -> io::Result<()> {
        let mut last = io::Error::other("it was not tried");
        for _ in 0..TRIES_MAX {
            let disk = statvfs(&self.0)?;
            let used = disk.blocks().saturating_sub(disk.blocks_free()).saturating_mul(disk.fragment_size());
            match mount(&format!("remount,size={used}"), &self.0) {
                Ok(()) => return Ok(()),
                Err(error) => last = error, // The node wrote more meanwhile.
            }
        }
        Err(last)
    }

    /// Restores the original size.
    pub fn empty(&self) -> io::Result<()> {
        mount(&format!("remount,size={SIZE_MIB}m"), &self.0)
    }
}

fn mount(options: &str, at: &Path) -> io::Result<()> {
    let mut mount = Command::new("mount");
    mount.args(["-t", "tmpfs", "-o", options, "tmpfs"]).arg(at).stdout(Stdio::null()).stderr(Stdio::null());
    match mount.status()? {
        status if status.success() => Ok(()),
        status => Err(io::Error::other(format!("mount -o {options} {}: {status}", at.display()))),
    }
}

impl Drop for SmallDisk {
    fn drop(&mut self) {
        let _ = Command::new("umount").arg("--lazy").arg(&self.0).stdout(Stdio::null()).stderr(Stdio::null()).status();
    }
}
