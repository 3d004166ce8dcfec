//! Tests of read positions and mentions.

use crate::testing::prelude::*;

const ADA: Proof = Proof::Gateway;

impl Cluster {
    /// Bob posts, and mentions these users.
    fn calls(&mut self, names: &[&str]) -> Timestamp {
        let text = Text::new("look").expect("a text");
        let post = Box::new(Post { channel: channel("general"), text, create_channel: true });
        let with = vec![PostPart::Mentions(names.iter().map(|name| user(name)).collect())];
        let outcome = self.try_it("bob", Proof::Gateway, RichPost { post, with }).expect("posted");
        outcome.message().expect("a message").id
    }

    /// How far ada has read the channel, and how many later messages mention her.
    fn news(&self) -> (Option<Timestamp>, u32) {
        let query = Query::Joined(ReadJoined { user: user("ada") });
        let found = self.ask(Query::By(Caller { user: user("ada"), proof: ADA }, Box::new(query)));
        let Ok(Found::Conversations(all)) = found else { panic!("{found:?}") };
        let [one] = &all[..] else { panic!("{all:?}") };
        (one.read, one.mentions)
    }
}

#[test]
fn unread_mentions_are_counted_behind_the_read_position() {
    let mut cluster = Cluster::open();
    for (number, name) in [(1, "ada"), (2, "bob")] {
        cluster.signed_in(name, name == "ada", number);
    }
    cluster.done("operator", Proof::Operator, CloseCluster {});
    let first = cluster.calls(&["ada", "bob", "nobody-known"]);
    cluster.done("ada", ADA, AddMember { channel: channel("general"), member: user("ada") });
    let second = cluster.calls(&["ada"]);
    cluster.calls(&["eve"]);
    assert_eq!(cluster.news(), (None, 2));
    let mark = |id| MarkRead { channel: channel("general"), id };
    cluster.done("ada", ADA, mark(first));
    assert_eq!(cluster.news(), (Some(first), 1));
    cluster.done("ada", ADA, mark(second));
    assert_eq!(cluster.news(), (Some(second), 0));
    cluster.done("ada", ADA, mark(Timestamp(0)));
    assert_eq!(cluster.news(), (Some(Timestamp(0)), 2), "people mark messages as unread");
    cluster.try_it("bob", Proof::Gateway, DeleteMessage { id: second }).expect("deleted");
    assert_eq!(cluster.news().1, 1, "a deleted message mentions nobody");
    for _ in 0..101 {
        cluster.calls(&["ada"]);
    }
    let id = cluster.calls(&["ada"]);
    cluster.try_it("bob", Proof::Gateway, DeleteMessage { id }).expect("deleted");
    assert_eq!(cluster.news().1, 100);
    let nowhere = MarkRead { channel: channel("none"), id: first };
    let refused = Err(Refusal::ChannelNotFound(channel("none")));
    assert_eq!(cluster.try_it("ada", ADA, nowhere), refused);
}

#[test]
fn a_deleted_message_leaves_no_mention_that_a_count_must_skip() {
    let mut cluster = Cluster::team(10);
    let id = cluster.calls(&["ada", "eve"]);
    assert_eq!(cluster.count(b'M'), 2);
    cluster.by("bob", DeleteMessage { id }).expect("deleted");
    assert_eq!(cluster.count(b'M'), 0);
}
