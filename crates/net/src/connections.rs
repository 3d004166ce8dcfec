//! Counts the open connections of a port.

use actix_web::dev::Extensions;
use lockstep_actors::metrics::Gauge;
use std::sync::Arc;

/// Open connections at one port.
#[derive(Clone, Debug, Default)]
pub struct Connections(Arc<Gauge>);

/// A guard that lives in the data of an open connection.
struct Open(Arc<Gauge>);

impl Drop for Open {
    fn drop(&mut self) {
        self.0.lower();
    }
}

impl Connections {
    pub fn count_now(&self) -> u64 {
        self.0.get()
    }

    /// Counts a connection as open until its `data` is dropped.
    pub fn count(&self, data: &mut Extensions) {
        self.0.raise();
        data.insert(Open(self.0.clone()));
    }
}
