//! The messaging domain: channels, messages, stars, and the operations on them.
//!
//! This crate has no replication and no I/O. Its data is in *the table*: the ordered key-value table
//! [`table::kv::Table::Store`]. The crate `protocol` replicates its data, and calls:
//!
//! - [`Authorizer`] to check the caller's permission.
//! - [`ops::Action::validate`] to validate an operation before it is logged, and to find the channel to lock.
//! - [`Applier`] to apply the operations of one log entry. It reads only the table and the operations.
//! - [`query`] to answer a read.
//! - [`events`] to notify clients of an applied entry.
//! - [`recall`](recall()) to answer a repeated request.
//!
//! # Layers
//!
//! Each folder imports only those that are named before it. A feature's folder holds its records, `ops` and `reads`.
//!
//! 1. The base: [`types`], [`table`], [`request`].
//! 2. People and places: [`accounts`], [`channels`], [`access`], [`team`], [`jobs`], [`metadata`], [`timers`], [`push`], [`mail`],
//!    [`sign_in`], [`apps`], [`guests`], [`groups`], [`leavers`], [`provisioning`], [`passkeys`],
//!    [`emoji`], [`assistants`], [`on_call`], [`bookmarks`], [`system_messages`].
//! 3. The parts of a message: [`files`], [`reactions`], [`stars`], [`threads`], [`polls`].
//! 4. Features that find something: [`inbox`], [`notifications`], [`unread`], [`search`], [`directory`], [`drafts`], [`sidebar`].
//! 5. Whole messages: [`previews`], [`calls`], [`alerts`], [`messages`], [`code_hosts`], [`later`], [`suspensions`], [`imports`],
//!    [`lifecycle`], [`moves`], [`retention`], [`erasure`]. [`changes`] reads the lists of several features at once.
//! 6. The numbered lists, and their users: [`ops`], [`reads`], [`mod@recall`], [`export`], [`restoring`], [`events`].
//! 7. The frozen rules by which old log entries apply: `replay`.
//!
//! So a feature can lie below `messages` and still answer with messages. It returns a `ChangedMessage` or a
//! `Selection`, and the lists read the messages for it.
//!
//! A *conversation* is a public channel, a private channel or a direct conversation. In names such as `ChannelName`,
//! "channel" covers all three.
//!
//! A *closed* cluster requires authentication, and an *open* one does not. The *cluster version* says which formats all
//! processes can read: the first release has version 8. Rules such as R-3 are in `docs/internals/protocol.md`.

pub mod access;
pub mod accounts;
pub mod alerts;
pub mod apps;
pub mod assistants;
pub mod bookmarks;
pub mod calls;
pub mod changes;
pub mod channels;
pub mod code_hosts;
pub mod directory;
pub mod drafts;
pub mod emoji;
pub mod erasure;
pub mod events;
pub mod export;
pub mod files;
pub mod groups;
pub mod guests;
pub mod imports;
pub mod inbox;
pub mod jobs;
pub mod later;
pub mod leavers;
pub mod lifecycle;
pub mod mail;
pub mod messages;
pub mod metadata;
pub mod moves;
pub mod notifications;
pub mod on_call;
pub mod ops;
pub mod passkeys;
pub mod polls;
mod prelude;
pub mod previews;
pub mod provisioning;
pub mod push;
pub mod reactions;
pub mod reads;
pub mod recall;
mod replay;
pub mod request;
pub mod restoring;
pub mod retention;
pub mod search;
pub mod sidebar;
pub mod sign_in;
pub mod stars;
pub mod suspensions;
pub mod system_messages;
pub mod table;
pub mod team;
#[cfg(test)]
mod testing;
pub mod threads;
pub mod timers;
pub mod types;
pub mod unread;

// For other crates. The modules of this crate import each item from the module that defines it.
pub use access::Authorizer;
pub use events::{Change, Event, Subjects};
pub use ops::apply::Applier;
pub use prelude::*;
pub use recall::{StoredOutcome, recall};
pub use table::blocks::{Segment, locate};
pub use table::failure::Failure;
pub use table::hints::Hints;
pub use table::hot::{hot_list_of, is_hot_key};
pub use table::kv::{ReadKv, Result};
pub use table::notes::is_deleted;
pub use table::overlay::Overlay;
pub use types::feature::Feature;
pub use types::old_rule::OldRule;
pub use types::time::{DECIMAL_TIMESTAMP_MAX, TIMESTAMP_MAX, Timestamp};
