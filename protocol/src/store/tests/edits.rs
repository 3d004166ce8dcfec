//! Edits, deletions and reactions: their permissions, and that no old text stays in the table.

use super::accounts::{Cluster, refused};
use super::{Bench, user};
use crate::feed::{Change, Event, Subject};
use crate::ids::Timestamp;
use crate::operation::{
    Action, AddUser, AuditEntry, Caller, ChangeStar, ChannelName, DeleteMessage, EditMessage, Emoji, Extras, Found,
    Message, Note, Notes, OperationError, Outcome, Page, Proof, Query, React, Reaction, ReadAudit, ReadHistory,
    ReadMessage, Refusal, Star, Text, TokenHash, UserName,
};
use crate::storage::Verdict;
use crate::storage::kv::{Direction, KeyRange, ReadKv, Table};
use crate::storage::tests::{channel, posting};
use lockstep_chat::reactions::NAMES_MAX;
use std::ops::ControlFlow;

fn text(text: &str) -> Text {
    Text::new(text).expect("a text")
}

fn edit(id: Timestamp, new: &str) -> EditMessage {
    EditMessage { id, text: text(new).into(), known_edit: None, extras: None }
}

impl Cluster {
    fn post(&mut self, by: &str, text: &str) -> Timestamp {
        let action = posting(by, "any", "general", text).action;
        match self.try_it(by, Proof::Claimed, action) {
            Ok(Outcome::Message(message) | Outcome::FirstMessage(message)) => message.id,
            other => panic!("{other:?}"),
        }
    }

    fn read(&self, id: Timestamp) -> (Message, Notes) {
        let (found, notes) = self.bench.ask(Query::Message(ReadMessage { id })).expect("there").split();
        let Found::Message(message) = found else { panic!("{found:?}") };
        (message, notes)
    }

    fn starred_by(&self, id: Timestamp) -> Vec<UserName> {
        self.read(id).0.starred_by
    }

    /// The text and the notes of a message.
    fn shown(&self, id: Timestamp) -> (String, Vec<Note>) {
        let (message, mut notes) = self.read(id);
        (message.text.as_str().to_owned(), notes.remove(&id).unwrap_or_default())
    }
}

/// Whether these bytes are anywhere in the table.
fn holds(bench: &Bench, secret: &str) -> bool {
    let (mut is_there, all) = (false, KeyRange { from: Vec::new(), to: None });
    let scanned = bench.disk.scan(Table::Store, &all, Direction::Forward, &mut |_, value| {
        is_there |= value.windows(secret.len()).any(|part| part == secret.as_bytes());
        Ok(ControlFlow::Continue(()))
    });
    scanned.expect("reads");
    is_there
}

fn history(cluster: &Cluster) -> Vec<(String, Vec<Note>)> {
    let page = Page { limit: 10, before: None, after: None, ascending: true };
    let (found, notes) =
        cluster.bench.ask(Query::History(ReadHistory { channel: channel("general"), page })).expect("there").split();
    let Found::Messages { messages, .. } = found else { panic!("{found:?}") };
    messages.iter().map(|one| (one.text.to_owned(), notes.get(&one.id).cloned().unwrap_or_default())).collect()
}

#[test]
fn edits_an_author_changes_the_text_and_nobody_else_does() {
    let mut cluster = Cluster::open();
    let (first, second) = (cluster.post("ada", "first draft"), cluster.post("bob", "second"));
    assert_eq!(cluster.try_it("bob", Proof::Claimed, edit(first, "mine")), refused(Refusal::NotAuthor(first)));
    let outcome = cluster.try_it("ada", Proof::Claimed, edit(first, "a longer text")).expect("edited");
    let edited = Note::EditedAt(Timestamp(cluster.at));
    let (message, notes) = outcome.split();
    assert_eq!(message.message().map(|message| message.text.as_str()), Some("a longer text"));
    assert_eq!(notes, std::slice::from_ref(&edited));
    assert_eq!(cluster.shown(first), ("a longer text".to_owned(), vec![edited.clone()]));
    assert_eq!(history(&cluster), [("a longer text".to_owned(), vec![edited]), ("second".to_owned(), vec![])]);
    assert!(!holds(&cluster.bench, "first draft") && holds(&cluster.bench, "second"));
    let unknown = Timestamp(5);
    assert_eq!(
        cluster.try_it("ada", Proof::Claimed, edit(unknown, "x")),
        Err(OperationError::MessageNotFound { id: unknown })
    );
    cluster.try_it("bob", Proof::Claimed, edit(second, "third")).expect("edited");
}

#[test]
fn edits_an_edit_based_on_an_outdated_version_is_refused() {
    let mut cluster = Cluster::open();
    let id = cluster.post("ada", "one");
    let after = |known_edit| EditMessage { known_edit: Some(known_edit), ..edit(id, "new") };
    cluster.try_it("ada", Proof::Claimed, after(None)).expect("there was none");
    let last = Timestamp(cluster.at);
    for known in [None, Some(Timestamp(last.0 - 1))] {
        assert_eq!(cluster.try_it("ada", Proof::Claimed, after(known)), refused(Refusal::EditedMeanwhile(id)));
    }
    cluster.try_it("ada", Proof::Claimed, after(Some(last))).expect("the last one");
}

#[test]
fn edits_extras_stay_until_an_edit_has_other_ones() {
    let mut cluster = Cluster::open();
    let id = cluster.post("ada", "one");
    let extras = |text: &str| Extras::new(text).expect("an object");
    for (new, expected) in [
        (None, None),
        (Some(Some(extras("{\"n\":1}"))), Some(extras("{\"n\":1}"))),
        (None, Some(extras("{\"n\":1}"))),
        (Some(Some(extras("{\"n\":2}"))), Some(extras("{\"n\":2}"))),
        (Some(None), None),
    ] {
        cluster
            .try_it("ada", Proof::Claimed, EditMessage { extras: new.map(Box::new), ..edit(id, "new") })
            .expect("edited");
        let shown = cluster
            .shown(id)
            .1
            .into_iter()
            .find_map(|note| if let Note::Extras(extras) = note { Some(extras) } else { None });
        assert_eq!(shown, expected);
    }
    assert!(!holds(&cluster.bench, "{\"n\""));
}

/// Slack's clients want to know whether they changed anything.
#[test]
fn stars_and_reactions_can_be_refused_if_they_change_nothing() {
    let mut cluster = Cluster::open();
    let id = cluster.post("ada", "one");
    let star = |on| Action::from(ChangeStar { id, on });
    let react =
        |on| Action::from(React { id, name: Emoji::new("tada").expect("a name"), on, refuse_if_unchanged: true });
    for change in [&star as &dyn Fn(bool) -> Action, &react] {
        for on in [true, false] {
            assert_eq!(cluster.try_it("bob", Proof::Claimed, change(!on)), refused(Refusal::NothingToChange(id)));
            cluster.try_it("bob", Proof::Claimed, change(on)).expect("a change");
        }
    }
    cluster.try_it("bob", Proof::Claimed, star(true)).expect("a change");
    assert_eq!(cluster.starred_by(id), [user("bob")]);
}

#[test]
fn edits_a_deleted_message_keeps_its_place_and_nothing_shows_its_text() {
    let mut cluster = Cluster::open();
    let posted = posting("ada", "first", "general", "my secret");
    cluster.at += 10;
    let at = cluster.at;
    cluster.bench.run(at, vec![posted.clone()]);
    let id = Timestamp(at);
    cluster.post("bob", "next");
    cluster.try_it("bob", Proof::Claimed, Star { id }).expect("starred");
    assert_eq!(cluster.try_it("bob", Proof::Claimed, DeleteMessage { id }), refused(Refusal::NotAuthor(id)));
    cluster.try_it("ada", Proof::Claimed, edit(id, "my other secret")).expect("edited");
    cluster.try_it("ada", Proof::Claimed, DeleteMessage { id }).expect("deleted");
    let deleted = vec![Note::DeletedAt(Timestamp(cluster.at))];
    assert_eq!(history(&cluster), [(String::new(), deleted.clone()), ("next".to_owned(), vec![])]);
    assert_eq!(cluster.starred_by(id), [user("bob")]);
    assert!(!holds(&cluster.bench, "secret"));

    let Verdict::Known(outcome, _) = cluster.bench.validate(&[posted]).remove(0) else { panic!("it is known") };
    let (outcome, notes) = outcome.split();
    let Some(Message { id: same, text, .. }) = outcome.message() else { panic!("{outcome:?}") };
    assert_eq!((*same, text.as_str(), notes), (id, "", deleted.clone()), "a repeated post brings no text back");

    assert_eq!(cluster.try_it("ada", Proof::Claimed, edit(id, "back")), refused(Refusal::MessageDeleted(id)));
    cluster.try_it("ada", Proof::Claimed, DeleteMessage { id }).expect("again is no error");
    assert_eq!(cluster.shown(id), (String::new(), deleted), "and changes nothing");
}

#[test]
fn reactions_are_shown_by_name_with_their_users_and_go_with_the_message() {
    let mut cluster = Cluster::open();
    let (id, other) = (cluster.post("ada", "done"), cluster.post("ada", "next"));
    let react = |name: &str, on| React { id, name: Emoji::new(name).expect("a name"), on, refuse_if_unchanged: false };
    for (by, name, on) in [("bob", "tada", true), ("ada", "+1", true), ("eve", "tada", true), ("bob", "tada", true)] {
        cluster.try_it(by, Proof::Claimed, react(name, on)).expect("reacted");
    }
    let reaction = |name: &str, users: &[&str]| Reaction {
        name: Emoji::new(name).expect("a name"),
        count: u32::try_from(users.len()).expect("few"),
        users: users.iter().map(|name| user(name)).collect(),
    };
    let both = vec![Note::Reactions(vec![reaction("tada", &["bob", "eve"]), reaction("+1", &["ada"])])];
    assert_eq!(cluster.shown(id), ("done".to_owned(), both.clone()));
    assert_eq!(history(&cluster), [("done".to_owned(), both), ("next".to_owned(), vec![])]);

    cluster.try_it("ada", Proof::Claimed, react("+1", false)).expect("taken back");
    cluster.try_it("ada", Proof::Claimed, react("eyes", false)).expect("no error");
    assert_eq!(cluster.shown(id).1, [Note::Reactions(vec![reaction("tada", &["bob", "eve"])])]);
    for by in ["bob", "eve"] {
        cluster.try_it(by, Proof::Claimed, react("tada", false)).expect("taken back");
    }
    assert_eq!(cluster.shown(id).1, []);

    cluster.try_it("bob", Proof::Claimed, react("tada", true)).expect("reacted");
    cluster.try_it("ada", Proof::Claimed, DeleteMessage { id }).expect("deleted");
    assert_eq!(cluster.shown(id).1, [Note::DeletedAt(Timestamp(cluster.at))]);
    assert_eq!(cluster.try_it("bob", Proof::Claimed, react("tada", true)), refused(Refusal::MessageDeleted(id)));
    assert_eq!(cluster.shown(other).1, []);
}

#[test]
fn reactions_have_room_for_fifty_names() {
    let mut cluster = Cluster::open();
    let id = cluster.post("ada", "done");
    let react = |number: usize| React {
        id,
        name: Emoji::new(&format!("n{number}")).expect("a name"),
        on: true,
        refuse_if_unchanged: false,
    };
    for number in 0..NAMES_MAX {
        cluster.try_it("ada", Proof::Claimed, react(number)).expect("reacted");
    }
    assert_eq!(cluster.try_it("ada", Proof::Claimed, react(NAMES_MAX)), refused(Refusal::TooManyReactions(id)));
    cluster.try_it("bob", Proof::Claimed, react(0)).expect("a known name");
}

/// A former member may still get the events from before the removal.
#[test]
fn edits_an_event_of_a_private_conversation_shows_nothing_later() {
    let shown = |channel: &str, at: u64| {
        let channel = ChannelName::new(channel).expect("a name");
        let event = Event {
            at: Timestamp(at),
            user: user("ada"),
            change: Change::MessageEdited { channel: channel.clone(), id: Timestamp(1) },
        };
        let starred_by = vec![user("bob")];
        let message = Message { id: Timestamp(1), channel, user: user("ada"), text: text("new"), starred_by };
        let reaction = Reaction { name: Emoji::new("tada").expect("a name"), count: 1, users: vec![user("bob")] };
        let notes = vec![Note::EditedAt(Timestamp(30)), Note::Reactions(vec![reaction])];
        match Subject::Message(message, notes).as_of(&event) {
            Subject::Message(message, notes) => (message.text.to_string(), message.starred_by.len(), notes.len()),
            other => panic!("{other:?}"),
        }
    };
    let private = "GABCDEFGHIJKLMNOPQRST";
    assert_eq!(shown(private, 10), (String::new(), 0, 1));
    assert_eq!(shown(private, 30), ("new".into(), 0, 1));
    assert_eq!(shown("general", 10), ("new".into(), 1, 2));
}

#[test]
fn edits_an_admin_deletes_the_messages_of_others_and_the_trail_says_so() {
    let mut cluster = Cluster::open();
    let link = TokenHash([1; 32]).into();
    cluster.done("operator", Proof::Operator, AddUser { user: user("ada"), is_admin: true, link });
    let id = cluster.post("bob", "spam");
    assert_eq!(cluster.try_it("ada", Proof::Gateway, edit(id, "x")), refused(Refusal::NotAuthor(id)));
    let trail = |cluster: &Cluster| {
        let query = Query::By(
            Caller { user: user("ada"), proof: Proof::Gateway },
            Box::new(Query::Audit(ReadAudit { limit: 1, before: None })),
        );
        match cluster.bench.ask(query) {
            Ok(Found::Audit { entries, .. }) => entries,
            other => panic!("{other:?}"),
        }
    };
    cluster.try_it("ada", Proof::Gateway, Action::from(DeleteMessage { id })).expect("deleted");
    let entries = trail(&cluster);
    let [AuditEntry { by, change, .. }] = &entries[..] else { panic!("{entries:?}") };
    assert_eq!((by, change.name(), change.user()), (&user("ada"), "message_deleted", Some(&user("bob"))));
}
