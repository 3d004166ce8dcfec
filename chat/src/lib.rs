//! The messaging domain: channels, messages, stars, and the operations on them.
//!
//! This crate has no replication and no I/O. Its data is in *the table*: the ordered key-value table
//! [`kv::Table::Store`]. The crate `protocol` replicates its data, and calls:
//!
//! - [`Authorizer`] to check the caller's permission.
//! - [`Action::validate`] to validate an operation before it is logged, and to find the channel to lock.
//! - [`Applier`] to apply the operations of one log entry. It reads only the table and the operations.
//! - [`query`](query()) to answer a read.
//! - [`events`] to tell clients about an applied entry.
//! - [`recall`](recall()) to answer a repeated request.
//!
//! # Reading order
//!
//! 1. Types: [`names`], [`time`], [`model`], [`page`], [`packed`], `failure`.
//! 2. The table: [`kv`], [`overlay`], [`keys`], [`scan`].
//! 3. Permissions: [`caller`], [`accounts`], `links`, [`rights`], [`audit`].
//! 4. Records: `channels`, [`conversations`], [`memberships`], `messages`, [`notes`], `extras`, `user_list`, `stars`,
//!    [`reactions`], `threads`, [`files`], `uploads`, [`mentions`], [`imports`], `retention`.
//! 5. Writes: [`apply`], `hints`, [`ops`], [`events`], `recall`.
//! 6. Reads: `query`, `history`, `user_stars`, [`search`], [`period`], [`export`], [`slack`].
//!
//! A *conversation* is a public channel, a private channel or a direct conversation. In names such as `ChannelName`,
//! "channel" covers all three.
//!
//! A *closed* cluster requires authentication, and an *open* one does not. The *cluster version* says which formats all
//! processes can read: the first release has version 8. Rules such as R-3 are in `docs/internals/protocol.md`.

pub mod accounts;
#[path = "ops/apply.rs"]
pub mod apply;
#[path = "accounts/audit.rs"]
pub mod audit;
#[path = "types/caller.rs"]
pub mod caller;
mod channels;
#[path = "channels/conversations.rs"]
pub mod conversations;
pub mod events;
pub mod export;
#[path = "messages/extras.rs"]
mod extras;
#[path = "table/failure.rs"]
mod failure;
pub mod files;
#[path = "table/hints.rs"]
mod hints;
#[path = "messages/history.rs"]
mod history;
pub mod imports;
#[path = "table/keys.rs"]
pub mod keys;
#[path = "table/kv.rs"]
pub mod kv;
#[path = "accounts/links.rs"]
mod links;
#[path = "channels/memberships.rs"]
pub mod memberships;
#[path = "unread/mentions.rs"]
pub mod mentions;
#[path = "table/blocks.rs"]
mod messages;
#[path = "types/model.rs"]
pub mod model;
#[path = "types/names.rs"]
pub mod names;
#[path = "types/notes.rs"]
pub mod notes;
pub mod ops;
#[path = "table/overlay.rs"]
pub mod overlay;
#[path = "types/packed.rs"]
pub mod packed;
#[path = "types/page.rs"]
pub mod page;
#[path = "reads/period.rs"]
pub mod period;
#[path = "reads/mod.rs"]
mod query;
pub mod reactions;
pub mod recall;
mod retention;
#[path = "access/mod.rs"]
pub mod rights;
#[path = "table/scan.rs"]
pub mod scan;
pub mod search;
#[path = "types/slack.rs"]
pub mod slack;
mod stars;
mod threads;
#[path = "types/time.rs"]
pub mod time;
#[path = "files/uploads.rs"]
mod uploads;
#[path = "table/user_list.rs"]
mod user_list;
#[path = "stars/reads.rs"]
mod user_stars;

/// From this cluster version on, operations obey [`Action::check_limits`]. Some also keep further records, or do more.
/// Entries of earlier versions apply as they always did.
pub const GUARDS_SINCE: u16 = 10;

use apply::Context;
use failure::require;
use messages::MessageKey;
use rights::Right;

pub use accounts::{Account, Scope, Token, TokenKind};
pub use apply::Applier;
pub use audit::{AccountChange, AuditEntry};
pub use caller::{Caller, Proof, TokenHash};
pub use conversations::{ChannelChange, Conversation, Details};
pub use events::{Change, Event, Subject, Subjects};
pub use failure::Failure;
pub use hints::Hints;
pub use kv::{ReadKv, Result, TableError};
pub use messages::{Segment, locate};
pub use model::{Channel, Found, Message, Outcome, Page, Query, Refusal};
pub use names::{ChannelName, Emoji, Extras, Invalid, Label, Password, Text, UserName};
pub use notes::{Note, Notes};
pub use ops::Action;
pub use overlay::Overlay;
pub use period::Period;
pub use query::{query, query_empty};
pub use recall::{StoredOutcome, recall};
pub use rights::Authorizer;
pub use search::Term;
pub use time::{DECIMAL_TIMESTAMP_MAX, TIMESTAMP_MAX, Timestamp};
pub use user_list::UserBitmap;
