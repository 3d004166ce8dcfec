//! The neutral form of an export. The preview, the matching of people, the repeat and the undo know only this form.

use crate::report::Report;
use crate::state::State;
use crate::state::people::Person;
use crate::steps::Steps;
use lockstep_chat::{
    ChannelName, DIRECT_MEMBERS_MAX, ImportLink, ImportedDescription, ImportedPerson, Label, Origin, Timestamp,
    UserName,
};
use std::collections::BTreeMap;

/// The sorted `posted_at` of all imported messages, by the source of their conversation.
pub type Histories = BTreeMap<Label, Vec<Timestamp>>;

/// The results of earlier imports.
#[derive(Default)]
pub struct Earlier {
    pub links: Vec<ImportLink>,
    pub people: Vec<ImportedPerson>,
    /// Only of the export's workspace, and only if its program has no ids.
    pub histories: Histories,
    /// The members of each private conversation of `histories` in which all messages were written here.
    pub own_readers: BTreeMap<Label, Vec<UserName>>,
}

/// The reader of one program's export. An import calls these methods in their order.
pub trait Export: Send {
    fn state(&mut self) -> &mut State;

    /// Finds the things that earlier imports know under other names. An error is a sentence for the operator.
    fn recognize(&mut self, earlier: &Earlier) -> Result<(), String>;

    fn people(&self) -> Vec<Person>;

    /// Needs the accounts of [`State::find_accounts`].
    fn conversations(&mut self) -> Vec<Source>;

    /// The work of `run`, with its unit.
    fn size(&self) -> (usize, &'static str);

    /// Sends all content, with texts in our markup. `channels` has the name of each of the `conversations`, and its
    /// channel unless it is left out. None if `steps` stops.
    fn run(self: Box<Self>, channels: &[(String, Option<ChannelName>)], steps: Steps<'_>) -> Option<Report>;
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Public,
    Private,
    Direct,
}

impl Kind {
    /// A direct conversation with no or too many members becomes a private channel.
    pub(crate) fn for_members(self, count: usize) -> Self {
        if self == Self::Direct && !(1..=DIRECT_MEMBERS_MAX).contains(&count) { Self::Private } else { self }
    }
}

/// A conversation of an export.
#[derive(Clone, Debug)]
pub struct Source {
    /// The kind of the conversation in Lockstep.
    pub kind: Kind,
    /// Unique within the export.
    pub id: String,
    /// The report uses it, and a public channel gets it if it is free.
    pub name: String,
    /// The name, or the handles in a direct conversation. It is the fallback title after a renaming.
    pub title: String,
    /// A key that identifies the conversation across imports, its creator, its details and its sorted members.
    pub origin: Origin,
    pub description: ImportedDescription,
    /// False if the record lacks its list of members. That is not the same as an empty list.
    pub lists_members: bool,
    /// Whether the operator wants it public, even if an earlier import has made it private.
    pub is_opened: bool,
    /// The members who have read only the messages up to this `posted_at`. The others have read all.
    pub read_until: BTreeMap<UserName, Timestamp>,
}

/// The workspace and the id in a source.
pub fn split(source: &Label) -> (&str, &str) {
    source.as_str().split_once('/').unwrap_or_default()
}
