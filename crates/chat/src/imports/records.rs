//! The records that make an import repeatable: its people, its conversations, and the imports themselves.
//!
//! They exist from cluster version 10 on. A conversation of an earlier import has no [`ImportProgress`].

use crate::table::family::Family;
use crate::table::keys::{compose, under};
use crate::table::kv::{KeyRange, Result};
use crate::table::overlay::Overlay;
use crate::threads::expired;
use crate::types::model::MessageKey;
use crate::types::names::{ChannelName, EmailAddress, Label, UserName};
use crate::types::notes::Note;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// One import of an archive. It has brought the messages from its start up to the next import of its workspace.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ImportedArchive {
    pub workspace: Label,
    /// The name of the file or the folder.
    pub name: Label,
    /// The newest time that the archive mentions.
    pub as_of: Timestamp,
}

/// A person of another program, as the latest import saw them.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ImportedPerson {
    /// A unique name at the source. For Slack, it consists of the ids of the workspace and the user.
    pub source: Label,
    pub user: UserName,
    pub name: Option<Label>,
    /// Whether the person gets a disabled account.
    pub is_disabled: bool,
    pub email: Option<EmailAddress>,
    /// The address of a leaver. It opens no account, and gets no new one by single sign-on.
    pub former_email: Option<EmailAddress>,
}

/// How far a conversation follows its source.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportProgress {
    /// The time of the newest archive whose members it has taken.
    pub as_of: Timestamp,
    /// When the conversation got its source. 0 before cluster version 10.
    pub linked_at: Timestamp,
    /// Whether an import has created the conversation.
    pub is_created: bool,
}

impl ImportProgress {
    /// Stands in for the missing record of a conversation from before cluster version 10.
    pub const UNKNOWN: Self = Self { as_of: Timestamp(0), linked_at: Timestamp(0), is_created: true };
}

/// The value under `undone` while the message is an empty placeholder.
pub const EMPTIED: Timestamp = Timestamp(0);

/// All keys that begin with `I` and these names. With `after`, only the keys that follow it.
pub(crate) fn range(names: &[&str], after: Option<Vec<u8>>) -> KeyRange {
    under(&compose(Family::Import, names, None), after)
}

pub(crate) fn archive(at: Timestamp) -> Vec<u8> {
    compose(Family::Import, &["r"], Some(at.0))
}

pub(crate) fn person(source: &Label) -> Vec<u8> {
    compose(Family::ImportedPerson, &[source.as_str()], None)
}

/// Marks an account whose person an import has seen as a guest.
pub(crate) fn guest(user: &UserName) -> Vec<u8> {
    compose(Family::ImportedGuest, &[user.as_str()], None)
}

pub(crate) fn progress(channel: &ChannelName) -> Vec<u8> {
    compose(Family::Import, &["s", channel.as_str()], None)
}

/// Marks a conversation that has got the purpose and the bookmarks of its source.
pub(crate) fn described(channel: &ChannelName) -> Vec<u8> {
    compose(Family::Import, &["a", channel.as_str()], None)
}

/// Marks a user whom the source lists as a member.
pub(crate) fn listed(channel: &ChannelName, user: &UserName) -> Vec<u8> {
    compose(Family::ImportedMember, &[channel.as_str(), user.as_str()], None)
}

/// Holds the time of an edit or a deletion that an import wrote into a known message.
pub(crate) fn changed(channel: &ChannelName, id: Timestamp) -> Vec<u8> {
    compose(Family::Import, &["e", channel.as_str()], Some(id.0))
}

/// Holds the time of an edit or a deletion that a user made here, before the message moved and got this id.
pub(crate) fn changed_here(channel: &ChannelName, id: Timestamp) -> Vec<u8> {
    compose(Family::Import, &["h", channel.as_str()], Some(id.0))
}

/// Holds the files that the source still lists, once it has deleted one. So an older archive brings none back.
pub(crate) fn remaining_files(channel: &ChannelName, id: Timestamp) -> Vec<u8> {
    compose(Family::Import, &["d", channel.as_str()], Some(id.0))
}

/// Marks a message that an import has saved for this user.
pub(crate) fn saved(user: &UserName, id: Timestamp) -> Vec<u8> {
    compose(Family::Import, &["v", user.as_str()], Some(id.0))
}

/// Holds a time at the source. Retention has removed all imported messages from before it.
pub(crate) fn expired_before(channel: &ChannelName) -> Vec<u8> {
    compose(Family::Import, &["x", channel.as_str()], None)
}

/// Holds [`EMPTIED`] for a placeholder that an undo has left, and later the time at which an import filled it again.
pub(crate) fn undone(channel: &ChannelName, id: Timestamp) -> Vec<u8> {
    compose(Family::Import, &["u", channel.as_str()], Some(id.0))
}

/// Whether an import may fill the message again. It may not once the message has expired.
pub(crate) fn is_emptied(store: &Overlay<'_>, (channel, id): MessageKey<'_>) -> Result<bool> {
    Ok(store.read(&undone(channel, id))? == Some(EMPTIED) && !expired::is_placeholder(store, (channel, id))?)
}

/// The time of a message's deletion, or else of its last edit.
pub(crate) fn changed_at(notes: &[Note]) -> Option<Timestamp> {
    // A deletion ranks after an edit.
    notes
        .iter()
        .rev()
        .find_map(|note| if let Note::EditedAt(at) | Note::DeletedAt(at) = note { Some(*at) } else { None })
}

/// Whether a user of this cluster has edited or deleted an imported message. The id is the time of its import.
pub(crate) fn is_changed_here(store: &Overlay<'_>, (channel, id): MessageKey<'_>, notes: &[Note]) -> Result<bool> {
    let Some(at) = changed_at(notes) else { return Ok(false) };
    let is_before_move = store.read(&changed_here(channel, id))? == Some(at);
    Ok(is_before_move || at > id && store.read(&changed(channel, id))? != Some(at))
}
