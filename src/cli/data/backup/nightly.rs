//! Copies the cluster to the place of `lockstep set backups`, and lets a command wait for that.
//!
//! Not here: the job that takes the turns (`lockstep_jobs::backup`), and the objects (`lockstep_repository`).

use super::Source;
use super::files::Fetched;
use crate::backup::Encoder;
use crate::cli::common::operator::Operator;
use crate::cli::common::terminal::{bytes, safe};
use crate::cli::common::{CommandError, block_on};
use crate::cli::data::repository::parts_of;
use crate::settings::Settings;
use futures_util::{StreamExt, TryStreamExt, stream};
use lockstep_actors::gateway::GatewayHandle;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{Act, FileChunk, Manifest};
use lockstep_console::output::say;
use lockstep_gateway::maintenance::backups::Backups;
use lockstep_gateway::maintenance::backups::seconds;
use lockstep_gateway::maintenance::machines::live_gateways;
use lockstep_gateway::maintenance::settings::{BackupPlan, TeamSettings};
use lockstep_jobs::backup::Attempt;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::panic_boundaries::{PanicBoundary, Panicked};
use lockstep_repository::{Catalog, Error, Made, PART_BYTES_MAX, Repository, Writer};
use lockstep_setup::portable::Portable;
use std::collections::BTreeSet;
use std::path::Path;
use std::pin::pin;
use std::time::{Duration, Instant};
use tokio::time::sleep;

const POLL: Duration = Duration::from_secs(2);
const SAVE_INTERVAL: Duration = Duration::from_secs(60);
const TIMEOUT: Duration = Duration::from_secs(30);
const PARTS_AT_ONCE: usize = 4;
/// The other gateways have had their turn after this time.
const TURNS: Duration = Duration::from_secs(5);

trait Save: AsyncFn(&Catalog) -> Result<(), Error> {}

impl<F: AsyncFn(&Catalog) -> Result<(), Error>> Save for F {}

/// Returns the time of the backup, and how many files it lacks. It blocks its thread.
pub fn make(attempt: &Attempt, config: &Path) -> Result<(Timestamp, u64), String> {
    let written = async {
        let written = PanicBoundary::Job.around(pin!(write(attempt, config))).await;
        written.map_err(|Panicked| CommandError::new("a bug stopped it; the log has the cause"))?
    };
    block_on(written).map_err(|failure| failure.text)
}

async fn write(attempt: &Attempt, config: &Path) -> Result<(Timestamp, u64), CommandError> {
    let policy = Settings::load_any(config)?.0.outgoing_policy()?.in_background();
    let id = attempt.service.read_metadata::<TeamSettings>().await?.folder_id(&attempt.plan.place);
    let repository = Repository::with_id(&attempt.plan.place, id, &policy)?;
    let settings = serde_json::json!(Portable::of(config)?);
    let save = async |catalog: &Catalog| {
        let saved =
            attempt.service.change_metadata(|backups: &mut Backups| backups.save(attempt.id, catalog, now())).await;
        saved.map_err(|_| Error::Unsaved)?.then_some(()).ok_or(Error::TakenOver)
    };

    let mut writer = Writer::begin(&repository, &attempt.plan.key, attempt.catalog.clone(), save).await?;
    writer.checks_all = attempt.checks_all;
    let mut source = Source::freeze_within(config, TIMEOUT, Act::Backup, false).await?;
    source.operator.policy = policy.into();

    let at = now();
    let saving = async {
        loop {
            sleep(SAVE_INTERVAL).await;
            writer.save_progress().await?;
        }
    };
    let copied: Result<u64, CommandError> = tokio::select! {
        copied = source.during(copy(&source, &writer)) => copied,
        failed = saving => failed,
    };
    if copied.is_err() {
        let _ = writer.save_progress().await; // The first failure is the one to report.
    }

    let lost_files = copied?;
    writer.finish(seconds(at), settings, attempt.plan.months.into()).await?;
    source.announce(at).await;
    Ok((at, lost_files))
}

/// Returns the number of the files that no replica has intact.
async fn copy(source: &Source, writer: &Writer<'_, impl Save>) -> Result<u64, CommandError> {
    let manifests = copy_store(source, writer).await?;
    let send = async |(name, chunks): (String, Vec<FileChunk>)| {
        let is_whole = writer.reuse(&name).await? || send_part(source, writer, &name, &chunks).await?;
        let lost_file = if is_whole { None } else { chunks.first().map(|chunk| chunk.copy.id) };
        Ok::<_, CommandError>(lost_file)
    };
    let lost = stream::iter(manifests.iter().flat_map(parts_of)).map(send).buffer_unordered(PARTS_AT_ONCE);
    Ok(lost.try_collect::<BTreeSet<_>>().await?.into_iter().flatten().count() as u64)
}

async fn copy_store(source: &Source, writer: &Writer<'_, impl Save>) -> Result<Vec<Manifest>, CommandError> {
    let failed = |error| CommandError::new(format!("the store cannot be compressed: {error}"));
    let mut encoder = Encoder::new(Vec::new(), &source.head(None), None, 0).map_err(failed)?;
    let put = async |record| {
        encoder.put(&record).map_err(failed)?;
        while encoder.output().len() >= PART_BYTES_MAX {
            let rest = encoder.output().split_off(PART_BYTES_MAX);
            writer.add_to_store(&std::mem::replace(encoder.output(), rest)).await?;
        }
        Ok(())
    };
    let copied = source.pairs(put).await?;
    for part in encoder.finish(copied.last, copied.content).map_err(failed)?.1.chunks(PART_BYTES_MAX) {
        writer.add_to_store(part).await?;
    }
    Ok(copied.manifests)
}

/// Returns false if a chunk is lost.
async fn send_part(
    source: &Source,
    writer: &Writer<'_, impl Save>,
    name: &str,
    chunks: &[FileChunk],
) -> Result<bool, CommandError> {
    let mut part = Vec::new();
    for chunk in chunks {
        match source.fetch(*chunk).await? {
            Fetched::Bytes(bytes) => part.extend(bytes),
            Fetched::Removed => return Ok(true),
            // A lost file must not stop the backup of the messages. The next backup sends this part.
            Fetched::Lost | Fetched::Unreachable(_) => return Ok(false),
        }
    }
    Ok(writer.add(name, &part).await.map(|()| true)?)
}

pub async fn request_and_wait(config: &Path, timeout: Duration, checks_all: bool) -> Result<(), CommandError> {
    let operator = &Operator::new(config, timeout)?;
    let (plan, request) = request(operator, checks_all).await?;
    wait_and_report(operator, &plan, request, checks_all).await
}

/// Asks for a backup that begins after this call. Also returns the number of the request.
pub async fn request(operator: &Operator, checks_all: bool) -> Result<(BackupPlan, u64), CommandError> {
    if operator.is_rehearsal() {
        return Err(CommandError::new("this server is a rehearsal, so it makes no backups (outgoing.rehearsal)"));
    }
    let service = operator.service();
    let unset =
        || CommandError::new("this team has no backup location. Choose one with `lockstep set backups ADDRESS`");
    let plan = service.read_metadata::<TeamSettings>().await?.backups.ok_or_else(unset)?;
    let request = |backups: &mut Backups| {
        let number = backups.request();
        if checks_all {
            backups.full_check = number;
        }
        number
    };
    Ok((plan, service.change_metadata(request).await?))
}

pub async fn wait_and_report(
    operator: &Operator,
    plan: &BackupPlan,
    request: u64,
    checks_all: bool,
) -> Result<(), CommandError> {
    say(format_args!("A backup to {} begins. It continues if you press Ctrl-C.", plan.place));
    let made = wait(operator, plan, request).await?;

    let [all, sent] = [made.bytes, made.sent_bytes].map(bytes);
    say(format_args!("The backup is complete and checked. It has {all}, of which {sent} were new."));
    if !checks_all && made.sent_bytes < made.bytes {
        say("Most earlier parts were checked only by their size. `lockstep backup --now --check-all` reads them all.");
    }
    Ok(())
}

/// Waits until a gateway has answered this request. Fails if the backup lacks a file.
pub async fn wait(operator: &Operator, plan: &BackupPlan, request: u64) -> Result<Made, CommandError> {
    let mut busy_at = Instant::now();
    loop {
        sleep(POLL / 4).await;
        let backups: Backups = operator.service().read_metadata().await?;
        if backups.served >= request
            && let Some(made) = backups.made(plan).last()
        {
            if backups.lost_files > 0 {
                let next = "`lockstep status` names the cause";
                return Err(CommandError::new(format!(
                    "the backup has all messages, but lacks {} files. {next}",
                    backups.lost_files
                )));
            }
            return Ok(made.clone());
        }
        let live = live_gateways(&operator.gateway.cluster().await);
        if backups.claim.as_ref().is_some_and(|claim| live.contains(&claim.gateway)) {
            busy_at = Instant::now();
            continue;
        }
        let have_all_failed = live.iter().all(|gateway| backups.failed_at.contains_key(gateway));
        match backups.failure() {
            Some((gateway, last_error)) if have_all_failed || busy_at.elapsed() > TURNS => {
                let next = "Earlier backups are kept, and the server tries again every 10 minutes";
                return Err(CommandError::new(format!(
                    "the backup has failed at {gateway}: {}. {next}",
                    safe(&last_error.cause)
                )));
            }
            None if busy_at.elapsed() > TIMEOUT => {
                return Err(CommandError::new(
                    "no gateway has begun the backup. It begins when one runs that is not a rehearsal",
                ));
            }
            Some(_) | None => {}
        }
    }
}
