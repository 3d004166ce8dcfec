//! Sets the options of the memory allocator, jemalloc.
//!
//! The allocator reads its options before `main`, and has no safe call that changes them. So a process that needs other
//! options replaces itself. Options from `.cargo/config.toml` would be lost in `cargo install --git`.

use lockstep_actors::memory;
use lockstep_settings::{Role, Settings};
use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::Command;

const OPTIONS_VARIABLE: &str = "_RJEM_MALLOC_CONF";
/// Keeps freed memory for a minute, so that a load does not fault it in again. Asks for huge pages, which
/// `huge_pages.rs` grants only while the heap is large.
const SERVER_OPTIONS: &str = "dirty_decay_ms:60000,thp:always,metadata_thp:always";
const SMALL_MACHINE_OPTIONS: &str = "dirty_decay_ms:1000";

/// Call it before anything else is read or written. An operator's own options stay.
///
/// A server's `settings_file` may name less memory than the machine has. The server reports its errors later.
pub fn set_options(is_server: bool, settings_file: Option<PathBuf>) {
    // A pipe can be read only once.
    if let Some(file) = settings_file.filter(|file| file.is_file()) {
        let load = |role| Settings::load_silently(Some(&file), role);
        let settings = load(Role::Gateway).or_else(|_| load(Role::Node));
        memory::assume(settings.map_or(0, |settings| settings.memory.total_bytes));
    }
    if std::env::var_os(OPTIONS_VARIABLE).is_some() {
        return;
    }

    let options = match (memory::shares().is_small, is_server) {
        (true, _) => SMALL_MACHINE_OPTIONS,
        (false, true) => SERVER_OPTIONS,
        (false, false) => return,
    };
    let mut typed = std::env::args_os();
    if let (Ok(program), Some(name)) = (std::env::current_exe(), typed.next()) {
        // After a failure, the process runs with the allocator's defaults.
        let _ = Command::new(program).arg0(name).args(typed).env(OPTIONS_VARIABLE, options).exec();
    }
}
