//! The stored facts that the rings of one person depend on.

use super::token::Target;
use crate::proposals::{is_stale, team_now};
use lockstep_chat::{
    By, Caller, DeviceUpdate, EmailAddress, Label, NoteOnCall, OnCallNote, OnCallSetup, Pager, PagerBy, Proof,
    ReadAccess, ReadMailTextHidden, ReadOnCallSetup, ReadPagers, ReadRings, ReadTeam, RingDelivery, RingDevice,
    RingDeviceId, Rings, UserName,
};
use lockstep_gateway::error::{ApiError, ServiceError};
use lockstep_gateway::state::ClientApi;
use lockstep_protocol::ids::Index;
use std::time::Duration;
use tokio::time::sleep;

const LAG_RETRY: Duration = Duration::from_millis(5);
const DELIVERY_TRIES: usize = 3;
const DELIVERY_PAUSE: Duration = Duration::from_secs(1);
const READ_PAUSE_MAX: Duration = Duration::from_secs(2);

pub(crate) struct Situation {
    pub user: UserName,
    pub rings: Rings,
    /// Empty after the end of the person's access.
    pub pager: Pager,
    pub setup: OnCallSetup,
    pub language: Option<Label>,
    pub email: Option<EmailAddress>,
    pub hides_push_text: bool,
    pub hides_mail_text: bool,
}

/// Whose quota a read counts towards.
#[derive(Clone, Copy)]
pub(crate) enum Asker {
    Job,
    /// The holder of a topic or a token. So nobody's polls delay the rings of others.
    Person,
}

/// The rings after `entry` or later, with the entry that they include. A replica can report an entry before the primary.
pub(crate) async fn read_rings(
    api: &ClientApi,
    user: &UserName,
    entry: Index,
    asker: Asker,
) -> Result<(Rings, Index), ServiceError> {
    if api.outgoing.policy.is_rehearsal() {
        return Ok((Rings::default(), entry));
    }

    loop {
        let read = ReadRings { user: user.clone() };
        let (rings, receipt) = match asker {
            Asker::Job => api.service.fetch_as_operator(read).await?,
            Asker::Person => {
                let reading = api.service.fetch(By::trusted(user, read)).await?;
                let receipt = reading.receipt();
                (reading.answer()?, receipt)
            }
        };
        if receipt.index >= entry {
            return Ok((rings, receipt.index));
        }
        sleep(LAG_RETRY).await;
    }
}

impl Situation {
    /// The devices are read after the rings. So no ring reaches a device that had ended before it.
    pub(crate) async fn read(api: &ClientApi, user: &UserName, rings: Rings) -> Result<Self, ServiceError> {
        let service = &api.service;
        let caller = Caller { user: user.clone(), proof: Proof::Operator };
        let (mut pagers, setup, access, team, hides_mail_text) = tokio::try_join!(
            service.read_as_operator(ReadPagers { by: PagerBy::User(user.clone()) }),
            service.read_as_operator(ReadOnCallSetup),
            service.read(By { caller, read: ReadAccess }),
            service.read_as_operator(ReadTeam),
            service.read_as_operator(ReadMailTextHidden),
        )?;

        let attributes = access.profile.map(|profile| profile.attributes).unwrap_or_default();
        Ok(Self {
            user: user.clone(),
            rings,
            pager: pagers.pop().map(|(_, pager)| pager).unwrap_or_default(),
            setup,
            language: attributes.spoken().cloned(),
            email: attributes.email,
            hides_push_text: team.hides_push_text,
            hides_mail_text,
        })
    }

    pub(crate) fn device(&self, id: RingDeviceId) -> Option<&RingDevice> {
        self.pager.devices.iter().find(|device| device.id == id && !device.is_gone)
    }

    pub(crate) fn has_lost(&self, target: Target) -> bool {
        target.device.is_some_and(|id| self.device(id).is_none())
    }

    /// The cost of a read grows with the rings, so a storm is read less often: 10 ms for each ring.
    pub(crate) fn read_pause(&self) -> Duration {
        Duration::from_millis(10 * self.rings.ringing.len() as u64).min(READ_PAUSE_MAX)
    }
}

async fn write_note(api: &ClientApi, note: OnCallNote) -> Result<(), ServiceError> {
    api.service.write_as_operator(NoteOnCall { note: note.into() }).await.map(drop)
}

/// A lost note loses no ring, so it is not repeated.
pub(crate) async fn note(api: &ClientApi, user: &UserName, device: RingDeviceId, news: DeviceUpdate) {
    let note = OnCallNote::Device { user: user.clone(), device, at: team_now(api), news };
    if let Err(failure) = write_note(api, note).await {
        log::debug!("rings: the state of a device is not stored: {failure:?}");
    }
}

/// Without this note, the next step fires early. So it is repeated through a failover.
pub(crate) async fn note_delivery(api: &ClientApi, delivery: RingDelivery) {
    for _ in 0..DELIVERY_TRIES {
        match write_note(api, OnCallNote::Delivery(delivery.clone())).await.map_err(ApiError::from) {
            Err(error) if error.retry_after_s().is_some() || is_stale(&error) => sleep(DELIVERY_PAUSE).await,
            Ok(()) | Err(_) => return,
        }
    }
}
