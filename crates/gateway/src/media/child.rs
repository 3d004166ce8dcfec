//! The media process of a gateway. It ends when it is dropped.
//!
//! A silent process gets more time while it works, or waits for a core or the disk. On a busy machine, its successor
//! would be slower still: the first answer of a process includes a test of all ciphers.

use super::addresses::CallPort;
use super::web_port::with_addresses;
use crate::signals::call_figures::Figures;
use crate::signals::calls::Media;
use lockstep_media::control::{Instruction, Report};
use lockstep_net::acceptor::WebPort;
use lockstep_outgoing::own_program;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader, Lines};
use tokio::process::{ChildStdin, ChildStdout};
use tokio::sync::mpsc;
use tokio::time::{Instant, timeout};

/// Ends an endless loop, too.
const BUSY_MAX: Duration = Duration::from_secs(10);

pub(super) struct Child {
    process: tokio::process::Child,
    instructions: mpsc::UnboundedSender<Instruction>,
    reports: Lines<BufReader<ChildStdout>>,
    heard_at: Instant,
    pub(super) addresses: Vec<SocketAddr>,
    web_addresses: Vec<SocketAddr>,
    web_port: Arc<WebPort>,
    figures: Arc<Figures>,
}

async fn write_instructions(
    mut input: ChildStdin,
    mut instructions: mpsc::UnboundedReceiver<Instruction>,
) -> std::io::Result<()> {
    while let Some(order) = instructions.recv().await {
        input.write_all(&[serde_json::to_vec(&order)?, vec![b'\n']].concat()).await?;
    }
    Ok(())
}

/// `stat` is the text of `/proc/PID/stat`, or empty on a system without it.
fn is_busy(stat: &str, silence: Duration) -> bool {
    silence <= BUSY_MAX && stat.rsplit_once(") ").is_some_and(|(_, state)| state.starts_with(['R', 'D']))
}

impl Child {
    /// Returns when the port is open.
    pub(super) async fn start(port: &CallPort, media: &Media) -> Result<Self, String> {
        let spawn = || own_program::command("media")?.arg(port.listen.to_string()).spawn();
        let mut process = spawn().map_err(|error| format!("the media process does not start: {error}"))?;
        let (Some(input), Some(output)) = (process.stdin.take(), process.stdout.take()) else {
            return Err("the media process has no pipes".to_owned());
        };
        let (instructions, unsent) = mpsc::unbounded_channel();
        actix_rt::spawn(write_instructions(input, unsent));
        let reports = BufReader::new(output).lines();
        let mut child = Self {
            process,
            instructions,
            reports,
            heard_at: Instant::now(),
            addresses: Vec::new(),
            web_addresses: Vec::new(),
            web_port: media.web_port.clone(),
            figures: media.figures.clone(),
        };

        let Ok(Some(Report::Listening(bound))) = timeout(BUSY_MAX, child.next()).await else {
            return Err("the media process failed during startup".to_owned());
        };
        let bound = bound?;
        (child.addresses, child.web_addresses) = port.addresses(bound).await;
        if child.addresses.is_empty() {
            return Err("no address for calls is found; set `calls.addresses`".to_owned());
        }

        child.web_port.open(bound);
        child.heard_at = Instant::now();
        child.order(Instruction::Beat);
        Ok(child)
    }

    /// Whether it has been silent for longer than `timeout`, without being busy.
    pub(super) fn hangs(&self, timeout: Duration) -> bool {
        let silence = self.heard_at.elapsed();
        if silence <= timeout {
            return false;
        }

        let stat = self.process.id().and_then(|id| std::fs::read_to_string(format!("/proc/{id}/stat")).ok());
        !is_busy(&stat.unwrap_or_default(), silence)
    }

    pub(super) fn with_web_port(&self, answer: String) -> String {
        with_addresses(&answer, &self.web_addresses)
    }

    pub(super) fn order(&self, order: Instruction) {
        let _ = self.instructions.send(order); // `next` tells of a process that has ended.
    }

    /// Cancel-safe. `None` if the process has ended.
    pub(super) async fn next(&mut self) -> Option<Report> {
        let line = self.reports.next_line().await.ok()??;
        self.heard_at = Instant::now();

        let report: Report = serde_json::from_str(&line).ok()?;
        if let Report::Traffic(traffic) = &report {
            self.figures.count_traffic(traffic);
        }
        Some(report)
    }
}

impl Drop for Child {
    fn drop(&mut self) {
        self.web_port.close();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_process_that_can_run_gets_more_time_and_not_for_ever() {
        for stat in ["7 (exe) R 1", "7 (exe) D 1"] {
            assert!(is_busy(stat, BUSY_MAX), "{stat}");
            assert!(!is_busy(stat, 2 * BUSY_MAX), "{stat}");
        }

        for stat in ["7 (exe) S 1", "7 (exe) T 1", "7 (a) R) Z 1", ""] {
            assert!(!is_busy(stat, BUSY_MAX), "{stat}");
        }
    }
}
