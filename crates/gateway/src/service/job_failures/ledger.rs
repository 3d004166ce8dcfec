//! The job failures as one gateway knows them, and the panic boundary around each item of a job.

use super::{Edit, Item, JobFailures};
use crate::error::ServiceError;
use crate::service::ClientService;
use lockstep_actors::wall_clock::now;
use lockstep_parse::instants::DAY_US;
use lockstep_protocol::operation::OperationError;
use lockstep_protocol::panic_boundaries::{self, PanicBoundary, Panicked, lock_cache};
use std::collections::BTreeMap;
use std::pin::pin;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

const TRIES: usize = 2;
const ITEM_KEPT_US: u64 = 7 * DAY_US;
/// A failure is forgotten if nothing has tried again for this long.
const FAILURE_KEPT: Duration = Duration::from_secs(3_600);

/// Clones share the state.
#[derive(Clone, Default)]
pub struct Ledger(Arc<Mutex<State>>);

#[derive(Default)]
struct State {
    /// The last reading of the cluster metadata, with `unsaved` applied.
    known: JobFailures,
    unsaved: Vec<Edit>,
    failing: BTreeMap<&'static str, Failing>,
}

struct Failing {
    cause: String,
    at: Instant,
    is_lasting: bool,
}

impl State {
    fn edit(&mut self, edit: Edit) {
        self.known.apply(std::slice::from_ref(&edit));
        self.unsaved.push(edit);
    }
}

/// For `Ledger::attempt`: a panic of a data node's read or validation counts like one of the gateway.
pub fn bug_apart<T>(result: Result<T, ServiceError>) -> Result<Result<T, ServiceError>, Panicked> {
    if matches!(result, Err(ServiceError::Operation(OperationError::Panicked))) { Err(Panicked) } else { Ok(result) }
}

impl Ledger {
    /// Handles one item within a panic boundary, and once more after a panic. `None` if the item is set aside.
    ///
    /// `work` must leave no state of its job half changed.
    pub async fn attempt<T>(&self, item: &Item, mut work: impl AsyncFnMut() -> Result<T, Panicked>) -> Option<T> {
        if item.returns_by_itself() && self.has(item) {
            return None;
        }

        for _ in 0..TRIES {
            let one_try = pin!(async {
                panic_boundaries::plant("item", item);
                work().await
            });
            if let Ok(done) = PanicBoundary::Job.try_around(one_try).await {
                return Some(done);
            }
        }

        self.set_aside(item.clone());
        None
    }

    /// False for an item beyond its owner's quota of the list.
    pub fn has(&self, item: &Item) -> bool {
        lock_cache(&self.0).known.has(item)
    }

    pub fn set_aside(&self, item: Item) {
        log::warn!("{item} has failed, and is set aside");
        let mut state = lock_cache(&self.0);
        if state.known.takes(&item) {
            state.edit(Edit::Add(item, now()));
        }
    }

    /// Takes an item off the list, if an operator has asked for another try and `pick` accepts it.
    pub fn take_due<T>(&self, pick: impl Fn(&Item) -> Option<T>) -> Option<T> {
        let mut state = lock_cache(&self.0);
        let mut due = state.known.items.iter().filter(|one| one.is_due);
        let (picked, item) = due.find_map(|one| Some((pick(&one.item)?, one.item.clone())))?;

        state.edit(Edit::Remove(item));
        Some(picked)
    }

    /// `subject` is the name of a job or of an outside service. Note no failure that a single user can cause.
    pub fn fails(&self, subject: &'static str, cause: String) {
        let mut state = lock_cache(&self.0);
        let is_lasting = state.failing.contains_key(subject);
        state.failing.insert(subject, Failing { cause, at: Instant::now(), is_lasting });
    }

    /// Like `fails`, for work that gets no further try. It counts at once.
    pub fn fails_finally(&self, subject: &'static str, cause: String) {
        lock_cache(&self.0).failing.insert(subject, Failing { cause, at: Instant::now(), is_lasting: true });
    }

    pub fn clear(&self, subject: &'static str) {
        lock_cache(&self.0).failing.remove(subject);
    }

    fn lasting(&self, now: Instant) -> BTreeMap<String, String> {
        let mut state = lock_cache(&self.0);
        state.failing.retain(|_, failing| now.duration_since(failing.at) < FAILURE_KEPT);

        let lasting = state.failing.iter().filter(|(_, failing)| failing.is_lasting);
        lasting.map(|(subject, failing)| ((*subject).to_owned(), failing.cause.clone())).collect()
    }

    /// Takes over the record of the cluster metadata, which includes the first `saved` edits.
    fn follow(&self, mut stored: JobFailures, saved: usize) {
        let mut state = lock_cache(&self.0);
        let saved = saved.min(state.unsaved.len());
        state.unsaved.drain(..saved);

        stored.apply(&state.unsaved);
        state.known = stored;
    }
}

impl ClientService {
    /// Merges the ledger with `stored`, a fresh reading of the cluster metadata. The failures of `left_out` are not stored.
    pub async fn merge_job_failures(
        &self,
        gateway: &str,
        stored: &JobFailures,
        left_out: &[&str],
    ) -> Result<(), ServiceError> {
        let edits = lock_cache(&self.job_failures.0).unsaved.clone();
        let mut failures = self.job_failures.lasting(Instant::now());
        failures.retain(|subject, _| !left_out.contains(&subject.as_str()));

        let merge = |all: &mut JobFailures| {
            all.apply(&edits);
            all.items.retain(|one| now().0.saturating_sub(one.at.0) < ITEM_KEPT_US);
            all.failures.insert(gateway.to_owned(), failures.clone());
            all.failures.retain(|_, causes| !causes.is_empty());
            all.clone()
        };
        let mut merged = merge(&mut stored.clone());
        if merged != *stored {
            merged = self.change_metadata(merge).await?;
        }

        self.job_failures.follow(merged, edits.len());
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::FutureExt;
    use lockstep_chat::UserName;
    use lockstep_protocol::feed::Position;
    use lockstep_protocol::ids::{Index, Timestamp, ViewNumber};

    fn mail(user: &str, at: u64) -> Item {
        Item::LinkMail { user: UserName::new(user).expect("a name"), at: Timestamp(at) }
    }

    /// The number of tries, and whether one has succeeded.
    fn tried(ledger: &Ledger, item: &Item, panics: u32) -> (u32, bool) {
        let mut tries = 0;
        let work = async || {
            tries += 1;
            if tries <= panics { Err(Panicked) } else { Ok(()) }
        };
        let done = ledger.attempt(item, work).now_or_never().expect("nothing waits");
        (tries, done.is_some())
    }

    #[test]
    fn an_item_is_set_aside_after_two_panics_until_an_operator_asks() {
        let ledger = Ledger::default();
        let post = Item::Post { author: UserName::anonymous(), event: Position::after_entry(ViewNumber(1), Index(2)) };
        let take = || ledger.take_due(|item| Some(item.clone()));
        assert_eq!(
            [1, 2, 0].map(|panics| tried(&ledger, &mail("ada", 1), panics)),
            [(2, true), (2, false), (0, false)]
        );
        assert_eq!((tried(&ledger, &post, 2), take()), ((2, false), None));

        let json = serde_json::to_vec(&lock_cache(&ledger.0).known).expect("JSON");
        let mut stored: JobFailures = serde_json::from_slice(&json).expect("a record");
        stored.retry_all();
        ledger.follow(stored.clone(), 2);
        assert_eq!((tried(&ledger, &mail("ada", 1), 0), take()), ((1, true), Some(post)));

        ledger.follow(stored, 0);
        assert_eq!(take(), None, "the vault does not know of the try yet");
    }

    #[test]
    fn one_user_cannot_fill_the_list() {
        let ledger = Ledger::default();
        for item in (0..2_000).map(|at| mail("bob", at)).chain([mail("ada", 0)]) {
            ledger.set_aside(item);
        }
        assert!(ledger.has(&mail("ada", 0)));
    }

    #[test]
    fn a_final_failure_counts_at_once() {
        let ledger = Ledger::default();
        ledger.fails_finally("ring", "lost".to_owned());
        assert_eq!(ledger.lasting(Instant::now()), BTreeMap::from([("ring".to_owned(), "lost".to_owned())]));
    }

    #[test]
    fn a_failure_counts_from_the_second_in_a_row_for_an_hour() {
        let ledger = Ledger::default();
        let fail = || {
            ledger.fails("ping", "no answer".to_owned());
            ledger.lasting(Instant::now()).len()
        };
        assert_eq!([fail(), fail()], [0, 1]);

        ledger.clear("ping");
        assert_eq!([fail(), fail()], [0, 1]);
        assert!(ledger.lasting(Instant::now() + FAILURE_KEPT).is_empty());
    }
}
