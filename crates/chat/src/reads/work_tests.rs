//! The work for a page, as counts of what it reads.

use super::{CHANGED_PAGE_BYTES_MAX, ConditionalPage, PageHash, PageQuery, ReadPageUnlessKnown};
use crate::table::kv::{Assisted, Direction, KeyRange, ReadKv, Result, Table, Visit};
use crate::table::memo::{self, Memo, Stamps};
use crate::table::stamps::{PEOPLE, Part};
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
fn a_post_leaves_the_hash_of_the_starred_list_remembered() {
    let mut cluster = with_stars(2);
    let mut memo = unchecked_memo();
    cluster.stamps = Some(memo.stamps.clone());
    let known = PageHash::of(&counted(&cluster, None, starred_list(false)).0);
    let read = ReadPageUnlessKnown { query: starred_list(false).into(), known };
    counted(&cluster, Some(&memo), read.clone());

    cluster.run(2_000_000, vec![posting("ada", "general", "hi")]);
    memo.as_of = memo.stamps.now();
    let (answer, work) = counted(&cluster, Some(&memo), read);
    assert_eq!((answer, work.scans), (ConditionalPage::Unchanged, 0));
}

#[test]
fn an_erasure_reaches_the_kept_starred_list_of_a_deleted_message() {
    let mut cluster = Cluster::team(14);
    let mut memo = unchecked_memo();
    cluster.stamps = Some(memo.stamps.clone());
    let posted = cluster.by("bob", rich_post("general", "regretted", Vec::new())).expect("posted");
    let id = posted.message().expect("a message").id;
    cluster.by("eve", Star { id }).expect("starred");
    cluster.by("bob", DeleteMessage { id }).expect("deleted");
    cluster.operate(DisableUser { user: user("bob") });

    let known = PageHash::of(&cluster.read("eve", starred_list(false)).expect("a list"));
    let mut ask = |cluster: &Cluster| {
        memo.as_of = memo.stamps.now();
        let caller = Caller { user: user("eve"), proof: Proof::Operator };
        counted(
            cluster,
            Some(&memo),
            By { caller, read: ReadPageUnlessKnown { query: starred_list(false).into(), known } },
        )
        .0
    };
    assert_eq!(ask(&cluster), ConditionalPage::Unchanged);

    let traces = Traces { user: user("bob"), ids: vec![id] }.into();
    cluster.operate(EraseTraces { channel: channel("general"), traces });
    assert!(matches!(ask(&cluster), ConditionalPage::Changed(_)));
}

#[test]
fn a_large_changed_page_does_not_come_with_the_answer() {
    let mut cluster = Cluster::of_version(8);
    cluster.run(10, vec![posting("ada", "general", &"x".repeat(CHANGED_PAGE_BYTES_MAX / 4)); 5]);
    let history = |limit| PageQuery::History(ReadHistory { channel: channel("general"), page: page(limit) });
    let known = PageHash::of(&counted(&cluster, None, history(1)).0);
    let ask = |limit| counted(&cluster, None, ReadPageUnlessKnown { query: history(limit).into(), known }).0;

    assert!(matches!(ask(3), ConditionalPage::Changed(_)));
    assert_eq!(ask(5), ConditionalPage::TooLarge);
}

#[test]
fn a_further_search_for_a_channel_costs_the_same_among_ten_times_the_channels() {
    let work_among = |channels: u64| {
        let mut cluster = Cluster::of_version(8);
        cluster.run(10, (0..channels).map(|number| posting("ada", &format!("c{number:03}"), "hi")).collect());

        let memo = unchecked_memo();
        let window = Window { skip: 0, limit: 20 };
        let find =
            FindChannels { words: Label::new("c007").ok(), names: None, is_archived: None, user: user("ada"), window };
        let [_, (matches, work)] = [(); 2].map(|()| counted(&cluster, Some(&memo), find.clone()));
        assert_eq!(matches.total, 1);
        work
    };
    assert_eq!(work_among(10), work_among(100));
}

#[test]
fn the_check_of_a_posts_channel_name_costs_the_same_among_ten_times_the_private_channels() {
    let open = |cluster: &mut Cluster, number: u8, title: &str| {
        let channel =
            ChannelName::of_private(std::array::from_fn(
                |digit| if digit < 2 { number >> (4 * digit) & 15 } else { 0 },
            ));
        let opening = Opening { title: Label::new(title).ok(), members: vec![user("ada")] }.into();
        cluster.by("ada", OpenConversation { channel, opening }).expect("opened");
    };
    let work_among = |private_channels: u8| {
        let mut cluster = Cluster::team(14);
        let mut memo = unchecked_memo();
        cluster.stamps = Some(memo.stamps.clone());
        let mut check = |cluster: &Cluster, name: &str| {
            memo.as_of = memo.stamps.now();
            let caller = Caller { user: user("ada"), proof: Proof::Operator };
            counted(cluster, Some(&memo), By { caller, read: ReadNamesakes { name: channel(name) } })
        };

        (1..=private_channels).for_each(|number| open(&mut cluster, number, "plans"));
        let [_, (unique, work)] = [(); 2].map(|()| check(&cluster, "general"));
        assert!(unique.is_unique);

        open(&mut cluster, 0, "Hiring");
        cluster.by("eve", create("hiring")).expect("created");
        assert!(!check(&cluster, "hiring").0.is_unique);
        work
    };
    assert_eq!(work_among(5), work_among(50));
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

/// The answer to an operator's second read in a team of SCIM. Fails if that read costs more among ten times the people.
fn repeated_in_larger_team<R: TypedRead + Clone>(read: R) -> R::Answer {
    let [(_, small), (answer, large)] = [10, 100].map(|people| {
        let mut cluster = Cluster::team(14);
        for name in (0..people).map(|number| format!("p{number:03}")) {
            let data = format!(r#"{{"emails":[{{"value":"{name}@Example.org"}}]}}"#);
            let person = Person { id: name.clone(), login: name.clone(), is_active: true, data, ..Person::default() };
            let changes = vec![PersonChange::List { person, wish: user(&name), is_guest: false }];
            cluster.operate(ChangePeople { source: Source::Scim, changes });
        }

        let memo = unchecked_memo();
        let caller = Caller { user: UserName::operator(), proof: Proof::Operator };
        let [_, second] =
            [(); 2].map(|()| counted(&cluster, Some(&memo), By { caller: caller.clone(), read: read.clone() }));
        second
    });
    assert_eq!(small, large);
    answer
}

fn users_of(listings: Vec<Listing>) -> Vec<UserName> {
    listings.into_iter().map(|listing| listing.user).collect()
}

#[test]
fn a_page_of_listings_costs_the_same_among_ten_times_the_people() {
    let page = repeated_in_larger_team(ReadListingPage { source: Source::Scim, skip: 2, limit: 2 });
    assert_eq!((users_of(page.listings), page.total), (vec![user("p002"), user("p003")], 100));
}

#[test]
fn the_listing_of_an_address_costs_the_same_among_ten_times_the_people() {
    let read = ReadListingsWithAddress::new(Source::Scim, "P007@example.org").expect("an address");
    assert_eq!(users_of(repeated_in_larger_team(read)), [user("p007")]);
}

#[test]
fn a_search_for_a_person_costs_the_same_among_ten_times_the_people() {
    let (words, window) = (Label::new("p007").ok(), Window { skip: 0, limit: 20 });
    let matches =
        repeated_in_larger_team(FindUsers { words, names: None, filter: UserFilter::Active, channel: None, window });
    assert_eq!(Vec::from_iter(matches.found.into_iter().map(|one| one.profile.account.user)), [user("p007")]);
}

/// The answer to a user's second read. Fails if it needs more lookups or scans once `fill` has added ten times as much.
fn repeated_at_ten_times<R: TypedRead>(by: &str, read: R, fill: impl Fn(&mut Cluster, usize)) -> (R::Answer, Work) {
    let [(_, small), (answer, large)] = [30, 300].map(|count| {
        let mut cluster = Cluster::team(14);
        fill(&mut cluster, count);

        let memo = unchecked_memo();
        let caller = Caller { user: user(by), proof: Proof::Operator };
        let [_, second] =
            [(); 2].map(|()| counted(&cluster, Some(&memo), By { caller: caller.clone(), read: read.clone() }));
        second
    });
    assert!(large.lookups + large.scans <= small.lookups + small.scans, "{small:?} {large:?}");
    (answer, large)
}

/// Ada is in each of these private channels, and is mentioned there with the number of the channel.
fn mention_in_channels(cluster: &mut Cluster, count: usize) {
    for number in 0..count {
        let channel = numbered_channel(number).channel;
        let opening = Opening { title: Label::new("plans").ok(), members: vec![user("ada"), user("bob")] }.into();
        cluster.by("bob", OpenConversation { channel: channel.clone(), opening }).expect("opened");

        let with = vec![PostPart::Mentions(vec![user("ada")])];
        cluster.by("bob", rich_post(channel.as_str(), &format!("@ada {number}"), with)).expect("posted");
    }
}

fn texts(page: &MessagePage) -> Vec<&str> {
    page.messages.iter().map(|message| message.text).collect()
}

#[test]
fn a_page_of_the_inbox_reads_only_the_conversations_of_its_items() {
    let read = ReadInbox { user: user("ada"), reasons: Vec::new(), limit: 2, before: None };
    let (inbox, _) = repeated_at_ten_times("ada", read, mention_in_channels);
    assert_eq!((texts(&inbox.page), inbox.page.has_more), (vec!["@ada 299", "@ada 298"], true));
}

#[test]
fn only_the_most_active_conversations_are_described() {
    let (listed, _) = repeated_at_ten_times("ada", ReadMostActive { user: user("ada"), count: 2 }, mention_in_channels);
    let keys = Vec::from_iter(listed.into_iter().map(|one| one.conversation.channel.name));
    assert_eq!(keys, [299, 298].map(|number| numbered_channel(number).channel));
}

#[test]
fn a_search_among_stars_looks_up_only_its_page() {
    let (period, resume) = (Period::default(), Box::default());
    let read = FindMessages { terms: vec![Term::HasStar], period, ids: period, limit: 2, resume };
    let (hits, work) = repeated_at_ten_times("ada", read, |cluster, count| {
        for number in 0..count {
            let posted = cluster.by("bob", rich_post("general", &number.to_string(), Vec::new())).expect("posted");
            let id = posted.message().expect("a message").id;
            cluster.by("eve", Star { id }).expect("starred");
        }
    });
    assert_eq!(texts(&hits.page), ["299", "298"]);
    assert!(work.pairs < 30, "{work:?}");
}

#[test]
fn a_repeated_search_among_imported_stars_looks_up_only_its_page() {
    let (period, resume) = (Period::default(), Box::default());
    let read = FindMessages { terms: vec![Term::HasStar], period, ids: period, limit: 2, resume };
    let (hits, _) = repeated_at_ten_times("ada", read, |cluster, count| {
        cluster.at += 1_000;
        for number in 0..count {
            let with = vec![PostPart::PostedAt(Timestamp((count - number) as u64))];
            let posted = cluster.by("bob", rich_post("general", &number.to_string(), with)).expect("posted");
            cluster.by("eve", Star { id: posted.message().expect("a message").id }).expect("starred");
        }
    });
    assert_eq!(texts(&hits.page), ["0", "1"]);
}

#[test]
fn the_stars_of_a_user_are_read_only_in_the_channels_of_the_page() {
    let read = ReadStarsOf { user: user("bob"), page: page(2) };
    let (list, _) = repeated_at_ten_times("bob", read, |cluster, count| {
        for number in 0..count {
            let name = format!("c{number}");
            cluster.by("bob", create(&name)).expect("created");
            let posted = cluster.by("bob", rich_post(&name, &name, Vec::new())).expect("posted");
            cluster.by("bob", Star { id: posted.message().expect("a message").id }).expect("starred");
        }
    });
    assert_eq!((texts(&list), list.has_more), (vec!["c299", "c298"], true));
}

#[test]
fn a_rare_user_of_the_audit_log_is_found_without_reading_other_entries() {
    let page = ReadAudit { limit: 9, before: None };
    let read = ReadAuditOf { user: Some(user("p7")), types: vec!["user_added".into()], page };
    let (found, work) = repeated_at_ten_times("ada", read, |cluster, count| {
        for number in 0..4 * count {
            let link = TokenHash(*blake3::hash(&number.to_be_bytes()).as_bytes()).into();
            cluster.operate(AddUser { user: user(&format!("p{number}")), is_admin: false, link });
        }
    });
    assert_eq!(Vec::from_iter(found.entries.iter().map(|entry| entry.change.user())), [Some(&user("p7"))]);
    assert_eq!((found.has_more, work.pairs), (false, 0));
}

#[test]
fn the_list_of_suspensions_costs_the_same_among_ten_times_the_people() {
    assert_eq!(repeated_in_larger_team(ReadSuspensions).accounts, []);
}

#[test]
fn a_page_before_a_date_skips_the_later_messages_of_an_import() {
    let period = Period { before: Some(Timestamp(3)), after: None };
    let read = During { period, read: ReadHistory { channel: channel("general"), page: page(9) } };
    let (found, work) = repeated_at_ten_times("ada", read, |cluster, count| {
        for at in (1..=4 * count as u64).map(Timestamp) {
            cluster.by("bob", rich_post("general", &at.0.to_string(), vec![PostPart::PostedAt(at)])).expect("posted");
        }
    });
    assert_eq!(texts(&found), ["2", "1"]);
    assert!(work.pairs < 200, "{work:?}");
}

#[test]
fn a_page_after_a_date_skips_the_earlier_messages_of_an_import_but_no_post_among_them() {
    let mut cluster = Cluster::team(14);
    let mut post = |text: &str, with| cluster.by("bob", rich_post("general", text, with)).expect("posted");
    for at in (1..=1_502).map(Timestamp) {
        post(&at.0.to_string(), vec![PostPart::PostedAt(at)]);
        if at.0 == 700 {
            post("today", Vec::new());
        }
    }

    for (ascending, expected) in [(true, ["today", "1501", "1502"]), (false, ["1502", "1501", "today"])] {
        let period = Period { before: None, after: Some(Timestamp(1_500)) };
        let history = ReadHistory { channel: channel("general"), page: Page { ascending, ..page(9) } };
        let found = cluster.read("ada", During { period, read: history }).expect("a page");
        assert_eq!((texts(&found), found.has_more), (expected.to_vec(), false));
    }
}

#[test]
fn a_repeated_page_after_a_date_does_not_read_the_earlier_messages_of_an_import() {
    let period = Period { before: None, after: Some(Timestamp(2_000)) };
    let read = During { period, read: ReadHistory { channel: channel("general"), page: page(9) } };
    let (found, work) = repeated_at_ten_times("ada", read, |cluster, count| {
        cluster.at += 10_000;
        for at in (0..=384 + 4 * count as u64).map(|number| Timestamp(2_001 - number)) {
            cluster.by("bob", rich_post("general", &at.0.to_string(), vec![PostPart::PostedAt(at)])).expect("posted");
        }
    });
    assert_eq!(texts(&found), ["2001"]);
    assert!(work.pairs < 600, "{work:?}");
}

#[test]
fn a_run_of_deleted_messages_passes_hidden_replies_and_ends_at_a_living_thread() {
    let mut cluster = Cluster::team(14);
    let thread = cluster.posts_text("bob", "Regretted");
    let replies = Vec::from_iter((0..450).map(|_| cluster.replies("bob", thread, "Noise")));
    let posts = Vec::from_iter((0..3).map(|_| cluster.posts_text("bob", "Noise")));
    for id in [&[thread], &replies[..449], &posts].concat() {
        cluster.by("bob", DeleteMessage { id }).expect("deleted");
    }

    let last = |thread, after, ascending| {
        let read = ReadDeletedRun { channel: channel("general"), thread, after, ascending };
        cluster.read("ada", read).expect("a run").last
    };
    assert_eq!(last(None, posts[2], false), replies[0]);
    assert_eq!(last(Some(thread), replies[0], true), replies[448]);
    assert_eq!(last(Some(thread), replies[448], true), replies[448]);
}

#[test]
fn a_search_for_a_person_reads_only_the_neighbours_of_a_changed_account() {
    let mut cluster = Cluster::team(14);
    for name in (0..1_000).map(|number| format!("p{number}")) {
        let person = Person { id: name.clone(), login: name.clone(), is_active: true, ..Person::default() };
        let changes = vec![PersonChange::List { person, wish: user(&name), is_guest: false }];
        cluster.operate(ChangePeople { source: Source::Scim, changes });
    }
    let (words, window) = (Label::new("p7").ok(), Window { skip: 0, limit: 1 });
    let read = FindUsers { words, names: None, filter: UserFilter::Active, channel: None, window };
    let read = By { caller: Caller { user: user("ada"), proof: Proof::Operator }, read };
    let mut memo = Memo::new(Arc::new(Stamps::new([1; 16], 1 << 16)), memo::BYTES_MAX);
    memo.is_checked = false;
    assert_eq!(counted(&cluster, Some(&memo), read.clone()).0.total, 111);

    cluster.operate(DisableUser { user: user("p7") });
    memo.as_of = memo.stamps.advance();
    memo.stamps.set(Part::Team, PEOPLE.as_bytes(), memo.as_of);
    memo.stamps.set(Part::Person, b"p7", memo.as_of);
    let (matches, work) = counted(&cluster, Some(&memo), read);
    assert_eq!(matches.total, 110);
    assert!(work.lookups < 500 && work.pairs < 1_100, "{work:?}");
}
