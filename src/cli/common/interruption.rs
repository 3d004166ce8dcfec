//! Lets a long command react to Ctrl-C.

use super::CommandError;
use lockstep_console::Stops;
use std::sync::mpsc::channel;

/// The exit code of a shell for Ctrl-C.
pub const INTERRUPTED: u8 = 130;

/// From now on, Ctrl-C, SIGTERM and SIGHUP run `react` on another thread, once. They do not end the process.
pub fn on_interruption(react: impl FnOnce() + Send + 'static) -> Result<(), CommandError> {
    let (sender, installed) = channel();
    // The caller may be within a runtime, and may block it.
    std::thread::spawn(move || {
        actix_rt::System::new().block_on(async {
            let mut stops = match Stops::new() {
                Ok(stops) => stops,
                Err(failure) => return drop(sender.send(failure)),
            };
            drop(sender);
            stops.next().await;
            react();
        });
    });
    installed.recv().map_or(Ok(()), |failure| Err(failure.into()))
}
