//! `lockstep alert`: lists, opens and answers alerts, and shows who is on call.
//!
//! Not here: teams, schedules and sources. The web app and the API manage them.

mod lines;

use super::api::Target;
use crate::cli::common::responses::{decode, pages};
use crate::cli::common::{CommandError, terminal};
use clap::{Args, Subcommand};
use lockstep_alerts::v1::{AlertListJson, AnsweredAlerts, OpenAlertsJson};
use lockstep_chat::ALERTS_PAGE_MAX;
use lockstep_client::call::{self, Call};
use lockstep_gateway::json::alerts::{AlertJson, AlertStateJson};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Arguments {
    #[command(subcommand)]
    what: AlertCommand,
}

#[derive(Debug, Subcommand)]
enum AlertCommand {
    /// List the open alerts, firing ones first, and oldest first within each state. Times are in UTC
    List(List),
    /// Show an alert with its timeline. Times are in UTC
    Show(Named),
    /// Open an alert, which pages an on-call team
    Page(New),
    /// Acknowledge an alert, which stops its escalation and paging
    ///
    /// The command also succeeds if somebody else acknowledged it first. The output names that person, and the
    /// members of the alert that the acknowledgement covers.
    Ack(Answer),
    /// Acknowledge an alert for a limited time, after which it pages again
    Snooze(Snooze),
    /// Resolve an alert. If its source fires again, that opens a new one
    Resolve(Answer),
    /// Page the next step of the policy now, even if the alert is acknowledged
    ///
    /// The exit code is 1 if the alert is resolved.
    Escalate(Act),
    /// Print an alert, its timeline and its replies as Markdown
    Export(Named),
    /// Show who is on call in each team, and any gaps in the next 14 days
    OnCall(Target),
}

#[derive(Debug, Args)]
struct List {
    /// List the resolved alerts instead
    #[arg(long)]
    resolved: bool,
    /// Only the alerts of this on-call team
    #[arg(long, value_name = "HANDLE")]
    team: Option<String>,
    /// The maximum number of alerts to list
    #[arg(long, default_value_t = 50, value_parser = clap::value_parser!(u32).range(1..))]
    limit: u32,
    #[command(flatten)]
    target: Target,
}

#[derive(Debug, Args)]
struct Named {
    /// The alert's id, such as 1700000000.000123
    id: String,
    #[command(flatten)]
    target: Target,
}

#[derive(Debug, Args)]
struct New {
    /// The name of the team's group, such as payments
    team: String,
    /// The problem, in one line of plain text
    title: String,
    /// Details, as plain text
    #[arg(long, allow_hyphen_values = true)]
    text: Option<String>,
    #[command(flatten)]
    writer: Writer,
}

#[derive(Debug, Args)]
struct Act {
    /// The alert's id, such as 1700000000.000123
    id: String,
    #[command(flatten)]
    writer: Writer,
}

#[derive(Debug, Args)]
struct Answer {
    /// The alert's id, such as 1700000000.000123
    #[arg(required_unless_present = "all")]
    id: Option<String>,
    /// Apply to all alerts that are open now, and print them
    #[arg(long, conflicts_with = "id")]
    all: bool,
    /// With --all: only the alerts of this on-call team
    #[arg(long, value_name = "HANDLE", conflicts_with = "id")]
    team: Option<String>,
    #[command(flatten)]
    writer: Writer,
}

#[derive(Debug, Args)]
struct Snooze {
    /// The duration in minutes, up to one day
    #[arg(long, default_value_t = 60, value_parser = clap::value_parser!(u32).range(1..=1_440))]
    minutes: u32,
    #[command(flatten)]
    act: Act,
}

#[derive(Debug, Args)]
struct Writer {
    /// An idempotency key. The command takes effect only once for each key
    #[arg(long)]
    key: Option<String>,
    #[command(flatten)]
    target: Target,
}

pub async fn run(arguments: Arguments) -> Result<ExitCode, CommandError> {
    match arguments.what {
        AlertCommand::List(wanted) => list(wanted).await,
        AlertCommand::Show(Named { id, target }) => show(&target, call::alert(&id), lines::details).await,
        AlertCommand::Export(Named { id, target }) => show(&target, call::export_alert(&id), lines::export).await,
        AlertCommand::OnCall(target) => show(&target, call::on_call(), lines::teams_now).await,
        AlertCommand::Page(New { team, title, text, writer }) => {
            writer.send(call::open_alert(handle(&team), &title, text.as_deref())).await.map(drop)
        }
        AlertCommand::Ack(answer) => answer.send(call::acknowledge_alert, call::acknowledge_all_alerts).await,
        AlertCommand::Resolve(answer) => answer.send(call::resolve_alert, call::resolve_all_alerts).await,
        AlertCommand::Snooze(Snooze { minutes, act }) => {
            act.writer.send(call::snooze_alert(&act.id, minutes * 60)).await.map(drop)
        }
        AlertCommand::Escalate(act) => escalate(act).await,
    }?;
    Ok(ExitCode::SUCCESS)
}

fn handle(typed: &str) -> &str {
    typed.trim_start_matches('@')
}

impl Writer {
    /// Prints the alert as it is after the write, and returns its state.
    async fn send(self, call: Call<Value>) -> Result<AlertStateJson, CommandError> {
        let response = self.target.writer()?.ask(&call.with_key(self.key)).await?;
        let alert: AlertJson = decode(&response)?;
        terminal::print(self.target.json, &response, lines::answered(&alert));
        Ok(alert.state)
    }
}

impl Answer {
    async fn send(
        self,
        one: fn(&str) -> Call<Value>,
        all: fn(Option<&str>, &str) -> Call<Value>,
    ) -> Result<(), CommandError> {
        if let Some(id) = &self.id {
            return self.writer.send(one(id)).await.map(drop);
        }

        let target = self.writer.target;
        let client = target.writer()?;
        let team = self.team.as_deref().map(handle);
        let before: OpenAlertsJson = decode(&client.ask(&call::open_alerts(team, ALERTS_PAGE_MAX as u32)).await?)?;

        let response = match before.revision {
            Some(revision) => client.ask(&all(team, &revision.to_string())).await?,
            None => json!(AnsweredAlerts { open: 0, firing: 0 }),
        };
        let AnsweredAlerts { open, firing } = decode(&response)?;
        let mut shown = Vec::from_iter(before.alerts.iter().map(lines::alert));
        shown.push(format!(
            "Before: {} open, {} firing. Now: {open} open, {firing} firing.",
            before.open, before.firing
        ));
        terminal::print(target.json, &response, shown);
        Ok(())
    }
}

async fn escalate(Act { id, writer }: Act) -> Result<(), CommandError> {
    if writer.send(call::escalate_alert(&id)).await? == AlertStateJson::Resolved {
        return Err(CommandError::new(
            "the alert is resolved, so it pages nobody. `lockstep alert page` opens a new one",
        ));
    }
    Ok(())
}

async fn show<T: DeserializeOwned>(
    target: &Target,
    call: Call<Value>,
    lines: fn(&T) -> Vec<String>,
) -> Result<(), CommandError> {
    let response = target.reader()?.ask(&call).await?;
    terminal::print(target.json, &response, lines(&decode(&response)?));
    Ok(())
}

async fn list(List { resolved, team, limit, target }: List) -> Result<(), CommandError> {
    let state = if resolved { "resolved" } else { "open" };
    let team = team.as_deref().map(handle);
    let request =
        |missing: u32, cursor: Option<&str>| call::alerts(state, team, missing.min(ALERTS_PAGE_MAX as u32), cursor);
    let extent =
        |page: &Value| decode(page).map(|page: AlertListJson| (page.alerts.len(), page.next.map(|id| id.to_string())));
    let response = pages(&target.reader()?, limit, request, extent).await?;
    let AlertListJson { mut alerts, next, .. } = decode(&response)?;

    let mut shown = Vec::new();
    if next.is_some() {
        shown.push("(there are earlier ones: raise --limit)".to_owned());
    } else if alerts.is_empty() {
        shown.push(format!("No alert is {state}."));
    }
    alerts.reverse();
    alerts.sort_by_key(|alert| alert.state != AlertStateJson::Firing);
    shown.extend(alerts.iter().map(lines::alert));

    terminal::print(target.json, &response, shown);
    Ok(())
}
