//! Reads without a permission check, for exports and events. The calling code must restrict access.

use crate::query::{Reader, answer_with_notes};
use crate::reactions::Reaction;
use crate::{
    Account, Channel, ChannelName, Details, Failure, Found, MessageKey, Note, Overlay, Query, ReadKv, Refusal, Result,
    Timestamp, UserName, accounts, channels, conversations, imports, keys, reactions, scan,
};

/// A conversation with its members.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExportedConversation {
    pub channel: Channel,
    pub details: Details,
    /// For a public channel, the users who have it in their lists.
    pub members: Vec<UserName>,
}

/// Answers a query about messages for somebody who may see all of them.
pub fn query(kv: &dyn ReadKv, query: &Query) -> Result<Result<Found, Refusal>> {
    Failure::separate_fatal(answer_with_notes(kv, query, Reader::Unrestricted))
}

/// All public channels, or all private conversations, by name.
pub fn list(kv: &dyn ReadKv, is_private: bool) -> Result<Vec<ExportedConversation>> {
    let range = if is_private { keys::private_channels() } else { keys::channels(None) };
    let (store, mut listed) = (Overlay::new(kv), Vec::new());
    for name in scan::all(kv, &range, |key, _| keys::name_of(key, 0, ChannelName::new))? {
        if let Some(channel) = channels::find(&store, &name)? {
            let details = conversations::details(&store, &name)?;
            let members = scan::all(kv, &keys::members(&name, None), |key, _| keys::member_of(key))?;
            listed.push(ExportedConversation { channel, details, members });
        }
    }
    Ok(listed)
}

/// A query lists only the first users of a reaction. This lists all.
pub fn reactions(kv: &dyn ReadKv, message: MessageKey<'_>) -> Result<Vec<Reaction>> {
    let mut unlimited = usize::MAX;
    reactions::shown(&Overlay::new(kv), message, usize::MAX, &mut unlimited)
}

pub fn account(kv: &dyn ReadKv, user: &UserName) -> Result<Option<Account>> {
    accounts::find_account(&Overlay::new(kv), user)
}

/// The id of an imported message at its source. None for a message that was posted here.
pub fn source_id(kv: &dyn ReadKv, (channel, id): MessageKey<'_>, notes: &[Note]) -> Result<Option<Timestamp>> {
    let posted_at = notes.iter().find_map(|note| if let Note::PostedAt(at) = note { Some(*at) } else { None });
    let Some(posted_at) = posted_at else { return Ok(None) };
    let known = imports::id_of(&Overlay::new(kv), channel, posted_at)?;
    Ok(known.filter(|known| *known == id).map(|_| posted_at))
}
