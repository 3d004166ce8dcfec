//! The token of a ring. It acknowledges one alert for one person, without a session.

use data_encoding::HEXLOWER;
use lockstep_chat::{ActOnAlert, AlertAct, AlertRing, OnCallSetup, Proof, RingWay, Timestamp, UserName};
use lockstep_gateway::auth::mail_keys::MailKeys;
use lockstep_gateway::error::ApiError;
use lockstep_gateway::parse::names;
use lockstep_gateway::state::ClientApi;

const PURPOSE: &str = "ring";

/// One device of a person, or else the mail or the webhook.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Target {
    pub way: RingWay,
    pub device: Option<Timestamp>,
}

#[derive(Debug, PartialEq, Eq)]
pub(crate) struct RingToken {
    pub user: UserName,
    pub alert: Timestamp,
    ring: Timestamp,
    pub target: Target,
}

fn keys(setup: &OnCallSetup) -> Option<MailKeys> {
    setup.ring_key.as_ref().map(|key| MailKeys::new(&HEXLOWER.encode(&key.0)))
}

impl RingToken {
    pub(crate) fn new(user: &UserName, ring: &AlertRing, target: Target) -> Self {
        Self { user: user.clone(), alert: ring.alert, ring: ring.id, target }
    }

    /// Base64 for URLs. Empty until the first on-call team has brought the key.
    pub(crate) fn seal(&self, setup: &OnCallSetup) -> String {
        let content = (&self.user, self.alert, self.ring, self.target.way, self.target.device);
        keys(setup).map(|keys| keys.seal(PURPOSE, content)).unwrap_or_default()
    }

    pub(crate) fn open(setup: &OnCallSetup, sealed: &str) -> Option<Self> {
        let (user, alert, ring, way, device) = keys(setup)?.open(PURPOSE, sealed)?;
        Some(Self { user, alert, ring, target: Target { way, device } })
    }

    /// The operation checks that the person still has access, and still has the device.
    pub(crate) async fn acknowledge(&self, api: &ClientApi) -> Result<(), ApiError> {
        let Target { way, device } = self.target;
        let act = Box::new(AlertAct::Acknowledge { way, device, ring: Some(self.ring) });
        let owner = names::scoped_key(self.user.clone(), None)?;

        api.service.write_past_aborts(owner, Proof::Operator, ActOnAlert { alert: self.alert, act }).await?;
        Ok(())
    }
}
