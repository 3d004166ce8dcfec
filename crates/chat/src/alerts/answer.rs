//! A person acknowledges, snoozes or resolves several alerts at once. It covers only what the person was shown.

use super::act::{mark_tested, require_device};
use super::records::{ALERTS_PAGE_MAX, SNOOZE_SECONDS_MAX};
use super::silences::{self, Answer};
use super::{find, require_valid, seconds_after, steps};
use crate::on_call;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::read::Reader;
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::overlay::Overlay;
use crate::types::alerts::{Alert, AlertActor};
use crate::types::ids::{AlertId, RingDeviceId};
use crate::types::names::{ChannelName, UserName};
use crate::types::on_call::{OnCallRefusal, RingWay};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// It skips the alerts that are gone, or that the caller cannot see.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct AnswerAlerts {
    pub answer: Box<AlertsAnswer>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct AlertsAnswer {
    pub alerts: Vec<AlertId>,
    pub kind: AnswerKind,
    /// The last operation whose effect the caller was shown. `None` covers all updates.
    pub seen: Option<Timestamp>,
    pub way: RingWay,
    /// The caller's device that has rung. It counts as tested from now on.
    pub device: Option<RingDeviceId>,
}

/// Stored in the log: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum AnswerKind {
    Acknowledge,
    Snooze {
        seconds: u32,
        now: Timestamp,
    },
    /// An alert with a later update stays open.
    Resolve,
}

impl AlertsAnswer {
    fn check(&self, store: &Overlay<'_>, user: &UserName) -> Result<Vec<Alert>, Failure> {
        require_valid(self.alerts.len() <= ALERTS_PAGE_MAX, "one answer covers at most 100 alerts")?;
        if let AnswerKind::Snooze { seconds, .. } = self.kind {
            require_valid((1..=SNOOZE_SECONDS_MAX).contains(&seconds.into()), "a snooze lasts 1 second to 24 hours")?;
        }
        if let Some(device) = self.device {
            require_device(store, user, device)?;
        }

        let mut visible = Vec::new();
        for &id in BTreeSet::from_iter(&self.alerts) {
            if let Some(alert) = find(store, id)?
                && Reader::user(user).may_see(store, &alert.channel)?
            {
                require(
                    on_call::can_ring(store, &alert.channel, user)?,
                    OnCallRefusal::CannotRing(user.clone()).into(),
                )?;
                visible.push(alert);
            }
        }
        Ok(visible)
    }

    fn change(&self, context: &mut Context<'_, '_, '_>, alert: Alert) -> Result<(), Failure> {
        let actor = AlertActor::Person(context.user.clone(), self.way);
        let seen = self.seen;
        match self.kind {
            AnswerKind::Acknowledge => silences::acknowledge(context, alert, Answer { actor, seen, until: None })?,
            AnswerKind::Snooze { seconds, now } => {
                let until = Some(seconds_after(now, seconds.into()));
                silences::acknowledge(context, alert, Answer { actor, seen, until })?;
            }
            AnswerKind::Resolve if seen.is_some_and(|seen| seen < alert.news_at) => {}
            AnswerKind::Resolve => steps::resolve(context, alert, actor)?,
        }
        Ok(())
    }
}

impl Operation for AnswerAlerts {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::Never;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        let mut answer = self.answer.clone();
        if let AnswerKind::Snooze { now, .. } = &mut answer.kind {
            *now = Timestamp(0);
        }
        whole_request(b"AnswerAlerts", &answer)
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        self.answer.check(store, user).map(|_| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        for alert in self.answer.check(context.store, context.user)? {
            self.answer.change(context, alert)?;
        }

        if let Some(device) = self.answer.device {
            mark_tested(context, device)?;
        }
        Ok(context.done())
    }
}
