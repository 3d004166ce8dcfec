//! A small file system that a test can fill. Mounting it needs root.

use nix::sys::statvfs::statvfs;
use std::io::Write;
use std::path::Path;
use std::process::Command;

/// A small file system of its own in memory; unmounted when dropped.
pub struct SmallDisk<'a>(pub &'a Path);

impl<'a> SmallDisk<'a> {
    /// Without the permission to mount, prints a notice and returns `None`.
    pub fn mount(at: &'a Path, bytes: u64) -> Option<Self> {
        std::fs::create_dir_all(at).expect("a folder");
        let disk = Self(at);
        if disk.mount_with(&format!("size={bytes}")).is_err() {
            // The test harness would hide a `println!` of a passing test.
            let _ = std::io::stderr().write_all(b"SKIPPED a full disk: mounting a tmpfs needs root\n");
            return None;
        }
        Some(disk)
    }

    pub fn mount_with(&self, options: &str) -> std::io::Result<()> {
        let output = Command::new("mount").args(["-t", "tmpfs", "-o", options, "tmpfs"]).arg(self.0).output()?;
        let said = String::from_utf8_lossy(&output.stderr).into_owned();
        if output.status.success() { Ok(()) } else { Err(std::io::Error::other(said)) }
    }

    /// Fails if the disk holds more than `bytes`.
    pub fn resize(&self, bytes: u64) -> std::io::Result<()> {
        self.mount_with(&format!("remount,size={bytes}"))
    }

    pub fn free_bytes(&self) -> u64 {
        let disk = statvfs(self.0).expect("it is mounted");
        disk.blocks_free() * disk.fragment_size()
    }

    pub fn used_bytes(&self) -> u64 {
        let disk = statvfs(self.0).expect("it is mounted");
        (disk.blocks() - disk.blocks_free()) * disk.fragment_size()
    }

    /// Leaves no room for anything.
    pub fn fill(&self) {
        let written =
            std::io::copy(&mut std::io::repeat(1), &mut std::fs::File::create(self.ballast()).expect("a file"));
        assert!(written.is_err(), "the disk is full");
    }

    pub fn ballast(&self) -> std::path::PathBuf {
        self.0.join("ballast")
    }
}

impl Drop for SmallDisk<'_> {
    fn drop(&mut self) {
        let _ = Command::new("umount").arg("--lazy").arg(self.0).output();
    }
}
