//! Measures the memory that a piece of work takes in another process.

use super::harness::Cluster;
use super::process::Program;
use std::io::{BufRead, BufReader, Write};
use std::process::{Command, Stdio};

/// A size in `/proc/PID/status`, such as `VmRSS`. `None` after the end of the process.
pub fn status_kib(process: u32, name: &str) -> Option<u64> {
    let status = std::fs::read_to_string(format!("/proc/{process}/status")).ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(':'))?;
    line.trim_end_matches("kB").trim().parse().ok()
}

/// How far the first gateway's memory rises during `work` at most, in MiB.
pub fn growth_mib(cluster: &Cluster, work: impl FnOnce()) -> u64 {
    growth_of(cluster.gateways[0].id(), work)
}

/// The code that the work loads from the program's file does not count.
fn growth_of(process: u32, work: impl FnOnce()) -> u64 {
    let kib = |name| status_kib(process, name).expect("the process runs");
    // The kernel keeps the peak since the start, but the allocator returns the memory of earlier work after a minute.
    std::fs::write(format!("/proc/{process}/clear_refs"), "5").expect("the kernel resets the peak");
    let before = kib("VmHWM");
    let code_before = kib("RssFile");

    work();
    let loaded = kib("RssFile").saturating_sub(code_before);
    kib("VmHWM").saturating_sub(before + loaded) / 1_024
}

#[test]
fn the_growth_has_the_peak_of_the_work_and_no_earlier_one() {
    let script = "while read -r bytes; do printf -v text '%*s' \"$bytes\" ''; unset text; echo; done";
    let mut command = Command::new("bash");
    // With this limit, the C library returns each large block at once.
    command.args(["-c", script]).env("MALLOC_MMAP_THRESHOLD_", "131072");
    let mut shell = Program(command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().expect("bash starts"));
    let id = shell.0.id();
    let mut input = shell.0.stdin.take().expect("a pipe");
    let mut answers = BufReader::new(shell.0.stdout.take().expect("a pipe")).lines();
    let mut take_and_free = |bytes: u64| {
        writeln!(input, "{bytes}").expect("sent");
        answers.next().expect("an answer").expect("a line");
    };

    assert!(growth_of(id, || take_and_free(12 << 20)) >= 10);
    assert_eq!(growth_of(id, || take_and_free(1)), 0);
}
