//! Names one item of a job's work, so that the job can find it again. It holds no text of a user.

use lockstep_chat::{ChannelName, JobName, Receiver, Timer, UserName};
use lockstep_protocol::feed::Position;
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use std::fmt;

/// Stored as JSON: keep the names.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Item {
    Timer { user: Option<UserName>, timer: Timer },
    Expiry { channel: ChannelName },
    LinkMail { user: UserName, at: Timestamp },
    Post { author: UserName, event: Position },
    AppEvent { app: UserName, created_at: Timestamp, event: Position },
    Notification { job: JobName, receiver: Receiver, since: Timestamp, until: Timestamp },
}

impl Item {
    /// Whether it waits in the store, so that its job meets it in each round. The other jobs use `Ledger::take_due`.
    pub(super) fn returns_by_itself(&self) -> bool {
        match self {
            Self::Timer { .. } | Self::Expiry { .. } | Self::LinkMail { .. } => true,
            Self::Post { .. } | Self::AppEvent { .. } | Self::Notification { .. } => false,
        }
    }

    /// The item counts towards this user's quota of the list.
    pub(super) fn owner(&self) -> Option<&UserName> {
        match self {
            Self::Timer { user, .. } => user.as_ref(),
            Self::Expiry { .. } => None,
            Self::LinkMail { user, .. } | Self::Post { author: user, .. } | Self::AppEvent { app: user, .. } => {
                Some(user)
            }
            Self::Notification { receiver, .. } => Some(&receiver.user),
        }
    }
}

impl fmt::Display for Item {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Timer { user: Some(user), .. } => write!(f, "a reminder or a scheduled message of {user}"),
            Self::Timer { user: None, .. } => f.write_str("the end of a streamed message"),
            // Operators read this text, and any channel may have been made private by then.
            Self::Expiry { .. } => f.write_str("the retention of a conversation"),
            Self::LinkMail { user, .. } => write!(f, "an email with a link for {user}"),
            Self::Post { author, .. } => write!(f, "the keywords or the link preview of a post by {author}"),
            Self::AppEvent { app, event, .. } => write!(f, "the event {event} for the app {app}"),
            Self::Notification { job, receiver, .. } => write!(f, "a {} for {}", job.as_str(), receiver.user),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_item_does_not_name_its_channel() {
        let item = Item::Expiry { channel: ChannelName::new("layoffs").expect("a name") };
        assert_eq!(item.to_string(), "the retention of a conversation");
    }
}
