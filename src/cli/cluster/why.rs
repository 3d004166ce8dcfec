//! `lockstep why`: why views changed and writes stood still, one sentence each, the newest last. Last lines name a slow
//! node, or a missing quorum.

use super::inspector::{Connection, Inspector};
use super::status;
use crate::cli::common::CommandError;
use crate::cli::common::terminal::{field, print};
use clap::Args;
use lockstep_console::output::say;
use serde_json::Value;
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
    // The loss of a quorum is not among the changes, because no view can be decided without one.
    let cluster = if connection.target.json { Value::Null } else { status::settled(&inspector).await? };
    let answer = inspector.changes(limit).await?;
    print(connection.target.json, &answer, lines(&answer, &cluster));
    for node in cluster["delays"].as_array().into_iter().flatten().filter(|node| !node["slow"].is_null()) {
        say(format_args!("Now: node {} is slow: {}", field(node, "node"), field(&node["slow"], "text")));
    }
    if cluster["outlook"]["can_serve"] == false {
        say(format_args!("Now: {}", field(&cluster["outlook"], "text")));
    }
    Ok(ExitCode::SUCCESS)
}

/// The changes, and the stalls since the first of them.
fn lines(answer: &Value, cluster: &Value) -> Vec<String> {
    let timed = |list: &Value| -> Vec<(String, String)> {
        let all = list.as_array().into_iter().flatten().rev();
        all.map(|one| (instant(&field(one, "at")), field(one, "text"))).collect()
    };
    let mut all = timed(&answer["changes"]);
    for stall in timed(&cluster["stalls"]) {
        // The changes stay in the order of their views, whatever the clocks said.
        if let Some(before) = all.iter().rposition(|(at, _)| *at <= stall.0) {
            all.insert(before + 1, stall);
        }
    }
    all.into_iter().map(|(at, text)| format!("{at} {text}")).collect()
}

/// `2023-11-14T22:13:20.000123Z` as `2023-11-14 22:13:20.000`.
fn instant(rfc_3339: &str) -> String {
    rfc_3339.chars().take(23).map(|c| if c == 'T' { ' ' } else { c }).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn the_newest_change_comes_last_with_its_millisecond() {
        let change = |at: &str, text: &str| json!({"at": at, "text": text});
        let answer = json!({"changes": [
            change("2026-11-23T14:03:07.120999Z", "node 3 died\u{1b}[2J"),
            change("2026-11-23T14:00:00.000001Z", "node 3 founded the cluster"),
        ]});
        assert_eq!(
            lines(
                &answer,
                &json!({"stalls": [change("2026-11-23T14:01:00.000000Z", "writes stood still"), change("2026-11-22T14:01:00.000000Z", "earlier")]})
            ),
            [
                "2026-11-23 14:00:00.000 node 3 founded the cluster",
                "2026-11-23 14:01:00.000 writes stood still",
                "2026-11-23 14:03:07.120 node 3 died\\u{1b}[2J"
            ]
        );
    }
}
