//! Changes or removes an on-call team. An open alert keeps its policy until that starts again.

use crate::accounts;
use crate::channels::conversations;
use crate::on_call::ops::add_team::{require_other_teams, require_ringable, require_usable};
use crate::on_call::ops::{audit, change_source};
use crate::on_call::{self, AlertTask, AlertTimer, OnCallTeam, Rotation, ShiftOverride};
use crate::on_call::{OVERRIDES_MAX, id_key, limits, reviews, sources, teams};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::events::Change;
use crate::types::ids::{SourceId, TeamId};
use crate::types::names::{ChannelName, Label, UserName};
use crate::types::on_call::{EscalationPolicy, OnCallAct, OnCallRefusal, SourceFormat};
use crate::types::packed::Packed;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// The schedule shows the past week, so an override stays that long after its end.
const OVERRIDE_KEPT_US: u64 = 7 * 86_400 * 1_000_000;

/// The gateway adds each `now` and each `secret`. Stored: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum OnCallChange {
    /// Only for admins. `ops/rules.rs` refuses a move while an alert is open.
    Channel(ChannelName),
    Rotation(Rotation),
    Policy(EscalationPolicy),
    /// A swap adds two overrides.
    Overrides {
        add: Vec<ShiftOverride>,
        remove: Vec<ShiftOverride>,
        now: Timestamp,
    },
    /// The timestamp of the write is the source's id. Only admins add, edit or remove a source of `Problems`.
    AddSource {
        name: Label,
        format: SourceFormat,
        secret: Packed,
        period_s: Option<u32>,
    },
    /// `None` keeps a value. A new period of an armed heartbeat counts from `now`.
    EditSource {
        id: SourceId,
        name: Option<Label>,
        secret: Option<Packed>,
        period_s: Option<u32>,
        now: Timestamp,
    },
    RemoveSource(SourceId),
    /// Only for admins, who need not see the channel. `ops/rules.rs` refuses it while an alert is open.
    Remove,
    /// `None` lets an acknowledgement last until there is an update.
    AcknowledgedS(Option<u32>),
    RingsOnlyHigh {
        id: SourceId,
        is_on: bool,
    },
    /// `None` ends the pause.
    Pause {
        id: SourceId,
        until: Option<Timestamp>,
        now: Timestamp,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ChangeOnCallTeam {
    pub team: TeamId,
    /// Boxed to keep `Action` small.
    pub change: Box<OnCallChange>,
}

impl ChangeOnCallTeam {
    fn named_channel(&mut self) -> Option<&mut ChannelName> {
        if let OnCallChange::Channel(channel) = &mut *self.change { Some(channel) } else { None }
    }

    pub(crate) fn is_move(&self, store: &Overlay<'_>) -> Result<bool> {
        let OnCallChange::Channel(channel) = &*self.change else { return Ok(false) };
        Ok(on_call::team(store, self.team)?.is_some_and(|team| team.channel != *channel))
    }

    fn editable_team(&self, store: &Overlay<'_>, user: &UserName) -> Result<OnCallTeam, Failure> {
        let is_removal = *self.change == OnCallChange::Remove;
        if is_removal {
            require_admin(store, user)?;
        }

        let team = on_call::team(store, self.team)?.ok_or(OnCallRefusal::TeamNotFound)?;
        if is_removal || on_call::may_edit(store, &team, user)? {
            return Ok(team);
        }
        require(conversations::may_see(store, &team.channel, user)?, OnCallRefusal::TeamNotFound.into())?;
        Err(OnCallRefusal::NotInTeam.into())
    }

    /// A person who can no longer be rung may keep a place, so that other changes stay possible.
    fn check(&self, store: &Overlay<'_>, user: &UserName) -> Result<OnCallTeam, Failure> {
        let team = self.editable_team(store, user)?;

        match &*self.change {
            OnCallChange::Channel(channel) => {
                require_admin(store, user)?;
                require_usable(store, channel, user)?;
                require_ringable(store, channel, team.rotation.people.iter().chain(team.policy.named_people()))?;
            }
            OnCallChange::Rotation(rotation) => {
                limits::check_rotation(rotation)?;
                let added = rotation.people.iter().filter(|user| !team.rotation.people.contains(user));
                require_ringable(store, &team.channel, added)?;
            }
            OnCallChange::Policy(policy) => {
                limits::check_policy(policy)?;
                require_other_teams(store, user, policy, &team.policy.steps)?;
                let added = policy.named_people().filter(|user| team.policy.named_people().all(|old| old != *user));
                require_ringable(store, &team.channel, added)?;
            }
            OnCallChange::Overrides { add, remove, now } => {
                let fits = add.len().max(remove.len()) <= OVERRIDES_MAX
                    && overrides_after(&team, add, remove, *now).len() <= OVERRIDES_MAX;
                limits::require_valid(fits, "a schedule has at most 100 overrides; remove some first")?;
                add.iter().try_for_each(limits::check_override)?;
                require_ringable(store, &team.channel, add.iter().map(|shift| &shift.user))?;
            }
            OnCallChange::AcknowledgedS(seconds) => limits::check_acknowledged(*seconds)?,
            OnCallChange::AddSource { .. }
            | OnCallChange::EditSource { .. }
            | OnCallChange::RemoveSource(_)
            | OnCallChange::RingsOnlyHigh { .. }
            | OnCallChange::Pause { .. } => change_source::check(store, user, team.id, &self.change)?,
            OnCallChange::Remove => {}
        }
        Ok(team)
    }
}

impl Operation for ChangeOnCallTeam {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::Refused;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::Sometimes(Self::named_channel);
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        encode(self).len()
    }

    fn request_identity(&self) -> Vec<u8> {
        let mut request = self.clone();
        match &mut *request.change {
            OnCallChange::Overrides { now, .. } | OnCallChange::Pause { now, .. } => *now = Timestamp(0),
            OnCallChange::AddSource { secret, .. } => secret.0.clear(),
            OnCallChange::EditSource { secret, now, .. } => {
                *secret = secret.is_some().then(Packed::default);
                *now = Timestamp(0);
            }
            OnCallChange::Channel(_)
            | OnCallChange::Rotation(_)
            | OnCallChange::Policy(_)
            | OnCallChange::RemoveSource(_)
            | OnCallChange::Remove
            | OnCallChange::AcknowledgedS(_)
            | OnCallChange::RingsOnlyHigh { .. } => {}
        }
        whole_request(b"ChangeOnCallTeam", &request)
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        self.check(store, user).map(|_| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let team = self.check(context.store, context.user)?;
        context.require_newest()?;
        context.emit(Change::OnCallChanged { channel: team.channel.clone() });

        match (*self.change).clone() {
            OnCallChange::Channel(channel) => {
                if channel != team.channel {
                    context.emit(Change::OnCallChanged { channel: channel.clone() });
                }
                revise(context, OnCallTeam { channel, ..team }, OnCallAct::TeamMoved)?;
            }
            OnCallChange::Rotation(rotation) => {
                revise(context, OnCallTeam { rotation, ..team }, OnCallAct::ScheduleChanged)?;
            }
            OnCallChange::Policy(policy) => revise(context, OnCallTeam { policy, ..team }, OnCallAct::PolicyChanged)?,
            OnCallChange::AcknowledgedS(acknowledged_s) => {
                revise(context, OnCallTeam { acknowledged_s, ..team }, OnCallAct::PolicyChanged)?;
            }
            OnCallChange::Overrides { add, remove, now } => {
                let overrides = overrides_after(&team, &add, &remove, now);
                revise(context, OnCallTeam { overrides, ..team }, OnCallAct::ScheduleChanged)?;
            }
            OnCallChange::AddSource { .. }
            | OnCallChange::EditSource { .. }
            | OnCallChange::RemoveSource(_)
            | OnCallChange::RingsOnlyHigh { .. }
            | OnCallChange::Pause { .. } => change_source::apply(context, &team, &self.change)?,
            OnCallChange::Remove => {
                audit(context, Some(&team), OnCallAct::TeamRemoved, None)?;
                remove_team(context, team.id)?;
            }
        }
        Ok(context.done())
    }
}

pub(super) fn require_admin(store: &Overlay<'_>, user: &UserName) -> Result<(), Failure> {
    require(accounts::is_admin(store, user)? || teams::is_operator(store, user)?, Refusal::AdminNeeded)
}

/// An override that is added again moves to the end, where it wins.
fn overrides_after(
    team: &OnCallTeam,
    add: &[ShiftOverride],
    remove: &[ShiftOverride],
    now: Timestamp,
) -> Vec<ShiftOverride> {
    let kept = team.overrides.iter().filter(|shift| !remove.contains(shift) && !add.contains(shift));
    kept.chain(add).filter(|shift| shift.until.0.saturating_add(OVERRIDE_KEPT_US) >= now.0).cloned().collect()
}

fn revise(context: &mut Context<'_, '_, '_>, team: OnCallTeam, act: OnCallAct) -> Result<()> {
    audit(context, Some(&team), act, None)?;
    on_call::request_review(context, team.id)?;
    on_call::put_team(context.store, &OnCallTeam { revision: context.at, ..team });
    Ok(())
}

fn remove_team(context: &mut Context<'_, '_, '_>, team: TeamId) -> Result<()> {
    for source in sources::sources_of(context.store, team)? {
        sources::remove_source(context.store, source)?;
    }
    AlertTimer::at_once(AlertTask::TellLeft { team }).cancel(context.store);
    reviews::remove_review(context.store, team)?;
    context.store.delete(id_key(Family::OnCallGroup, team));
    context.store.delete(id_key(Family::OnCallTeam, team));

    if !on_call::has_teams(context.store)? {
        context.emit(Change::TeamChanged);
    }
    Ok(())
}
