//! Makes a group an on-call team. The first team turns on-call on.

use crate::accounts;
use crate::accounts::own_bot::PrepareOwnBot;
use crate::accounts::suspension;
use crate::channels::conversations;
use crate::groups::{self, Group};
use crate::jobs::{self, JobName};
use crate::on_call::ops::audit;
use crate::on_call::timeouts::ACKNOWLEDGED_DEFAULT_S;
use crate::on_call::{self, ON_CALL_TEAMS_MAX, OnCallTeam, Rotation, id_key, key, limits};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::overlay::{Overlay, encode};
use crate::types::events::Change;
use crate::types::feature::Feature;
use crate::types::ids::TeamId;
use crate::types::names::{ChannelName, UserName};
use crate::types::on_call::{EscalationPolicy, OnCallAct, OnCallRefusal, PolicyStep, StepTarget};
use crate::types::packed::Packed;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct NewOnCallTeam {
    /// Any of its handles.
    pub group: UserName,
    pub channel: ChannelName,
    pub rotation: Rotation,
    pub policy: EscalationPolicy,
    /// 32 random bytes from the gateway. Only the first team's key is stored.
    pub ring_key: Packed,
}

/// The timestamp of the write is the team's id.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct AddOnCallTeam {
    /// Boxed to keep `Action` small.
    pub team: Box<NewOnCallTeam>,
}

impl AddOnCallTeam {
    fn check(&self, store: &Overlay<'_>, user: &UserName) -> Result<Group, Failure> {
        let new = &*self.team;
        accounts::require_accounts(store)?;
        let group = groups::require_known(store, &new.group)?;
        require_usable(store, &new.channel, user)?;

        let teams = on_call::all_teams(store)?;
        require(teams.iter().all(|team| team.group != group.key), OnCallRefusal::TeamExists.into())?;
        limits::require_valid(
            teams.len() < ON_CALL_TEAMS_MAX,
            "there are at most 100 on-call teams; remove one first",
        )?;

        limits::check_secret(&new.ring_key)?;
        limits::check_rotation(&new.rotation)?;
        limits::check_policy(&new.policy)?;
        require_other_teams(store, user, &new.policy, &[])?;
        require_ringable(store, &new.channel, new.rotation.people.iter().chain(new.policy.named_people()))?;
        Ok(group)
    }
}

impl Operation for AddOnCallTeam {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::Always(|add| &mut add.team.channel);
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        encode(self).len()
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"AddOnCallTeam", &NewOnCallTeam { ring_key: Packed::default(), ..(*self.team).clone() })
    }

    fn right(&self) -> Right<'_> {
        Right::Admin
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        self.check(store, user).map(|_| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let group = self.check(context.store, context.user)?;
        context.require_newest()?;

        if !context.store.has(&key(Family::RingKey))? {
            context.store.put(key(Family::RingKey), encode(&self.team.ring_key));
        }
        PrepareOwnBot.apply(context)?;
        jobs::begin(context, JobName::Rings)?;
        if !on_call::has_teams(context.store)? {
            context.emit(Change::TeamChanged);
        }

        let team = OnCallTeam {
            id: TeamId(context.at),
            group: group.key,
            channel: self.team.channel.clone(),
            revision: context.at,
            rotation: self.team.rotation.clone(),
            overrides: Vec::new(),
            policy: self.team.policy.clone(),
            left: Vec::new(),
            acknowledged_s: context.has(Feature::AcknowledgementTimeouts).then_some(ACKNOWLEDGED_DEFAULT_S),
        };
        on_call::put_team(context.store, &team);
        context.store.put(id_key(Family::OnCallGroup, team.id), encode(&group.created_at));
        audit(context, Some(&team), OnCallAct::TeamAdded, None)?;
        context.emit(Change::OnCallChanged { channel: team.channel });
        Ok(context.done())
    }
}

pub(super) fn require_usable(store: &Overlay<'_>, channel: &ChannelName, user: &UserName) -> Result<(), Failure> {
    conversations::require_writable(store, channel, user)?;
    limits::require_valid(!channel.is_direct(), "an on-call team cannot use a direct conversation; choose a channel")
}

pub(super) fn require_ringable<'u>(
    store: &Overlay<'_>,
    channel: &ChannelName,
    people: impl Iterator<Item = &'u UserName>,
) -> Result<(), Failure> {
    for user in people {
        let may_stay = on_call::can_ring(store, channel, user)? || suspension::exists(store, user)?;
        require(may_stay, OnCallRefusal::CannotRing(user.clone()).into())?;
    }
    Ok(())
}

/// A step may name only a team that the user sees, unless one of the `former` steps names it already.
pub(super) fn require_other_teams(
    store: &Overlay<'_>,
    user: &UserName,
    policy: &EscalationPolicy,
    former: &[PolicyStep],
) -> Result<(), Failure> {
    for step in policy.steps.iter().filter(|step| former.iter().all(|old| old.target != step.target)) {
        if let StepTarget::Team(id, group) = &step.target {
            let team = on_call::team(store, *id)?.filter(|team| team.group == *group);
            let team = team.ok_or(OnCallRefusal::TeamNotFound)?;
            require(conversations::may_see(store, &team.channel, user)?, OnCallRefusal::TeamNotFound.into())?;
        }
    }
    Ok(())
}
