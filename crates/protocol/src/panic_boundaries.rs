//! A panic boundary contains a panic within one piece of work, such as a request or a job.
//!
//! Replication does not help against an input that crashes every machine in turn. Code that handles outside input
//! therefore runs within a boundary, where a panic stops only that work. The panic is logged, counted in
//! `lockstep_panics_total`, and reported to the admins as a problem. The state machines, apply and the storage engine
//! have no boundary: a panic there halts the process, even during a read.
//!
//! | boundary | surrounds | after a panic |
//! | --- | --- | --- |
//! | `request` | a request, or a task of an upload | The caller gets status 500. Its WebSocket stays open. |
//! | `stream` | a WebSocket, event stream or download | The connection closes. |
//! | `stream` | the JSON of one event | Clients get `reset`, because a reconnect would meet the event again. |
//! | `stream` | one signal | The gateway forgets presence and agents' statuses until it hears them again. |
//! | `job` | a job, or the deliveries to one app | It restarts after 15 s. Another gateway may take its lease. |
//! | `job` | one item of a job | The item is tried once more, and then set aside. |
//! | `job` | a gateway's part in calls | It restarts with a new media process, and browsers reconnect. |
//! | `read` | a query or a page of events | The thread's memo is cleared. A query fails, and events are read again. |
//! | `validation` | an operation, before the log | The caller gets `write_failed`. The idempotency key stays free. |
//! | `index` | a step of the search indexer | The index is rebuilt after a growing pause. |
//! | `decoder` | a link preview, in a child process | The preview or its picture is omitted. |
//!
//! The boundaries take effect only after [`raise`], which a server calls, so they hide no bug from a test, the
//! simulator or a fuzzer. [`plant`] marks the places at which `tests/cluster/faults/panic_boundaries.rs` can cause a
//! panic.
//!
//! # Shared state
//!
//! A panic can interrupt a change under a mutex. [`lock_cache`] then clears the value, which suits anything that can be
//! read or counted again. [`lock`] halts the process at the next use, and guards state that must not be forgotten, such
//! as used tickets. Parse and decode input before you take such a lock.
//!
//! # Limits
//!
//! - No boundary catches a stack overflow or a failed allocation, so limit depth and size first. JSON from outside must
//!   pass `lockstep_parse::json_guard` before it becomes a `Value`.
//! - A spawned task is outside its parent's boundary. Give it one if it handles users' input.
//! - The routing of events, the data nodes' side of file transfers and tantivy's `segment_updater` thread have none.
//! - A panic in a search does not rebuild the index, because a user could repeat it at will.
//! - An event that no data node can read blocks the events behind it.
//!
//! Not here: the hook that exits the process after any other panic (`src/panics.rs`).

use std::cell::Cell;
use std::fmt::Debug;
use std::future::poll_fn;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::pin::Pin;
use std::sync::{Mutex, MutexGuard, OnceLock};
use std::task::Poll;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PanicBoundary {
    Request,
    Stream,
    Job,
    Read,
    Validation,
    Index,
    /// This panic boundary is a child process.
    Decoder,
}

/// The work has ended halfway. Its owner must drop the state that it may have changed.
#[derive(Debug, PartialEq, Eq)]
pub struct Panicked;

/// Panics if a test has asked for that at this place, and for this subject.
pub type Planter = fn(&str, &dyn Debug);

static RAISED: OnceLock<Planter> = OnceLock::new();

thread_local! {
    static CURRENT: Cell<Option<PanicBoundary>> = const { Cell::new(None) };
}

pub fn raise(planter: Planter) {
    RAISED.get_or_init(|| planter);
}

/// A place at which a test can plant a panic. Only a debug build has it.
#[inline]
pub fn plant(site: &str, subject: &dyn Debug) {
    if cfg!(debug_assertions)
        && let Some(planter) = RAISED.get()
    {
        planter(site, subject);
    }
}

/// The panic boundary that would catch a panic of this thread now.
pub fn current() -> Option<PanicBoundary> {
    CURRENT.get()
}

impl PanicBoundary {
    /// In the order of the variants.
    pub const NAMES: [&str; 7] = ["request", "stream", "job", "read", "validation", "index", "decoder"];

    pub fn catch<T>(self, work: impl FnOnce() -> T) -> Result<T, Panicked> {
        if RAISED.get().is_none() {
            return Ok(work());
        }

        let _outer = Outer::enter(Some(self));
        catch_unwind(AssertUnwindSafe(work)).map_err(|_| Panicked)
    }

    /// A task that `work` spawns is outside of the panic boundary.
    pub fn around<F: Future>(self, mut work: Pin<&mut F>) -> impl Future<Output = Result<F::Output, Panicked>> {
        poll_fn(move |context| match self.catch(|| work.as_mut().poll(context)) {
            Ok(polled) => polled.map(Ok),
            Err(panicked) => Poll::Ready(Err(panicked)),
        })
    }

    /// Like [`Self::around`], for work that can fail: a panic becomes its error.
    pub fn try_around<T, E: From<Panicked>, F: Future<Output = Result<T, E>>>(
        self,
        mut work: Pin<&mut F>,
    ) -> impl Future<Output = Result<T, E>> {
        poll_fn(move |context| {
            self.catch(|| work.as_mut().poll(context)).unwrap_or_else(|panicked| Poll::Ready(Err(panicked.into())))
        })
    }
}

/// The panic boundary of the caller. It is the current one again after a drop.
pub struct Outer(Option<PanicBoundary>);

impl Outer {
    #[inline]
    fn enter(boundary: Option<PanicBoundary>) -> Self {
        Self(CURRENT.replace(boundary))
    }

    /// Runs a callback of the caller.
    pub fn run<T>(&self, callback: impl FnOnce() -> T) -> T {
        let _inner = Self::enter(self.0);
        callback()
    }
}

impl Drop for Outer {
    #[inline]
    fn drop(&mut self) {
        CURRENT.set(self.0);
    }
}

/// Runs a part of the core. A panic in it ends the process, also below a panic boundary.
pub fn halting<T>(work: impl FnOnce(&Outer) -> T) -> T {
    work(&Outer::enter(None))
}

/// Locks state that cannot be made again. The process ends if a panic has left it half changed.
pub fn lock<T>(state: &Mutex<T>) -> MutexGuard<'_, T> {
    state.lock().unwrap_or_else(|_| halting(|_| panic!("no panic leaves shared state half changed")))
}

/// Empties the cache if a panic may have left it half changed.
pub fn lock_cache<T: Default>(cache: &Mutex<T>) -> MutexGuard<'_, T> {
    lock_or_repair(cache, |cache| *cache = T::default())
}

/// Calls `repair` if a panic may have left the state half changed.
pub fn lock_or_repair<T>(state: &Mutex<T>, repair: impl FnOnce(&mut T)) -> MutexGuard<'_, T> {
    state.lock().unwrap_or_else(|poisoned| {
        let mut repaired = poisoned.into_inner();
        repair(&mut repaired);
        state.clear_poison();
        repaired
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_boundary_hides_no_panic_from_a_test() {
        assert!(catch_unwind(|| PanicBoundary::Read.catch(|| panic!("planted"))).is_err());
    }

    #[test]
    fn the_core_is_outside_of_its_callers_boundary_but_a_callback_is_within() {
        let _outer = Outer::enter(Some(PanicBoundary::Read));

        assert_eq!(
            halting(|outer| [current(), outer.run(current), current()]),
            [None, Some(PanicBoundary::Read), None]
        );
        assert_eq!(current(), Some(PanicBoundary::Read));
    }

    #[test]
    fn half_changed_state_is_never_used() {
        let state = Mutex::new(vec![1]);
        assert!(catch_unwind(|| lock(&state).remove(1)).is_err());

        assert!(catch_unwind(|| lock(&state).len()).is_err());
        lock_cache(&state).push(2);
        assert_eq!(*lock_cache(&state), [2]);
    }
}
