//! Finds hits in the order of their time of posting.
//!
//! A scan covers the messages that the index lacks, and the index proposes the others. The store confirms the text and
//! the rights of every hit. So a stale index neither hides nor leaks a message.
//!
//! An imported message has a late id and an early time. The scan must hold such a hit back until nothing can outrank
//! it. If the scan needs several pages, their cursors carry these hits.

use super::Term;
use super::matcher::LOOKUP_WORK;
use super::reads::FindMessages;
use super::revisions::{self, Revision};
use super::walk::{WORK_MAX, Walk};
use crate::channels::memberships::{self, JOINED_MAX};
use crate::request::read::Reader;
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::memo::{self, Fact};
use crate::table::overlay::Overlay;
use crate::table::stamps::REMOVALS;
use crate::table::{blocks, notes};
use crate::types::index::{Proposals, Rank, SearchIndex, Wish};
use crate::types::model::{Message, PAGE_MAX, Period};
use crate::types::names::ChannelName;
use crate::types::notes::Note;
use crate::types::time::Timestamp;
use lockstep_text::tokens;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The most hits that a cursor carries.
const HELD_MAX: usize = 100;
/// An index that lacks more revisions is not used.
const REVISIONS_MAX: usize = 5_000;
/// If the store rejects some proposals, the index proposes up to this many more.
const PROPOSALS_MAX: usize = 4_000;

/// Where a page of hits begins. Clients keep it in cursors, so it may be old or forged.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Resume {
    /// Earlier pages had all hits from this rank on.
    before: Option<Rank>,
    /// The scan has covered all ids from this one on.
    scanned_from: Option<Timestamp>,
    /// The remaining hits of that scan, from the rank `floor` on.
    held: Vec<Timestamp>,
    floor: Rank,
}

impl Resume {
    /// Begins a new scan for the hits below this rank.
    pub(crate) fn below(rank: Rank) -> Self {
        Self { before: Some(rank), ..Self::default() }
    }
}

/// A page of hits.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hits<P> {
    pub page: P,
    pub next: Option<Resume>,
}

/// Messages without their stars, the highest rank first.
pub type Ranked = Vec<(Rank, Message)>;

/// The highest hits that are known so far.
struct Best<'b> {
    read: &'b FindMessages,
    limit: usize,
    before: Rank,
    /// Lower hits were dropped.
    floor: Rank,
    hits: BTreeMap<Rank, Message>,
}

impl<'b> Best<'b> {
    fn new(read: &'b FindMessages) -> Self {
        let latest = [read.period.before, read.ids.before].into_iter().flatten().map(Rank::first_at);
        let before = latest.chain(read.resume.before).fold(Rank::first_at(Timestamp(u64::MAX)), Rank::min);
        let limit = read.limit.clamp(1, PAGE_MAX) as usize;
        Self { read, limit, before, floor: read.resume.floor, hits: BTreeMap::new() }
    }

    /// The rank of a message, unless its notes rule it out.
    fn rank(&self, id: Timestamp, own: &[Note]) -> Option<Rank> {
        let rank = Rank::of(id, notes::posted_at(id, own));
        let is_wanted = self.read.ids.has(id) && self.read.period.has(rank.posted_at) && !notes::is_deleted(own);
        (is_wanted && (self.floor..self.before).contains(&rank)).then_some(rank)
    }

    /// Keeps a message if it exists, matches, and may be seen. A known `channel` saves lookups.
    fn offer(&mut self, walk: &mut Walk<'_>, id: Timestamp, channel: Option<&ChannelName>) -> Result<()> {
        let store = walk.store;
        walk.matcher.work += LOOKUP_WORK;
        let known = channel.map(|channel| notes::of(store, channel, id)).transpose()?;
        if known.as_ref().is_some_and(|own| self.rank(id, own).is_none()) {
            return Ok(());
        }
        walk.matcher.work += 2 * LOOKUP_WORK;
        let Some(block) = blocks::find_block(store, id)? else { return Ok(()) };
        if !walk.covers(&block.channel)? {
            return Ok(());
        }
        let own = known.map_or_else(|| notes::of(store, &block.channel, id), Ok)?;
        let Some(rank) = self.rank(id, &own) else { return Ok(()) };
        let message = blocks::read_at(store, &block, id)?;
        if walk.matcher.confirms(&message, &own)? {
            self.hits.insert(rank, message);
            self.keep(self.limit + HELD_MAX);
        }
        Ok(())
    }

    fn keep(&mut self, count: usize) {
        while self.hits.len() > count {
            self.hits.pop_first();
            self.floor = self.hits.keys().next().map_or(self.floor, |lowest| *lowest);
        }
    }

    /// Whether the page can end once all hits from this rank on are known. One more hit shows that another page
    /// follows.
    fn is_enough(&self, settled: Rank) -> bool {
        settled <= self.floor || (self.hits.len() > self.limit && self.hits.range(settled..).count() > self.limit)
    }

    /// The ranks of those messages that the search covers, and that lie within the bounds.
    fn ranks_of(&self, walk: &mut Walk<'_>, ids: &[Timestamp]) -> Result<BTreeSet<Rank>> {
        let mut ranks = BTreeSet::new();
        for &id in ids {
            let Some((channel, posted_at)) = place_of(walk.store, id)? else { continue };
            if walk.covers(&channel)? {
                ranks.extend(self.rank(id, &[Note::PostedAt(posted_at)]));
            }
        }
        Ok(ranks)
    }

    /// Offers the highest rank first. Returns the rank at which the page is full or its budget is spent, if that
    /// happens.
    fn offer_all(&mut self, walk: &mut Walk<'_>, ranks: BTreeSet<Rank>) -> Result<Option<Rank>> {
        for rank in ranks.into_iter().rev() {
            self.offer(walk, rank.id, None)?;
            if self.is_enough(rank) || walk.matcher.work >= WORK_MAX {
                return Ok(Some(rank));
            }
        }
        Ok(None)
    }

    /// Like `offer_all`, for ids that descend. An id bounds its rank, so a page can end before the lower ids are looked up.
    fn offer_listed(&mut self, walk: &mut Walk<'_>, ids: &[Timestamp]) -> Result<Option<Rank>> {
        let mut waiting = BTreeSet::new();
        for chunk in ids.chunks(self.limit + 1) {
            waiting.extend(self.ranks_of(walk, chunk)?);
            let known_from = Rank::first_at(chunk.last().copied().unwrap_or_default());
            if let Some(settled) = self.offer_all(walk, waiting.split_off(&known_from))? {
                return Ok(Some(settled));
            }
        }
        self.offer_all(walk, waiting)
    }

    /// Returns the rank from which on all hits are known. `None` if the index is damaged.
    fn ask(
        &mut self,
        walk: &mut Walk<'_>,
        index: &dyn SearchIndex,
        mut wish: Wish<'_>,
        mut proposed: BTreeSet<Rank>,
    ) -> Result<Option<Rank>> {
        for count in [self.limit + 1, PROPOSALS_MAX] {
            let Some(Proposals { ranks, complete_from }) = index.propose(&wish, count) else { return Ok(None) };
            proposed.extend(ranks);
            if let Some(settled) = self.offer_all(walk, proposed.split_off(&complete_from))? {
                return Ok(Some(settled));
            }
            wish.before = complete_from;
            if self.is_enough(complete_from) {
                break;
            }
        }
        Ok(Some(wish.before))
    }

    /// Like `ask`. The messages that have changed since the index read them count as proposed.
    fn use_index(
        &mut self,
        walk: &mut Walk<'_>,
        reader: Reader<'_>,
        (index, revised): Lagging<'_>,
    ) -> Result<Option<Rank>> {
        let mut renamed = Vec::new();
        let mut changed = Vec::new();
        for revision in revised {
            match revision {
                Revision::Name(user) => renamed.push(user),
                Revision::Message(id) => changed.push(id),
            }
        }
        let changed = self.ranks_of(walk, &changed)?;

        walk.matcher.work = 0;
        let wish = Wish {
            wanted: walk.matcher.wanted.clone(),
            addressee: walk.matcher.addressee(),
            author: walk.matcher.author.first().copied(),
            channel: walk.channel,
            has_file: walk.matcher.has_file,
            has_link: walk.matcher.needs_link(),
            private: if walk.channel.is_some() { None } else { private_of(walk.store, reader)? },
            only: reader.limited_to(walk.store)?,
            renamed,
            before: self.before,
            from: Rank::first_at(self.read.period.after.unwrap_or_default()),
        };
        self.ask(walk, index, wish, changed)
    }

    /// Scans the ids down to `through`. Returns the lowest id that is covered, and whether the scan is complete.
    fn scan(&mut self, walk: &mut Walk<'_>, from: Option<Timestamp>, through: Timestamp) -> Result<(Timestamp, bool)> {
        let FindMessages { ids, period, .. } = self.read;
        let after = ids.after.max(period.after).unwrap_or_default().max(through);
        let before = from.into_iter().chain(ids.before).min();
        let end = Timestamp(after.0.saturating_add(1));
        if let Some(before) = before.filter(|before| *before <= end) {
            return Ok((before, true));
        }
        let stopped_at = walk.run(Period { before, after: Some(after) }, |walk, candidate| {
            self.offer(walk, candidate.id, Some(&candidate.channel))?;
            Ok(self.is_enough(Rank::first_at(candidate.id)))
        })?;
        Ok((stopped_at.unwrap_or(end), stopped_at.is_none()))
    }

    fn finish(mut self, settled: Rank, scanned_from: Option<Timestamp>) -> Hits<Ranked> {
        let settled = settled.max(self.floor).min(self.before);
        let mut page = Vec::new();
        let has_settled = |hits: &BTreeMap<Rank, _>| hits.range(settled..).next().is_some();
        while page.len() < self.limit && has_settled(&self.hits) {
            page.extend(self.hits.pop_last());
        }
        let before = match page.last() {
            Some((rank, _)) if has_settled(&self.hits) => *rank,
            _ => settled,
        };
        self.keep(HELD_MAX);
        let held = self.hits.keys().map(|rank| rank.id).collect();
        let next = match before > self.floor {
            true => Resume { before: Some(before), scanned_from, held, floor: self.floor },
            false => Resume::below(before),
        };
        Hits { page, next: (before > Rank::default()).then_some(next) }
    }
}

/// The channel of a message, and its time of posting. Neither changes until the message is removed.
fn place_of(store: &Overlay<'_>, id: Timestamp) -> Result<Option<(ChannelName, Timestamp)>> {
    memo::recall(store.memo(), Fact::MessageLocation, format!("{REMOVALS}\0{}", id.0).as_str(), || {
        let Some(block) = blocks::find_block(store, id)? else { return Ok(None) };
        let posted_at = notes::posted_at(id, &notes::of(store, &block.channel, id)?);
        Ok(Some((block.channel, posted_at)))
    })
}

/// An index, and the revisions that it lacks.
type Lagging<'i> = (&'i dyn SearchIndex, BTreeSet<Revision>);

fn usable_index<'s>(store: &Overlay<'s>) -> Result<Option<Lagging<'s>>> {
    let Some(index) = store.kv().search_index() else { return Ok(None) };
    let next = revisions::next(store.kv())?;
    let missed = revisions::since(store.kv(), index.coverage().revisions, REVISIONS_MAX)?;
    Ok(missed.filter(|(_, reached)| *reached >= next).map(|(revised, _)| (index, revised)))
}

/// `None` if the reader may see too many to list them.
fn private_of(store: &Overlay<'_>, reader: Reader<'_>) -> Result<Option<Vec<ChannelName>>> {
    Ok(match reader {
        Reader::Assistant(..) if reader.is_public_only() => Some(Vec::new()),
        Reader::User(Some(user)) | Reader::Assistant(user, _) => {
            Some(memberships::private_of(store.kv(), user)?).filter(|all| all.len() < JOINED_MAX)
        }
        Reader::User(None) => Some(Vec::new()),
        Reader::Unrestricted => None,
    })
}

pub(super) fn find(store: &Overlay<'_>, reader: Reader<'_>, read: &FindMessages) -> Result<Hits<Ranked>, Failure> {
    let mut walk = Walk::new(store, reader, &read.terms, read.period)?;
    let mut best = Best::new(read);
    if let Some(ids) = walk.matcher.listed(walk.channel)? {
        let settled = best.offer_listed(&mut walk, &ids)?.unwrap_or_default();
        return Ok(best.finish(settled, None));
    }

    for id in read.resume.held.iter().take(HELD_MAX) {
        best.offer(&mut walk, *id, None)?;
    }
    // The index would propose every message for a search such as `->`, and the scan reads them faster.
    let is_signs = |term: &Term| term.patterns().iter().any(|pattern| tokens(pattern.text()).next().is_none());
    let mut index =
        if read.terms.iter().any(is_signs) && read.terms.iter().all(is_signs) { None } else { usable_index(store)? };
    let mut from = read.resume.scanned_from;
    loop {
        walk.matcher.work = 0;
        let through = index.as_ref().map_or(Timestamp(0), |(index, _)| index.coverage().through);
        let (scanned_from, is_complete) = best.scan(&mut walk, from, through)?;
        let settled = match index.take() {
            _ if !is_complete => Some(Rank::first_at(scanned_from)),
            Some(index) => best.use_index(&mut walk, reader, index)?,
            None => Some(Rank::default()),
        };
        if let Some(settled) = settled {
            return Ok(best.finish(settled, Some(scanned_from)));
        }
        from = Some(scanned_from);
    }
}
