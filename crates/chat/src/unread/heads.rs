//! Reads the *head* of a conversation: the records that a user's list shows, and that rarely change.
//!
//! Most conversations of a company are direct ones, so a remembered head serves only two people. But one scan of a hundred
//! neighbours costs little more than a scan of one. So a list *reads ahead*: it remembers the heads of all direct
//! conversations whose keys begin like one of its own. This happens once for each prefix.

use crate::channels::attributes::ChannelAttributes;
use crate::channels::conversations::{self, Details};
use crate::table::kv::{Direction, KeyRange, ReadKv, Result};
use crate::table::memo::{self, Fact};
use crate::table::overlay::{Overlay, decode};
use crate::table::{blocks, keys, scan};
use crate::types::model::{Channel, PAGE_MAX};
use crate::types::names::{ChannelName, UserName};
use crate::types::time::Timestamp;
use crate::{channels, threads};
use serde::{Deserialize, Serialize};

/// The letter `D` and two digits give 1,024 prefixes.
const PREFIX_BYTES: usize = 3;
/// For one list. This spreads the work over the first arrivals.
const PREFIXES_MAX: usize = 4;
/// Fewer conversations of one prefix are cheaper one by one. Those beyond the other two bounds are read so, too.
const NEIGHBOURS_MIN: usize = 4;
const NEIGHBOURS_MAX: usize = 500;
const PAIRS_MAX: usize = 4_000;

const END: Timestamp = Timestamp(u64::MAX);

#[derive(Serialize, Deserialize)]
pub(super) struct Head {
    pub(super) channel: Channel,
    pub(super) details: Details,
    pub(super) attributes: ChannelAttributes,
    /// Only of a direct conversation.
    pub(super) members: Vec<UserName>,
    /// The newest segment in which the conversation has had messages.
    segment: Option<Timestamp>,
}

impl Head {
    /// `None` if the conversation does not exist.
    pub(super) fn of(store: &Overlay<'_>, name: &ChannelName) -> Result<Option<Self>> {
        memo::recall(store.memo(), Fact::Head, name, || {
            let kv = store.kv();
            let Some(channel) = channels::find(store, name)? else { return Ok(None) };
            Ok(Some(Self {
                channel,
                details: conversations::details(store, name)?,
                attributes: conversations::shown_attributes(store, name)?,
                members: if name.is_direct() {
                    conversations::members(kv, name, PAGE_MAX, None)?.0
                } else {
                    Vec::new()
                },
                segment: scan::first(kv, &keys::segments(name, END), Direction::Forward, |key, _| keys::id_of(key))?,
            }))
        })
    }

    /// Like `threads::recall_newest`, usually without the scan for the segment.
    pub(super) fn newest_shown(&self, store: &Overlay<'_>) -> Result<Option<Timestamp>> {
        let name = &self.channel.name;
        memo::recall(store.memo(), Fact::NewestShown, name, || {
            let Some(segment) = self.segment else { return Ok(None) };
            match blocks::newest_in_segment(store.kv(), segment, name)? {
                Some(id) if !store.has(&keys::hidden(name, id))? => Ok(Some(id)),
                Some(_) | None => threads::newest_shown(store, name),
            }
        })
    }
}

/// Runs before the heads of these conversations are read.
pub(crate) fn read_ahead<'n>(store: &Overlay<'_>, names: impl Iterator<Item = &'n ChannelName>) -> Result<()> {
    let Some(memo) = store.memo().filter(|memo| memo.has_free_space()) else { return Ok(()) };
    let prefixes = names.filter(|name| name.is_direct()).filter_map(|name| name.as_str().get(..PREFIX_BYTES));
    let unread = prefixes.filter(|prefix| memo.get::<bool>(Fact::ReadAhead, prefix, &[]).is_none());

    for prefix in unread.take(PREFIXES_MAX) {
        for head in neighbours(store.kv(), prefix)? {
            memo.put(Fact::Head, head.channel.name.as_str(), &Some(&head));
        }
        memo.put(Fact::ReadAhead, prefix, &true);
    }
    Ok(())
}

/// The first direct conversations with this prefix. Takes one scan for each kind of record.
fn neighbours(kv: &dyn ReadKv, prefix: &str) -> Result<Vec<Head>> {
    let range = keys::private_channels_with(prefix);
    let all = scan::take(kv, &range, (NEIGHBOURS_MAX, Direction::Forward), |key, value| {
        Ok(channels::named(keys::name_of(key, 0, ChannelName::new)?, decode(key, value)?))
    })?;
    if all.len() < NEIGHBOURS_MIN {
        return Ok(Vec::new());
    }

    let keys_of = |key: fn(&ChannelName) -> Vec<u8>| Vec::from_iter(all.iter().map(|one| key(&one.name)));
    let removed = scan::each::<()>(kv, &keys_of(keys::removed))?;
    let mut details = scan::each::<Details>(kv, &keys_of(keys::details))?;
    let mut attributes = scan::each::<ChannelAttributes>(kv, &keys_of(keys::channel_attributes))?;

    let ranges_of = |range: fn(&ChannelName) -> KeyRange| Vec::from_iter(all.iter().map(|one| range(&one.name)));
    let members = scan::each_range(kv, &ranges_of(|name| keys::members(name, None)), PAIRS_MAX, keys::member_of)?;
    let segments = scan::each_range(kv, &ranges_of(|name| keys::segments(name, END)), PAIRS_MAX, keys::id_of)?;

    let mut heads = Vec::new();
    for (index, ((channel, members), segments)) in all.into_iter().zip(members).zip(segments).enumerate() {
        if removed[index].is_none() && members.len() <= PAGE_MAX as usize {
            let details = details[index].take().unwrap_or_default();
            let attributes = attributes[index].take().unwrap_or_default();
            heads.push(Head { channel, details, attributes, members, segment: segments.first().copied() });
        }
    }
    Ok(heads)
}
