//! The limits of files, and the last upload that found no space.

use crate::service::files::Shortage;
use lockstep_chat::FILE_BYTES_DEFAULT;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::panic_boundaries::lock;
use serde::{Deserialize, Serialize};
use std::sync::Mutex;
use utoipa::ToSchema;

/// The size limits of files.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct FileLimits {
    /// Of all files together.
    pub max_bytes: u64,
    /// Of one file.
    pub max_file_bytes: u32,
}

impl Default for FileLimits {
    /// As in `config/default.toml`.
    fn default() -> Self {
        Self { max_bytes: 10 << 30, max_file_bytes: FILE_BYTES_DEFAULT }
    }
}

impl FileLimits {
    pub fn is_default(&self) -> bool {
        *self == Self::default()
    }
}

/// The limits that a machine's own file sets. Each wins there, even if it equals the default.
#[derive(Clone, Copy, Debug)]
pub struct OwnFileLimits {
    pub max_bytes: Option<u64>,
    pub max_file_bytes: Option<u32>,
}

impl OwnFileLimits {
    pub fn over(self, team: FileLimits) -> FileLimits {
        FileLimits {
            max_bytes: self.max_bytes.unwrap_or(team.max_bytes),
            max_file_bytes: self.max_file_bytes.unwrap_or(team.max_file_bytes),
        }
    }
}

/// The limits at one gateway.
pub struct GatewayFileLimits {
    pub own: OwnFileLimits,
    team: Mutex<FileLimits>,
}

impl GatewayFileLimits {
    pub fn new(own: OwnFileLimits) -> Self {
        Self { own, team: Mutex::default() }
    }

    pub fn get(&self) -> FileLimits {
        self.own.over(*lock(&self.team))
    }

    /// Returns whether the machine's own file differs.
    pub fn follow(&self, team: FileLimits) -> bool {
        *lock(&self.team) = team;
        self.get() != team
    }
}

/// A refused upload frees its space again, so no measurement shows it afterwards.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefusedUpload {
    pub at: Timestamp,
    pub shortage: Shortage,
}
