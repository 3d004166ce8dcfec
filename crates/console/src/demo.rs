//! Finds a demo and its processes. Commands look for a demo's settings, and the lab starts and stops it.

use std::path::Path;

/// The default of `--dir`.
pub const DIR: &str = "lockstep-data";
/// The default of `--dir` with `--sample`. The sample has accounts, so the demo without accounts cannot share its data.
pub const SAMPLE_DIR: &str = "lockstep-sample";

/// Whether a process of the demo in this folder runs.
pub fn runs(demo: &Path) -> bool {
    let mut entries = std::fs::read_dir(demo).into_iter().flatten().flatten();
    entries.any(|entry| running(&entry.path().join("pid")).is_some())
}

/// The id in a pid file, if that process runs and is one of ours.
pub fn running(pid_file: &Path) -> Option<i32> {
    let pid: i32 = std::fs::read_to_string(pid_file).ok()?.trim().parse().ok().filter(|pid| *pid > 1)?;
    nix::sys::signal::kill(nix::unistd::Pid::from_raw(pid), None).ok()?;
    // Pids are reused, so check the command line. Without `/proc`, trust the pid file.
    match std::fs::read(format!("/proc/{pid}/cmdline")) {
        Ok(line) => String::from_utf8_lossy(&line).contains("--pid-file").then_some(pid),
        Err(_) => Some(pid),
    }
}
