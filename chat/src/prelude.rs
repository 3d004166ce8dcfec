//! The names that callers of operations and reads need. Other crates get them through `lockstep_protocol::operation`.

pub use crate::accounts::attributes::*;
pub use crate::accounts::audit::AuditEntry;
pub use crate::accounts::pictures::{PICTURE_BYTES_MAX, Picture};
pub use crate::accounts::{Account, Token, UserChange};
pub use crate::channels::attributes::*;
pub use crate::channels::conversations::{ChannelChange, Conversation, DIRECT_MEMBERS_MAX, Details};
pub use crate::export;
pub use crate::files::{FILE_BYTES_DEFAULT, FILES_MAX, PART_BYTES_MAX, SMALL_FILE_BYTES_MAX, THUMBNAIL_BYTES_MAX};
pub use crate::imports::listed_files::{LISTED_FILES_MAX, ListedFile};
pub use crate::imports::records::{EMPTIED, ImportProgress, ImportedArchive, ImportedPerson};
pub use crate::imports::update::Difference;
pub use crate::inbox::choices::Level;
pub use crate::inbox::mentions::{Called, mentioned};
pub use crate::inbox::rules::{Item, Reason};
pub use crate::ops::*;
pub use crate::reactions::{NAMES_BYTES_MAX, USERS_BYTES_MAX};
pub use crate::reads::*;
pub use crate::search::Term;
pub use crate::team::{DEFAULT_CHANNELS_MAX, Team, TeamChange};
pub use crate::types::audit::{AccountChange, Act};
pub use crate::types::caller::{Caller, Proof, Scope, TokenHash, TokenKind};
pub use crate::types::model::*;
pub use crate::types::names::*;
pub use crate::types::notes::{File, FileInfo, Note, Notes, Reaction};
pub use crate::types::refusal::Refusal;
pub use crate::types::slack;
pub use lockstep_text::fold;
