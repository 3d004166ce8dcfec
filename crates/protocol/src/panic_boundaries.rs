//! A panic boundary keeps a panic within one piece of work. `docs/internals/panic-boundaries.md` has the rules.
//!
//! The panic boundaries stand only after [`raise`], which a server calls. So they hide no bug from a test, the simulator or a fuzzer.
//!
//! Not here: the hook that ends the process after any other panic (`src/panics.rs`).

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
pub fn plant(place: &str, subject: &dyn Debug) {
    if cfg!(debug_assertions)
        && let Some(planter) = RAISED.get()
    {
        planter(place, subject);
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
