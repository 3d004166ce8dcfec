//! Refuses a post to a name that fits both a public channel and an older private channel of the caller.
//!
//! Nearly every name has no such namesake for any user, and a channel that is created later cannot become one. The
//! gateway remembers those names, so that their posts need no further round trip.

use super::ClientService;
use crate::error::ApiError;
use lockstep_chat::{By, Caller, ChannelName, Invalid, PostPart, Proof, ReadNamesakes};
use lockstep_protocol::panic_boundaries::lock_cache;
use std::collections::HashMap;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

/// An import can add an old private channel, so a name is checked again after this time.
const LIFETIME: Duration = Duration::from_secs(60);
/// The map is cleared when it has this many names.
const NAMES_MAX: usize = 10_000;

/// The channel of a post, as the client has written it.
pub struct TypedChannel {
    pub name: ChannelName,
    /// `#name` always means the public channel, and a generated name the private one.
    is_exact: bool,
}

impl TypedChannel {
    /// `name` is the parsed form of `typed`.
    pub fn new(typed: &str, name: ChannelName) -> Self {
        Self { is_exact: typed.trim_start().starts_with('#') || name.is_generated(), name }
    }

    /// A reply is exact, too, because it is refused outside of the channel of its thread.
    #[must_use]
    pub fn with_parts(self, parts: &[PostPart]) -> Self {
        let is_reply = parts.iter().any(|part| matches!(part, PostPart::Reply { .. }));
        Self { is_exact: self.is_exact || is_reply, ..self }
    }
}

/// When each name was last found to have no namesake.
#[derive(Clone, Default)]
pub(super) struct UniqueNames(Arc<Mutex<HashMap<ChannelName, Instant>>>);

impl UniqueNames {
    fn contains(&self, name: &ChannelName) -> bool {
        lock_cache(&self.0).get(name).is_some_and(|at| at.elapsed() < LIFETIME)
    }

    fn insert(&self, name: ChannelName) {
        let mut names = lock_cache(&self.0);
        if names.len() >= NAMES_MAX {
            names.clear();
        }
        names.insert(name, Instant::now());
    }
}

impl ClientService {
    /// The channel for a post of this caller. Fails if the caller may mean a private channel instead.
    pub async fn unambiguous(&self, caller: Caller, typed: TypedChannel) -> Result<ChannelName, ApiError> {
        let TypedChannel { name, is_exact } = typed;
        if is_exact || caller.proof == Proof::Claimed || self.unique_names.contains(&name) {
            return Ok(name);
        }

        // Boxed to keep the usual future small.
        let namesakes = Box::pin(self.read_or_empty(By { caller, read: ReadNamesakes { name: name.clone() } })).await?;
        if namesakes.is_unique {
            self.unique_names.insert(name.clone());
        }
        let Some(private) = namesakes.visible.first() else { return Ok(name) };
        let reason = format!(
            "{name} matches a public channel and your private channel with that title; write {private} for the private \
             one, or #{name} for the public one (%23{name} in a URL)"
        );
        Err(Invalid::new("channel", reason).into())
    }
}
