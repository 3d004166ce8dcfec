//! Counts the open connections of a port.

use actix_web::dev::Extensions;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

/// Open connections at one port.
#[derive(Clone, Debug, Default)]
pub struct Connections(Arc<AtomicU64>);

/// A guard that lives in the data of an open connection.
struct Open(Arc<AtomicU64>);

impl Drop for Open {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::Relaxed);
    }
}

impl Connections {
    pub fn count_now(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }

    /// Counts a connection as open until its `data` is dropped.
    pub fn count(&self, data: &mut Extensions) {
        self.0.fetch_add(1, Ordering::Relaxed);
        data.insert(Open(self.0.clone()));
    }
}
