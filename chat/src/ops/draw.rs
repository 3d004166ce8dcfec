//! Random operations, for the simulator's clients.

use super::DRAWERS;
use crate::{Action, ChannelName, Timestamp};
use fastrand::Rng;

/// The objects that a random operation may refer to.
pub struct Scene<'a> {
    /// A channel, which may be missing.
    pub channel: ChannelName,
    /// Draws a message, which may be missing.
    pub message: &'a dyn Fn(&mut Rng) -> Timestamp,
    /// The channel of an existing message.
    pub channel_of: &'a dyn Fn(Timestamp) -> Option<ChannelName>,
    pub file: &'a dyn Fn(&mut Rng) -> Option<SomeFile>,
}

/// An upload.
pub struct SomeFile {
    pub id: Timestamp,
    pub channel: ChannelName,
    /// Bytes stored so far.
    pub received: u32,
    /// Bytes still missing.
    pub rest: u32,
}

/// How one kind of operation is drawn.
pub(super) struct Drawer {
    pub(super) draws: u8,
    pub(super) since: u16,
    pub(super) draw: fn(&mut Rng, &Scene<'_>) -> Option<Action>,
}

impl Action {
    /// Draws an operation that this cluster version knows.
    pub fn draw(rng: &mut Rng, scene: &Scene<'_>, version: u16) -> Option<Self> {
        let known = || DRAWERS.iter().filter(|drawer| drawer.since <= version);
        let mut dice = rng.u8(0..known().map(|drawer| drawer.draws).sum());
        for drawer in known() {
            match dice.checked_sub(drawer.draws) {
                Some(rest) => dice = rest,
                None => return (drawer.draw)(rng, scene),
            }
        }
        None
    }
}
