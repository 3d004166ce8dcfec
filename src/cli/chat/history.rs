//! `lockstep history`: shows the messages of a channel, the latest last.

use super::api::Target;
use crate::cli::common::{CommandError, terminal};
use clap::Args;
use lockstep_client::call;
use serde_json::Value;
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Arguments {
    /// Which channel
    channel: String,
    #[command(flatten)]
    page: Page,
    #[command(flatten)]
    target: Target,
}

/// The paging arguments.
#[derive(Debug, Args)]
pub struct Page {
    /// How many messages: 1 to 1000
    #[arg(long, default_value_t = 50)]
    limit: u32,
    /// Only messages before this id or UTC time. For an imported message, the time of the import counts
    #[arg(long, value_name = "ID")]
    before: Option<String>,
    /// Only messages after this id or UTC time
    #[arg(long, value_name = "ID")]
    after: Option<String>,
    /// The first messages instead of the last
    #[arg(long)]
    oldest: bool,
}

impl Page {
    pub fn asked(&self) -> call::Page {
        let Self { limit, before, after, oldest } = self;
        let (before, after) = (before.as_deref().map(instant), after.as_deref().map(instant));
        call::Page { limit: Some(*limit), before, after, oldest_first: *oldest, cursor: None }
    }

    /// Prints a `line` for each message, oldest first, and how to see more.
    pub fn print(&self, json: bool, answer: &Value, line: fn(&Value) -> String) {
        let mut lines = terminal::messages(answer, !self.oldest, line);
        if answer["has_more"] == Value::Bool(true) {
            let last = answer["messages"].as_array().and_then(|messages| messages.last());
            let id = last.map(|last| terminal::field(last, "id")).unwrap_or_default();
            let more = if self.oldest {
                format!("later ones: --oldest --after {id}")
            } else {
                format!("earlier ones: --before {id}")
            };
            let index = if self.oldest { lines.len() } else { 0 };
            lines.insert(index, format!("({more})"));
        }
        terminal::print(json, answer, lines);
    }
}

/// Adds the UTC zone to a time as messages show it, `2026-12-18 19:00:00`. The gateway refuses a time without a zone.
fn instant(typed: &str) -> String {
    let utc = format!("{typed}Z");
    if utc.parse::<jiff::Timestamp>().is_ok() { utc } else { typed.to_owned() }
}

pub async fn run(arguments: Arguments) -> Result<ExitCode, CommandError> {
    let Arguments { channel, page, target } = arguments;
    let call = call::history(&channel, &page.asked()).as_json();
    page.print(target.json, &target.reader()?.ask(&call).await?, terminal::message);
    Ok(ExitCode::SUCCESS)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::common::terminal::moment;
    use lockstep_parse::instants;

    #[test]
    fn a_time_is_read_as_messages_show_it() {
        let shown = moment("2023-11-14T22:13:20.000123Z");
        assert_eq!(instants::parse(&instant(&shown)), instants::parse("1700000000.000000"), "{shown}");
        for other in ["1700000000.000123", "2023-11-14T22:13:20Z", "2023-11-14T23:13:20+01:00", "2023-11-14", "x"] {
            assert_eq!(instant(other), other);
        }
    }
}
