//! Distinguishes a failure of the proxy itself from a blocked link, and from a server that is down.
//!
//! Each gateway checks the proxy about every 30 s, and every 5 s after a failure. A proxy that does not respond within
//! 8 s counts as failed, which is a problem of the job `proxy`.
//!
//! An HTTP status does not show whose failure it is. After a tunnel fails, the check therefore opens tunnels to the
//! last three targets that worked, and then to the failed one, without sending anything. If one of them opens, the
//! proxy works. Until two targets have worked since the gateway started, a failure is reported only after five in a
//! row.
//!
//! If the proxy refuses a single server, the error of that push, backup or sign-in says so. With `http://`, such a
//! refusal looks like a response from the server.

use super::Proxy;
use std::sync::{MutexGuard, PoisonError};

/// This name cannot exist (RFC 6761), so the request reaches no server.
const NOWHERE: &str = "lockstep-check.invalid:443";
/// With more, the check of a silent proxy could take over a minute, and its job would count as recovered.
const OPENED_MAX: usize = 3;
/// Applies until two targets have worked.
const FAILURES_MIN: u64 = 5;

/// The recent tunnels. The policy has allowed each of their targets.
#[derive(Debug, Default)]
pub(super) struct History {
    /// Different targets, the newest first.
    opened: Vec<String>,
    /// Since the last success.
    failures: u64,
    last_failed: Option<String>,
}

impl History {
    pub(super) fn add(&mut self, target: String, is_open: bool) {
        if !is_open {
            self.failures += 1;
            self.last_failed = Some(target);
            return;
        }

        self.opened.retain(|other| *other != target);
        self.opened.insert(0, target);
        self.opened.truncate(OPENED_MAX);
        self.failures = 0;
    }

    /// `None` while the proxy is not in doubt.
    fn targets_to_repeat(&self) -> Option<Vec<String>> {
        let failures_min = if self.opened.len() > 1 { 1 } else { FAILURES_MIN };
        if self.failures < failures_min {
            return None;
        }

        let failed = self.last_failed.as_ref().filter(|target| !self.opened.contains(target));
        Some(self.opened.iter().chain(failed).cloned().collect())
    }
}

impl Proxy {
    pub(super) fn history(&self) -> MutexGuard<'_, History> {
        self.history.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Fails if the proxy is of no use for any server. The cause names none, because a link may be private.
    pub async fn check(&self) -> Result<(), String> {
        self.ask(NOWHERE, false).await.map_err(|error| error.to_string())?;

        let targets = self.history().targets_to_repeat();
        let Some(targets) = targets else { return Ok(()) };
        for target in targets {
            if self.tunnel(target, false).await.is_ok() {
                return Ok(());
            }
        }
        Err(format!("{self} refuses every tunnel; check its log, its rules, and its internet access"))
    }
}
