//! Lets another bucket take the place of the present one, once it has every live chunk intact.
//!
//! Files move to the present bucket during the long first check. So a second one reads those, while the moves pause.
//! The switch needs that same pause. The present bucket is only read, because both addresses may name one bucket.

use super::NAME;
use crate::cli::cluster::set::Team;
use crate::cli::common::CommandError;
use crate::cli::data::erase::leftovers::Leftover;
use crate::cli::data::repair::{BackupSource, drop_closed, names};
use futures_util::{StreamExt, TryStreamExt, stream};
use lockstep_actors::wall_clock::now;
use lockstep_chat::CopyName;
use lockstep_console::output::{complain, say};
use lockstep_gateway::service::ClientService;
use lockstep_gateway::service::files::bucket::{BucketChoice, BucketError, FileBucket, Gap, Phase};
use lockstep_outgoing::bucket::BucketSettings;
use lockstep_protocol::ids::Timestamp;
use std::collections::BTreeSet;

/// A pause expires, but each try has fewer files to read.
const TRIES_MAX: u32 = 5;
const FILES_AT_ONCE: usize = 4;

struct Replacement<'a> {
    service: &'a ClientService,
    before: &'a BucketChoice,
    wanted: &'a BucketChoice,
    old: FileBucket,
    new: FileBucket,
    backups: Option<&'a BackupSource>,
    seen: BTreeSet<CopyName>,
}

pub(super) async fn run(
    team: &Team,
    before: &BucketChoice,
    settings: BucketSettings,
    backups: Option<&BackupSource>,
) -> Result<(), CommandError> {
    let service = &team.operator.service();
    let address = settings.address.clone();
    let wanted = &BucketChoice { settings: Some(settings), series: before.series, ..BucketChoice::default() };
    let (old, new) = (service.bucket(before)?, service.bucket(wanted)?);
    let mut replacement = Replacement { service, before, wanted, old, new, backups, seen: BTreeSet::new() };

    team.change(NAME, format!("{address} is checked and filled, to become the bucket for files"), |_| {}).await?;
    // If the command fails, `erase` must name the files that it has left there.
    replacement.change(|choice| choice.former.extend(wanted.location())).await?;
    replacement.complete().await?;
    replacement.take_over().await?;

    say(format_args!("All files are intact in {address}, which is now the team's bucket."));
    if let Some(location) = before.location() {
        complain(format_args!("lockstep: warning: {}", Leftover::former_bucket(&location)));
    }
    service.record_survey(wanted, &[]).await?;
    // The copy may have files that were erased since it was made.
    Ok(replacement.new.sweep(Phase::Filling).await?)
}

/// Returns false if the pause has ended, so that unchecked files may have moved.
fn switch(choice: &mut BucketChoice, wanted: &BucketChoice, paused_at: Timestamp) -> bool {
    if choice.paused_at != Some(paused_at) {
        return false;
    }

    let mut former = std::mem::take(&mut choice.former);
    former.extend(choice.location());
    former.remove(&wanted.location().unwrap_or_default());
    *choice = BucketChoice { former, ..wanted.clone() };
    true
}

impl Replacement<'_> {
    async fn change<R>(&self, change: impl Fn(&mut BucketChoice) -> R) -> Result<R, CommandError> {
        let if_same = |choice: &mut BucketChoice| {
            if choice.location() != self.before.location() || choice.phase != self.before.phase {
                return Err(CommandError::new("the team's bucket has changed meanwhile; run the command again"));
            }
            Ok(change(choice))
        };
        self.service.change_metadata(if_same).await?
    }

    async fn take_over(&mut self) -> Result<(), CommandError> {
        for _ in 0..TRIES_MAX {
            let paused_at = now();
            self.change(|choice| choice.paused_at = Some(paused_at)).await?;

            if let Err(failure) = self.complete().await {
                let _ = self.change(|choice| choice.paused_at.take_if(|at| *at == paused_at)).await; // Or it expires.
                return Err(failure);
            }
            if self.change(|choice| switch(choice, self.wanted, paused_at)).await? {
                return Ok(());
            }
        }
        Err(CommandError::new(
            "files kept moving to the present bucket. Check the machines' clocks, and run the command again",
        ))
    }

    /// Fails unless the new bucket then has all files that have moved.
    async fn complete(&mut self) -> Result<(), CommandError> {
        let mut gaps = self.new.survey(&mut self.seen).await?;

        if !gaps.is_empty() {
            match self.old.probe().await {
                Ok(()) => {
                    let copies = stream::iter(gaps.iter_mut()).map(|gap| self.fill_from_old(gap));
                    copies.buffer_unordered(FILES_AT_ONCE).try_collect::<()>().await?;
                }
                Err(error) => complain(format_args!("lockstep: warning: {}", CommandError::from(error))),
            }
            drop_closed(&self.new, &mut gaps).await?;
        }
        if let Some(backups) = self.backups {
            backups.fill(&self.new, &mut gaps).await?;
        }

        if gaps.is_empty() {
            return Ok(());
        }
        Err(CommandError::new(format!(
            "neither bucket has these files: {}. Copy the folder {} again, take them from the backups with \
             --key-file, or delete their messages. The team keeps its bucket",
            names(&gaps),
            self.before.folder()
        )))
    }

    async fn fill_from_old(&self, gap: &mut Gap) -> Result<(), BucketError> {
        for (chunk, flaw) in std::mem::take(&mut gap.chunks) {
            match self.old.get(chunk).await {
                Ok(bytes) => self.new.put_back(chunk, bytes).await?,
                Err(BucketError::Damaged(_)) => gap.chunks.push((chunk, flaw)),
                Err(BucketError::Bucket(_)) => {
                    self.old.probe().await?;
                    gap.chunks.push((chunk, flaw));
                }
                Err(error @ BucketError::Cluster(_)) => return Err(error),
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn r36_the_switch_needs_the_pause_under_which_the_copy_was_checked() {
        let switches = |paused_at: Option<u64>| {
            let mut choice = BucketChoice { paused_at: paused_at.map(Timestamp), ..BucketChoice::default() };
            switch(&mut choice, &BucketChoice::default(), Timestamp(1))
        };

        assert_eq!([None, Some(2), Some(1)].map(switches), [false, false, true]);
    }
}
