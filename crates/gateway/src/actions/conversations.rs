//! Prepares the opening of a private channel or a direct conversation.

use crate::auth::secrets;
use crate::error::ApiError;
use lockstep_chat::{ChannelName, DIRECT_MEMBERS_MAX, Invalid, OpenConversation, Opening};
use lockstep_parse::names::direct_name;

/// The most members that a new private channel may have, including its creator. More can be added later.
const MEMBERS_MAX: usize = 100;

/// Names a conversation. A direct conversation of the same users always gets the same name.
pub fn open_operation(mut opening: Opening) -> Result<OpenConversation, ApiError> {
    opening.members.sort_unstable();
    opening.members.dedup();
    let is_direct = opening.title.is_none();
    let members_max = if is_direct { DIRECT_MEMBERS_MAX } else { MEMBERS_MAX };
    if opening.members.len() > members_max {
        let reason = format!("has {members_max} names at most, with your own. A private channel needs a title");
        return Err(Invalid::new("members", reason).into());
    }
    let channel = if is_direct { direct_name(&opening.members) } else { ChannelName::of_private(secrets::random()?) };
    Ok(OpenConversation { channel, opening: opening.into() })
}
