//! `lockstep audit`: the audit trail.

use super::lines::rows;
use super::target::Target;
use crate::cli::common::Failure;
use crate::cli::common::terminal::{field, moment, print};
use clap::Args;
use lockstep_api::v1::audit::AuditList;
use lockstep_chat::{PAGE_MAX, ReadAudit};
use serde_json::{Value, json};
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Audit {
    /// How many entries
    #[arg(long, default_value_t = 50, value_parser = clap::value_parser!(u32).range(1..=i64::from(PAGE_MAX)))]
    limit: u32,
    #[command(flatten)]
    target: Target,
}

/// Shows the audit trail, the newest entry last.
pub fn audit(arguments: &Audit) -> Result<ExitCode, Failure> {
    let Audit { limit, target } = arguments;
    let page = json!(AuditList::from(&target.read(ReadAudit { limit: *limit, before: None })?));
    let mut lines = rows(&page["entries"], entry_line);
    lines.reverse();
    print(target.json, &page, lines);
    Ok(ExitCode::SUCCESS)
}

fn entry_line(entry: &Value) -> String {
    let what = field(entry, "type").replace('_', " ");
    let about = ["user", "channel", "name", "token", "message", "address"].map(|name| field(entry, name));
    let days = entry["retention_days"].as_u64().map(|days| format!("{days} days"));
    let about: Vec<_> = about.into_iter().chain(days).filter(|text| !text.is_empty()).collect();
    format!("{}  {}  {what}  {}", moment(&field(entry, "at")), field(entry, "by"), about.join("  "))
        .trim_end()
        .to_owned()
}
