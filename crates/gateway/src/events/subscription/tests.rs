//! Ada's stream, over a primary with prepared answers.

use super::{ITEMS_MAX, StreamItem, Subscription};
use crate::events::tests::{Primary, events_over, feed_event, page, page_of};
use crate::events::{Events, Wanted};
use crate::limits::key::ClientKey;
use crate::limits::memory::Memory;
use crate::limits::table::USER_BYTES_MAX;
use crate::service::Caller;
use crate::signals::{ClientId, Interest, Signals};
use futures_util::FutureExt;
use lockstep_chat::{
    Account, AccountChange, ChannelName, Found, FoundUser, Matches, PeopleAct, Profile, Proof, Reach, Refusal,
    UserName, Visibility,
};
use lockstep_protocol::feed::{Change, FeedEvent, Position, Subject};
use lockstep_protocol::ids::{Index, Timestamp, ViewNumber};
use lockstep_protocol::operation::{Answer, Receipt};
use serde_json::{Value, json};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::time::{self, Instant};

/// The first check of rights is as of this entry. A second one signs Ada out.
const CHECKED: u64 = 3;

fn user(name: &str) -> UserName {
    UserName::new(name).expect("a name")
}

async fn follow(after: u64, visibility: Visibility) -> (Events, Subscription) {
    follow_with(after, visibility, Vec::new()).await
}

/// The primary gives `further` answers between the two checks.
async fn follow_with(after: u64, visibility: Visibility, further: Vec<Answer>) -> (Events, Subscription) {
    let receipt = Receipt { view: ViewNumber(1), index: Index(CHECKED), copies: 0 };
    let mut answers = vec![Answer::Read(Found::Visibility(visibility.into()), receipt)];
    answers.extend(further);
    answers.push(Answer::Failed(Refusal::Unauthenticated.into()));
    let events = events_over(Arc::new(Primary(Mutex::new(answers.into()))));

    let caller = Caller { user: Some("ada".into()), proof: Proof::Gateway, needs_origin_check: false };
    let after = Position::after_entry(ViewNumber(1), Index(after));
    let wanted = Wanted { is_joined: true, ..Wanted::default() };
    let budget = Memory::default().budget(ClientKey::User(user("ada")));
    let mut stream = events.follow(caller, Some(after), wanted, &budget).await.expect("a stream");

    assert!(stream.next(&mut Vec::new()).now_or_never().is_none());
    (events, stream)
}

fn guest_who_knows(name: &str) -> Visibility {
    Visibility { reach: Reach::Guest, people: Some([user("ada"), user(name)].into()), ..Visibility::default() }
}

/// One field of each of the next items.
async fn next(stream: &mut Subscription, pointer: &str) -> Vec<Value> {
    let mut items = Vec::new();
    stream.next(&mut items).await;

    let parse = |item: &StreamItem| serde_json::from_str::<Value>(&item.message()).expect("JSON");
    items.iter().map(|item| parse(item).pointer(pointer).cloned().unwrap_or_default()).collect()
}

fn changed(entry: u64, name: &str) -> FeedEvent {
    let account = Account {
        user: user(name),
        added_at: Timestamp(1),
        is_admin: false,
        is_disabled: false,
        has_password: false,
        display_name: None,
        seen_at: None,
    };
    let mut profile = Profile { account, attributes: Default::default() };
    profile.attributes.reach = (name == "guest").then_some(Reach::Guest);
    FeedEvent {
        subject: Subject::Profile(profile.into()),
        ..feed_event(entry, Change::UserChanged { user: user(name) })
    }
}

/// Changes four profiles, and returns those that arrive. Eve's event lies within the range of Bob's two.
async fn profiles(events: &Events, stream: &mut Subscription) -> Vec<Value> {
    let all = (stream.position().index.0 + 1..).zip(["ada", "bob", "eve", "bob", "guest"]);
    events.0.hear(page_of(all.map(|(entry, name)| changed(entry, name)).collect()));
    next(stream, "/account/handle").await
}

#[actix_rt::test]
async fn only_a_start_beyond_the_first_check_needs_a_second_one() {
    for (after, first) in [(CHECKED, "team_changed"), (CHECKED + 1, "signed_out")] {
        let (events, mut stream) = follow(after, Visibility::default()).await;
        events.0.hear(page(9, Change::TeamChanged));
        events.0.updates.send_replace(());

        assert_eq!(next(&mut stream, "/type").await, [first]);
    }
}

#[actix_rt::test]
async fn a_stream_gets_the_profiles_of_named_people_of_its_caller_and_of_guests() {
    let (events, mut stream) = follow(1, Visibility::default()).await;
    assert_eq!(profiles(&events, &mut stream).await, ["ada", "eve", "bob", "guest"]);

    for (people, expected) in [
        (Some(vec![user("zoe"), user("max"), user("bob")]), vec!["ada", "bob", "guest"]),
        (Some(Vec::new()), vec!["ada", "guest"]),
        (None, vec!["ada", "eve", "bob", "guest"]),
    ] {
        stream.name_people(people).expect("room");
        assert!(stream.next(&mut Vec::new()).now_or_never().is_none());
        assert_eq!(profiles(&events, &mut stream).await, expected);
    }
}

#[actix_rt::test]
async fn every_stream_hears_once_that_a_guest_has_become_a_member() {
    let (events, mut stream) = follow(1, Visibility::default()).await;
    stream.name_people(Some(Vec::new())).expect("room");
    assert!(stream.next(&mut Vec::new()).now_or_never().is_none());

    let change = Change::Account(AccountChange::People { user: user("bob"), act: PeopleAct::ReachSet(Reach::Team) });
    events.0.hear(page_of(vec![feed_event(4, change), changed(5, "bob"), changed(6, "ada")]));

    assert_eq!(next(&mut stream, "/account/handle").await, ["bob", "ada"]);
    assert_eq!(profiles(&events, &mut stream).await, ["ada", "guest"]);
}

#[actix_rt::test]
async fn naming_shows_a_guest_no_stranger_and_needs_space_in_the_budget() {
    let (events, mut stream) = follow(1, guest_who_knows("bob")).await;
    stream.name_people(Some(vec![user("bob"), user("eve")])).expect("room");

    let all = stream.claim.budget().claim(USER_BYTES_MAX);
    assert!(stream.name_people(Some(vec![user("zoe"); 500])).is_err());
    drop(all);

    assert_eq!(profiles(&events, &mut stream).await, ["ada", "bob"]);
}

#[actix_rt::test]
async fn presence_is_answered_among_events_and_with_the_rights_of_the_stream() {
    let (events, mut stream) = follow(1, guest_who_knows("bob")).await;
    let signals = Signals::default();
    actix_rt::spawn(signals.clone().run(Arc::new(Primary::default())));
    for name in ["bob", "eve"] {
        signals.update(&user(name), ClientId(1), &Interest { is_active: true, ..Interest::default() });
    }
    while !signals.is_active(&user("eve")) {
        tokio::task::yield_now().await;
    }
    stream.add_signals(signals.listen(user("ada"), ClientId(1)));
    let interest = || Interest { people: ["ada", "bob", "eve"].map(user).into(), ..Interest::default() };

    stream.set_presence(interest(), Vec::new()).expect("room");
    assert_eq!(next(&mut stream, "/active").await, [json!(["bob"])]);

    stream.set_presence(interest(), Vec::new()).expect("room");
    events.0.hear(page(4, Change::TeamChanged));
    assert_eq!(next(&mut stream, "/type").await, ["team_changed", "present"]);

    // The check comes even before the events that precede the change of the account.
    stream.set_presence(interest(), Vec::new()).expect("room");
    events.0.hear(page(5, Change::TeamChanged));
    events.0.hear(page(6, Change::Account(AccountChange::Disabled { user: user("ada") })));
    assert_eq!(next(&mut stream, "/type").await, ["signed_out"]);
}

#[actix_rt::test]
async fn a_stream_is_idle_only_after_it_has_caught_up() {
    let (events, mut stream) = follow(1, Visibility::default()).await;
    events.0.hear(page_of((2..).take(ITEMS_MAX + 1).map(|entry| feed_event(entry, Change::TeamChanged)).collect()));

    for (count, is_idle) in [(ITEMS_MAX, false), (1, true)] {
        assert_eq!(next(&mut stream, "/type").await.len(), count);
        assert_eq!(stream.is_idle, is_idle);
    }
}

#[actix_rt::test]
async fn a_stream_goes_on_after_a_failed_fetch_without_a_wake_up() {
    let (events, mut stream) = follow(1, Visibility::default()).await;
    let timeout = Duration::from_secs(60);
    stream.keep_alive.as_mut().reset(Instant::now() + 10 * timeout);

    // The fetch uses up the wake-up of this event.
    stream.fetch = Some(std::future::ready(None).boxed().shared());
    events.0.hear(page(4, Change::TeamChanged));

    assert_eq!(time::timeout(timeout, next(&mut stream, "/type")).await.expect("the stream goes on"), ["team_changed"]);
}

#[actix_rt::test]
async fn a_guest_follows_joins_and_leaves_without_the_whole_list() {
    let Subject::Profile(profile) = changed(1, "bob").subject else { panic!("a profile") };
    let bob = FoundUser { profile: *profile, is_member: false, link_expires_at: None };
    let receipt = Receipt { view: ViewNumber(1), index: Index(9), copies: 0 };
    let lookup = |found| Answer::Read(Found::FoundUsers(Matches { found, total: 0 }), receipt);

    for (answer, expected) in [
        (lookup(vec![bob]), json!(["ada", "eve", "bob"])),
        (lookup(Vec::new()), json!(["ada", "eve"])),
        // The whole check follows, and signs Ada out.
        (Answer::Failed(Refusal::Unauthenticated.into()), json!([null])),
    ] {
        let channel = ChannelName::new("shared").expect("a name");
        let visibility = Visibility { channels: vec![channel.clone()], ..guest_who_knows("bob") };
        let (events, mut stream) = follow_with(1, visibility, vec![answer]).await;

        let join = feed_event(4, Change::MemberAdded { channel: channel.clone(), member: user("eve") });
        let leave = feed_event(5, Change::MemberRemoved { channel, member: user("bob") });
        events.0.hear(page_of(vec![join, leave]));

        assert_eq!(next(&mut stream, "/type").await, ["member_added", "member_removed"]);
        assert_eq!(json!(profiles(&events, &mut stream).await), expected);
    }
}

#[actix_rt::test]
async fn a_stream_that_has_caught_up_pauses_before_its_next_delivery() {
    let (events, mut stream) = follow(1, Visibility::default()).await;
    let begun = Instant::now();
    for entry in [2, 3] {
        events.0.hear(page(entry, Change::TeamChanged));
        assert_eq!(next(&mut stream, "/type").await, ["team_changed"]);
    }
    assert!(begun.elapsed() >= super::DELIVERY_PAUSE);
}
