//! Finds channels, and counts their members.

use super::{Best, LOOKUP_NAMES_MAX, Matches, Rank, Window, Words};
use crate::channels::reads::{DescribedChannel, ReadChannels};
use crate::channels::{self, conversations, renames};
use crate::request::read::{Cost, Read, Reader};
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::memo::{self, Fact};
use crate::table::overlay::Overlay;
use crate::table::{keys, scan};
use crate::types::model::PAGE_MAX;
use crate::types::names::{ChannelName, Label, Purpose, Topic, UserName};
use lockstep_text::fold;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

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

impl FindChannels {
    fn visit_candidates(
        &self,
        store: &Overlay<'_>,
        reader: Reader<'_>,
        mut visit: impl FnMut(DescribedChannel),
    ) -> Result<(), Failure> {
        if let Some(names) = &self.names {
            let keys = names.iter().take(LOOKUP_NAMES_MAX).map(|name| renames::key_of(store, name));
            for key in keys.collect::<Result<BTreeSet<_>>>()? {
                if let Some(channel) = channels::find(store, &key)?
                    && reader.may_see(store, &key)?
                {
                    visit(DescribedChannel::of(store, channel)?);
                }
            }
            return Ok(());
        }
        let mut next = Some(None);
        while let Some(after) = next {
            let page = ReadChannels { limit: PAGE_MAX, after }.answer(store, reader)?;
            next = if page.has_more { page.channels.last().map(|last| Some(last.channel.name.clone())) } else { None };
            page.channels.into_iter().for_each(&mut visit);
        }
        Ok(())
    }
}

/// How many bytes of titles and descriptions one read folds. Users choose these texts, and one character can fold to 33
/// bytes. ASCII counts a sixteenth, because it folds much faster.
const WORK_MAX: usize = 1 << 20;

/// The rank of a channel that matches, and its shown name. Only the names count once `work` has reached its limit.
fn ranked(
    words: &Words,
    work: &mut usize,
    DescribedChannel { channel, details, attributes }: &DescribedChannel,
) -> Option<(Rank, String)> {
    let shown = attributes.name.as_ref().unwrap_or(&channel.name).as_str();
    let title = details.as_ref().and_then(|details| details.title.as_ref()).map_or("", Label::as_str);
    let mut fold_free = |text: &str| {
        let folded = if *work < WORK_MAX { fold(text) } else { String::new() };
        *work += if text.is_ascii() { folded.len() / 16 } else { folded.len() };
        folded
    };
    let names = [fold(shown), fold(channel.name.as_str()), fold_free(title)];
    let rank = words.rank(&names).or_else(|| {
        let topic = details.as_ref().and_then(|details| details.topic.as_ref()).map_or("", Topic::as_str);
        let purpose = attributes.purpose.as_ref().map_or("", Purpose::as_str);
        let [shown, _, title] = names;
        words.rank(&[shown, title, fold_free(topic), fold_free(purpose)]).map(|_| Rank::Description)
    });
    Some((rank?, shown.to_owned()))
}

impl Read for FindChannels {
    type Output = Matches<FoundChannel>;

    const COST: Cost = Cost::Search;

    fn cost(&self) -> Cost {
        if self.names.is_some() { Cost::Scan } else { Self::COST }
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Matches<FoundChannel>, Failure> {
        let words = Words::of(self.words.as_ref());
        let mut best = Best::of(self.window);
        let mut work = 0;
        self.visit_candidates(store, reader, |described| {
            let is_archived = described.details.as_ref().is_some_and(|details| details.is_archived);
            if self.is_archived.is_none_or(|wanted| wanted == is_archived)
                && let Some(key) = ranked(&words, &mut work, &described)
            {
                best.add(key, described);
            }
        })?;
        best.finish(|described| {
            let name = &described.channel.name;
            let count = || scan::all(store.kv(), &keys::members(name, None), |_, _| Ok(())).map(|all| all.len());
            let member_count = memo::recall(store.memo(), (Fact::MemberCount, name), count)?;
            Ok(FoundChannel { member_count, is_joined: conversations::is_member(store, name, &self.user)?, described })
        })
    }
}
