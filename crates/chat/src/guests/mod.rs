//! Limits the account of a guest or an app to the conversations to which it was invited.
//!
//! An admin who becomes a guest loses the role, and the join link is revoked. After a guest's last day, as measured by
//! the median of the machines' clocks, requests are refused at once, and streams and calls close within 5 s. A timer
//! then removes the account. A channel that is removed and created again has no guests and no invited apps.
//!
//! A guest's words can travel beyond these conversations in two ways. A person who follows a thread gets a guest's
//! replies even without being a member of the conversation. An app that gets no events from guests can still see a
//! member's reply or forward that quotes one.
//!
//! `request/reach.rs` defines what a limited account sees, and `ops/rules.rs` what it may not do.

use crate::accounts::attributes::{self, AccountAttribute};
use crate::accounts::ops::{AddUser, set_admin};
use crate::accounts::{self, audit, join_link};
use crate::apps::ops::ChangeApp;
use crate::channels::ops::{admit_at_end, dismiss};
use crate::channels::{conversations, renames};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::reach;
use crate::request::restrictions;
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::timers::{Task, Timer};
use crate::types::audit::AccountChange;
use crate::types::feature::Feature;
use crate::types::names::{ChannelName, UserName};
use crate::types::people::{PeopleAct, PeopleRefusal, Reach};
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

pub const GUEST_CHANNELS_MAX: usize = 100;

fn timer(user: &UserName, due_at: Timestamp) -> Timer {
    Timer { due_at, task: Task::EndAccess(user.clone()) }
}

/// Whether the user is a guest whose date has passed.
pub(crate) fn has_ended(store: &Overlay<'_>, user: &UserName) -> Result<bool> {
    let Some(ends_at) = attributes::of(store, user)?.ends_at else { return Ok(false) };
    Ok(!timer(user, ends_at).is_waiting(store)?)
}

/// A member who becomes a guest loses the admin's role. The join link ends, because it makes members.
pub(crate) fn set_reach(
    context: &mut Context<'_, '_, '_>,
    user: &UserName,
    reach: Reach,
    ends_at: Option<Timestamp>,
) -> Result<Done, Failure> {
    let account = accounts::require_known(context.store, user)?;
    if reach != Reach::Team && account.is_admin {
        set_admin(context, user, false)?;
    }
    let was_used = account.named(user.clone()).was_used();
    if reach == Reach::Guest && was_used && !reach::is_guest(context.store, user)? {
        join_link::end(context)?;
    }
    if let Some(former) = attributes::of(context.store, user)?.ends_at {
        timer(user, former).cancel(context.store);
    }
    if let Some(ends_at) = ends_at {
        timer(user, ends_at).start(context.store);
    }
    let limited = (reach != Reach::Team).then_some(reach);
    context.store.set(keys::reach(user), limited.as_ref().map(encode));
    context.hints.forget_user(user);
    // Streams must learn of the new reach before they pass on any further event.
    let done =
        audit::add_and_emit(context, AccountChange::People { user: user.clone(), act: PeopleAct::ReachSet(reach) });
    attributes::set(context, user, [AccountAttribute::Reach(limited), AccountAttribute::EndsAt(ends_at)])?;
    done
}

/// Takes the user out of the chosen channels. Direct conversations stay.
fn leave_channels(
    context: &mut Context<'_, '_, '_>,
    user: &UserName,
    is_chosen: impl Fn(&Overlay<'_>, &ChannelName) -> Result<bool>,
) -> Result<()> {
    for channel in reach::conversations(context.store, user)? {
        if !channel.is_direct() && is_chosen(context.store, &channel)? {
            dismiss(context, &channel, user)?;
        }
    }
    Ok(())
}

/// Makes a member a guest without an end date. The guest leaves the public channels that `is_kept` does not name.
pub(crate) fn demote(
    context: &mut Context<'_, '_, '_>,
    user: &UserName,
    is_kept: impl Fn(&Overlay<'_>, &ChannelName) -> Result<bool>,
) -> Result<(), Failure> {
    set_reach(context, user, Reach::Guest, None)?;
    Ok(leave_channels(context, user, |store, channel| {
        Ok(!restrictions::is_private(store, channel)? && !is_kept(store, channel)?)
    })?)
}

/// The channels and the end of a guest.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct GuestAccess {
    /// `None` for no end.
    pub ends_at: Option<Timestamp>,
    /// Any name of each channel. `None` keeps the present ones. Only the first `GUEST_CHANNELS_MAX` count.
    ///
    /// A member who becomes a guest leaves all other channels. A guest also keeps those that the caller cannot see.
    pub channels: Option<Vec<ChannelName>>,
}

impl GuestAccess {
    /// The keys of the channels. A private one needs a caller who is in it.
    fn keys(&self, store: &Overlay<'_>, caller: &UserName) -> Result<Vec<ChannelName>, Failure> {
        accounts::require_accounts(store)?;
        let key = |name: &ChannelName| {
            require(!name.is_direct(), Refusal::MembersFixed)?;
            Ok(conversations::require_visible(store, &renames::key_of(store, name)?, caller)?.name)
        };
        self.channels.iter().flatten().take(GUEST_CHANNELS_MAX).map(key).collect()
    }

    fn grant(&self, context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<Done, Failure> {
        let caller = context.user;
        let keys = self.keys(context.store, context.user)?;
        let was_guest = reach::is_guest(context.store, user)?;
        let done = set_reach(context, user, Reach::Guest, self.ends_at)?;
        if self.channels.is_some() {
            let must_leave = |store: &Overlay<'_>, channel: &ChannelName| {
                // A deleted channel would otherwise return to the guest when it is restored.
                let is_replaced = !was_guest
                    || conversations::may_see(store, channel, caller)?
                    || restrictions::is_deleted(store, channel)?;
                Ok(is_replaced && !keys.contains(channel))
            };
            leave_channels(context, user, must_leave)?;
        }
        keys.iter().try_for_each(|channel| admit_at_end(context, channel, user))?;
        Ok(done)
    }
}

/// Stored in the log: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum ReachChange {
    Team,
    /// For a bot. It keeps its conversations.
    Invited,
    Guest(GuestAccess),
}

/// Idempotent. The account may be disabled, so that an admin can give a former guest a new date.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SetReach {
    pub user: UserName,
    /// Boxed to keep `Action` small.
    pub change: Box<ReachChange>,
}

impl Operation for SetReach {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"SetReach", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Admin
    }

    fn validate(&self, store: &Overlay<'_>, caller: &UserName) -> Validated {
        let user = &self.user;
        accounts::require_known(store, user)?;
        require(!user.is_reserved(), Refusal::HandleReserved(user.clone()))?;
        let is_bot = attributes::is_bot(store, user)?;
        match &*self.change {
            ReachChange::Team => return Ok(ChannelName::accounts()),
            ReachChange::Invited => require(is_bot, PeopleRefusal::NoBot(user.clone()).into())?,
            ReachChange::Guest(access) => {
                require(!is_bot, PeopleRefusal::NoPerson(user.clone()).into())?;
                access.keys(store, caller)?;
            }
        }
        accounts::require_accounts(store)?;
        require(!accounts::is_last_admin(store, user)?, Refusal::LastAdmin(user.clone()))?;
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        match &*self.change {
            // The reset of a stolen account takes each such entry of the audit log for the promotion of a guest.
            ReachChange::Team
                if context.has(Feature::Suspensions) && reach::of(context.store, &self.user)? == Reach::Team =>
            {
                Ok(context.done())
            }
            ReachChange::Team => set_reach(context, &self.user, Reach::Team, None),
            ReachChange::Invited => set_reach(context, &self.user, Reach::Invited, None),
            ReachChange::Guest(access) => access.grant(context, &self.user),
        }
    }
}

/// Adds an account that is a guest from its first moment. So it never joins the team's default channels.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct AddGuest {
    /// Boxed to keep `Action` small.
    pub add: Box<AddUser>,
    pub access: Box<GuestAccess>,
}

impl Operation for AddGuest {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"AddGuest", &(&self.add.user, &self.access))
    }

    fn right(&self) -> Right<'_> {
        Right::Admin
    }

    fn validate(&self, store: &Overlay<'_>, caller: &UserName) -> Validated {
        require(!self.add.is_admin, PeopleRefusal::GuestAsAdmin(self.add.user.clone()).into())?;
        self.access.keys(store, caller)?;
        self.add.validate(store, caller)
    }

    fn check_limits(&self, store: &Overlay<'_>, user: &UserName, version: u16) -> Result<(), Failure> {
        self.add.check_limits(store, user, version)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        self.add.apply(context)?;
        self.access.grant(context, &self.add.user)
    }
}

/// Adds or changes an app, and limits it in the same step. So a new app hears nothing before its first invitation.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct LimitApp {
    /// Boxed to keep `Action` small.
    pub change: Box<ChangeApp>,
}

impl Operation for LimitApp {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        self.change.text_bytes()
    }

    fn request_identity(&self) -> Vec<u8> {
        [&b"LimitApp"[..], &self.change.request_identity()].concat()
    }

    fn right(&self) -> Right<'_> {
        self.change.right()
    }

    fn validate(&self, store: &Overlay<'_>, caller: &UserName) -> Validated {
        accounts::require_accounts(store)?;
        self.change.validate(store, caller)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        self.change.apply(context)?;
        set_reach(context, &self.change.name, Reach::Invited, None)
    }
}

#[cfg(test)]
mod tests;
