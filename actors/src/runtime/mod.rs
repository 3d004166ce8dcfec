//! The parts that the actors share: their timers, their mailboxes, and the executor of their effects.
//!
//! Reading order: [`shell`], [`executor`], [`mailboxes`], [`clock`], [`observe`], [`heard`].

pub mod clock;
pub mod executor;
pub mod heard;
pub mod mailboxes;
pub mod observe;
pub mod shell;

use std::future::poll_fn;
use std::task::Poll;

/// Yields to the tasks that are ready. Unlike tokio's `yield_now`, it does not poll the kernel for new events first.
pub fn queue_again() -> impl Future<Output = ()> {
    let mut is_queued = false;
    poll_fn(move |context| {
        if std::mem::replace(&mut is_queued, true) {
            return Poll::Ready(());
        }
        context.waker().wake_by_ref();
        Poll::Pending
    })
}
