//! Reads without a permission check, for exports and events. The calling code must restrict access.

pub use crate::imports::SourceIds;

use crate::accounts::attributes::Profile;
use crate::channels::attributes::ChannelAttributes;
use crate::channels::conversations::{self, Details};
use crate::reads::found::{Complete, Found};
use crate::reads::{self, Query};
use crate::request::read::{Read, Reader};
use crate::request::restrictions;
use crate::table::failure::Failure;
use crate::table::kv::{ReadKv, Result};
use crate::table::overlay::Overlay;
use crate::table::{keys, scan};
use crate::types::model::{Channel, MessageKey};
use crate::types::names::{ChannelName, UserName};
use crate::types::notes::Reaction;
use crate::types::refusal::Refusal;
use crate::{channels, reactions};

/// A conversation with its members.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExportedConversation {
    pub channel: Channel,
    pub details: Details,
    pub attributes: ChannelAttributes,
    /// For a public channel, the users who have it in their lists.
    pub members: Vec<UserName>,
}

/// Answers a query about messages for somebody who may see all of them.
pub fn query(kv: &dyn ReadKv, query: &Query) -> Result<Result<Found, Refusal>> {
    Failure::separate_fatal(query.answer(&Overlay::new(kv), Reader::Unrestricted))
}

/// Like [`query`], with a typed answer.
pub fn read<R: Read<Output: Complete>>(
    kv: &dyn ReadKv,
    read: &R,
) -> Result<Result<<R::Output as Complete>::Answer, Refusal>> {
    Failure::separate_fatal(reads::complete(read, &Overlay::new(kv), Reader::Unrestricted))
}

/// All public channels, or all private conversations, by name.
pub fn list(kv: &dyn ReadKv, is_private: bool) -> Result<Vec<ExportedConversation>> {
    let store = Overlay::new(kv);
    let names_in = |range| scan::all(kv, &range, |key, _| keys::name_of(key, 0, ChannelName::new));
    let mut names = names_in(keys::channels(None))?;
    if is_private {
        names.extend(names_in(keys::private_channels())?);
        names.sort_unstable();
    }

    let mut listed = Vec::new();
    for name in scan::filtered(names, |name| Ok(restrictions::is_private(&store, name)? == is_private))? {
        if let Some(channel) = channels::find(&store, &name)? {
            let details = conversations::details(&store, &name)?;
            let members = scan::all(kv, &keys::members(&name, None), |key, _| keys::member_of(key))?;
            let attributes = conversations::shown_attributes(&store, &name)?;
            listed.push(ExportedConversation { channel, details, attributes, members });
        }
    }
    Ok(listed)
}

/// A query lists only the first users of a reaction. This lists all.
pub fn reactions(kv: &dyn ReadKv, message: MessageKey<'_>) -> Result<Vec<Reaction>> {
    reactions::all(&Overlay::new(kv), message)
}

/// An account with its public attributes.
pub fn profile(kv: &dyn ReadKv, user: &UserName) -> Result<Option<Profile>> {
    Ok(Profile::find(&Overlay::new(kv), user)?.map(Profile::public))
}

/// An account with all its attributes, for its own person.
pub fn own_profile(kv: &dyn ReadKv, user: &UserName) -> Result<Option<Profile>> {
    Profile::find(&Overlay::new(kv), user)
}
