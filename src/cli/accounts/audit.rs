//! `lockstep audit`: the audit log.

use super::lookup::parse_handle;
use super::target::Target;
use crate::cli::common::terminal::{moment, print, safe};
use crate::cli::common::{CommandError, block_on};
use clap::Args;
use lockstep_api::v1::audit::{AuditList, DetailsJson, EntryJson, Moment, Types};
use lockstep_console::output::complain;
use lockstep_gateway::endpoint::parameters::Value as _;
use lockstep_gateway::service::audit::Filter;
use lockstep_protocol::ids::Timestamp;
use serde_json::json;
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Audit {
    /// The number of entries to show, counted from the newest
    #[arg(long, default_value_t = 50, value_parser = clap::value_parser!(u32).range(1..))]
    limit: u32,
    /// Show all entries
    #[arg(long, conflicts_with = "limit")]
    all: bool,
    /// Only the entries by this user, or about this user
    #[arg(long, value_name = "HANDLE")]
    user: Option<String>,
    /// Only the entries of these types, such as admin_made,signed_in
    #[arg(long = "type", value_name = "TYPES")]
    types: Option<String>,
    /// Only the entries from this date or time on. A date, such as 2030-01-02, is in UTC
    #[arg(long, value_name = "TIME", value_parser = time)]
    since: Option<Timestamp>,
    /// Only the entries before this date or time
    #[arg(long, value_name = "TIME", value_parser = time)]
    until: Option<Timestamp>,
    #[command(flatten)]
    target: Target,
}

pub(super) fn time(typed: &str) -> Result<Timestamp, String> {
    Moment::parse("the time", typed).map(|moment| moment.0).map_err(|error| error.detail())
}

/// Shows the audit log, the newest entry last.
pub fn audit(arguments: &Audit) -> Result<ExitCode, CommandError> {
    let Audit { limit, all, user, types, since, until, target } = arguments;
    let user = user.as_deref().map(parse_handle).transpose()?;
    let filter =
        Filter { user, types: types.as_deref().map(Types::of).unwrap_or_default().0, since: *since, until: *until };
    let found = block_on(async {
        let operator = target.operator()?;
        let limit = if *all { usize::MAX } else { *limit as usize };
        filter.find(None, limit, usize::MAX, async |page| operator.read(page).await).await
    })?;
    if found.entries.is_empty() {
        complain(
            "lockstep: no entry matches. `lockstep user list` shows the usernames, and `lockstep audit --json` the \
             types",
        );
    }
    let list = AuditList::from(&found);
    print(target.json, &json!(list), list.entries.iter().rev().map(entry_line));
    Ok(ExitCode::SUCCESS)
}

fn entry_line(entry: &EntryJson<'_>) -> String {
    let DetailsJson { token, name, channel, message, address, retention_days } = entry.details;
    let mut parts = vec![moment(entry.at), entry.by.to_owned(), entry.r#type.replace('_', " ")];
    parts.extend([entry.user, channel, name].into_iter().flatten().map(str::to_owned));
    parts.extend([token, message].into_iter().flatten().map(|id| id.to_string()));
    parts.extend(address.map(str::to_owned));
    parts.extend(retention_days.flatten().map(|days| format!("{days} days")));
    safe(&parts.join("  "))
}
