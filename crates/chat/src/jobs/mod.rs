//! The lease and the progress of each kind of outgoing work.
//!
//! The store only decides which gateway holds a lease. Gateways decide when to replace one
//! (`crates/gateway/src/job/lease.rs`).

use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::keys::{compose, under};
use crate::table::kv::{Direction, Result};
use crate::table::overlay::{Overlay, decode, encode};
use crate::table::scan;
use crate::types::ids::PushDeviceId;
use crate::types::names::{ChannelName, Label, UserName};
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The most receivers of one `SaveProgress`, and of one `ReadWaiting`.
pub const RECEIVERS_MAX: usize = 1_000;
const RECEIVER_BYTES: usize = 100;

/// Stored: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum JobName {
    Push,
    Mail,
    Apps,
    /// Finds keywords and link previews for new posts.
    Posts,
    /// Sends the rings of alerts to outside services.
    Rings,
}

impl JobName {
    pub const ALL: [Self; 5] = [Self::Push, Self::Mail, Self::Apps, Self::Posts, Self::Rings];

    /// A stable name for programs and keys.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Push => "push",
            Self::Mail => "mail",
            Self::Apps => "apps",
            Self::Posts => "posts",
            Self::Rings => "rings",
        }
    }

    fn key(self) -> Vec<u8> {
        compose(Family::Job, &[self.as_str()], None)
    }

    fn waiting_prefix(self) -> Vec<u8> {
        compose(Family::WaitingReceiver, &[self.as_str()], None)
    }

    fn waiting_key(self, Receiver { user, device }: &Receiver) -> Vec<u8> {
        compose(Family::WaitingReceiver, &[self.as_str(), user.as_str()], Some(device.map_or(0, |id| id.0.0)))
    }
}

/// A user's device for pushes, or without one the user's mailbox.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Receiver {
    pub user: UserName,
    pub device: Option<PushDeviceId>,
}

/// A receiver whom the job has not finished with.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Waiting {
    /// Items that arrived from this time on may be unsent.
    pub since: Option<Timestamp>,
    /// The time of the last delivery, by the gateway's clock, while the next one must keep its distance.
    pub sent_at: Option<Timestamp>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct LastError {
    pub at: Timestamp,
    /// The server that failed. A success there ends the error.
    pub host: String,
    pub cause: String,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Progress {
    /// The position in the events, as text. `None` before the job has followed them.
    pub position: Option<Label>,
    /// The time of the last event before `position`, or of the job's beginning.
    pub through: Timestamp,
    /// The deliveries that have failed, and will be tried again.
    pub retrying: u32,
    pub trouble: Option<LastError>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lease {
    /// The timestamp of its `TakeLease`.
    pub number: Timestamp,
    /// The gateway's name.
    pub holder: Label,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Job {
    pub lease: Option<Lease>,
    pub progress: Progress,
}

/// The job's record. A new one begins now.
fn find_or_new(store: &Overlay<'_>, name: JobName, now: Timestamp) -> Result<Job> {
    let new = || Job { lease: None, progress: Progress { through: now, ..Progress::default() } };
    Ok(store.read(&name.key())?.unwrap_or_else(new))
}

/// Notifies the gateways that a job has work from now on.
pub(crate) fn begin(context: &mut Context<'_, '_, '_>, name: JobName) -> Result<()> {
    let job = find_or_new(context.store, name, context.at)?;
    context.store.put(name.key(), encode(&job));
    Ok(())
}

/// Also begins the job.
pub(crate) fn set_progress(context: &mut Context<'_, '_, '_>, name: JobName, progress: Progress) -> Result<()> {
    let job = Job { progress, ..find_or_new(context.store, name, context.at)? };
    context.store.put(name.key(), encode(&job));
    Ok(())
}

pub(crate) fn require_lease(store: &Overlay<'_>, name: JobName, number: Option<Timestamp>) -> Validated {
    let lease = store.read::<Job>(&name.key())?.and_then(|job| job.lease);
    require(lease.map(|lease| lease.number) == number, Refusal::LeaseLost)?;
    Ok(ChannelName::accounts())
}

/// Takes a lease, if `replaces` is still the current one. The timestamp of the write is the new number.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct TakeLease {
    pub job: JobName,
    pub holder: Label,
    pub replaces: Option<Timestamp>,
}

impl Operation for TakeLease {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"TakeLease", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        require_lease(store, self.job, self.replaces)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        let lease = Some(Lease { number: context.at, holder: self.holder.clone() });
        let job = Job { lease, ..find_or_new(context.store, self.job, context.at)? };
        context.store.put(self.job.key(), encode(&job));
        Ok(context.done())
    }
}

/// The changes since the last `SaveProgress`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Saved {
    pub progress: Progress,
    /// `None` ends a receiver's wait. Only the first `RECEIVERS_MAX` count.
    pub receivers: Vec<(Receiver, Option<Waiting>)>,
}

/// Stores how far a job has come. It is refused unless `lease` is the current one.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SaveProgress {
    pub job: JobName,
    pub lease: Timestamp,
    /// Boxed to keep `Action` small.
    pub saved: Box<Saved>,
}

impl Operation for SaveProgress {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::Never; // A job that cannot save would repeat its deliveries.
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        self.saved.receivers.len() * RECEIVER_BYTES
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"SaveProgress", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        require_lease(store, self.job, Some(self.lease))
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        set_progress(context, self.job, self.saved.progress.clone())?;
        for (receiver, waiting) in self.saved.receivers.iter().take(RECEIVERS_MAX) {
            context.store.set(self.job.waiting_key(receiver), waiting.map(|waiting| encode(&(receiver, waiting))));
        }
        Ok(context.done())
    }
}

/// The jobs that have begun. Only admins may read them, because an error can name a user's address.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadJobs;

impl Read for ReadJobs {
    type Output = BTreeMap<JobName, Job>;

    const COST: Cost = Cost::Record;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Admin)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Self::Output, Failure> {
        let mut all = BTreeMap::new();
        for name in JobName::ALL {
            all.extend(store.read(&name.key())?.map(|job| (name, job)));
        }
        Ok(all)
    }
}

/// The next `RECEIVERS_MAX` receivers that wait.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadWaiting {
    pub job: JobName,
    pub after: Option<Receiver>,
}

impl Read for ReadWaiting {
    type Output = Vec<(Receiver, Waiting)>;

    const COST: Cost = Cost::Scan;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Self::Output, Failure> {
        let range = under(&self.job.waiting_prefix(), self.after.as_ref().map(|last| self.job.waiting_key(last)));
        Ok(scan::take(store.kv(), &range, (RECEIVERS_MAX, Direction::Forward), |key, value| decode(key, value))?)
    }
}

#[cfg(test)]
mod tests;
