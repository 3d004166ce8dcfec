//! A call as its message records it, the team's choice of a service, and the refusals.

use crate::types::codes::Code;
use crate::types::names::{Label, UserName};
use crate::types::notes::NAME_OVERHEAD_BYTES;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

pub const CALL_PEOPLE_MAX: usize = 25;

/// Stored on disk: add new variants at the end.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum CallService {
    #[default]
    Off,
    BuiltIn,
    /// The address of another service, with `{room}` in it. A call is then a plain message with a link.
    Link(String),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallInvitation {
    pub user: UserName,
    pub by: UserName,
    /// The timestamp of the operation that began it.
    pub id: Timestamp,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallNote {
    /// The gateway that forwards the media.
    pub server: Label,
    /// Grows with each move to another server.
    pub number: u32,
    /// The people who are in the call now.
    pub present: Vec<UserName>,
    /// The first people who have taken part.
    pub joined: Vec<UserName>,
    pub rings: Vec<CallInvitation>,
    /// The timestamp of the last operation on the call, and the time that people saw then.
    pub changed: (Timestamp, Timestamp),
    pub ended_at: Option<Timestamp>,
}

impl CallNote {
    pub(crate) fn bytes(&self) -> usize {
        let rings = self.rings.iter().flat_map(|ring| [&ring.user, &ring.by]);
        let names = self.present.iter().chain(&self.joined).chain(rings);
        size_of::<Self>() + names.map(|user| NAME_OVERHEAD_BYTES + user.as_str().len()).sum::<usize>()
    }

    /// Returns whether the note has named the user.
    pub(crate) fn remove(&mut self, user: &UserName) -> bool {
        let before = self.bytes();
        self.present.retain(|other| other != user);
        self.joined.retain(|other| other != user);
        self.rings.retain(|ring| ring.user != *user && ring.by != *user);
        self.bytes() < before
    }

    /// Removes the people, if they may have come after this time.
    pub(crate) fn hide_after(&mut self, at: Timestamp) {
        if self.changed.0 > at {
            self.present.clear();
            self.joined.clear();
            self.rings.retain(|ring| ring.id <= at);
        }
    }
}

/// Sent between processes: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error, Serialize, Deserialize)]
pub enum CallRefusal {
    #[error("this kind of call is turned off; an admin can turn it on in the team's settings")]
    Off,
    /// A gateway reads the call again, so clients rarely see this refusal.
    #[error("the conversation's call has changed meanwhile; try again")]
    Changed,
    #[error("this call has ended; start a new one")]
    Ended,
    #[error("a call holds {CALL_PEOPLE_MAX} people, and this one is full; try again when somebody has left")]
    Full,
    #[error("the server has reached its limit of concurrent calls; try again when one has ended")]
    TooMany,
    #[error("this user is in a call on another device; join without `resumes` to move it here")]
    Elsewhere,
    #[error("{0} cannot write in this conversation, or is not a member; add them to it first")]
    NotInvitable(UserName),
    #[error("no server can host calls now ({0}); try again, or ask an admin to test calls in the team's settings")]
    Unavailable(String),
}

impl CallRefusal {
    pub(crate) fn code(&self) -> Code {
        match self {
            Self::Off => Code::CallsOff,
            Self::Changed => Code::ChangedMeanwhile,
            Self::Ended => Code::CallEnded,
            Self::Full | Self::TooMany => Code::CallFull,
            Self::Elsewhere => Code::CallElsewhere,
            Self::NotInvitable(_) => Code::UserNotFound,
            Self::Unavailable(_) => Code::CallsUnavailable,
        }
    }
}
