//! Finds a demo and its processes. Commands look for a demo's settings, and the lab starts and stops it.

use std::path::Path;

/// The default of `--dir`.
pub const DIR: &str = "lockstep-data";
/// The default of `--dir` with `--sample`. The sample has accounts, so the demo without accounts cannot share its data.
pub const SAMPLE_DIR: &str = "lockstep-sample";

/// Whether a process of the demo in this folder runs.
pub fn runs(demo: &Path) -> bool {
    !processes(demo).is_empty()
}

/// The names and ids of the running processes of the demo in this folder, sorted by name.
pub fn processes(demo: &Path) -> Vec<(String, i32)> {
    let entries = std::fs::read_dir(demo).into_iter().flatten().flatten();
    let mut processes: Vec<_> = entries
        .filter_map(|entry| Some((entry.file_name().into_string().ok()?, running(&entry.path().join("pid"))?)))
        .collect();
    processes.sort();
    processes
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
