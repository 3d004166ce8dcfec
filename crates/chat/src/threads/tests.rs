//! Tests of threads and hidden replies.

use super::deleted;
use crate::table::overlay::Overlay;
use crate::testing::prelude::*;
use crate::types::page::Messages;

fn reply(to_channel: &str, to: u64, is_shown: bool) -> Action {
    let text = Text::new("yes").expect("a text");
    let post = Box::new(Post { channel: channel(to_channel), text, create_channel: false });
    RichPost { post, with: vec![PostPart::Reply { to: Timestamp(to), is_shown }] }.into()
}

impl Cluster {
    fn says(&mut self, action: Action) -> u64 {
        match self.try_it("ada", Proof::Claimed, action).expect("posted").split().0 {
            Outcome::Message(message) | Outcome::FirstMessage(message) => message.id.0,
            other => panic!("{other:?}"),
        }
    }

    fn begins(&mut self, name: &str) -> u64 {
        let text = Text::new("lunch?").expect("a text");
        self.says(Post { channel: channel(name), text, create_channel: true }.into())
    }

    fn notes(&self, id: u64) -> Vec<Note> {
        let (_, mut notes) = self.ask(Query::Message(ReadMessage { id: Timestamp(id) })).expect("there").split();
        notes.remove(&Timestamp(id)).unwrap_or_default()
    }

    fn listed(&self, query: Query) -> Vec<u64> {
        match self.ask(query).expect("found").split().0 {
            Found::Messages { messages, has_more: false } => messages.iter().map(|message| message.id.0).collect(),
            other => panic!("{other:?}"),
        }
    }
}

fn without_replies(page: Page) -> Query {
    Query::WithoutHiddenReplies(ReadWithoutHiddenReplies { channel: channel("general"), page })
}

#[test]
fn threads_a_reply_joins_the_thread_of_the_message_that_it_answers() {
    let mut cluster = Cluster::open();
    let first = cluster.begins("general");
    let second = cluster.says(reply("general", first, false));
    let third = cluster.says(reply("general", second, true));
    let other = cluster.begins("general");
    let thread = |is_shown| vec![Note::Thread { first: Timestamp(first), is_shown }];
    assert_eq!((cluster.notes(second), cluster.notes(third)), (thread(false), thread(true)));
    assert_eq!(cluster.notes(first), [Note::Replies { count: 2, last_at: Timestamp(third) }]);
    let replies = |id| Query::Replies(ReadReplies { id: Timestamp(id), page: page(10) });
    assert_eq!((cluster.listed(replies(first)), cluster.listed(replies(other))), (vec![third, second], vec![]));
    assert_eq!(cluster.listed(without_replies(page(10))), [other, third, first]);
    let all = Query::History(ReadHistory { channel: channel("general"), page: page(10) });
    assert_eq!(cluster.listed(all), [other, third, second, first], "older programs see every message");
}

#[test]
fn threads_a_page_says_nothing_of_the_replies_that_it_leaves_out() {
    let mut cluster = Cluster::open();
    let first = cluster.begins("general");
    let second = cluster.says(reply("general", first, false));
    let third = cluster.begins("general");
    for id in [second, third] {
        cluster.says(Star { id: Timestamp(id) }.into());
    }
    let all = [third, first].map(|id| cluster.message(id));
    assert_eq!(all[0].starred_by.len(), 1);
    let (found, _) = cluster.ask(without_replies(page(10))).expect("found").split();
    assert_eq!(found, Found::Messages { messages: Messages::of(channel("general"), &all), has_more: false });
}

#[test]
fn threads_a_reply_to_nothing_or_from_another_channel_is_refused() {
    let mut cluster = Cluster::open();
    let (first, _) = (cluster.begins("general"), cluster.begins("random"));
    let refused = |refusal: Refusal| Err(refusal);
    let mut try_it = |action| cluster.try_it("bob", Proof::Claimed, action);
    assert_eq!(try_it(reply("random", first, false)), refused(Refusal::ThreadElsewhere(Timestamp(first))));
    assert_eq!(try_it(reply("general", 5, false)), refused(Refusal::MessageNotFound(Timestamp(5))));
}

#[test]
fn threads_a_request_for_a_reply_is_another_one_than_for_a_plain_post() {
    let requests = [reply("general", 5, false), reply("general", 5, true), reply("general", 6, false)];
    let Action::RichPost(RichPost { post, .. }) = &requests[0] else { panic!("a reply") };
    let plain = Action::from((**post).clone());
    let dated = RichPost { post: post.clone(), with: vec![PostPart::PostedAt(Timestamp(7))] }.into();
    assert!(plain.is_same_request(&dated), "the primary adds the time");
    for (n, one) in requests.iter().chain([&plain]).enumerate() {
        for (m, other) in requests.iter().chain([&plain]).enumerate() {
            assert_eq!(one.is_same_request(other), n == m, "{one:?} {other:?}");
        }
    }
}

#[test]
fn threads_a_page_passes_thousands_of_replies_at_once() {
    let mut cluster = Cluster::open();
    let first = cluster.begins("general");
    for _ in 0..11 {
        let operation = |_| Request::claimed("ada", reply("general", first, false));
        cluster.at += 1_000;
        cluster.run(cluster.at, (0..950).map(operation).collect());
    }
    let last_reply = cluster.at + 949;
    assert_eq!(cluster.notes(first)[0], Note::Replies { count: 10_450, last_at: Timestamp(last_reply) });
    assert_eq!(cluster.listed(without_replies(page(10))), [first]);
    cluster.at += 1_000;
    let last = cluster.begins("general");
    for ascending in [false, true] {
        let mut both = [last, first];
        if ascending {
            both.reverse();
        }
        assert_eq!(cluster.listed(without_replies(Page { ascending, ..page(10) })), both);
        // Bounds within the replies.
        let middle = Some(Timestamp(first + 5_000));
        assert_eq!(cluster.listed(without_replies(Page { ascending, before: middle, ..page(10) })), [first]);
        assert_eq!(cluster.listed(without_replies(Page { ascending, after: middle, ..page(10) })), [last]);
    }
}

fn delete(cluster: &mut Cluster, id: u64) {
    cluster.try_it("ada", Proof::Claimed, DeleteMessage { id: Timestamp(id) }).expect("deleted");
}

#[test]
fn a_thread_knows_its_living_replies() {
    let mut cluster = Cluster::of_version(13);
    let first = cluster.begins("general");
    let living = |cluster: &Cluster| deleted::living_replies(&cluster.notes(first));
    assert_eq!(living(&cluster), None);

    let [one, two] = [(); 2].map(|()| cluster.says(reply("general", first, false)));
    delete(&mut cluster, two);
    delete(&mut cluster, two);
    assert_eq!(living(&cluster), Some((1, Some(Timestamp(one)))));

    delete(&mut cluster, one);
    assert_eq!(living(&cluster), Some((0, None)));

    let three = cluster.says(reply("general", first, false));
    assert_eq!(living(&cluster), Some((1, Some(Timestamp(three)))));
}

#[test]
fn a_timer_counts_the_deletions_from_before_the_upgrade_in_steps() {
    let mut cluster = Cluster::of_version(12);
    let threads = ["general", "general", "plans"].map(|name| {
        let first = cluster.begins(name);
        let replies = Vec::from_iter((0..600).map(|_| cluster.says(reply(name, first, false))));
        delete(&mut cluster, replies[599]);
        (first, replies)
    });
    assert_eq!(cluster.notes(threads[0].0).len(), 1, "version 12 has no count");

    cluster.upgrade(13);
    let mut store = Overlay::new(&cluster.disk);
    deleted::begin_count(&mut store).expect("begun");
    let batch = store.into_batch();
    cluster.disk.write(batch);
    for (_, replies) in &threads {
        delete(&mut cluster, replies[0]);
    }

    let mut steps = 0;
    while let Some(timer) =
        export::read(&cluster.disk, &ReadTimers { after: None }).expect("reads").expect("timers").pop()
    {
        cluster.operate(FireTimer { timer: timer.into() });
        steps += 1;
    }
    assert_eq!(steps, 2);
    for (first, replies) in threads {
        assert_eq!(deleted::living_replies(&cluster.notes(first)), Some((598, Some(Timestamp(replies[598])))));
    }
}
