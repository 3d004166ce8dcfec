//! Reads the resource use of this process for metrics: memory, CPU time and open files.
//! Also raises the limit on open files.
//!
//! A figure is left out if the system does not provide it, for example on another kernel.

use nix::sys::resource::{Resource, UsageWho, getrlimit, getrusage, setrlimit};
use nix::sys::time::TimeValLike;
use nix::unistd::{SysconfVar, sysconf};
use std::time::{SystemTime, UNIX_EPOCH};

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct ProcessUsage {
    pub resident_bytes: Option<u64>,
    /// User time plus system time.
    pub cpu_seconds: Option<f64>,
    /// Open files and sockets.
    pub open_files: Option<u64>,
}

/// Asks the system. Reads a few lines of `/proc`.
pub fn process_usage() -> ProcessUsage {
    ProcessUsage { resident_bytes: resident_bytes(), cpu_seconds: cpu_seconds(), open_files: open_files() }
}

fn resident_bytes() -> Option<u64> {
    statm_bytes(&read_statm()?, 1)
}

/// The resident memory without mapped files, such as the program.
pub(crate) fn heap_bytes() -> Option<u64> {
    let line = read_statm()?;
    statm_bytes(&line, 1)?.checked_sub(statm_bytes(&line, 2)?)
}

fn read_statm() -> Option<String> {
    std::fs::read_to_string("/proc/self/statm").ok()
}

fn statm_bytes(line: &str, column: usize) -> Option<u64> {
    let pages: u64 = line.split(' ').nth(column)?.parse().ok()?;
    let page_bytes = u64::try_from(sysconf(SysconfVar::PAGE_SIZE).ok()??).ok()?;
    pages.checked_mul(page_bytes)
}

fn cpu_seconds() -> Option<f64> {
    let usage = getrusage(UsageWho::RUSAGE_SELF).ok()?;
    let microseconds = usage.user_time().num_microseconds() + usage.system_time().num_microseconds();
    Some(microseconds as f64 / 1e6)
}

fn open_files() -> Option<u64> {
    let files = std::fs::read_dir("/proc/self/fd").ok()?;
    Some((files.count() as u64).saturating_sub(1)) // The listing itself uses one descriptor.
}

/// Raises the limit on open files to the hard limit, and returns it. The usual 1,024 are too few for a gateway's
/// clients.
pub fn raise_open_files_max() -> Option<u64> {
    let (_, most) = getrlimit(Resource::RLIMIT_NOFILE).ok()?;
    setrlimit(Resource::RLIMIT_NOFILE, most, most).ok()?;
    Some(most)
}

/// Seconds since 1970, by this machine's clock.
pub fn unix_seconds() -> f64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs_f64()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_system_tells_of_this_process() {
        let before = process_usage();
        assert!(before.resident_bytes.is_some_and(|bytes| bytes > 100_000), "{before:?}");
        assert!(before.cpu_seconds.is_some_and(|seconds| (0.0..1e6).contains(&seconds)), "{before:?}");
        let file = std::fs::File::open("Cargo.toml").expect("a file that is there");
        assert!(process_usage().open_files.is_some_and(|count| count >= 4), "three streams and this: {before:?}");
        drop(file);
    }
}
