//! Tests of stars, and of their limits on pages.

use crate::table::failure::Failure;
use crate::table::family::Family;
use crate::table::keys;
use crate::table::kv::{Table, TableError, WriteBatch};
use crate::table::overlay::encode;
use crate::testing::prelude::*;

/// `count` users with names of `length` bytes.
fn crowd(count: usize, length: usize) -> Vec<UserName> {
    (0..count).map(|n| user(&format!("{n:0length$}"))).collect()
}

/// Writes the records directly, as if each user had starred the message.
fn starred_by(cluster: &mut Cluster, id: u64, users: &[UserName]) {
    let (channel, id) = (channel("general"), Timestamp(id));
    let mut places = vec![0xff_u8; users.len() / 8];
    places.extend(Some((1 << (users.len() % 8)) - 1).filter(|rest| *rest > 0));
    let mut batch = WriteBatch::default();
    batch.put(Table::Store, keys::stars(&channel, id), encode(&places));
    users.iter().for_each(|user| batch.put(Table::Store, keys::user_star(&channel, user, id), Vec::new()));
    for (part, users) in (0..).zip(users.chunks(25)) {
        batch.put(Table::Store, keys::user_list(Family::StarUsers, &channel, id, part), encode(&users));
    }
    cluster.disk.write(batch);
}

#[test]
fn api_a_star_twice_is_one_and_names_are_sorted() {
    let mut cluster = Cluster::of_version(8);
    cluster.run(10, vec![posting("ada", "general", "hi")]);
    let stars = [("eve", true), ("bob", true), ("eve", true), ("ada", true), ("bob", false), ("bob", false)];
    let expected: [&[&str]; 6] =
        [&["eve"], &["bob", "eve"], &["bob", "eve"], &["ada", "bob", "eve"], &["ada", "eve"], &["ada", "eve"]];
    for (n, ((by, starred), expected)) in stars.into_iter().zip(expected).enumerate() {
        let outcomes = cluster.run(20 + n as u64, vec![starring(by, 10, starred)]);
        assert_eq!(outcomes, vec![Outcome::Message(posted(10, "ada", "general", "hi", expected))]);
    }
    assert_eq!(cluster.message(10), posted(10, "ada", "general", "hi", &["ada", "eve"]));
    let both = vec![starring("ada", 10, false), starring("eve", 10, false)];
    cluster.run(30, both);
    let all = Query::Stars(ReadStars { channel: channel("general"), user: None, page: page(9) });
    assert_eq!(cluster.ids(all), (vec![], false));
}

#[test]
fn api_the_user_names_of_stars_count_towards_the_page_limit() {
    let mut cluster = Cluster::of_version(8);
    cluster.run(10, (0..15).map(|_| posting("ada", "general", "hi")).collect());
    (10..25).for_each(|id| starred_by(&mut cluster, id, &crowd(1_000, 80)));
    let newest = Page { limit: 100, before: None, after: None, ascending: false };
    assert_eq!(cluster.ids(history("general", newest)), ((15..25).rev().collect(), true), "96,000 bytes of names each");
    let oldest = Page { limit: 100, before: None, after: None, ascending: true };
    assert_eq!(cluster.ids(history("general", oldest)), ((10..20).collect(), true));
}

/// If only the shown names counted, a page of 1,000 such messages would block the storage for half a second.
#[test]
fn api_the_user_names_of_removed_stars_count_towards_the_page_limit() {
    let mut cluster = Cluster::of_version(8);
    cluster.run(10, (0..15).map(|_| posting("ada", "general", "hi")).collect());
    for id in 10..25 {
        starred_by(&mut cluster, id, &crowd(1_000, 80));
        let mut batch = WriteBatch::default();
        batch.put(Table::Store, keys::stars(&channel("general"), Timestamp(id)), encode(&vec![1_u8]));
        cluster.disk.write(batch);
    }
    assert_eq!(cluster.message(10).starred_by.len(), 1);
    let stars = Query::Stars(ReadStars { channel: channel("general"), user: None, page: page(100) });
    for (asked, shown) in [(history("general", page(100)), 10), (stars, 11)] {
        let (ids, has_more) = cluster.ids(asked);
        assert_eq!((ids.len(), has_more), (shown, true));
    }
}

#[test]
fn s1_a_star_whose_name_is_gone_is_damage() {
    let mut cluster = Cluster::of_version(8);
    cluster.run(10, vec![posting("ada", "general", "hi")]);
    cluster.run(20, vec![starring("ada", 10, true)]);
    let mut batch = WriteBatch::default();
    batch.delete(Table::Store, keys::user_list(Family::StarUsers, &channel("general"), Timestamp(10), 0));
    cluster.disk.write(batch);
    let found = crate::reads::query(&cluster.disk, &Query::Message(ReadMessage { id: Timestamp(10) }));
    assert!(matches!(found, Err(Failure::Table(TableError::Damaged { .. }))), "{found:?}");
}

#[test]
fn api_stars_are_found_by_channel_and_by_user() {
    let mut cluster = filled(9);
    for (n, (by, id)) in [("ada", 20), ("bob", 20), ("ada", 50), ("bob", 80), ("ada", 21)].into_iter().enumerate() {
        cluster.run(200 + n as u64, vec![starring(by, id, true)]);
    }
    let stars =
        |by: Option<&str>, page| Query::Stars(ReadStars { channel: channel("general"), user: by.map(user), page });
    assert_eq!(cluster.ids(stars(None, page(9))), (vec![80, 50, 20], false));
    assert_eq!(cluster.ids(stars(None, page(2))), (vec![80, 50], true));
    assert_eq!(cluster.ids(stars(Some("ada"), page(9))), (vec![50, 20], false));
    assert_eq!(cluster.ids(stars(Some("bob"), Page { ascending: true, ..page(1) })), (vec![20], true));
    assert_eq!(cluster.ids(stars(Some("eve"), page(9))), (vec![], false));
    let Ok(Found::Messages { messages, .. }) = cluster.ask(history("general", page(9))) else { panic!("messages") };
    let starred = messages.iter().map(|m| (m.id.0, m.starred_by.len())).filter(|(_, n)| *n > 0).collect::<Vec<_>>();
    assert_eq!(starred, vec![(80, 1), (50, 1), (20, 2)]);
    cluster.run(300, vec![starring("ada", 50, false)]);
    assert_eq!(cluster.ids(stars(Some("ada"), page(9))), (vec![20], false));
}

#[test]
fn api_a_users_stars_are_found_in_all_channels() {
    let mut cluster = Cluster::of_version(8);
    // One name begins with another, and one user's name with another's.
    let channels = ["a", "a-b", "ab", "c"];
    let posts = (0..40).map(|n| posting("ada", channels[n % 4], "hi")).collect();
    cluster.run(100, posts);
    let own = [100, 101, 105, 106, 119, 138, 139];
    cluster.run(200, own.iter().map(|id| starring("bo", *id, true)).collect());
    cluster.run(300, [102, 103, 139].iter().map(|id| starring("bob", *id, true)).collect());
    let stars = |page| Query::StarsOf(ReadStarsOf { user: user("bo"), page });
    let find = |page: Page| {
        let within = |id: &u64| page.before.is_none_or(|b| *id < b.0) && page.after.is_none_or(|a| *id > a.0);
        let mut all: Vec<u64> = own.into_iter().filter(within).collect();
        if !page.ascending {
            all.reverse();
        }
        let has_more = all.len() > page.limit as usize;
        all.truncate(page.limit as usize);
        (all, has_more)
    };
    let bounds = [None, Some(Timestamp(100)), Some(Timestamp(106)), Some(Timestamp(139))];
    for (before, after) in bounds.into_iter().flat_map(|before| bounds.map(|after| (before, after))) {
        for (limit, ascending) in (1..9).flat_map(|limit| [(limit, false), (limit, true)]) {
            let page = Page { limit, before, after, ascending };
            assert_eq!(cluster.ids(stars(page)), find(page), "{page:?}");
        }
    }
    let Ok(Found::MessagesAcrossChannels { messages, .. }) = cluster.ask(stars(page(1))) else { panic!("messages") };
    assert_eq!(messages, [posted(139, "ada", "c", "hi", &["bo", "bob"])]);
    cluster.run(400, vec![starring("bo", 139, false)]);
    assert_eq!(cluster.ids(stars(page(1))), (vec![138], true));
    assert_eq!(cluster.ids(Query::StarsOf(ReadStarsOf { user: user("b"), page: page(9) })), (vec![], false));
}

#[test]
fn api_names_that_just_fill_a_page_are_shown_and_a_byte_more_goes_to_the_next() {
    let rest = PAGE_BYTES_MAX - 10 * 96_000;
    for (last_name, shown) in [(rest % 96 - 16, 11), (rest % 96 - 15, 10)] {
        let mut cluster = Cluster::of_version(8);
        cluster.run(10, (0..11).map(|_| posting("ada", "general", "hi")).collect());
        (11..21).for_each(|id| starred_by(&mut cluster, id, &crowd(1_000, 80)));
        let oldest = [crowd(rest / 96, 80), crowd(1, last_name)].concat();
        starred_by(&mut cluster, 10, &oldest);
        let (ids, has_more) = cluster.ids(history("general", page(99)));
        assert_eq!((ids.len(), has_more), (shown, shown < 11), "{last_name}");
        assert_eq!(cluster.message(10).starred_by.len(), oldest.len());
    }
}

#[test]
fn api_a_thousand_users_may_ever_star_a_message_and_each_again_and_again() {
    let mut cluster = Cluster::of_version(8);
    cluster.run(10, vec![posting("ada", "general", "hi")]);
    let users = crowd(1_000, 80);
    starred_by(&mut cluster, 10, &users[..999]);
    let star = |by: &str| starring(by, 10, true);
    let [known, last, late] = [users[0].as_str(), users[999].as_str(), "late"];
    assert_eq!(cluster.validate(&[star(last)]), [Ok(channel("general"))]);
    let outcome = &cluster.run(20, vec![star(last), star(late)])[..];
    let [Outcome::Message(Message { starred_by, .. }), Outcome::Aborted] = outcome else { panic!("{outcome:?}") };
    assert_eq!(*starred_by, users);
    cluster.run(30, vec![starring(known, 10, false)]);
    let full = Err(Refusal::TooManyStars(Timestamp(10)));
    let valid = || Ok(channel("general"));
    let asked = [star(late), star(known), starring(late, 10, false)];
    assert_eq!(cluster.validate(&asked), [full, valid(), valid()], "a place is for good");
    cluster.run(40, vec![star(known)]);
    assert_eq!(cluster.message(10).starred_by, users);
}

#[test]
fn api_other_users_stars_count_towards_the_limit_of_a_users_star_page() {
    let mut cluster = Cluster::of_version(8);
    cluster.run(10, (0..16).map(|_| posting("ada", "general", "hi")).collect());
    let users = crowd(1_000, 80);
    (10..26).for_each(|id| starred_by(&mut cluster, id, &users));
    let starred = |page| Query::Stars(ReadStars { channel: channel("general"), user: Some(users[0].clone()), page });
    let (ids, has_more) = cluster.ids(starred(page(99)));
    assert_eq!((ids.len(), has_more), (11, true), "96,000 bytes of names each");
    assert_eq!(cluster.ids(starred(Page { before: Some(Timestamp(12)), ..page(99) })), (vec![11, 10], false));
}
