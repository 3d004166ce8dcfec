//! The work that a server does for its operator: nightly backups into files, and a mail if it cannot start.

use crate::backup::{BackupError, read};
use crate::cli::common::CommandError;
use crate::cli::common::operator::Operator;
use crate::cli::data::backup::{self, FileBackup};
use crate::settings::{BackupSettings, Settings};
use lockstep_actors::wall_clock::now;
use lockstep_chat::LastError;
use lockstep_gateway::maintenance::chores::{self, BACKUP};
use lockstep_gateway::maintenance::contacts::Contacts;
use lockstep_gateway::maintenance::findings::ROUND;
use lockstep_gateway::maintenance::problems::{self, Kind};
use lockstep_gateway::service::ClientService;
use lockstep_jobs::problems::outage::Outage;
use lockstep_outgoing::mail::Mailer;
use lockstep_protocol::ids::ClusterId;
use lockstep_setup::folder::Folder;
use lockstep_setup::nightly;
use std::path::Path;
use std::time::{Duration, SystemTime};
use tokio::sync::oneshot::error::TryRecvError;
use tokio::sync::{oneshot, watch};

const BACKUP_POLL: Duration = Duration::from_secs(5);
const BACKUP_RETRY: Duration = Duration::from_secs(600);

/// Without a quorum the gateway does not start, so it cannot mail the admins itself. `started` closes when it starts.
pub(super) async fn report_long_wait(
    folder: Folder,
    settings: Settings,
    service: ClientService,
    mut started: oneshot::Receiver<()>,
) {
    let Some(Contacts { mail: Some(server), addresses }) = folder.kept_contacts() else { return };
    let mailer = settings.outgoing_policy().ok().and_then(|policy| Mailer::of_team(server, policy.into()).ok());
    let mut outage = Outage::new(&settings.gateway_url(), &settings.gateway.name);
    outage.addresses = addresses;
    loop {
        tokio::time::sleep(ROUND).await;
        let mut found = Vec::new();
        if started.try_recv() == Err(TryRecvError::Empty) {
            found = problems::of_report(&service.cluster().await, None, now());
            found.retain(|problem| problem.kind == Kind::NoQuorum);
        } else if outage.is_settled() {
            return;
        }
        outage.add_round(&found, mailer.as_ref()).await;
    }
}

/// Starts a thread, because a backup waits for the disk. Reports each new result to the cluster.
pub(super) async fn back_up_nightly(folder: &Folder, settings: &Settings, operator: &Operator) -> ! {
    let (sender, mut results) = watch::channel(None);
    if settings.backup.dir.as_os_str().is_empty() {
        results.mark_changed(); // Ends a failure from earlier settings.
    } else {
        let cluster = loop {
            if let Some(view) = operator.report_when(|report| report.view.is_some()).await.view {
                break view.cluster;
            }
        };
        let nightly = Nightly { folder: folder.clone(), settings: settings.backup.clone(), cluster, checked: None };
        let sender = sender.clone();
        std::thread::spawn(move || nightly.run(&sender));
    }
    let process = super::process_name(settings);
    let last_error = |cause| LastError { at: now(), host: settings.backup.dir.display().to_string(), cause };
    while results.changed().await.is_ok() {
        let result = results.borrow_and_update().clone().map(|result| result.map_err(last_error));
        while chores::report(&operator.service(), BACKUP, &process, result.clone()).await.is_err() {
            tokio::time::sleep(BACKUP_POLL).await;
        }
    }
    std::future::pending().await
}

struct Nightly {
    folder: Folder,
    settings: BackupSettings,
    cluster: ClusterId,
    /// The size and the time of the file that was last read to its end.
    checked: Option<(u64, SystemTime)>,
}

impl Nightly {
    fn run(mut self, sender: &watch::Sender<Option<Result<(), String>>>) {
        loop {
            let file = nightly::current(&self.settings, self.cluster, jiff::Timestamp::now());
            let damaged = file.with_added_extension("damaged");
            let (result, pause) = match self.keep_whole(&file, &damaged) {
                Err(failure) => {
                    (Err(format!("{failure}. The server tries again every 10 minutes, and at a restart")), BACKUP_RETRY)
                }
                Ok(()) if damaged.exists() => (
                    Err(format!(
                        "the last backup was damaged, and is replaced. Check the disk, and delete {}",
                        damaged.display()
                    )),
                    BACKUP_POLL,
                ),
                Ok(()) => (Ok(()), BACKUP_POLL),
            };
            if sender.borrow().as_ref() != Some(&result) {
                sender.send_replace(Some(result.inspect_err(|cause| log::warn!("nightly backup: {cause}"))));
            }
            std::thread::sleep(pause);
        }
    }

    /// Makes the file if it is missing or damaged. Older backups go only after it was read back.
    fn keep_whole(&mut self, file: &Path, damaged: &Path) -> Result<(), CommandError> {
        let stamp = || file.metadata().and_then(|found| Ok((found.len(), found.modified()?))).ok();
        let mut seen = stamp();
        if seen.is_some() && seen == self.checked {
            return Ok(());
        }
        let failed = |error| CommandError::new(format!("`backup.dir` {}: {error}", self.settings.dir.display()));
        let check = || read(file, |_| Ok::<_, BackupError>(()));
        if let Err(error) = check() {
            if matches!(error, BackupError::Damaged(_) | BackupError::Other(_)) && seen.is_some() {
                std::fs::rename(file, damaged).map_err(failed)?;
            } else if seen.is_some() {
                return Err(error.into());
            }
            let dir = &self.settings.dir;
            nightly::require_disk(&self.folder, dir)?;
            std::fs::create_dir_all(dir)
                .map_err(|error| CommandError::new(format!("{error}: {}", nightly::missing(dir))))?;
            FileBackup { keeps_reserve: true, ..FileBackup::new(file, super::TIMEOUT) }
                .make(&self.folder.settings())?;
            seen = stamp();
            let summary = check()?;
            log::info!("the nightly backup {} has {}", file.display(), backup::describe(&summary));
        }
        nightly::prune(&self.settings, self.cluster, file).map_err(failed)?;
        nightly::remember_disk(&self.folder, &self.settings.dir)?;
        self.checked = seen;
        Ok(())
    }
}
