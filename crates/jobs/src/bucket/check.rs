//! Reads all objects of the bucket once a month, in short steps between the job's other work.
//!
//! A missing object is found within 6 hours. The full check reads at most 4 objects or 4 MiB a second on average, and
//! starts again 30 days later. A damaged object is read again every 10 minutes.

use lockstep_actors::wall_clock::now;
use lockstep_chat::{FileId, ReadManifests};
use lockstep_gateway::service::ClientService;
use lockstep_gateway::service::files::bucket::{BucketCheck, BucketChoice, BucketError, FileBucket};
use lockstep_parse::instants::DAY_US;
use lockstep_protocol::ids::Timestamp;
use std::time::Duration;
use tokio::time::Instant;

/// Providers charge for downloads.
const PERIOD_US: u64 = 30 * DAY_US;
/// A chunk is one request, and has at most 1 MiB.
const CHUNKS_PER_S: u64 = 4;
/// New files wait during a step.
const STEP_CHUNKS_MAX: u64 = 64;
const SAVE_PERIOD: Duration = Duration::from_secs(300);
/// Between two passes, the record is read this seldom, and after each write of the team's choice.
const IDLE_PERIOD: Duration = Duration::from_secs(600);

pub(super) struct Checker {
    service: ClientService,
    /// It is ahead of the stored record of `written_at`.
    check: BucketCheck,
    written_at: Option<Timestamp>,
    rests_since: Instant,
    saved_at: Instant,
    idle: Option<Idle>,
}

#[derive(Clone, Copy)]
struct Idle {
    since: Instant,
    chosen_at: Timestamp,
}

impl Idle {
    fn lasts(self, chosen_at: Timestamp, now: Instant) -> bool {
        self.chosen_at == chosen_at && now < self.since + IDLE_PERIOD
    }
}

fn chunks_after(rest: Duration) -> u64 {
    rest.as_secs().saturating_mul(CHUNKS_PER_S).min(STEP_CHUNKS_MAX)
}

/// Once the suspects are mended, only another pass can name the files that their list could not take.
fn is_due(check: &BucketCheck, choice: &BucketChoice, now: Timestamp) -> bool {
    check.next.is_some()
        || check.ended_at.is_none_or(|at| now.0.abs_diff(at.0) >= PERIOD_US)
        || (check.last_unlisted > 0 && choice.suspects.is_empty())
}

impl Checker {
    pub(super) fn new(service: ClientService) -> Self {
        let begin = Instant::now();
        Self {
            service,
            check: BucketCheck::default(),
            written_at: None,
            rests_since: begin,
            saved_at: begin,
            idle: None,
        }
    }

    /// Keeps the problem up while faulty files are known that are no suspects.
    pub(super) fn require_none_unlisted(&self) -> Result<(), BucketError> {
        if self.check.unlisted == 0 && self.check.last_unlisted == 0 {
            return Ok(());
        }
        Err(BucketError::Bucket("its check has found many unreadable files. Run `lockstep repair`".into()))
    }

    pub(super) async fn step(
        &mut self,
        bucket: &FileBucket,
        choice: &BucketChoice,
        chosen_at: Timestamp,
    ) -> Result<(), BucketError> {
        let chunks = chunks_after(self.rests_since.elapsed());
        if chunks == 0 || self.idle.is_some_and(|idle| idle.lasts(chosen_at, Instant::now())) {
            return Ok(());
        }

        let result = self.advance(bucket, choice, chunks).await;
        self.rests_since = Instant::now();

        // While files are faulty, `lockstep repair` may rewrite the record at any time.
        let is_whole = choice.suspects.is_empty() && self.require_none_unlisted().is_ok();
        let is_idle = result.is_ok() && self.check.next.is_none() && is_whole;
        self.idle = is_idle.then_some(Idle { since: self.rests_since, chosen_at });
        result
    }

    async fn advance(&mut self, bucket: &FileBucket, choice: &BucketChoice, chunks: u64) -> Result<(), BucketError> {
        let (stored, written_at) = self.service.read_with_time::<BucketCheck>().await?;
        if written_at != self.written_at {
            (self.check, self.written_at) = (stored.clone(), written_at);
        }
        if self.check.location != choice.location() {
            self.check = BucketCheck { location: choice.location(), ..BucketCheck::default() };
        }

        if is_due(&self.check, choice, now()) && self.read(bucket, chunks).await? {
            self.check = BucketCheck::ended(choice, self.check.unlisted);
        }

        if self.check != stored && (self.check.next.is_none() || self.saved_at.elapsed() >= SAVE_PERIOD) {
            self.service.replace_metadata(written_at, &self.check).await?;
            self.saved_at = Instant::now();
        }
        Ok(())
    }

    /// Returns whether the pass has ended. One faulty chunk stands for its file.
    async fn read(&mut self, bucket: &FileBucket, mut chunks: u64) -> Result<bool, BucketError> {
        loop {
            let next = self.check.next.unwrap_or_default();
            let after = FileId(Timestamp(next.0.0.0.saturating_sub(1)));
            let page = self.service.read_as_operator(ReadManifests { is_in_bucket: true, after }).await?;
            if page.is_empty() {
                return Ok(true);
            }

            for manifest in &page {
                for chunk in manifest.chunks().filter(|chunk| (manifest.id, chunk.number) >= next) {
                    self.check.next = Some((manifest.id, chunk.number));
                    let Some(left) = chunks.checked_sub(1) else { return Ok(false) };
                    chunks = left;

                    if bucket.flaw(chunk).await?.is_some() {
                        let is_listed = self.service.suspect(manifest.id, chunk.number).await?;
                        self.check.unlisted += u64::from(!is_listed);
                        break;
                    }
                }
                self.check.next = Some((FileId(Timestamp(manifest.id.0.0.saturating_add(1))), 0));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_check_keeps_its_rate_also_after_a_long_rest() {
        assert_eq!([900, 2_000, 3_600_000].map(|ms| chunks_after(Duration::from_millis(ms))), [0, 8, 64]);
    }

    #[test]
    fn an_idle_check_wakes_after_its_period_or_for_a_new_choice() {
        let idle = Idle { since: Instant::now(), chosen_at: Timestamp(1) };

        assert!(idle.lasts(Timestamp(1), idle.since + IDLE_PERIOD / 2));
        assert!(!idle.lasts(Timestamp(1), idle.since + IDLE_PERIOD));
        assert!(!idle.lasts(Timestamp(2), idle.since));
    }

    #[test]
    fn a_pass_is_due_each_month_and_when_unlisted_files_can_be_named() {
        let mut choice = BucketChoice::default();
        let mut check = BucketCheck { ended_at: Some(Timestamp(0)), ..BucketCheck::default() };
        assert_eq!([29, 30].map(|days| is_due(&check, &choice, Timestamp(days * DAY_US))), [false, true]);

        check.last_unlisted = 1;
        assert!(is_due(&check, &choice, Timestamp(1)));
        choice.suspects.insert((FileId(Timestamp(1)), 0));
        assert!(!is_due(&check, &choice, Timestamp(1)));
    }
}
