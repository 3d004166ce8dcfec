//! Finds channels, and counts their members.

use super::{Best, LOOKUP_NAMES_MAX, Matches, Rank, Window, Words};
use crate::channels::reads::{DescribedChannel, ReadChannels};
use crate::channels::{self, conversations, renames};
use crate::request::read::{Cost, Read, Reader};
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::memo::{self, Fact};
use crate::table::overlay::Overlay;
use crate::table::stamps::CHANNELS;
use crate::table::text_rows::TextRows;
use crate::table::{keys, scan};
use crate::types::model::PAGE_MAX;
use crate::types::names::{ChannelName, Label, Purpose, Topic, UserName};
use crate::types::refusal::Refusal;
use lockstep_text::fold;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FoundChannel {
    pub described: DescribedChannel,
    /// Disabled accounts count, too.
    pub member_count: usize,
    /// Whether the `user` of the read is a member.
    pub is_joined: bool,
}

/// The public channels that match, by rank and then by their shown names.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct FindChannels {
    pub words: Option<Label>,
    /// Limits the read to these names, which may include private conversations that the reader may see. Only the first
    /// `LOOKUP_NAMES_MAX` count.
    pub names: Option<Vec<ChannelName>>,
    /// Only the archived channels, or only the others.
    pub is_archived: Option<bool>,
    pub user: UserName,
    pub window: Window,
}

/// How many bytes of titles and descriptions one list folds. Users choose these texts, and one character can fold to 33
/// bytes. ASCII counts a sixteenth, because it folds much faster.
const WORK_MAX: usize = 1 << 20;
/// Folded words have no capital letter.
const ARCHIVED: &str = "A";

/// The key, `ARCHIVED` or nothing, and the shown name; then the folded key, shown name, title, topic and purpose.
type Names = TextRows<8>;

/// Leaves out the titles and descriptions once `work` has reached its limit.
fn add_names(
    names: &mut Names,
    work: &mut usize,
    DescribedChannel { channel, details, attributes }: &DescribedChannel,
) {
    let key = channel.name.as_str();
    let shown = attributes.name.as_ref().map_or(key, ChannelName::as_str);
    let state = if details.as_ref().is_some_and(|details| details.is_archived) { ARCHIVED } else { "" };

    let title = details.as_ref().and_then(|details| details.title.as_ref()).map_or("", Label::as_str);
    let topic = details.as_ref().and_then(|details| details.topic.as_ref()).map_or("", Topic::as_str);
    let purpose = attributes.purpose.as_ref().map_or("", Purpose::as_str);
    let [title, topic, purpose] = [title, topic, purpose].map(|text| {
        let folded = if *work < WORK_MAX { fold(text) } else { String::new() };
        *work += if text.is_ascii() { folded.len() / 16 } else { folded.len() };
        folded
    });
    names.push([key, state, shown, &fold(key), &fold(shown), &title, &topic, &purpose]);
}

/// By key.
fn named_channels(
    store: &Overlay<'_>,
    reader: Reader<'_>,
    wanted: &[ChannelName],
) -> Result<BTreeMap<ChannelName, DescribedChannel>> {
    let mut named = BTreeMap::new();
    for name in wanted.iter().take(LOOKUP_NAMES_MAX) {
        let key = renames::key_of(store, name)?;
        if let Some(channel) = channels::find(store, &key)?
            && reader.may_see(store, &key)?
        {
            named.insert(key, DescribedChannel::of(store, channel)?);
        }
    }
    Ok(named)
}

fn names_of_public(store: &Overlay<'_>, reader: Reader<'_>) -> Result<Names, Failure> {
    let memo = if reader.limited_to(store)?.is_none() { store.memo() } else { None };
    memo::recall(memo, Fact::ChannelNames, CHANNELS, || {
        let (mut names, mut work, mut next) = (Names::default(), 0, Some(None));
        while let Some(after) = next {
            let page = ReadChannels { limit: PAGE_MAX, after }.answer(store, reader)?;
            next = if page.has_more { page.channels.last().map(|last| Some(last.channel.name.clone())) } else { None };
            page.channels.iter().for_each(|described| add_names(&mut names, &mut work, described));
        }
        Ok(names)
    })
}

impl Read for FindChannels {
    type Output = Matches<FoundChannel>;

    const COST: Cost = Cost::Search;

    fn cost(&self) -> Cost {
        if self.names.is_some() { Cost::Scan } else { Self::COST }
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Matches<FoundChannel>, Failure> {
        let words = Words::of(self.words.as_ref());
        let mut named = named_channels(store, reader, self.names.as_deref().unwrap_or_default())?;
        let mut rows = if self.names.is_some() { Names::default() } else { names_of_public(store, reader)? };
        let mut work = 0;
        named.values().for_each(|described| add_names(&mut rows, &mut work, described));

        let mut best = Best::of(self.window);
        for [key, state, shown, folded @ ..] in rows.containing(words.longest()) {
            let rank = words.rank(&folded[..3]).or_else(|| words.rank(&folded[1..]).map(|_| Rank::Description));
            if self.is_archived.is_none_or(|wanted| wanted == (state == ARCHIVED))
                && let Some(rank) = rank
                && let Ok(name) = ChannelName::new(key)
            {
                best.add((rank, shown, key), name);
            }
        }

        best.finish(|key| {
            let described = match named.remove(&key) {
                Some(described) => described,
                None => {
                    DescribedChannel::of(store, channels::find(store, &key)?.ok_or(Refusal::ChannelNotFound(key))?)?
                }
            };
            let name = &described.channel.name;
            let count = || scan::all(store.kv(), &keys::members(name, None), |_, _| Ok(())).map(|all| all.len());
            let member_count = memo::recall(store.memo(), Fact::MemberCount, name, count)?;
            Ok(FoundChannel { member_count, is_joined: conversations::is_member(store, name, &self.user)?, described })
        })
    }
}
