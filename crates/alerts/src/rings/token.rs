//! The token of a ring. It acknowledges for one person, without a session: one alert, or all that its ring has counted.
//!
//! The token has no effect after a later acknowledgement, so a replay cannot undo an escalation.

use super::situation::{Asker, read_rings};
use data_encoding::HEXLOWER;
use lockstep_chat::{
    ALERTS_PAGE_MAX, ActOnAlert, AlertAct, AlertId, AlertRing, AlertsAnswer, AnswerAlerts, AnswerKind, OnCallSetup,
    Proof, RingDeviceId, RingWay, Rings, Timestamp, UserName,
};
use lockstep_gateway::auth::mail_keys::MailKeys;
use lockstep_gateway::error::ApiError;
use lockstep_gateway::headers;
use lockstep_gateway::state::ClientApi;
use lockstep_protocol::ids::Index;

/// One device of a person, or else email or the webhook.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Target {
    pub way: RingWay,
    pub device: Option<RingDeviceId>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct RingToken {
    pub user: UserName,
    pub alert: AlertId,
    /// The `AlertRing::id`.
    pub ring: Timestamp,
    pub target: Target,
    pub is_for_all: bool,
}

fn keys(setup: &OnCallSetup) -> Option<MailKeys> {
    setup.ring_key.as_ref().map(|key| MailKeys::new(&HEXLOWER.encode(&key.0)))
}

fn purpose(is_for_all: bool) -> &'static str {
    if is_for_all { "rings" } else { "ring" }
}

impl RingToken {
    pub(crate) fn new(user: &UserName, ring: &AlertRing, target: Target) -> Self {
        Self { user: user.clone(), alert: ring.alert, ring: ring.id, target, is_for_all: false }
    }

    /// Base64 for URLs. Empty until the first on-call team has brought the key.
    pub(crate) fn encrypt(&self, setup: &OnCallSetup) -> String {
        let content = (&self.user, self.alert, self.ring, self.target.way, self.target.device);
        keys(setup).map(|keys| keys.encrypt(purpose(self.is_for_all), content)).unwrap_or_default()
    }

    pub(crate) fn open(setup: &OnCallSetup, sealed: &str) -> Option<Self> {
        [false, true].into_iter().find_map(|is_for_all| {
            let (user, alert, ring, way, device) = keys(setup)?.open(purpose(is_for_all), sealed)?;
            Some(Self { user, alert, ring, target: Target { way, device }, is_for_all })
        })
    }

    /// Those of the person's rings that the token stops, the newest first.
    pub(crate) fn covered<'r>(&self, rings: &'r Rings) -> impl Iterator<Item = &'r AlertRing> {
        rings
            .ringing
            .iter()
            .filter(|ring| ring.alert == self.alert || (self.is_for_all && ring.is_counted_by(self.ring)))
    }

    /// The operations check that the person still has access, and still has the device.
    pub(crate) async fn acknowledge(&self, api: &ClientApi) -> Result<(), ApiError> {
        let Target { way, device } = self.target;
        let act = Box::new(AlertAct::Acknowledge { way, device, ring: Some(self.ring) });
        let owner = headers::scoped_key(self.user.clone(), None)?;
        api.service.write_past_aborts(owner, Proof::Operator, ActOnAlert { alert: self.alert, act }).await?;
        if !self.is_for_all {
            return Ok(());
        }

        let (rings, _) = read_rings(api, &self.user, Index::default(), Asker::Person).await?;
        let others = Vec::from_iter(self.covered(&rings).map(|ring| ring.alert));
        for alerts in others.chunks(ALERTS_PAGE_MAX).map(<[AlertId]>::to_vec) {
            let answer = AlertsAnswer { alerts, kind: AnswerKind::Acknowledge, seen: Some(self.ring), way, device };
            let owner = headers::scoped_key(self.user.clone(), None)?;
            api.service.write_past_aborts(owner, Proof::Operator, AnswerAlerts { answer: answer.into() }).await?;
        }
        Ok(())
    }
}
