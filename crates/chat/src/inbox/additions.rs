//! The channels to which another person has added a user. Each one stands in the user's inbox until it is dismissed.

use super::keys;
use crate::accounts::attributes;
use crate::channels::conversations;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::table::scan;
use crate::types::events::Change;
use crate::types::names::{ChannelName, UserName};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Addition {
    pub channel: ChannelName,
    pub by: UserName,
    pub at: Timestamp,
}

/// Runs when the caller has added a member. No program would ever dismiss its additions.
pub(crate) fn add(context: &mut Context<'_, '_, '_>, channel: &ChannelName, member: &UserName) -> Result<()> {
    if member != context.user && !channel.is_direct() && !attributes::is_bot(context.store, member)? {
        let addition = Addition { channel: channel.clone(), by: context.user.clone(), at: context.wall };
        context.store.put(keys::addition(member, channel), encode(&addition));
    }
    Ok(())
}

/// Returns whether there was one.
pub(crate) fn remove(store: &mut Overlay<'_>, channel: &ChannelName, member: &UserName) -> Result<bool> {
    store.delete_if_present(keys::addition(member, channel))
}

/// Takes the addition to this channel out of the caller's inbox. Nothing changes if there is none.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct DismissAddition {
    pub channel: ChannelName,
}

impl Operation for DismissAddition {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::Always(|own| &mut own.channel);
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"DismissAddition", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        conversations::require_visible(store, &self.channel, user).map(|_| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        if remove(context.store, &self.channel, context.user)? {
            context.emit(Change::InboxChanged { user: context.user.clone() });
        }
        Ok(context.done())
    }
}

/// The newest comes first. The limits on the conversations of a user bound the list.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadAdditions {
    pub user: UserName,
}

impl Read for ReadAdditions {
    type Output = Vec<Addition>;

    const COST: Cost = Cost::Scan;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::owner_or_operator(caller, &self.user))
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Vec<Addition>, Failure> {
        let user = &self.user;
        let mut all = scan::filtered(store.records::<Addition>(&keys::all_additions(user))?, |one| {
            Ok(conversations::is_member(store, &one.channel, user)?
                && conversations::may_see(store, &one.channel, user)?)
        })?;
        all.sort_by_key(|one| Reverse(one.at));
        Ok(all)
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::prelude::*;

    fn additions(cluster: &Cluster, name: &str) -> Vec<(ChannelName, UserName)> {
        let all = cluster.read(name, ReadAdditions { user: user(name) }).expect("a list");
        all.into_iter().map(|one| (one.channel, one.by)).collect()
    }

    fn adding(name: &str) -> AddMember {
        AddMember { channel: channel("general"), member: user(name) }
    }

    /// Ada has joined the channel, and has added Bob.
    fn with_bob_added() -> Cluster {
        let mut cluster = Cluster::team(14);
        cluster.by("ada", adding("ada")).expect("joined");
        cluster.by("ada", adding("bob")).expect("added");
        cluster
    }

    #[test]
    fn an_addition_by_another_person_stays_until_it_is_dismissed() {
        let mut cluster = with_bob_added();
        assert_eq!(additions(&cluster, "bob"), [(channel("general"), user("ada"))]);
        assert_eq!(additions(&cluster, "ada"), []);

        cluster.by("bob", DismissAddition { channel: channel("general") }).expect("dismissed");
        cluster.by("ada", adding("bob")).expect("a member already");
        assert_eq!(additions(&cluster, "bob"), []);
    }

    #[test]
    fn an_addition_does_not_return_when_its_user_leaves_and_joins() {
        let mut cluster = with_bob_added();
        cluster.by("bob", RemoveMember { channel: channel("general"), member: user("bob") }).expect("left");
        cluster.by("bob", adding("bob")).expect("joined");
        assert_eq!(additions(&cluster, "bob"), []);
    }

    #[test]
    fn the_first_members_of_a_private_channel_are_told_of_it() {
        let mut cluster = Cluster::team(14);
        let channel = numbered_channel(1).channel;
        let opening = Opening { title: Label::new("plans").ok(), members: vec![user("bob"), user("eve")] }.into();
        cluster.by("bob", OpenConversation { channel: channel.clone(), opening }).expect("opened");
        assert_eq!([additions(&cluster, "eve"), additions(&cluster, "bob")], [vec![(channel, user("bob"))], vec![]]);
    }
}
