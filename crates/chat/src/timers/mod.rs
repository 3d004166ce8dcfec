//! Timers: work that is due at a time of the wall clock.
//!
//! A timer is a record in the store. A gateway proposes its operation when it is due, and that apply removes the record. So
//! a timer survives every failover, and fires once, also if two gateways propose it.

use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::family::Family;
use crate::table::keys::{compose, under};
use crate::table::kv::{Direction, Result};
use crate::table::overlay::{Overlay, decode, encode};
use crate::table::scan;
use crate::types::ids::{PushDeviceId, ScheduledId, SourceId, TokenId};
use crate::types::names::{ChannelName, Label, UserName};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// The most timers of one read.
pub const TIMERS_MAX: usize = 100;

/// Stored: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Task {
    /// Ends the access of a guest.
    EndAccess(UserName),
    /// Puts this message into the user's inbox.
    Remind(UserName, Timestamp),
    /// Sends this scheduled message of the user. Its operation is the post itself, and not `FireTimer`.
    Send(UserName, ScheduledId),
    /// Ends this streamed message if its author is silent.
    CheckStream(Timestamp),
    /// Ends this grant of the user.
    EndGrant(UserName, TokenId),
    /// Closes the poll of this message.
    ClosePoll(Timestamp),
    /// Ends this session of the user, which a passkey began during an outage of the provider.
    EndSession(UserName, TokenId),
    /// Destroys what a deactivation by SCIM has taken from the user in cluster version 13.
    DestroyWithheld(UserName),
    /// Notifies the user of a change to their account. The gateway sends the message, and then fires the timer.
    Tell(UserName, Box<AccountNotice>),
    /// Counts the replies of some earlier threads, from this one on (`threads/deleted.rs`).
    CountDeletedReplies(ChannelName, Timestamp),
    /// Removes this suspended person.
    EndSuspension(UserName),
    /// Takes the person who waits for this account off the admins' list.
    EndWait(UserName),
}

impl Task {
    /// Whether a restore takes the timers with this task from the newer data.
    pub(crate) fn is_access(&self) -> bool {
        match self {
            Self::EndAccess(_) | Self::EndGrant(..) | Self::EndSession(..) | Self::DestroyWithheld(_) => true,
            Self::EndSuspension(_) | Self::EndWait(_) => true,
            Self::Remind(..)
            | Self::Send(..)
            | Self::CheckStream(_)
            | Self::ClosePoll(_)
            | Self::Tell(..)
            | Self::CountDeletedReplies(..) => false,
        }
    }
}

/// A notification that Lockstep's bot sends to one person. Stored: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum AccountNotice {
    /// No device rings for alerts any more.
    RingsLost,
    /// This device gets no more pushes about messages.
    PushesLost(PushDeviceId, Label),
    /// This admin, or the operator, has made this password link.
    LinkMade(TokenId, UserName),
    /// This link of an admin was used.
    LinkUsed(TokenId),
    /// For all admins: reading tokens that this user has made are suspended.
    TokensSuspended(UserName),
    /// For all admins: somebody waits for a confirmation.
    PeopleWait,
    /// For all admins: this user, who must no longer act, knows the secret of this source of alerts.
    SourceKnown(UserName, SourceId, Label),
    /// For all admins: the reset of this stolen account has taken back these actions of the audit log.
    TheftUndone(UserName, Vec<String>),
    /// For all admins: these actions of a stolen account have outlasted its reset.
    TheftToReview(UserName, Vec<String>),
    /// For all admins: single sign-on has paused this user, whom alerts still ring.
    PausedOnCall(UserName),
}

impl AccountNotice {
    /// The timer is due at once. So a loss that two operations of one entry notice is reported once.
    pub(crate) fn notify(self, store: &mut Overlay<'_>, user: &UserName) {
        Timer { due_at: Timestamp(0), task: Task::Tell(user.clone(), self.into()) }.start(store);
    }

    /// The gateway finds the admins, because that reads all accounts.
    pub(crate) fn notify_admins(self, store: &mut Overlay<'_>) {
        self.notify(store, &UserName::operator());
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Timer<T = Task> {
    pub due_at: Timestamp,
    pub task: T,
}

/// A kind of task with its own queue of timers.
pub trait Queued: Serialize {
    /// The keys of a queue sort by `due_at`.
    fn key_at(&self, due_at: Timestamp) -> Vec<u8>;
}

impl Queued for Task {
    /// Messages with the same time go out in the order of their writing.
    fn key_at(&self, due_at: Timestamp) -> Vec<u8> {
        let order = match self {
            Self::Send(_, id) => id.0.0,
            Self::EndAccess(_)
            | Self::Remind(..)
            | Self::CheckStream(_)
            | Self::EndGrant(..)
            | Self::ClosePoll(_)
            | Self::EndSession(..)
            | Self::DestroyWithheld(_)
            | Self::CountDeletedReplies(..)
            | Self::EndSuspension(_)
            | Self::EndWait(_)
            | Self::Tell(..) => 0,
        };
        [&compose(Family::Timer, &[], Some(due_at.0))[..], &order.to_be_bytes(), &encode(self)].concat()
    }
}

impl<T: Queued> Timer<T> {
    pub(crate) fn key(&self) -> Vec<u8> {
        self.task.key_at(self.due_at)
    }

    pub(crate) fn is_waiting(&self, store: &Overlay<'_>) -> Result<bool> {
        store.has(&self.key())
    }

    pub(crate) fn start(&self, store: &mut Overlay<'_>) {
        store.put(self.key(), encode(self));
    }

    pub(crate) fn cancel(&self, store: &mut Overlay<'_>) {
        store.delete(self.key());
    }
}

/// The next timers, the earliest first. For gateways.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadTimers {
    pub after: Option<Timer>,
}

impl Read for ReadTimers {
    type Output = Vec<Timer>;

    const COST: Cost = Cost::Page;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Vec<Timer>, Failure> {
        let all = under(&compose(Family::Timer, &[], None), self.after.as_ref().map(Timer::key));
        Ok(scan::take(store.kv(), &all, (TIMERS_MAX, Direction::Forward), |key, value| decode(key, value))?)
    }
}
