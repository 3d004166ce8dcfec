//! Reads the events after a position from the store of a data node.

use super::{Consumer, Feed, FeedEvent, Page, Position};
use crate::ids::{Index, ViewNumber};
use crate::storage::is_half_installed;
use crate::store::{self, events};
use lockstep_chat::table::kv::{ReadKv, TableError};
use lockstep_chat::{Event, Subjects};
use std::ops::ControlFlow;

/// A page takes no more entries once it has this many events.
const EVENTS_MAX: usize = 1_000;
/// The same limit for the events that a page has passed, wanted or not.
const PASSED_MAX: usize = 50_000;

/// Reads the events after a position. Without a position, returns an empty page at the end of the store.
///
/// The page ends once it reaches `bytes_max`. Any thread may call this on a snapshot of the tables.
pub fn read<K: ReadKv>(kv: &K, after: Option<Position>, bytes_max: usize) -> Result<Feed, TableError> {
    read_for(kv, &Consumer::Unknown, after, bytes_max)
}

/// Like [`read`], with only the events that the consumer may want.
pub fn read_for<K: ReadKv>(
    kv: &K,
    consumer: &Consumer,
    after: Option<Position>,
    bytes_max: usize,
) -> Result<Feed, TableError> {
    if is_half_installed(kv)? {
        return Ok(Feed::Behind);
    }
    let Some(kept_from) = events::kept_from(kv)? else { return Ok(Feed::NoEvents) };
    let applied = store::state(kv)?.index;
    let after = if after.is_none() && *consumer == Consumer::App { oldest(kv, kept_from)? } else { after };
    let from = after.map_or(applied, |after| after.index);
    let views = events::views_from(kv, from.min(applied))?;
    let Some(newest) = views.last().map(|(_, view)| *view) else { return Ok(Feed::Reset) };
    let end = Position::after_entry(newest, applied);
    let Some(after) = after else {
        return Ok(Feed::Page(Page { events: Vec::new(), views: Vec::new(), through: end }));
    };
    if after.index > applied {
        // View numbers only grow. After a newer view, this history can never reach the position.
        return Ok(if newest > after.view { Feed::Reset } else { Feed::Behind });
    }
    // The events of the entry `kept_from` itself have expired, too.
    let is_gone = after.sort_key() < Position::after_entry(after.view, kept_from).sort_key();
    let is_ours = view_at(&views, after.index) == Some(after.view);
    if !is_ours || is_gone || events::are_more_shared(kv, after.index..applied, consumer.entries_behind_max())? {
        return Ok(Feed::Reset);
    }
    let (events, last) = read_events(kv, consumer, after, &views, bytes_max)?;
    let through = last.unwrap_or(end);
    assert!(through.sort_key() >= after.sort_key(), "a page never ends before the requested position");
    let began = views.into_iter().filter(|(entry, _)| (after.index.next()..=through.index).contains(entry));
    Ok(Feed::Page(Page { events, views: began.collect(), through }))
}

fn oldest<K: ReadKv>(kv: &K, kept_from: Index) -> Result<Option<Position>, TableError> {
    Ok(events::views_from(kv, kept_from)?
        .first()
        .map(|(first, view)| Position::after_entry(*view, kept_from.max(*first))))
}

/// The view that an entry belongs to.
pub(super) fn view_at<'v>(
    views: impl IntoIterator<Item = &'v (Index, ViewNumber), IntoIter: DoubleEndedIterator>,
    entry: Index,
) -> Option<ViewNumber> {
    views.into_iter().rev().find(|(first, _)| *first <= entry).map(|(_, view)| *view)
}

/// The next events with their subjects. If more events follow, also returns the position of the last one read.
fn read_events<K: ReadKv>(
    kv: &K,
    consumer: &Consumer,
    after: Position,
    views: &[(Index, ViewNumber)],
    bytes_max: usize,
) -> Result<(Vec<FeedEvent>, Option<Position>), TableError> {
    let (mut found, mut is_all): (Vec<(Position, Event)>, bool) = (Vec::new(), true);
    let (mut passed, mut last_passed) = (0, None);
    // An entry can have thousands of read positions, so one that the reader has passed is not decoded again.
    let first = if after.event.is_none() { after.index.next() } else { after.index };
    events::walk(kv, first, &mut |index, stored| {
        if found.len() >= EVENTS_MAX || passed >= PASSED_MAX {
            is_all = false;
            return ControlFlow::Break(());
        }
        let view = view_at(views, index).unwrap_or_default();
        let numbered =
            (0..).zip(stored).map(|(event, changed)| (Position { view, index, event: Some(event) }, changed));
        for (id, event) in numbered.filter(|(id, _)| id.sort_key() > after.sort_key()) {
            (passed, last_passed) = (passed + 1, Some(id));
            found.extend(consumer.may_want(&event).then_some((id, event)));
        }
        ControlFlow::Continue(())
    })?;
    let (mut events, mut subjects, mut bytes) = (Vec::with_capacity(found.len()), Subjects::of(kv), 0);
    let mut last = None;
    for (id, event) in found {
        if bytes >= bytes_max {
            return Ok((events, last));
        }
        last = Some(id);
        let Some(concerned) = consumer.wants(kv, &event)? else { continue };
        // An event is left out if its message has expired under the channel's retention.
        let Some(subject) = subjects.read(&event)? else { continue };
        let next = FeedEvent { id, event, subject, concerned };
        bytes += next.bytes();
        events.push(next);
    }
    Ok((events, if is_all { None } else { last_passed }))
}
