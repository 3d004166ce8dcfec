//! Lets a command clean up before it ends: Ctrl-C, SIGTERM and a closed terminal become events.

use tokio::signal::unix::{Signal, SignalKind, signal};

/// The system refused a signal handler.
#[derive(Debug, thiserror::Error)]
#[error("no signals: {0}")]
pub struct NoSignals(std::io::Error);

/// The signals that stop a command.
pub struct Stops {
    interrupt: Signal,
    terminate: Signal,
    /// The terminal was closed. `None` if the process was started with `nohup`, to survive that.
    hangup: Option<Signal>,
}

impl Stops {
    /// Installs the handlers. From now on, these signals do not end the process by themselves.
    pub fn new() -> Result<Self, NoSignals> {
        let on = |kind| signal(kind).map_err(NoSignals);
        let hangup = if is_hangup_ignored() { None } else { Some(on(SignalKind::hangup())?) };
        Ok(Self { interrupt: on(SignalKind::interrupt())?, terminate: on(SignalKind::terminate())?, hangup })
    }

    pub async fn next(&mut self) {
        let Self { interrupt, terminate, hangup } = self;
        let hung_up = async {
            match hangup {
                Some(hangup) => drop(hangup.recv().await),
                None => std::future::pending().await,
            }
        };
        tokio::select! {
            _ = interrupt.recv() => {}
            _ = terminate.recv() => {}
            () = hung_up => {}
        }
    }
}

/// Whether this process was started so that it survives its terminal.
fn is_hangup_ignored() -> bool {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let ignored = status.lines().find_map(|line| line.strip_prefix("SigIgn:"));
    let ignored = ignored.and_then(|mask| u64::from_str_radix(mask.trim(), 16).ok()).unwrap_or(0);
    // The lowest bit stands for signal 1, which is SIGHUP.
    ignored & 1 != 0
}
