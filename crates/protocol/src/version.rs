//! The cluster version says which formats all processes can read, so old and new programs run side by side.
//!
//! - The version is a number in the store that only grows. The first release has [`FIRST`], and does not store it.
//! - Below a version, no process sends, logs or stores anything that this version added.
//! - A log entry raises the version once every process knows the new one. From then on, older processes are refused.
//!
//! Not here: the version of the peer protocol's envelope (`message.rs`), which does not change.

use std::collections::BTreeMap;

/// The cluster version of the first release.
pub const FIRST: u16 = 8;

/// The cluster version of the previous release. A primary raises an older cluster to it before it takes requests.
pub const OLDEST_SERVED: u16 = NEWEST - 1;

/// The highest cluster version that this program knows.
pub const NEWEST: u16 = 14;

/// The layout of a data directory in the first release.
pub const LAYOUT_FIRST: u16 = 4;

/// The layout of a data directory with this cluster version. A program refuses a layout that it does not know.
pub fn layout(version: u16) -> u16 {
    LAYOUT_FIRST + version.saturating_sub(FIRST)
}

/// The recently seen processes by name, each with the highest cluster version that it knows.
pub type KnownVersions = BTreeMap<String, u16>;
