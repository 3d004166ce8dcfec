//! Finds the conversations in the indexes of mentions: that of a user, and those of the user's groups.
//!
//! Other users fill such an index, also in conversations that the reader cannot see. So the walk jumps over those, and its
//! bound never cuts the reader's own conversations.

use super::group_mentions::Joined;
use super::keys::all_of_group;
use crate::channels::memberships::JOINED_MAX;
use crate::groups;
use crate::request::reach;
use crate::table::kv::{Direction, KeyRange, Result};
use crate::table::memo::{self, Fact};
use crate::table::overlay::{Overlay, damaged};
use crate::table::{keys, scan};
use crate::types::names::{ChannelName, UserName};
use crate::types::people::Reach;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The keys of private conversations begin with `D` or `G`. No public channel lies between them and this letter.
const BEHIND_PRIVATE: &str = "H";

/// The mentions in one conversation.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Mentioned {
    /// The newest mention of the user, or of one of `groups`.
    pub(crate) newest: Option<Timestamp>,
    /// The user's groups that were ever mentioned here.
    pub(crate) groups: Vec<Joined>,
}

/// The visible conversations in which the user, or a group of the user, was ever mentioned.
pub(super) fn of(store: &Overlay<'_>, user: &UserName) -> Result<BTreeMap<ChannelName, Mentioned>> {
    let groups = groups::of_user(store, user)?;
    let names = Vec::from_iter(groups.iter().map(|(group, _)| group.as_str()));
    memo::recall_with(store.memo(), Fact::Mentioned, user.as_str(), &names, || find(store, user, &groups))
}

fn find(store: &Overlay<'_>, user: &UserName, groups: &[Joined]) -> Result<BTreeMap<ChannelName, Mentioned>> {
    let mut places = BTreeMap::<ChannelName, Mentioned>::new();
    for (channel, newest) in Walk::of(store, user)?.conversations(&keys::all_mentions(user))? {
        places.entry(channel).or_default().newest = Some(newest);
    }

    let mut walk = Walk::of(store, user)?;
    for joined in groups {
        for (channel, newest) in walk.conversations(&all_of_group(&joined.0))? {
            let place = places.entry(channel).or_default();
            place.newest = place.newest.max(Some(newest));
            place.groups.push(joined.clone());
        }
    }
    Ok(places)
}

/// A conversation, and its first key in an index.
type First = (ChannelName, Vec<u8>);

struct Walk<'a> {
    store: &'a Overlay<'a>,
    user: &'a UserName,
    /// After this many public channels, in all indexes together, the walk takes only those that the user has joined.
    public_left: usize,
}

impl<'a> Walk<'a> {
    fn of(store: &'a Overlay<'a>, user: &'a UserName) -> Result<Self> {
        let public_left = if reach::of(store, user)? == Reach::Team { JOINED_MAX } else { 0 };
        Ok(Self { store, user, public_left })
    }

    /// The conversations that the user may see, apart from their restrictions, each with its newest mention.
    /// In each key of the index, a conversation follows the prefix `index.from`.
    fn conversations(&mut self, index: &KeyRange) -> Result<Vec<(ChannelName, Timestamp)>> {
        let mut found = Vec::new();
        let mut next = self.first_from(index, "")?;
        while let Some((channel, key)) = next {
            if !channel.is_generated() && self.public_left > 0 {
                self.public_left -= 1;
            } else if !self.store.has(&keys::joined(self.user, &channel))? {
                next = self.jump(index, &channel)?;
                continue;
            }

            // A zero byte ends each name in a key.
            next = self.first_from(index, &format!("{channel}\x01"))?;
            found.push((channel, keys::id_of(&key)?));
        }
        Ok(found)
    }

    /// Goes on at the user's next conversation, or at the public channels if those come first.
    fn jump(&self, index: &KeyRange, skipped: &ChannelName) -> Result<Option<First>> {
        let own = self.first_from(&keys::all_joined(self.user), &format!("{skipped}\x01"))?;
        let public = (self.public_left > 0).then_some(BEHIND_PRIVATE);
        let Some(start) = own.iter().map(|(own, _)| own.as_str()).chain(public).min() else { return Ok(None) };
        self.first_from(index, start)
    }

    fn first_from(&self, index: &KeyRange, start: &str) -> Result<Option<First>> {
        let rest = KeyRange { from: [&index.from[..], start.as_bytes()].concat(), to: index.to.clone() };
        scan::first(self.store.kv(), &rest, Direction::Forward, |key, _| {
            let tail = key.get(index.from.len()..).unwrap_or_default();
            let name = tail.split(|byte| *byte == 0).next().unwrap_or_default();
            let channel = ChannelName::new(&String::from_utf8_lossy(name)).map_err(|invalid| damaged(key, invalid))?;
            Ok((channel, key.to_vec()))
        })
    }
}

#[cfg(test)]
mod tests {
    use crate::channels::memberships::JOINED_MAX;
    use crate::table::keys;
    use crate::table::overlay::Overlay;
    use crate::testing::prelude::*;

    #[test]
    fn mentions_in_former_conversations_take_no_place() {
        let mut cluster = Cluster::team(11);
        let bob = user("bob");
        cluster.by("bob", numbered_channel(7)).expect("opened");

        let seen = [channel("1st"), numbered_channel(7).channel, channel("general"), channel("general-2")];
        let private = (0..=JOINED_MAX).map(|number| numbered_channel(number).channel);
        for place in private.chain(seen.clone()) {
            cluster.disk.0.insert(keys::mention(&bob, &place, Timestamp(1)), vec![1]);
        }

        let places = super::of(&Overlay::new(&cluster.disk), &bob).expect("reads");
        assert_eq!(Vec::from_iter(places.into_keys()), seen);
    }
}
