//! A person acknowledges, resolves or escalates an alert, or answers a test.

use super::records::Duty;
use super::silences::{self, Answer};
use super::steps::{self, Cause};
use super::{require_visible, save, trial};
use crate::on_call;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::read::Reader;
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::alerts::{Alert, AlertActor};
use crate::types::events::PersonalList;
use crate::types::ids::{AlertId, RingDeviceId};
use crate::types::names::{ChannelName, UserName};
use crate::types::on_call::{OnCallRefusal, RingWay};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// An act that comes too late changes nothing, and is not refused. The caller reads the alert to learn who was first.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ActOnAlert {
    /// An acknowledgement may also name the caller's last test.
    pub alert: AlertId,
    pub act: Box<AlertAct>,
}

/// Stored in the log: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum AlertAct {
    Acknowledge {
        way: RingWay,
        /// The caller's device that has rung. It counts as tested from now on.
        device: Option<RingDeviceId>,
        /// The `AlertRing::id` of a ring's token, or the `Alert::changed_at` that the caller was shown.
        ring: Option<Timestamp>,
    },
    Resolve {
        way: RingWay,
    },
    /// Fires the next step now, also after an acknowledgement or the end of the policy.
    Escalate {
        turn: u32,
        duty: Duty,
    },
}

fn may_escalate(alert: &Alert, turn: u32) -> bool {
    alert.resolved.is_none() && alert.turn == turn
}

impl ActOnAlert {
    /// Returns `None` for a test. A ring's token comes with the operator's proof, so only this checks the person's access.
    fn check(&self, store: &Overlay<'_>, user: &UserName) -> Result<Option<Alert>, Failure> {
        let is_test = matches!(*self.act, AlertAct::Acknowledge { .. })
            && trial::last_of(store, user)?.is_some_and(|test| test.id == self.alert);
        let alert = if is_test { None } else { Some(require_visible(store, Reader::user(user), self.alert)?) };
        if let Some(alert) = &alert {
            require(on_call::can_ring(store, &alert.channel, user)?, OnCallRefusal::CannotRing(user.clone()).into())?;
        }

        if let AlertAct::Acknowledge { device: Some(id), .. } = *self.act {
            require_device(store, user, id)?;
        }
        Ok(alert)
    }
}

pub(super) fn require_device(store: &Overlay<'_>, user: &UserName, id: RingDeviceId) -> Result<(), Failure> {
    let is_known = on_call::pager(store, user)?.devices.iter().any(|device| device.id == id);
    require(is_known, OnCallRefusal::DeviceNotFound.into())
}

pub(super) fn mark_tested(context: &mut Context<'_, '_, '_>, id: RingDeviceId) -> Result<()> {
    let user = context.user;
    let mut pager = on_call::pager(context.store, user)?;
    if let Some(device) = pager.devices.iter_mut().find(|device| device.id == id) {
        device.tested_at = Some(context.wall);
    }

    on_call::put_pager(context.store, user, &pager);
    context.emit_list(user, PersonalList::Rings);
    Ok(())
}

fn change(context: &mut Context<'_, '_, '_>, mut alert: Alert, act: &AlertAct) -> Result<()> {
    let user = context.user.clone();
    match act {
        AlertAct::Acknowledge { way, ring, .. } => {
            let actor = AlertActor::Person(user, *way);
            silences::acknowledge(context, alert, Answer { actor, seen: *ring, until: None })
        }
        AlertAct::Resolve { way } => steps::resolve(context, alert, AlertActor::Person(user, *way)),
        AlertAct::Escalate { turn, duty } if may_escalate(&alert, *turn) => {
            alert.acknowledged = None;
            alert.is_low = false;
            steps::advance(context, &mut alert, duty, Cause::Escalation)?;
            save(context, alert)
        }
        AlertAct::Escalate { .. } => Ok(()),
    }
}

impl Operation for ActOnAlert {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::Never;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    /// A gateway fills in the turn if the client names none, so a retry can have a later one.
    fn request_identity(&self) -> Vec<u8> {
        let act = if matches!(*self.act, AlertAct::Escalate { .. }) { None } else { Some(&self.act) };
        whole_request(b"ActOnAlert", &(self.alert, act))
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        let Some(alert) = self.check(store, user)? else { return Ok(ChannelName::accounts()) };
        if let AlertAct::Escalate { turn, duty } = &*self.act
            && may_escalate(&alert, *turn)
        {
            duty.require_current(store, alert.team)?;
        }
        Ok(alert.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        if let Some(alert) = self.check(context.store, context.user)? {
            change(context, alert, &self.act)?;
        } else if let AlertAct::Acknowledge { way, .. } = *self.act {
            trial::answer(context, way)?;
        }

        if let AlertAct::Acknowledge { device: Some(id), .. } = *self.act {
            mark_tested(context, id)?;
        }
        Ok(context.done())
    }
}
