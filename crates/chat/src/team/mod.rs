//! The settings of the whole team: its name, its default channels, the content of pushes and mails, link previews, calls,
//! assistants, and the webhooks of members.

use crate::accounts::grants::{self, AssistantPolicy};
use crate::channels;
use crate::channels::ops::admit_at_end;
use crate::jobs::{self, JobName};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::family::Family;
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::calls::CallService;
use crate::types::events::Change;
use crate::types::names::{ChannelName, Label, UserName};
use serde::{Deserialize, Serialize};

pub const DEFAULT_CHANNELS_MAX: usize = 20;
const LINK_PREVIEWS: &[u8] = Family::LinkPreviews.prefix();
const MEMBER_WEBHOOKS: &[u8] = Family::MemberWebhooks.prefix();
const CALL_SERVICE: &[u8] = Family::CallService.prefix();

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Team {
    pub name: Option<Label>,
    /// The keys of public channels.
    pub default_channels: Vec<ChannelName>,
    /// Whether pushes say only that a message came.
    pub hides_push_text: bool,
}

pub(crate) fn stored(store: &Overlay<'_>) -> Result<Team> {
    Ok(store.read(keys::TEAM)?.unwrap_or_default())
}

/// Stored on disk: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum TeamChange {
    Name(Option<Label>),
    /// Any name of each channel. Only the first `DEFAULT_CHANNELS_MAX` count.
    DefaultChannels(Vec<ChannelName>),
    HidesPushText(bool),
    HidesMailText(bool),
    LinkPreviews(bool),
    Calls(CallService),
    Assistants(AssistantPolicy),
    /// Whether members may create webhooks. It needs cluster version 14.
    MemberWebhooks(bool),
}

/// Idempotent. Existing accounts keep their channels.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ChangeTeam {
    /// Boxed to keep `Action` small.
    pub change: Box<TeamChange>,
}

impl ChangeTeam {
    fn changed(&self, store: &Overlay<'_>) -> Result<Team, Failure> {
        let mut team = stored(store)?;
        match &*self.change {
            TeamChange::Name(name) => team.name.clone_from(name),
            TeamChange::HidesPushText(hides) => team.hides_push_text = *hides,
            TeamChange::HidesMailText(_)
            | TeamChange::LinkPreviews(_)
            | TeamChange::Calls(_)
            | TeamChange::Assistants(_)
            | TeamChange::MemberWebhooks(_) => {}
            TeamChange::DefaultChannels(names) => {
                team.default_channels = channels::public_keys(store, &names[..names.len().min(DEFAULT_CHANNELS_MAX)])?;
            }
        }
        Ok(team)
    }
}

impl Operation for ChangeTeam {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"ChangeTeam", self)
    }

    fn content_since(&self) -> u16 {
        if matches!(*self.change, TeamChange::MemberWebhooks(_)) { 14 } else { 0 }
    }

    fn right(&self) -> Right<'_> {
        Right::Admin
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        self.changed(store).map(|_| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        match &*self.change {
            TeamChange::HidesMailText(hides) => {
                context.store.set(keys::MAIL_TEXT_HIDDEN.to_vec(), hides.then(Vec::new))
            }
            TeamChange::LinkPreviews(are_on) => {
                context.store.set(LINK_PREVIEWS.to_vec(), are_on.then(Vec::new));
                jobs::begin(context, JobName::Posts)?;
            }
            TeamChange::MemberWebhooks(are_on) => context.store.set(MEMBER_WEBHOOKS.to_vec(), are_on.then(Vec::new)),
            TeamChange::Calls(service) => context.store.put(CALL_SERVICE.to_vec(), encode(service)),
            TeamChange::Assistants(policy) => context.store.put(grants::POLICY.to_vec(), encode(policy)),
            TeamChange::Name(_) | TeamChange::DefaultChannels(_) | TeamChange::HidesPushText(_) => {
                let team = self.changed(context.store)?;
                if team == stored(context.store)? {
                    return Ok(context.done());
                }
                context.store.put(keys::TEAM.to_vec(), encode(&team));
            }
        }
        context.emit(Change::TeamChanged);
        Ok(context.done())
    }
}

/// The team, without the default channels that were removed.
fn current(store: &Overlay<'_>) -> Result<Team> {
    let mut team = stored(store)?;
    for channel in std::mem::take(&mut team.default_channels) {
        team.default_channels.extend(channels::find(store, &channel)?.map(|found| found.name));
    }
    Ok(team)
}

pub(crate) fn has_previews(store: &Overlay<'_>) -> Result<bool> {
    store.has(LINK_PREVIEWS)
}

pub(crate) fn call_service(store: &Overlay<'_>) -> Result<CallService> {
    Ok(store.read(CALL_SERVICE)?.unwrap_or_default())
}

/// Adds a new account to the default channels that are not archived.
pub(crate) fn welcome(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<(), Failure> {
    stored(context.store)?.default_channels.iter().try_for_each(|channel| admit_at_end(context, channel, user))
}

/// All settings of the team.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadTeam;

impl Read for ReadTeam {
    type Output = Team;

    const COST: Cost = Cost::Record;

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Team, Failure> {
        let mut team = current(store)?;
        if let Some(own) = reader.limited_to(store)? {
            team.default_channels.retain(|channel| own.contains(channel));
        }
        Ok(team)
    }
}

/// Whether mails say only that messages came. `Team` cannot gain a field, because release 3 has fixed its form.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadMailTextHidden;

impl Read for ReadMailTextHidden {
    type Output = bool;

    const COST: Cost = Cost::Record;

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<bool, Failure> {
        Ok(store.has(keys::MAIL_TEXT_HIDDEN)?)
    }
}

/// Whether links get previews.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadHasPreviews;

impl Read for ReadHasPreviews {
    type Output = bool;

    const COST: Cost = Cost::Record;

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<bool, Failure> {
        Ok(has_previews(store)?)
    }
}

/// Whether members may create webhooks.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadMemberWebhooks;

impl Read for ReadMemberWebhooks {
    type Output = bool;

    const COST: Cost = Cost::Record;

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<bool, Failure> {
        Ok(store.has(MEMBER_WEBHOOKS)?)
    }
}

/// The team's name. It is public, because the page shows it before the sign-in.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadTeamName;

impl Read for ReadTeamName {
    type Output = Option<Label>;

    const COST: Cost = Cost::Record;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        None
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Option<Label>, Failure> {
        Ok(stored(store)?.name)
    }
}

#[cfg(test)]
mod tests;
