//! The answers that each operation gives about itself. None has a default, so a new operation cannot forget one.

use crate::request::reach::{self, Reader};
use crate::table::failure::{Failure, require};
use crate::table::overlay::Overlay;
use crate::types::names::{ChannelName, UserName};
use crate::types::people::PeopleRefusal;
use crate::types::refusal::Refusal;

/// Whether a guest may do the operation. A guest takes part in conversations, and shapes none.
///
/// This is checked before the operation's own rules, whose refusals could reveal to a guest what exists.
pub enum Guests<O> {
    /// `Operation::right` and the operation's own rules decide, as for a member.
    LikeMembers,
    Refused,
    /// The function gets every caller, because a rule can also be about what members do to guests.
    Checked(fn(&O, &Overlay<'_>, &UserName) -> Result<(), Failure>),
}

impl<O> Guests<O> {
    pub(crate) fn check(self, operation: &O, store: &Overlay<'_>, user: &UserName) -> Result<(), Failure> {
        match self {
            Self::LikeMembers => Ok(()),
            Self::Refused => require_no_guest(store, user),
            Self::Checked(check) => check(operation, store, user),
        }
    }
}

pub(crate) fn require_no_guest(store: &Overlay<'_>, user: &UserName) -> Result<(), Failure> {
    require(!reach::is_guest(store, user)?, PeopleRefusal::Restricted.into())
}

/// Whether an assistant may do the operation for its person.
pub enum Assistants<O> {
    Allowed,
    Refused,
    /// The function must refuse all that lies outside of the reader's grant.
    Checked(fn(&O, &Overlay<'_>, Reader<'_>) -> Result<(), Failure>),
}

impl<O> Assistants<O> {
    pub(crate) fn check(self, operation: &O, store: &Overlay<'_>, reader: Reader<'_>) -> Result<(), Failure> {
        match self {
            Self::Allowed => Ok(()),
            Self::Refused => Err(Refusal::TokenTooWeak.into()),
            Self::Checked(check) => check(operation, store, reader),
        }
    }
}

/// When a disk that fills up refuses the operation. It refuses files first, and then texts.
pub enum FullDisk<O> {
    AsFile,
    /// Otherwise as `IfLarge`.
    AsFileIf(fn(&O) -> bool),
    AsText,
    /// As a text, if the operation has more than 1 KiB. People need the small ones to sign in, to read, and to free space.
    IfLarge,
    /// Only for operations whose size no user chooses.
    Never,
}

/// The public channel that a client has named. If the name is not the channel's key, a gateway replaces it and tries again.
pub enum NamedChannel<O> {
    /// The operation names none, or only by its key.
    None,
    Always(fn(&mut O) -> &mut ChannelName),
    Sometimes(fn(&mut O) -> Option<&mut ChannelName>),
}

impl<O> NamedChannel<O> {
    pub(crate) fn of(self, operation: &mut O) -> Option<&mut ChannelName> {
        match self {
            Self::None => None,
            Self::Always(field) => Some(field(operation)),
            Self::Sometimes(field) => field(operation),
        }
    }
}

/// Whether the operation may create the channel that it locks. The simulator fails if one does so despite `Never`.
#[derive(PartialEq, Eq)]
pub enum NewChannel {
    Never,
    /// The primary then refuses the name of the pseudo-channel, whose records would halt every replica.
    Possible,
}
