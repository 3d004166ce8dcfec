//! The panic boundary around code that the product runs in a child process.

use std::panic::{AssertUnwindSafe, catch_unwind, set_hook, take_hook};

const OUR_FOLDERS: [&str; 4] = ["actors/", "crates/", "src/", "tests/"];

/// From now on, only a panic in our own files stops the fuzzer at once. Any other one stops it outside of [`run`].
pub fn raise_boundary() {
    let stop = take_hook();
    set_hook(Box::new(move |panic| match panic.location() {
        Some(place) if !OUR_FOLDERS.iter().any(|folder| place.file().starts_with(folder)) => {
            eprintln!("a library's panic: {place}");
        }
        _ => stop(panic),
    }));
}

/// `None` after a library's panic.
pub fn run<T>(work: impl FnOnce() -> T) -> Option<T> {
    catch_unwind(AssertUnwindSafe(work)).ok()
}
