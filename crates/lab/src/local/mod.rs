//! A cluster of processes in one directory on this machine, for `lockstep demo` and `lockstep drill`.
//!
//! `layout.rs` defines paths and settings. `children.rs` starts and stops the processes.

pub mod children;
mod files;
pub mod layout;

use crate::{LabError, random_hex};
use layout::Layout;
use std::fs::File;
use std::net::TcpListener;
use std::path::Path;
use std::time::Duration;

/// The port offsets to try. All ports stay below the kernel's range for outgoing connections.
const OFFSETS: std::ops::Range<u32> = 2_000..22_000;
/// Large enough that two drills share no port.
const OFFSET_STEP: usize = 401;
/// The polling interval.
const LOOK: Duration = Duration::from_millis(200);

pub fn make_dir(dir: &Path) -> Result<(), LabError> {
    std::fs::create_dir_all(dir).map_err(|e| LabError::new(format!("{} cannot be made: {e}", dir.display())))
}

/// Allows only one demo in a directory. The lock ends with the process.
pub fn lock(layout: &Layout) -> Result<File, LabError> {
    let path = layout.dir.join("demo.lock");
    let file = File::create(&path).map_err(|e| LabError::new(format!("{} cannot be made: {e}", path.display())))?;
    let dir = layout.dir.display();
    let held = |_| LabError::new(format!("another demo runs in {dir}: stop it first, or take another --dir"));
    file.try_lock().map_err(held)?;
    Ok(file)
}

/// Fails if processes of an earlier, killed demo still run. They still hold their directories.
pub fn refuse_survivors(layout: &Layout) -> Result<(), LabError> {
    let survivors = layout.survivors();
    if survivors.is_empty() {
        return Ok(());
    }
    let names: Vec<_> = survivors.iter().map(|(name, pid)| format!("{name} (pid {pid})")).collect();
    let pids: Vec<_> = survivors.iter().map(|(_, pid)| pid.to_string()).collect();
    let (names, pids) = (names.join(", "), pids.join(" "));
    Err(LabError::new(format!("of an earlier demo there still run {names}. Stop them: kill {pids}")))
}

/// Writes a random secret that only this user can read. Keeps an existing one.
pub fn write_secret(path: &Path) -> Result<(), LabError> {
    use std::io::Write;
    use std::os::unix::fs::OpenOptionsExt;
    let wrong = |e: std::io::Error| LabError::new(format!("{} cannot be written: {e}", path.display()));
    if path.exists() {
        return Ok(());
    }
    let mut file = File::options().write(true).create_new(true).mode(0o600).open(path).map_err(wrong)?;
    writeln!(file, "{}", random_hex(32)?).map_err(wrong)
}

/// The layout of the first port offset that is free.
pub fn on_free_ports(layout: impl Fn(u32) -> Layout) -> Result<Layout, LabError> {
    let free = OFFSETS.step_by(OFFSET_STEP).map(layout).find(is_free);
    free.ok_or_else(|| LabError::new("there are not enough free ports on 127.0.0.1"))
}

/// Whether all ports of this layout are free, including those of the relays and the newcomer.
fn is_free(layout: &Layout) -> bool {
    let newcomer = layout.newcomer();
    let members = layout.members.iter().chain(&newcomer);
    let ports = members.flat_map(|member| {
        let relay = member.relay().map(|(relay, _)| relay);
        member.ports().into_iter().map(|(_, port)| port).chain(relay)
    });
    ports.into_iter().all(|port| TcpListener::bind(("127.0.0.1", port)).is_ok())
}
