//! Prints to stdout and stderr. Either may fail: a pipe or the terminal is closed, or the disk is full.
//!
//! Printing returns no error, but the first one is stored. A long-running command ends when its reader is gone
//! ([`until_gone`]). The program reports other errors once, at its end ([`finish`]).

use std::fmt::Display;
use std::io::{Error, ErrorKind, Write, stderr, stdout};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

/// How often a command looks whether its reader is gone.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// The first error of the standard output.
static FIRST_ERROR: Mutex<Option<Error>> = Mutex::new(None);

/// Prints a line.
pub fn say(line: impl Display) {
    write(format_args!("{line}\n"));
}

/// Prints a text as it is.
pub fn write(text: impl Display) {
    if !is_gone() {
        let mut out = stdout().lock();
        note(write!(out, "{text}").and_then(|()| out.flush()));
    }
}

/// Prints a line to stderr. A failure is ignored, because there is no place to report it.
pub fn complain(line: impl Display) {
    let _ = writeln!(stderr(), "{line}");
}

fn note(written: std::io::Result<()>) {
    if let Err(error) = written {
        FIRST_ERROR.lock().unwrap_or_else(PoisonError::into_inner).get_or_insert(error);
    }
}

/// Whether the reader of the standard output has ended.
pub fn is_gone() -> bool {
    let broken = FIRST_ERROR.lock().unwrap_or_else(PoisonError::into_inner);
    broken.as_ref().is_some_and(|error| error.kind() == ErrorKind::BrokenPipe)
}

/// Waits until a line could not be printed, because the reader of the standard output has ended.
pub async fn until_gone() {
    while !is_gone() {
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Returns the first error of stdout, such as a full disk. A broken pipe is no error: the reader wanted no more.
pub fn finish() -> std::io::Result<()> {
    let broken = FIRST_ERROR.lock().unwrap_or_else(PoisonError::into_inner).take();
    broken.filter(|error| error.kind() != ErrorKind::BrokenPipe).map_or(Ok(()), Err)
}
