//! The ids of things other than messages. Each kind has its own type, so that two of them cannot be swapped.
//!
//! An id is the timestamp of the operation that has made its thing, and is stored and shown as that.
//! A message's id stays a plain [`Timestamp`], because messages are ordered, paged and expired by it.
//!
//! ```compile_fail,E0308
//! use lockstep_chat::{FileId, RemoveFile, Timestamp};
//!
//! fn remove(message: Timestamp, file: FileId) -> RemoveFile {
//!     RemoveFile { id: file, file: message }
//! }
//! ```

use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::fmt;

macro_rules! ids {
    ($($(#[$doc:meta])* $name:ident,)+) => {$(
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        #[serde(transparent)]
        pub struct $name(pub Timestamp);

        impl From<$name> for Timestamp {
            fn from(id: $name) -> Self {
                id.0
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.0.fmt(f)
            }
        }
    )+};
}

ids! {
    /// An alert, or a test. An alert has the id of its message.
    AlertId,
    /// An on-call team.
    TeamId,
    /// A source of alerts.
    SourceId,
    /// A device that alerts ring.
    RingDeviceId,
    /// A browser that gets pushes.
    PushDeviceId,
    /// An uploaded file.
    FileId,
    /// The picture of an account, or a custom emoji.
    PictureId,
    /// A token of any kind: a session, a program, a webhook, a link, or an assistant's grant.
    TokenId,
    PasskeyId,
    BookmarkId,
    /// A message that waits for its time.
    ScheduledId,
}
