//! Read a user's conversations, with their unread messages.

use crate::channels::conversations::{self, Conversation};
use crate::channels::memberships::JOINED_MAX;
use crate::channels::reads::ListedConversation;
use crate::inbox::mentions;
use crate::request::read::{Cost, Read, Reader, Target};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::kv::{Direction, Result};
use crate::table::overlay::Overlay;
use crate::table::{keys, scan};
use crate::types::model::PAGE_MAX;
use crate::types::names::{ChannelName, UserName};
use crate::{channels, threads};
use serde::{Deserialize, Serialize};

/// The conversations that a user is in.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadJoined {
    pub user: UserName,
}

impl Read for ReadJoined {
    type Output = Vec<ListedConversation>;

    const COST: Cost = Cost::Scan;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        // `Right::OwnerOrAdmin` lets an admin list the private conversations of another user.
        // Only the gateways prevent that: they always send the caller's own name.
        Some(if caller == Some(&self.user) { Right::Read } else { Right::OwnerOrAdmin(&self.user) })
    }

    fn target(&self) -> Target<'_> {
        Target::Unlocked
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Vec<ListedConversation>, Failure> {
        let (user, kv, mut listed) = (&self.user, store.kv(), Vec::new());
        let name_of = |key: &[u8], _: &[u8]| keys::name_of(key, 2, ChannelName::new);
        for name in scan::take(kv, &keys::all_joined(user), (JOINED_MAX, Direction::Forward), name_of)? {
            let Some(channel) = channels::find(store, &name)? else { continue };
            let members =
                if name.is_direct() { conversations::members(kv, &name, PAGE_MAX, None)?.0 } else { Vec::new() };
            let (details, newest) = (conversations::details(store, &name)?, threads::newest_shown(store, &name)?);
            let read = store.read(&keys::read_position(user, &name))?;
            let mentions = mentions::count_unread(kv, user, &name, read)?;
            let conversation = Conversation { channel, details, members, newest, read, mentions };
            listed.push(ListedConversation { conversation, attributes: conversations::attributes(store, &name)? });
        }
        Ok(listed)
    }
}
