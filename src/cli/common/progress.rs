//! Reports on standard error how far a long command is: at the start of each phase, and then every few seconds.
//! Also reports how far an interrupted command came.

use crate::cli::common::CommandError;
use crate::cli::common::interruption::{INTERRUPTED, on_interruption};
use crate::cli::common::terminal::span;
use lockstep_console::output::complain;
use std::fmt::Display;
use std::io::{self, IsTerminal, Read};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::time::{Duration, Instant};

const PAUSE: Duration = Duration::from_secs(3);

/// Makes the present line of a phase.
type Line = dyn Fn() -> Option<String> + Send + Sync;

/// The lines of the running phases, the outermost first.
static RUNNING: Mutex<Vec<Weak<Line>>> = Mutex::new(Vec::new());

/// One phase. Its lines end when it is dropped.
pub struct Phase {
    /// The number of finished items.
    pub done: Arc<AtomicU64>,
    _line: Arc<Line>,
    _running: Sender<()>,
}

impl Phase {
    /// Prints lines such as `importing people: 500 of 5000, about 27 s left`. A phase without items is silent.
    pub fn of(name: impl Display + Send + Sync + 'static, total: usize) -> Self {
        Self::begin(move |done, taken| {
            (total > 0).then(|| format!("{name}: {done} of {total}{}", time_left(done, total as u64, taken)))
        })
    }

    /// For a phase whose total is unknown.
    pub fn open(name: &'static str, unit: &'static str) -> Self {
        Self::begin(move |done, _| {
            Some(if done == 0 { name.to_owned() } else { format!("{name}: {done} {unit} so far") })
        })
    }

    /// Counts bytes. A short phase is silent, and so is one without a terminal, because cron mails each output.
    pub fn of_bytes(name: impl Display + Send + Sync + 'static, total: Option<u64>) -> Self {
        let is_watched = io::stderr().is_terminal();
        Self::begin(move |done, taken| {
            let rest = match total {
                Some(total) => format!("of {} MiB{}", total >> 20, time_left(done, total, taken)),
                None => "MiB so far".to_owned(),
            };
            (is_watched && taken >= PAUSE).then(|| format!("{name}: {} {rest}", done >> 20))
        })
    }

    fn begin(line: impl Fn(u64, Duration) -> Option<String> + Send + Sync + 'static) -> Self {
        let (done, (running, ended)) = (Arc::new(AtomicU64::new(0)), channel());
        let counter = done.clone();
        let begun = Instant::now();
        let line: Arc<Line> = Arc::new(move || line(counter.load(Ordering::Relaxed), begun.elapsed()));
        let shown = Arc::downgrade(&line);
        {
            let mut all = RUNNING.lock().unwrap_or_else(PoisonError::into_inner);
            all.retain(|line| line.strong_count() > 0);
            all.push(shown.clone());
        }
        show(&shown);
        std::thread::spawn(move || {
            while ended.recv_timeout(PAUSE) == Err(RecvTimeoutError::Timeout) {
                show(&shown);
            }
        });
        Self { done, _line: line, _running: running }
    }

    pub fn advance(&self, items: usize) {
        self.done.fetch_add(items as u64, Ordering::Relaxed);
    }
}

/// A reader that advances a phase by its bytes.
pub struct Counted<R>(pub R, pub Phase);

impl<R: Read> Read for Counted<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.0.read(buffer).inspect(|bytes| self.1.advance(*bytes))
    }
}

/// The end of a line. It is empty until the pace is known.
fn time_left(done: u64, total: u64, taken: Duration) -> String {
    if done == 0 || done >= total || taken < PAUSE {
        return String::new();
    }

    let seconds = taken.as_secs_f64() * (total - done) as f64 / done as f64;
    format!(", about {} left", span(seconds.ceil() as u64))
}

fn show(line: &Weak<Line>) {
    line.upgrade().and_then(|line| line()).into_iter().for_each(complain);
}

/// For a command whose writes are safe to repeat: an interruption says how far it came, and how it continues.
pub fn report_interruption(command: &'static str) -> Result<(), CommandError> {
    on_interruption(move || {
        let all = RUNNING.lock().unwrap_or_else(PoisonError::into_inner);
        let lines: String = all.iter().filter_map(|line| line.upgrade()?()).map(|line| format!("\n  {line}")).collect();
        complain(format_args!(
            "lockstep: the {command} was interrupted, and is not complete.{lines}\n\
             Any writes so far stay. Run the same command again: it continues where it was."
        ));
        std::process::exit(INTERRUPTED.into());
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_time_left_follows_the_pace_so_far() {
        let left = |done, seconds| time_left(done, 1_000, Duration::from_secs(seconds));
        assert_eq!(left(250, 10), ", about 30 s left");
        assert_eq!(left(10, 6), ", about 9 minutes left");
        assert_eq!([left(0, 10), left(500, 1), left(1_001, 10)], ["", "", ""]);
    }
}
