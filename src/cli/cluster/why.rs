//! `lockstep why`: why views changed and writes stood still, one sentence each, the newest last. Last lines name a slow
//! node, or a missing quorum.

use super::inspector::{Connection, Inspector};
use super::status;
use crate::cli::common::CommandError;
use crate::cli::common::responses::decode;
use crate::cli::common::terminal::{print, safe};
use clap::Args;
use lockstep_api::v1::cluster::change_json::ChangesJson;
use lockstep_api::v1::cluster::state_json::ClusterJson;
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Arguments {
    /// How many changes to show; the cluster keeps the last 1,000
    #[arg(long, default_value_t = 20, value_parser = clap::value_parser!(u32).range(1..=1_000))]
    limit: u32,
    #[command(flatten)]
    connection: Connection,
}

pub async fn run(arguments: Arguments) -> Result<ExitCode, CommandError> {
    let Arguments { limit, connection } = arguments;
    let inspector = Inspector::new(&connection)?;
    if connection.target.json {
        print(true, &inspector.changes(limit).await?, []);
        return Ok(ExitCode::SUCCESS);
    }

    let state = status::settled(&inspector).await?;
    let cluster: ClusterJson<'_> = decode(&state)?;
    let response = inspector.changes(limit).await?;
    let ChangesJson { changes } = decode(&response)?;

    let changes = changes.iter().map(|change| (change.at.as_str(), change.text.as_str()));
    let stalls = cluster.stalls.iter().map(|stall| (stall.at.as_str(), stall.text.as_str()));
    print(false, &response, history(changes.collect(), stalls.collect()).into_iter().chain(present(&cluster)));
    Ok(ExitCode::SUCCESS)
}

/// The loss of a quorum is not among the changes, because no view can be decided without one.
fn present(cluster: &ClusterJson<'_>) -> Vec<String> {
    let slow =
        cluster.delays.iter().filter_map(|one| Some(format!("node {} is slow: {}", one.node, one.slow.as_ref()?.text)));
    let outage = cluster.outlook.iter().filter(|outlook| !outlook.can_serve).map(|outlook| outlook.text.clone());
    slow.chain(outage).map(|text| format!("Now: {}", safe(&text))).collect()
}

/// A time in RFC 3339, and a sentence.
type Timed<'a> = (&'a str, &'a str);

/// The changes, and the stalls since the first of them. Both come with the newest first.
fn history<'a>(mut changes: Vec<Timed<'a>>, stalls: Vec<Timed<'a>>) -> Vec<String> {
    changes.reverse();
    for stall in stalls.into_iter().rev() {
        // The changes stay in the order of their views, whatever the clocks said.
        if let Some(before) = changes.iter().rposition(|(at, _)| *at <= stall.0) {
            changes.insert(before + 1, stall);
        }
    }
    changes.into_iter().map(|(at, text)| safe(&format!("{:.23} {text}", at.replace('T', " ")))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_newest_change_comes_last_with_its_millisecond() {
        let changes = vec![
            ("2026-11-23T14:03:07.120999Z", "node 3 died\u{1b}[2J"),
            ("2026-11-23T14:00:00.000001Z", "node 3 founded the cluster"),
        ];
        let stalls =
            vec![("2026-11-23T14:01:00.000000Z", "writes stood still"), ("2026-11-22T14:01:00.000000Z", "earlier")];
        assert_eq!(
            history(changes, stalls),
            [
                "2026-11-23 14:00:00.000 node 3 founded the cluster",
                "2026-11-23 14:01:00.000 writes stood still",
                "2026-11-23 14:03:07.120 node 3 died\\u{1b}[2J"
            ]
        );
    }
}
