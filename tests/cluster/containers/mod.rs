//! The cluster of `docker/compose.yaml`, with one address for each process. Containers are killed, paused,
//! disconnected, restarted and wiped.
//!
//! `docker/test.sh` builds the image and runs these tests. All except `script` are ignored by default, because they
//! need Docker. The load and the final check are those of `tests/cluster`. Timeouts are generous, and measurements are
//! printed, not asserted.

pub mod engine;
pub mod harness;
mod script;
pub mod strict;

mod calls;
mod crashes;
mod growth;
mod partitions;
mod restarts;
