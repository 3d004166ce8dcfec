//! Imports: messages of another program arrive once, with their threads, and in a channel of their own.

use super::accounts::{Cluster, refused};
use super::{page, user};
use crate::ids::Timestamp;
use crate::operation::{
    BeginImport, ChangeChannel, ChannelChange, ChannelName, CloseCluster, CreateChannel, Found, Import, ImportedDetail,
    ImportedMessage, Note, Origin, Outcome, Proof, Query, ReadChannel, ReadHistory, ReadMessage, Refusal,
    RemoveChannel, Text,
};
use crate::storage::tests::{channel, posting};
use crate::store::events;
use lockstep_chat::Change;
use lockstep_chat::types::names::Label;
use std::ops::ControlFlow;

fn begin(to: &ChannelName, source: &str, members: &[&str]) -> BeginImport {
    let origin = Origin {
        source: Label::new(source).expect("a label"),
        created_by: user("ada"),
        details: Default::default(),
        members: members.iter().map(|name| user(name)).collect(),
    };
    BeginImport { channel: to.clone(), origin: origin.into() }
}

pub(super) fn message(posted_at: u64, with: Vec<ImportedDetail>) -> ImportedMessage {
    ImportedMessage { posted_at: Timestamp(posted_at), user: user("bob"), text: Text::new("hi").expect("a text"), with }
}

pub(super) fn reply_to(first: u64) -> Vec<ImportedDetail> {
    vec![ImportedDetail::Reply { first: Timestamp(first), is_shown: false }]
}

impl Cluster {
    pub(super) fn begun(&mut self, to: &str, source: &str) -> (ChannelName, bool) {
        match self.try_it("operator", Proof::Operator, begin(&channel(to), source, &[])) {
            Ok(Outcome::Channel { channel, created }) => (channel.name, created),
            other => panic!("{other:?}"),
        }
    }

    /// Logs an import as the coordinator does: its timestamp is the id of its last message.
    pub(super) fn imported(&mut self, to: &str, messages: Vec<ImportedMessage>) -> Outcome {
        let operation = self.operation("operator", Proof::Operator, Import { channel: channel(to), messages });
        self.at += 10 + operation.action.id_count();
        self.bench.run(self.at, vec![operation]).remove(0)
    }

    pub(super) fn general(&self) -> Vec<u64> {
        self.bench.ids(Query::History(ReadHistory { channel: channel("general"), page: page(10) })).0
    }

    fn notes_of(&self, id: u64) -> Vec<Note> {
        let (_, mut notes) = self.bench.ask(Query::Message(ReadMessage { id: Timestamp(id) })).expect("there").split();
        notes.remove(&Timestamp(id)).unwrap_or_default()
    }
}

#[test]
fn imports_add_each_message_once_and_keep_the_threads() {
    let mut cluster = Cluster::open();
    assert_eq!(cluster.begun("general", "slack:T1:C1"), (channel("general"), true));
    assert_eq!(cluster.imported("general", vec![message(5, vec![]), message(6, reply_to(5))]), Outcome::Imported(2));
    let first = cluster.at - 1;
    assert_eq!(cluster.general(), [first + 1, first], "the ids follow each other");

    // A newer archive holds the same messages and one more.
    assert_eq!(cluster.begun("renamed", "slack:T1:C1"), (channel("general"), false));
    let newer = vec![message(5, vec![]), message(6, reply_to(5)), message(7, reply_to(5))];
    assert_eq!(cluster.imported("general", newer), Outcome::Imported(1));
    let last = cluster.at;
    assert_eq!(cluster.general(), [last, first + 1, first]);
    let [replies, posted] = cluster.notes_of(first).try_into().expect("two notes");
    assert_eq!((replies, posted), (Note::PostedAt(Timestamp(5)), Note::Replies { count: 2, last_at: Timestamp(7) }));
    let thread = Note::Thread { first: Timestamp(first), is_shown: false };
    assert_eq!(cluster.notes_of(last), [Note::PostedAt(Timestamp(7)), thread]);
}

#[test]
fn an_import_keeps_the_retention_of_an_empty_channel() {
    let (mut cluster, general) = (Cluster::open(), channel("general"));
    let change = ChannelChange::Retention(Some(1_000_000)).into();
    let created = cluster.try_it("operator", Proof::Operator, CreateChannel { channel: general.clone() });
    assert!(matches!(created, Ok(Outcome::Channel { created: true, .. })), "{created:?}");
    cluster.done("operator", Proof::Operator, ChangeChannel { channel: general.clone(), change });
    cluster.begun("general", "slack:T1:C1");
    let found = cluster.bench.ask(Query::Channel(ReadChannel { channel: general.clone() }));
    let Ok(Found::WithDetails(_, details)) = found else { panic!("{found:?}") };
    assert_eq!(details[&general].retention_us, Some(1_000_000));
}

#[test]
fn s6_a_repeated_import_that_restores_a_channel_emits_an_event() {
    let (mut cluster, general) = (Cluster::open(), channel("general"));
    cluster.begun("general", "slack:T1:C1");
    cluster.try_it("operator", Proof::Operator, RemoveChannel { channel: general.clone() }).expect("removed");
    assert_eq!(cluster.begun("renamed", "slack:T1:C1"), (general.clone(), true));
    let (last, mut changes) = (cluster.bench.history.entries.last().expect("an entry").index, Vec::new());
    let read = events::walk(&cluster.bench.disk, last, &mut |_, events| {
        changes.extend(events.into_iter().map(|event| event.change));
        ControlFlow::Continue(())
    });
    assert_eq!((read, changes), (Ok(()), vec![Change::ChannelCreated { channel: general }]));
}

#[test]
fn imports_take_no_channel_with_other_messages() {
    let mut cluster = Cluster::open();
    let post = |name: &str| posting("ada", name, name, "mine");
    cluster.bench.run(11, vec![post("general")]);
    let taken = |name: &str| refused(Refusal::ChannelTaken(channel(name)));
    assert_eq!(
        cluster.try_it("operator", Proof::Operator, begin(&channel("general"), "slack:T1:C1", &[])),
        taken("general")
    );
    assert_eq!(cluster.begun("random", "slack:T1:C1"), (channel("random"), true));
    assert_eq!(
        cluster.try_it("operator", Proof::Operator, begin(&channel("random"), "slack:T1:C2", &[])),
        taken("random")
    );

    let not_begun = Import { channel: channel("general"), messages: vec![message(5, vec![])] };
    let gone = refused(Refusal::ChannelNotFound(channel("general")));
    assert_eq!(cluster.try_it("operator", Proof::Operator, not_begun), gone);

    // Somebody posts to the channel in the same entry, after the primary has examined both.
    let begun = cluster.operation("operator", Proof::Operator, begin(&channel("late"), "slack:T1:C3", &[]));
    let at = cluster.at + 10;
    let outcomes = cluster.bench.run(at, vec![post("late"), begun]);
    assert_eq!(outcomes[1], Outcome::Aborted);
}

#[test]
fn imports_of_private_conversations_need_accounts() {
    let mut cluster = Cluster::open();
    let name = ChannelName::of_private(Default::default());
    let private = |members| begin(&name, "slack:T1:G1", members);
    assert_eq!(cluster.try_it("operator", Proof::Operator, private(&[])), refused(Refusal::ClusterOpen));
    cluster.signed_in("ada", true, 1);
    cluster.done("operator", Proof::Operator, CloseCluster {});
    let missing = refused(Refusal::UserNotFound(user("bob")));
    assert_eq!(cluster.try_it("operator", Proof::Operator, private(&["ada", "bob"])), missing);
    assert!(cluster.try_it("operator", Proof::Operator, private(&["ada"])).is_ok());
    let mine = Import { channel: channel("general"), messages: Vec::new() };
    assert_eq!(cluster.try_it("ada", Proof::Claimed, mine), refused(Refusal::Unauthenticated));
}

#[test]
fn imports_expire_by_their_original_time_and_do_not_come_back() {
    let mut cluster = Cluster::open();
    cluster.at += 5_000_000;
    cluster.begun("general", "slack:T1:C1");
    cluster.imported("general", vec![message(5, vec![])]);
    cluster.expires();
    assert!(cluster.general().is_empty());
    let (again, now) = (message(5, vec![]), cluster.at);
    assert_eq!(cluster.imported("general", vec![again, message(now, reply_to(5))]), Outcome::Imported(1));
    let reply = cluster.at;
    cluster.expires();
    assert_eq!(cluster.notes_of(reply), [Note::PostedAt(Timestamp(now))], "the reply joins no removed thread");
}
