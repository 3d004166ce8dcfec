//! Add and remove the members of a channel.

use crate::accounts::audit;
use crate::channels::{conversations, memberships};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, channel_request};
use crate::request::policy::require_no_guest;
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::reach;
use crate::request::restrictions;
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::audit::AccountChange;
use crate::types::events::Change;
use crate::types::feature::Feature;
use crate::types::names::{ChannelName, UserName};
use crate::types::old_rule::OldRule;
use crate::types::people::Reach;
use crate::types::refusal::Refusal;
use crate::{accounts, channels};
use serde::{Deserialize, Serialize};

/// Members add others. All users can add themselves to a public channel.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct AddMember {
    pub channel: ChannelName,
    pub member: UserName,
}

impl AddMember {
    fn check_reach(&self, store: &Overlay<'_>, user: &UserName) -> Result<(), Failure> {
        if self.member == *user {
            return Ok(());
        }
        require_no_guest(store, user)?;

        // The members of a private channel decide who reads it. For a public one, that is the admins' decision.
        let needs_admin = reach::is_guest(store, &self.member)? && !restrictions::is_private(store, &self.channel)?;
        require(!needs_admin || accounts::is_admin(store, user)?, Refusal::AdminNeeded)
    }
}

impl Operation for AddMember {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::Checked(Self::check_reach);
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::Always(|own| &mut own.channel);
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        channel_request(b"m", &self.channel, self.member.as_str())
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        conversations::require_visible(store, &self.channel, user)?;
        require(!self.channel.is_direct(), Refusal::MembersFixed)?;
        let Self { channel, member } = self;
        let may_add = (member == user && !restrictions::is_private(store, channel)?)
            || (conversations::is_member(store, channel, user)? && accounts::find_active(store, member)?.is_some());
        // A caller who may not add others gets this refusal, too.
        require(may_add, Refusal::UserNotFound(member.clone()))?;
        Ok(self.channel.clone())
    }

    fn check_limits(&self, store: &Overlay<'_>, user: &UserName, version: u16) -> Result<(), Failure> {
        memberships::require_space(store, &self.channel, &self.member, user, version)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        memberships::count_reserve(context, &self.channel, &self.member)?;
        admit(context, &self.channel, &self.member)
    }
}

/// An operator adds a member, for example when all members have left. The operator need not be a member.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct AddMemberAsOperator {
    pub channel: ChannelName,
    pub member: UserName,
}

impl Operation for AddMemberAsOperator {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        channel_request(b"g", &self.channel, self.member.as_str())
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        channels::require_known(store, &self.channel)?;
        require(!self.channel.is_direct(), Refusal::MembersFixed)?;
        accounts::require_active(store, &self.member)?;
        Ok(self.channel.clone())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        let Self { channel, member } = self;
        if !context.replays(OldRule::ShortAuditLog) && !conversations::is_member(context.store, channel, member)? {
            audit::add(context, AccountChange::Admitted { user: member.clone(), channel: channel.clone() })?;
        }
        admit(context, channel, member)
    }
}

/// Every member may leave. Removing another member needs an admin who may read the channel, or its creator.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct RemoveMember {
    pub channel: ChannelName,
    pub member: UserName,
}

impl RemoveMember {
    fn check_reach(&self, store: &Overlay<'_>, user: &UserName) -> Result<(), Failure> {
        if self.member == *user { Ok(()) } else { require_no_guest(store, user) }
    }
}

impl Operation for RemoveMember {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::Checked(Self::check_reach);
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::Always(|own| &mut own.channel);
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        channel_request(b"n", &self.channel, self.member.as_str())
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        let Self { channel, member } = self;
        let found = conversations::require_visible(store, channel, user)?;
        require(!channel.is_direct(), Refusal::MembersFixed)?;
        let may_remove = member == user || found.created_by == *user || accounts::is_admin(store, user)?;
        if may_remove { Ok(channel.clone()) } else { Err(Refusal::AdminNeeded.into()) }
    }

    fn validate_in(&self, store: &Overlay<'_>, user: &UserName, version: u16) -> Validated {
        let channel = self.validate(store, user)?;
        let needs_admin = !Feature::CreatorsRemove.is_in(version) && !channel.is_generated() && self.member != *user;
        require(!needs_admin || accounts::is_admin(store, user)?, Refusal::AdminNeeded)?;
        Ok(channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let Self { channel, member } = self;
        self.validate_in(context.store, context.user, context.version)?;
        dismiss(context, channel, member)?;
        Ok(context.done())
    }
}

/// Finishes an operation that adds a member. Adding an existing member is not an error.
pub(crate) fn admit(
    context: &mut Context<'_, '_, '_>,
    channel: &ChannelName,
    member: &UserName,
) -> Result<Done, Failure> {
    if !conversations::is_member(context.store, channel, member)? {
        if !context.replays(OldRule::NoMembershipCounts) {
            memberships::keep_counts(context.store, member)?;
        }
        memberships::add_member(context.store, channel, member)?;
        if !context.replays(OldRule::NoMembershipCounts) {
            context.store.put(keys::member(channel, member), encode(&context.at));
        }
        context.emit(Change::MemberAdded { channel: channel.clone(), member: member.clone() });
    }
    Ok(context.done())
}

/// Adds a member to a default channel, unless it is gone or archived. Its history does not count as unread.
pub(crate) fn admit_at_end(
    context: &mut Context<'_, '_, '_>,
    channel: &ChannelName,
    member: &UserName,
) -> Result<(), Failure> {
    if channels::find(context.store, channel)?.is_none() || conversations::details(context.store, channel)?.is_archived
    {
        return Ok(());
    }
    if !context.replays(OldRule::DefaultChannelsAreUnread)
        && !conversations::is_member(context.store, channel, member)?
        && let Some(last) = context.last_message(channel)?
    {
        channels::positions::put(context, member, channel, last);
    }
    admit(context, channel, member).map(drop)
}

/// Removing somebody who is no member is not an error.
pub(crate) fn dismiss(context: &mut Context<'_, '_, '_>, channel: &ChannelName, member: &UserName) -> Result<()> {
    if conversations::is_member(context.store, channel, member)? {
        memberships::remove_member(context.store, channel, member)?;
        context.emit(Change::MemberRemoved { channel: channel.clone(), member: member.clone() });
        if reach::of(context.store, member)? != Reach::Team || restrictions::of(context.store, channel)?.is_private {
            // A stream that is behind would otherwise show later edits. Only the events of a generated key hide them.
            context.emit_rights_of(member);
        }
    }
    Ok(())
}
