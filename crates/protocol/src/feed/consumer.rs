//! Says whom a page of events is for, so that the data node can leave out the rest. The gateway still checks all rights.

use lockstep_chat::events::{concerned, is_member};
use lockstep_chat::table::kv::{ReadKv, Result};
use lockstep_chat::{Change, ChannelName, Event, UserName};
use serde::{Deserialize, Serialize};

/// Sent between processes: add new variants at the end.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Consumer {
    /// Gets all events, without `FeedEvent::concerned`.
    #[default]
    Unknown,
    /// The buffer of a gateway gets everything.
    Gateway,
    /// A client or a job gets no personal events of others.
    Client(Option<UserName>),
    /// Like `Client`, with only the messages of the user's conversations and inbox, and of these channels.
    Joined(UserName, Vec<ChannelName>),
    /// An app may read all kept events, except personal ones. Without a position, it begins with the oldest.
    App,
}

impl Consumer {
    /// With more entries to catch up on, it is cheaper to load again. Entries with only personal events do not count.
    pub(super) fn entries_behind_max(&self) -> u64 {
        match self {
            Self::Joined(..) => 2_000,
            Self::Unknown | Self::Gateway | Self::Client(_) => 10_000,
            Self::App => u64::MAX,
        }
    }

    /// Needs no lookup.
    pub(super) fn may_want(&self, event: &Event) -> bool {
        event.change.only_for().is_none_or(|only| match self {
            Self::Unknown | Self::Gateway => true,
            // The jobs for push and mail need these.
            Self::Client(None) => matches!(event.change, Change::ItemArrived { .. }),
            Self::Client(user) => user.as_ref() == Some(only),
            Self::Joined(user, _) => user == only,
            Self::App => false,
        })
    }

    /// The value of `FeedEvent::concerned`. `None` if the event is not wanted.
    pub(super) fn wants(&self, kv: &dyn ReadKv, event: &Event) -> Result<Option<Vec<UserName>>> {
        Ok(match self {
            Self::Unknown | Self::Client(_) | Self::App => Some(Vec::new()),
            Self::Gateway => Some(concerned(kv, event, None)?),
            Self::Joined(user, named) => {
                let users = concerned(kv, event, Some(user))?;
                let channel = event.change.channel();
                let is_wanted = event.message().is_none() || !users.is_empty() || named.contains(channel);
                (is_wanted || is_member(kv, channel, user)?).then_some(users)
            }
        })
    }
}
