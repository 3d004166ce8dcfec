//! Reads a history through the cursors. A change has one event, and its number is its id, its index and its time.

use super::super::queue::tests::change;
use super::*;
use lockstep_protocol::feed::FeedEvent;
use lockstep_protocol::ids::ViewNumber;

const PAGE: usize = 4;

fn position(number: u64) -> Position {
    Position::after_entry(ViewNumber(1), Index(number))
}

fn name(conversation: usize) -> ChannelName {
    change(conversation).event.change.channel().clone()
}

struct Reader {
    /// The conversation of each change, from number 1.
    history: Vec<usize>,
    cursors: Cursors,
    progress: AppProgress,
}

impl Reader {
    fn new(history: &[usize]) -> Self {
        let progress = AppProgress { position: position(0).to_string(), ..AppProgress::default() };
        Self { history: history.to_vec(), cursors: Cursors::new(&progress, Timestamp(0)), progress }
    }

    /// Reads one page, and returns the ids of its events.
    fn read(&mut self, parked: Option<&ChannelName>, has_space: impl Fn(&ChannelName, &UserName) -> bool) -> Vec<u64> {
        let after = self.cursors.of(parked).after.expect("a position");
        let changes = (1..).zip(&self.history).skip(after.index.0 as usize).take(PAGE);
        let events = Vec::from_iter(changes.map(|(number, at)| FeedEvent { id: position(number), ..change(*at) }));
        let mut page = Page { through: events.last().map_or(after, |last| last.id), events, views: Vec::new() };
        match parked {
            Some(name) => self.cursors.trim_for_parked(&mut page, name),
            None => self.cursors.trim_for_main(&mut page, has_space),
        }
        let ids = Vec::from_iter(page.events.iter().map(|change| change.id.index.0));
        let cursor = self.cursors.of(parked);
        ids.iter().for_each(|&id| cursor.pass_change(position(id), Timestamp(id), vec![id]));
        cursor.pass_page(&page);
        parked.into_iter().for_each(|name| self.cursors.unpark_if_current(name));
        ids
    }

    /// Returns the index of the app's position.
    fn finish(&mut self, ids: &[u64]) -> u64 {
        self.progress.finished.extend(ids);
        self.cursors.advance(&mut self.progress);
        self.progress.position.parse::<Position>().expect("a position").index.0
    }
}

#[test]
fn a_conversation_without_space_waits_alone_and_holds_the_position() {
    let mut reader = Reader::new(&[0, 1, 0, 1, 0, 1, 0, 1, 1, 0]);
    let is_other = |one: &ChannelName, _: &UserName| *one != name(0);
    assert_eq!(reader.read(None, |_, _| true), [1, 2, 3, 4]);
    assert_eq!(reader.read(None, is_other), [6, 8]);
    assert_eq!(reader.read(None, |_, _| true), [9], "a later change must not overtake the skipped ones");
    assert_eq!(reader.finish(&[1, 2, 3, 4, 6, 8, 9]), 4);
    assert_eq!(reader.cursors.next_parked(is_other), None);
    assert_eq!(reader.cursors.next_parked(|_, _| true), Some(name(0)));

    reader.history.extend([0, 1]);
    assert_eq!(reader.read(Some(&name(0)), |_, _| true), [5, 7]);
    assert_eq!(reader.read(Some(&name(0)), |_, _| true), [10]);
    assert_eq!(reader.read(None, |_, _| true), [11, 12]);
    assert_eq!(reader.finish(&[5, 7, 11, 12]), 8, "the ended cursor has an unfinished event");
    assert!(!reader.cursors.is_settled());
    assert_eq!(reader.finish(&[10]), 12);
    assert!(reader.cursors.is_settled() && reader.progress.finished.is_empty());
}

#[test]
fn each_change_is_read_once_and_in_order_whenever_conversations_have_space() {
    for seed in 0..200 {
        let mut random = fastrand::Rng::with_seed(seed);
        let history = Vec::from_iter((0..60).map(|_| random.usize(..3)));
        let mut reader = Reader::new(&history);
        let mut read = Vec::new();
        let mut unfinished = Vec::new();
        let mut stored = 0;
        for _ in 0..2_000 {
            let full = name(random.usize(..4));
            let has_space = |one: &ChannelName, _: &UserName| *one != full;
            let ready = reader.cursors.next_parked(has_space);
            let parked = if ready.is_some() && random.bool() { ready } else { None };
            let ids = reader.read(parked.as_ref(), has_space);
            read.extend(&ids);
            unfinished.extend(ids);
            stored = reader.finish(&Vec::from_iter(unfinished.extract_if(.., |_| random.bool())));
            assert!((1..=stored).all(|id| read.contains(&id) && !unfinished.contains(&id)), "seed {seed}");
            if stored == 60 {
                break;
            }
        }
        let conversation = |id: &u64| history[*id as usize - 1];
        let mut all = Vec::from_iter(1..=60);
        all.sort_by_key(conversation);
        read.sort_by_key(conversation);
        assert_eq!((read, stored), (all, 60), "seed {seed}");
    }
}
