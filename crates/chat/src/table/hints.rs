//! A cache that saves a replica some lookups.
//!
//! Replicas may have different hints. So hints must affect only speed, never the contents of the store.

use crate::types::names::ChannelName;
use crate::types::time::Timestamp;
use std::collections::BTreeSet;

/// A set of channels is cleared when it would exceed this size.
const CHANNELS_MAX: usize = 10_000;

/// The cache of one store. It is empty when the store is opened.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Hints {
    /// Public channels that exist and are not archived. A post to them is not validated again.
    channels: BTreeSet<ChannelName>,
    /// The last segment, and channels that are known to have messages in it.
    segment: (Timestamp, BTreeSet<ChannelName>),
}

impl Hints {
    /// Records that the channel exists, or that the current entry creates it.
    pub(crate) fn saw_channel(&mut self, name: &ChannelName) {
        if self.channels.len() >= CHANNELS_MAX {
            self.channels.clear();
        }
        self.channels.insert(name.clone());
    }

    /// Records that the channel has messages in this segment. Returns true if this was not known yet.
    pub(crate) fn insert_in_segment(&mut self, segment: Timestamp, name: &ChannelName) -> bool {
        let (known, channels) = &mut self.segment;
        if *known != segment || channels.len() >= CHANNELS_MAX {
            (*known, *channels) = (segment, BTreeSet::new());
        }
        !channels.contains(name) && channels.insert(name.clone())
    }

    pub(crate) fn forget_channel(&mut self, name: &ChannelName) {
        self.channels.remove(name);
    }

    /// False means unknown.
    pub(crate) fn has_channel(&self, name: &ChannelName) -> bool {
        self.channels.contains(name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn seen_channels_are_cached_up_to_a_limit() {
        let name = |n: u32| ChannelName::new(&format!("c{n}")).expect("a name");
        let mut hints = Hints::default();
        (0..10_000).for_each(|n| hints.saw_channel(&name(n)));
        assert!((0..10_000).all(|n| hints.has_channel(&name(n))) && !hints.has_channel(&name(10_000)));
        hints.saw_channel(&name(10_000));
        assert!(hints.has_channel(&name(10_000)) && !hints.has_channel(&name(0)), "it begins anew");
    }
}
