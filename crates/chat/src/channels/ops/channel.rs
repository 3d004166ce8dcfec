//! Create, change and remove channels and private conversations.

use crate::accounts::audit;
use crate::channels::conversations::{self, ChannelChange, DIRECT_MEMBERS_MAX, Details};
use crate::channels::{memberships, renames};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, channel_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::reach;
use crate::request::reach::Reader;
use crate::request::restrictions;
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::table::{blocks, keys};
use crate::types::audit::AccountChange;
use crate::types::events::Change;
use crate::types::model::Channel;
use crate::types::names::{ChannelName, Label, UserName};
use crate::types::old_rule::OldRule;
use crate::types::people::PeopleRefusal;
use crate::types::people::Reach;
use crate::types::refusal::Refusal;
use crate::{accounts, channels};
use serde::{Deserialize, Serialize};

/// Creates a public channel. If it exists, nothing changes. A private name is refused: see [`OpenConversation`].
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct CreateChannel {
    pub channel: ChannelName,
}

impl CreateChannel {
    /// No limited account makes a public channel.
    fn check_reach(&self, store: &Overlay<'_>, user: &UserName) -> Result<(), Failure> {
        require(reach::of(store, user)? == Reach::Team, PeopleRefusal::Restricted.into())
    }

    fn check_name(&self, store: &Overlay<'_>) -> Result<(), Failure> {
        let key = renames::key_of(store, &self.channel)?;
        restrictions::of(store, &key)?.require_free(&self.channel)?;
        renames::require_key(store, &self.channel)
    }
}

impl Operation for CreateChannel {
    type Output = WrittenChannel;

    const GUESTS: Guests<Self> = Guests::Checked(Self::check_reach);
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::Always(|own| &mut own.channel);
    const NEW_CHANNEL: NewChannel = NewChannel::Possible;

    fn request_identity(&self) -> Vec<u8> {
        channel_request(b"c", &self.channel, "")
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        self.check_name(store)?;
        let channel = self.channel.clone();
        if channel.is_generated() { Err(Refusal::ChannelNotFound(channel).into()) } else { Ok(channel) }
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<WrittenChannel, Failure> {
        self.check_name(context.store)?;
        let (channel, created) = channels::find_or_create(context, &self.channel, context.user)?;
        if created {
            context.emit(Change::ChannelCreated { channel: self.channel.clone() });
        }
        Ok(WrittenChannel { channel, created })
    }
}

/// The initial state of a conversation.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Opening {
    /// For a private channel.
    pub title: Option<Label>,
    /// The members, sorted. The caller is one of them.
    pub members: Vec<UserName>,
}

/// Creates a private conversation. If the direct conversation exists already, it is returned.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct OpenConversation {
    /// Chosen by the gateway: random for a private channel, derived from the members for a direct conversation.
    pub channel: ChannelName,
    /// Boxed to keep `Action` small.
    pub opening: Box<Opening>,
}

impl OpenConversation {
    fn check_reach(&self, store: &Overlay<'_>, user: &UserName) -> Result<(), Failure> {
        if !reach::is_guest(store, user)? {
            return Ok(());
        }

        let members = &self.opening.members;
        for member in members {
            require(Reader::user(user).knows(store, member)?, Refusal::UserNotFound(member.clone()))?;
        }
        require(self.channel.is_direct(), PeopleRefusal::Restricted.into())?;

        // A guest must not introduce anybody to another guest.
        for member in members.iter().take(DIRECT_MEMBERS_MAX) {
            for other in members {
                require(Reader::user(member).knows(store, other)?, PeopleRefusal::Restricted.into())?;
            }
        }
        Ok(())
    }

    fn check_grant(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<(), Failure> {
        require(self.channel.is_direct(), Refusal::TokenTooWeak)?;
        require(reader.is_granted(store, &self.channel)?, Refusal::ChannelNotFound(self.channel.clone()))
    }
}

impl Operation for OpenConversation {
    type Output = WrittenChannel;

    const GUESTS: Guests<Self> = Guests::Checked(Self::check_reach);
    const ASSISTANTS: Assistants<Self> = Assistants::Checked(Self::check_grant);
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        let title = self.opening.title.as_ref().map_or("", Label::as_str);
        let members: Vec<_> = self.opening.members.iter().map(UserName::as_str).collect();
        [&b"o"[..], title.as_bytes(), b"\0", members.join("\0").as_bytes()].concat()
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        let channel = self.channel.clone();
        let members = &self.opening.members;
        accounts::require_accounts(store)?;
        for member in members {
            accounts::require_active(store, member)?;
        }
        let is_new = channels::find_including_deleted(store, &channel)?.is_none();
        let fits = channel.is_generated()
            && members.contains(user)
            && members.is_sorted_by(|one, next| one < next)
            && if channel.is_direct() { members.len() <= DIRECT_MEMBERS_MAX } else { is_new };
        // The gateway builds the name and the member list, so a bad one has no refusal of its own.
        if fits { Ok(channel) } else { Err(Refusal::ChannelNotFound(channel).into()) }
    }

    fn check_limits(&self, store: &Overlay<'_>, user: &UserName, version: u16) -> Result<(), Failure> {
        for member in &self.opening.members {
            memberships::require_space(store, &self.channel, member, user, version)?;
        }
        Ok(())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<WrittenChannel, Failure> {
        self.validate(context.store, context.user)?;
        let (channel, created) = channels::find_or_create(context, &self.channel, context.user)?;
        if created {
            let Opening { title, members } = &*self.opening;
            for member in members {
                if !context.replays(OldRule::NoMembershipCounts) {
                    memberships::keep_counts(context.store, member)?;
                    memberships::count_reserve(context, &self.channel, member)?;
                    if self.channel.is_direct() && members.len() > 2 && member != context.user {
                        memberships::count_group(context.store, member, context.user)?;
                    }
                }
                memberships::add_member(context.store, &self.channel, member)?;
            }
            let details = Details { title: title.clone(), ..Details::default() };
            conversations::reset_details(context.store, &self.channel, details)?;
            context.emit(Change::ConversationOpened { channel: self.channel.clone(), members: members.clone() });
        }
        Ok(WrittenChannel { channel, created })
    }
}

/// Changes the details of a channel. In a cluster with accounts, this needs its creator, or an admin who may read it. A member
/// may also set the topic, unless the channel is read-only.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ChangeChannel {
    pub channel: ChannelName,
    /// Boxed to keep `Action` small.
    pub change: Box<ChannelChange>,
}

impl ChangeChannel {
    /// Whether the change needs an operator. An operator need not be a member.
    pub(crate) fn needs_operator(&self) -> bool {
        matches!(*self.change, ChannelChange::Retention(_))
    }

    pub(crate) fn is_topic(&self) -> bool {
        matches!(*self.change, ChannelChange::Topic(_))
    }

    fn is_for_members(&self, store: &Overlay<'_>, user: &UserName) -> Result<bool> {
        Ok(self.is_topic()
            && conversations::is_member(store, &self.channel, user)?
            && conversations::attributes(store, &self.channel)?.read_only.is_none()
            && !conversations::details(store, &self.channel)?.is_archived)
    }
}

impl Operation for ChangeChannel {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::Refused;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::Always(|own| &mut own.channel);
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        [&b"h"[..], self.channel.as_str().as_bytes(), b"\0", &encode(&self.change)].concat()
    }

    fn right(&self) -> Right<'_> {
        if self.needs_operator() { Right::Operator } else { Right::Write }
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        if self.needs_operator() || self.is_for_members(store, user)? {
            channels::require_known(store, &self.channel)?;
        } else {
            conversations::require_changeable(store, &self.channel, user)?;
        }
        Ok(self.channel.clone())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        let mut details = conversations::details(context.store, &self.channel)?;
        let edit =
            if context.replays(OldRule::NoChannelEdits) { None } else { self.change.edit(&self.channel, &details) };
        match &*self.change {
            ChannelChange::Title(title) => {
                let lower = |title: &Option<Label>| title.as_ref().map(|title| title.as_str().to_lowercase());
                if !context.replays(OldRule::NoNameTimes)
                    && self.channel.is_generated()
                    && lower(title) != lower(&details.title)
                {
                    let mut attributes = conversations::attributes(context.store, &self.channel)?;
                    attributes.named_at = Some(context.at);
                    conversations::put_attributes(context.store, &self.channel, &attributes);
                }
                details.title.clone_from(title);
            }
            ChannelChange::Topic(topic) => {
                if edit.is_some() {
                    let mut attributes = conversations::attributes(context.store, &self.channel)?;
                    attributes.topic_set = topic.as_ref().map(|_| (context.user.clone(), context.at).into());
                    conversations::put_attributes(context.store, &self.channel, &attributes);
                }
                details.topic.clone_from(topic);
            }
            ChannelChange::Archived(is_archived) => details.is_archived = *is_archived,
            &ChannelChange::Retention(retention_us) => {
                details.retention_us = retention_us;
                if !context.replays(OldRule::ShortAuditLog) {
                    audit::add(context, AccountChange::RetentionSet { channel: self.channel.clone(), retention_us })?;
                }
            }
        }
        conversations::put_details(context.store, &self.channel, &details);
        context.hints.forget_channel(&self.channel); // The channel may be archived now.
        context.emit(Change::of_channel(self.channel.clone(), edit));
        Ok(context.done())
    }
}

/// Removes a channel that has never had a message, for example after a typo in its name.
/// `CreateChannel` restores a public channel, and so does a post that may create one.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct RemoveChannel {
    pub channel: ChannelName,
}

impl Operation for RemoveChannel {
    type Output = WrittenChannel;

    const GUESTS: Guests<Self> = Guests::Refused;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::Always(|own| &mut own.channel);
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        channel_request(b"r", &self.channel, "")
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        let found = conversations::require_visible(store, &self.channel, user)?;
        require(found.created_by == *user || accounts::may_manage(store, user)?, Refusal::AdminNeeded)?;
        require(!blocks::ever_had_messages(store.kv(), &self.channel)?, Refusal::ChannelNotEmpty(found.name))?;
        Ok(self.channel.clone())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<WrittenChannel, Failure> {
        let Self { channel: name } = self;
        // An earlier operation may have removed the channel, posted to it, or ended the caller's membership.
        let channel = conversations::require_visible(context.store, name, context.user)?;
        let is_used = context.messages.last(name).is_some() || blocks::ever_had_messages(context.store.kv(), name)?;
        require(!is_used, Refusal::ChannelNotEmpty(name.clone()))?;
        // The members and their read positions stay.
        if context.replays(OldRule::RemovedChannelStaysListed) {
            context.store.put(keys::removed(name), Vec::new());
        } else {
            channels::set_aside(context.store, &channel);
            memberships::unlist_for_all(context.store, name)?;
        }
        conversations::reset_details(context.store, name, Details::default())?;
        context.hints.forget_channel(name);
        context.emit(Change::ChannelRemoved { channel: name.clone() });
        Ok(WrittenChannel { channel, created: false })
    }
}

/// The result of a write that creates or removes a channel.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WrittenChannel {
    pub channel: Channel,
    /// False if the channel existed already. For an import, it says whether the import is new.
    pub created: bool,
}
