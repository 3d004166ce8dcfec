//! Starts this program again, for work that must not be able to end a gateway.

use std::io;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use tokio::process::Command;

/// On Linux, this is still the running program after an upgrade has replaced its file.
fn path() -> io::Result<PathBuf> {
    let running = Path::new("/proc/self/exe");
    if running.exists() { Ok(running.to_owned()) } else { std::env::current_exe() }
}

/// The command `lockstep NAME`, with pipes for its input and output. Its process is killed when it is dropped.
pub fn command(name: &str) -> io::Result<Command> {
    let mut command = Command::new(path()?);
    command.arg0("lockstep").arg(name);
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).kill_on_drop(true);
    Ok(command)
}
