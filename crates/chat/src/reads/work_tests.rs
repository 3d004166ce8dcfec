//! The work for a page, as counts of what it reads.

use super::{ConditionalPage, PageHash, PageQuery, ReadPageUnlessKnown};
use crate::table::kv::{Assisted, Direction, KeyRange, ReadKv, Result, Table, Visit};
use crate::table::memo::{self, Memo, Stamps};
use crate::testing::prelude::*;
use std::cell::Cell;
use std::sync::Arc;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Work {
    lookups: usize,
    scans: usize,
    pairs: usize,
}

struct CountedTable<'a>(&'a dyn ReadKv, Cell<Work>);

impl ReadKv for CountedTable<'_> {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>> {
        self.1.update(|work| Work { lookups: work.lookups + 1, ..work });
        self.0.get(table, key)
    }

    fn scan(&self, table: Table, range: &KeyRange, direction: Direction, visit: Visit<'_>) -> Result<()> {
        self.1.update(|work| Work { scans: work.scans + 1, ..work });
        self.0.scan(table, range, direction, &mut |key, value| {
            self.1.update(|work| Work { pairs: work.pairs + 1, ..work });
            visit(key, value)
        })
    }
}

fn counted<R: TypedRead>(cluster: &Cluster, memo: Option<&Memo>, read: R) -> (R::Answer, Work) {
    let table = CountedTable(&cluster.disk, Cell::default());
    let found = super::query(&Assisted { store: &table, team_time: None, memo, index: None }, &read.into());
    (found.ok().and_then(R::decode).expect("an answer"), table.1.get())
}

/// A debug build would read each remembered fact again.
fn unchecked_memo() -> Memo {
    let mut memo = Memo::new(Arc::new(Stamps::new([1; 16], 16)), memo::BYTES_MAX);
    memo.is_checked = false;
    memo
}

/// 100 messages have a star, with `gap - 1` others between two of them.
fn with_stars(gap: u64) -> Cluster {
    let mut cluster = filled(100 * gap);
    cluster.run(1_000_000, (1..=100).map(|number| starring("bob", number * gap * 10, true)).collect());
    cluster
}

fn starred_list(ascending: bool) -> PageQuery {
    PageQuery::Stars(ReadStars { channel: channel("general"), user: None, page: Page { ascending, ..page(100) } })
}

#[test]
fn adjacent_starred_messages_are_read_by_a_few_scans() {
    let (list, work) = counted(&with_stars(2), None, starred_list(false));
    assert_eq!(list.messages.len(), 100);
    assert!(work.lookups + work.scans < 20, "{work:?}");
}

#[test]
fn the_messages_between_distant_stars_are_not_read() {
    let cluster = with_stars(30);
    for ascending in [false, true] {
        let (list, work) = counted(&cluster, None, starred_list(ascending));
        let mut shown =
            Vec::from_iter(list.messages.iter().map(|one| (one.id, one.text.to_owned(), one.starred_by.len())));
        shown.sort_unstable();

        let expected = (1..=100).map(|number| (Timestamp(number * 300), format!("text {}", number * 30), 1));
        assert_eq!(shown, Vec::from_iter(expected));
        assert!(work.scans < 20 && work.lookups < 120 && work.pairs < 500, "{work:?}");
    }
}

#[test]
fn a_known_page_costs_no_scan_once_its_hash_is_remembered() {
    let cluster = with_stars(2);
    let memo = unchecked_memo();
    let known = PageHash::of(&counted(&cluster, None, starred_list(false)).0);
    let ask = || counted(&cluster, Some(&memo), ReadPageUnlessKnown { query: starred_list(false).into(), known });

    let [(first, _), (second, work)] = [ask(), ask()];
    assert_eq!([first, second], [ConditionalPage::Unchanged, ConditionalPage::Unchanged]);
    assert_eq!(work.scans, 0, "{work:?}");
}

#[test]
fn the_stars_of_others_add_no_work_to_a_persons_next_list() {
    let work_among = |channels: u64| {
        let mut cluster = Cluster::of_version(8);
        cluster.run(10, (0..channels).map(|number| posting("ada", &format!("c{number}"), "hi")).collect());
        cluster.run(
            1_000,
            (0..channels).map(|number| starring(if number == 3 { "bob" } else { "ada" }, 10 + number, true)).collect(),
        );

        let memo = unchecked_memo();
        let [_, (list, work)] =
            [(); 2].map(|()| counted(&cluster, Some(&memo), ReadStarsOf { user: user("bob"), page: page(9) }));
        assert_eq!(list.messages.last(), Some(Timestamp(13)));
        work
    };
    assert_eq!(work_among(10), work_among(100));
}

#[test]
fn a_further_page_of_listings_costs_the_same_among_ten_times_the_people() {
    let work_among = |people: usize| {
        let mut cluster = Cluster::team(14);
        for name in (0..people).map(|number| format!("p{number:03}")) {
            let person = Person { id: name.clone(), login: name.clone(), is_active: true, ..Person::default() };
            let changes = vec![PersonChange::List { person, wish: user(&name), is_guest: false }];
            cluster.operate(ChangePeople { source: Source::Scim, changes });
        }

        let memo = unchecked_memo();
        let caller = Caller { user: UserName::operator(), proof: Proof::Operator };
        let read = |skip| By { caller: caller.clone(), read: ReadListingPage { source: Source::Scim, skip, limit: 2 } };
        let [_, (second, work)] = [0, 2].map(|skip| counted(&cluster, Some(&memo), read(skip)));
        let users = Vec::from_iter(second.listings.into_iter().map(|listing| listing.user));
        assert_eq!((users, second.total), (vec![user("p002"), user("p003")], people));
        work
    };
    assert_eq!(work_among(10), work_among(100));
}
