//! Tells on standard error how far a long command is: at the start of each phase, and then every few seconds.

use lockstep_console::output::complain;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::time::Duration;

const PAUSE: Duration = Duration::from_secs(3);

/// One phase. Its lines end when it is dropped.
pub struct Phase {
    /// The number of finished items.
    pub done: Arc<AtomicU64>,
    _running: Sender<()>,
}

impl Phase {
    /// Prints lines such as `importing people: 500 of 5000`. A phase without items is silent.
    pub fn of(name: &'static str, total: usize) -> Self {
        Self::begin(move |done| (total > 0).then(|| format!("{name}: {done} of {total}")))
    }

    /// For a phase whose total is unknown.
    pub fn open(name: &'static str, unit: &'static str) -> Self {
        Self::begin(move |done| Some(if done == 0 { name.to_owned() } else { format!("{name}: {done} {unit} so far") }))
    }

    fn begin(line: impl Fn(u64) -> Option<String> + Send + 'static) -> Self {
        let (done, (running, ended)) = (Arc::new(AtomicU64::new(0)), channel());
        line(0).into_iter().for_each(complain);
        let shown = done.clone();
        std::thread::spawn(move || {
            while ended.recv_timeout(PAUSE) == Err(RecvTimeoutError::Timeout) {
                line(shown.load(Ordering::Relaxed)).into_iter().for_each(complain);
            }
        });
        Self { done, _running: running }
    }

    pub fn advance(&self, items: usize) {
        self.done.fetch_add(items as u64, Ordering::Relaxed);
    }
}
