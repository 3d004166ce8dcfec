//! `lockstep verify --all`: one answer for the replicas, the bucket and the last backup.
//!
//! A part that gives no answer is unchecked, and never whole.

use super::Report;
use crate::cli::common::CommandError;
use crate::cli::common::operator::Operator;
use crate::cli::common::terminal::{print, safe};
use crate::cli::data::backup::nightly;
use crate::cli::data::repair::names;
use crate::cli::data::repository::Opened;
use lockstep_actors::wall_clock::now;
use lockstep_gateway::maintenance::backups::Backups;
use lockstep_gateway::maintenance::risks::RiskFacts;
use lockstep_gateway::maintenance::settings::TeamSettings;
use lockstep_gateway::service::ClientService;
use lockstep_gateway::service::files::bucket::{BucketChoice, Flaw};
use lockstep_protocol::verify::Finding;
use lockstep_repository::{BackupLocation, BackupName, Reader, RecoveryKey, Repository};
use serde::Serialize;
use serde_json::json;
use std::collections::BTreeSet;
use std::path::Path;
use std::process::ExitCode;
use std::time::Duration;

/// The wait for a primary.
const TIMEOUT: Duration = Duration::from_secs(30);
const NEW_BACKUP: &str = "`lockstep backup --now --check-all` makes a new one";

/// The worst one is the last.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
enum State {
    Whole,
    Unchecked,
    Damaged,
}

#[derive(Serialize)]
struct Part {
    state: State,
    detail: String,
}

impl State {
    fn because(self, detail: impl Into<String>) -> Part {
        Part { state: self, detail: detail.into() }
    }

    fn text(self) -> &'static str {
        match self {
            Self::Whole => "intact",
            Self::Unchecked => "NOT FULLY CHECKED",
            Self::Damaged => "DAMAGED",
        }
    }
}

pub(super) async fn run(
    config: &Path,
    report: &Report,
    key: Option<RecoveryKey>,
    is_json: bool,
) -> Result<ExitCode, CommandError> {
    let operator = Operator::new(config, TIMEOUT)?;
    let service = operator.service();
    let unchecked = |failure: CommandError| State::Unchecked.because(failure.text);
    let parts = [
        ("replicas", replicas(report)),
        ("bucket", bucket(&service).await.unwrap_or_else(unchecked)),
        ("backup", backup(&operator, key).await.unwrap_or_else(unchecked)),
    ];
    let worst = parts.iter().map(|(_, part)| part.state).max().unwrap_or(State::Unchecked);

    let (mut answer, mut lines) = (report.json(), report.lines());
    for (name, part) in parts {
        lines.push(format!("{name}: {}: {}", part.state.text(), safe(&part.detail)));
        answer["parts"][name] = json!(part);
    }
    lines.push(format!("Your data is {}.", worst.text()));
    answer["state"] = json!(worst);

    print(is_json, &answer, lines);
    Ok(if worst == State::Whole { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

fn replicas(report: &Report) -> Part {
    if report.is_good() {
        return State::Whole.because("their stores and files were read");
    }

    let is_damage = |finding: &Finding| match finding {
        Finding::OtherHistory | Finding::OtherStore | Finding::Unreadable(_) => true,
        Finding::Equal | Finding::NotCompared(_) => false,
    };
    let is_damaged = report.verdict.findings.values().any(is_damage)
        || report.files.values().flatten().any(|check| !check.faulty.is_empty());
    let state = if is_damaged { State::Damaged } else { State::Unchecked };
    state.because("see the result of each node")
}

async fn bucket(service: &ClientService) -> Result<Part, CommandError> {
    let choice: BucketChoice = service.read_metadata().await?;
    if !choice.may_have_files() {
        return Ok(State::Whole.because("the team keeps no files in a bucket"));
    }

    let mut seen = BTreeSet::new();
    let gaps = service.bucket(&choice)?.survey(&mut seen).await?;
    service.record_survey(&choice, &gaps).await?;

    let flaws = gaps.iter().flat_map(|gap| &gap.chunks).map(|(_, flaw)| flaw);
    let files = names(&gaps);
    Ok(match flaws.max_by_key(|flaw| **flaw == Flaw::Damaged) {
        None => State::Whole.because(format!("all {} files were read", seen.len())),
        Some(Flaw::Unread(cause)) => State::Unchecked.because(format!("it does not give {files}: {cause}")),
        Some(Flaw::Damaged) => State::Damaged.because(format!("it has lost or changed {files}. Run `lockstep repair`")),
    })
}

async fn backup(operator: &Operator, key: Option<RecoveryKey>) -> Result<Part, CommandError> {
    let service = &operator.service();
    let team = service.read_metadata::<TeamSettings>().await?;
    let plan = team
        .backups
        .clone()
        .ok_or_else(|| CommandError::new("the team has no nightly backups. Run `lockstep set backups ADDRESS`"))?;
    let backups: Backups = service.read_metadata().await?;
    let none = "none was made since the last restore or change of location. Run `lockstep backup --now`";
    let made = backups.made(&plan).last().ok_or_else(|| CommandError::new(none))?;

    let hours = jiff::Timestamp::now().duration_since(made.at()).as_hours();
    let subject = format!("the last one, {hours} hours old,");
    let damaged = |fault: String| State::Damaged.because(format!("{subject} {fault}. {NEW_BACKUP}"));
    if backups.lost_files > 0 {
        return Ok(damaged(format!("lacks {} files, which need a repair first", backups.lost_files)));
    }

    let repository = Repository::with_id(&plan.place, team.folder_id(&plan.place), &service.policy)?;
    repository.require_prepared().await?;
    let Some(name) = repository.head_of(&backups.catalog, made).await? else { return Ok(damaged("is gone".into())) };

    let intact = |proof: &str| match backups.overdue(&plan, now()) {
        Some(_) => State::Unchecked.because(format!("{subject} {proof}. The next one is overdue: {NEW_BACKUP}")),
        None => State::Whole.because(format!("{subject} {proof}")),
    };

    // After a failed decryption, the hashes tell damage from other causes, such as a wrong key.
    let mut if_intact = intact("is intact. Decryption was not tested: add --key-file");
    if let Some(key) = key {
        let key_test = Some((key.public(), now()));
        match decrypt(service, &plan.place, &name, key).await {
            Ok(()) => {
                // The backup is whole, also if the cluster takes no write now. The risk then stays on the list.
                let _ = service.change_metadata(|record: &mut RiskFacts| record.key_test.clone_from(&key_test)).await;
                return Ok(intact("was decrypted and read"));
            }
            Err(failure) => if_intact = State::Unchecked.because(failure.text),
        }
    }
    match repository.check_objects(&backups.catalog, made).await {
        Ok(()) => Ok(if_intact),
        // An ordinary backup checks most parts only by their size, and would take the damaged one over.
        Err(error) if error.is_damage() => Ok(match nightly::request(operator, true).await {
            Ok(_) => {
                State::Damaged.because(format!("{subject} fails: {error}. A new one begins, which checks all parts"))
            }
            Err(_) => damaged(format!("fails: {error}")),
        }),
        Err(error) => Err(error.into()),
    }
}

async fn decrypt(
    service: &ClientService,
    place: &BackupLocation,
    name: &BackupName,
    key: RecoveryKey,
) -> Result<(), CommandError> {
    let reader = Reader::open(Repository::new(place, &service.policy)?, name, key).await?;
    Opened::new(reader, name, place).check().await.map(drop)
}
