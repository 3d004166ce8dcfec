//! Decodes the value in a wrapper of the same type.

use serde::{Deserialize, Deserializer};
use std::cell::Cell;

/// Each wrapper costs a level of the stack.
const WRAPPERS_MAX: u8 = 8;

pub(crate) fn wrapped<'de, T: Deserialize<'de>, D: Deserializer<'de>>(deserializer: D) -> Result<Box<T>, D::Error> {
    thread_local!(static DEPTH: Cell<u8> = const { Cell::new(0) });
    let depth = DEPTH.get();
    if depth == WRAPPERS_MAX {
        return Err(serde::de::Error::custom("a request has too many wrappers"));
    }
    DEPTH.set(depth + 1);
    let inner = Box::deserialize(deserializer);
    DEPTH.set(depth);
    inner
}
