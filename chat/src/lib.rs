//! The messaging domain: channels, messages, stars, and the operations on them.
//!
//! This crate knows nothing of nodes, views, the log or sockets. The crate `protocol` replicates its data, and calls:
//!
//! - [`Authorizer`] to check the caller's permission.
//! - [`Action::examine`] to validate an operation before it is logged, and to find the channel to lock.
//! - [`Applier`] to apply the operations of one log entry. It reads only the table and the operations.
//! - [`query`](query()) to answer a read.
//! - [`events`] to tell clients about an applied entry.
//! - [`recall`](recall()) to answer a repeated request.
//!
//! # Reading order
//!
//! 1. Types: [`names`], [`time`], [`model`], [`page`].
//! 2. Operations: [`ops`], grouped by topic.
//! 3. The table: [`kv`], [`changes`], [`keys`], [`scan`].
//! 4. Records: `messages`, `stars`, [`accounts`], [`events`].
//! 5. Permissions: [`caller`], [`rights`].

pub mod accounts;
pub mod apply;
pub mod audit;
pub mod caller;
pub mod changes;
mod channels;
pub mod conversations;
pub mod events;
mod everywhere;
pub mod export;
mod failure;
pub mod files;
mod hints;
mod history;
mod imports;
pub mod keys;
pub mod kv;
mod messages;
pub mod model;
pub mod names;
pub mod notes;
pub mod ops;
pub mod packed;
pub mod page;
mod places;
mod query;
pub mod reactions;
pub mod recall;
mod retention;
pub mod rights;
pub mod scan;
pub mod search;
pub mod slack;
mod stars;
mod threads;
pub mod time;
pub mod unread;

use apply::Context;
use failure::require;
use messages::MessageKey;
use rights::Right;

pub use accounts::{Account, Scope, Token, TokenKind};
pub use apply::Applier;
pub use audit::{AccountChange, AuditEntry};
pub use caller::{Caller, Proof, TokenHash};
pub use changes::Changes;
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
pub use places::Places;
pub use query::{query, query_empty};
pub use recall::{StoredOutcome, recall};
pub use rights::Authorizer;
pub use search::Term;
pub use time::{DIGITS_MAX, TIMESTAMP_MAX, Timestamp};
