//! Tests of threads whose messages expire one after the other.

use crate::table::overlay::Overlay;
use crate::testing::prelude::*;
use crate::threads::deleted;
use crate::types::feature::Feature;

const VERSION: u16 = Feature::ExpiredThreads.since();

fn reply(to: u64, text: &str) -> RichPost {
    rich_post("general", text, vec![PostPart::Reply { to: Timestamp(to), is_shown: false }])
}

fn imported(day: u64, words: &str, first_day: Option<u64>) -> ImportedMessage {
    let reply = first_day.map(|day| ImportedDetail::Reply { first: Timestamp(day * DAY_US), is_shown: false });
    ImportedMessage {
        posted_at: Timestamp(day * DAY_US),
        user: user("bob"),
        text: text(words),
        with: Vec::from_iter(reply),
    }
}

impl Cluster {
    fn posts_on(&mut self, day: u64, post: RichPost) -> u64 {
        self.at = self.at.max(day * DAY_US);
        self.by("bob", post).expect("posted").message().expect("a message").id.0
    }

    fn expires_on(&mut self, day: u64) {
        self.at = self.at.max(day * DAY_US);
        let due = |cluster: &Self| cluster.read_by("operator", Query::Due(ReadDue { now: Timestamp(cluster.at) }));
        for _ in 0..3 {
            self.expire_at(self.at);
        }
        assert_eq!(due(self), Ok(Found::ChannelsToExpire(Vec::new())), "the job comes to an end");
    }

    /// The texts in the channel, and the number of living replies to each.
    fn outline(&self) -> Vec<(String, u32)> {
        let read =
            ReadWithoutHiddenReplies { channel: channel("general"), page: Page { ascending: true, ..page(100) } };
        let found = self.read("ada", read).expect("a page");
        let replies = |id| deleted::living_replies(found.notes_of(id)).map_or(0, |(count, _)| count);
        found.messages.iter().map(|message| (message.text.to_owned(), replies(message.id))).collect()
    }

    fn thread_texts(&self, first: u64) -> Result<Vec<String>, Refusal> {
        let found =
            self.read("ada", ReadReplies { id: Timestamp(first), page: Page { ascending: true, ..page(100) } })?;
        Ok(found.messages.iter().map(|message| message.text.to_owned()).collect())
    }

    fn stores(&self, words: &str) -> bool {
        self.disk.0.values().any(|value| value.windows(words.len()).any(|found| found == words.as_bytes()))
    }

    /// The ids of the messages, in the order of the import.
    fn imports_on(&mut self, day: u64, messages: Vec<ImportedMessage>) -> Vec<u64> {
        let source = Label::new("T1/C1").expect("a label");
        let origin = Origin { source, created_by: user("ada"), details: Default::default(), members: Vec::new() };
        let _ = self.try_it(
            "operator",
            Proof::Operator,
            BeginImport { channel: channel("general"), origin: origin.into() },
        );

        let count = messages.len() as u64;
        let import = self.operation("operator", Proof::Operator, Import { channel: channel("general"), messages });
        self.at = self.at.max(day * DAY_US) + 10 + count;
        assert!(matches!(self.run(self.at, vec![import])[..], [Outcome::Imported(_)]));
        (self.at + 1 - count..=self.at).collect()
    }

    fn finishes_upgrade(&mut self) {
        self.upgrade(VERSION);
        let mut store = Overlay::new(&self.disk);
        deleted::begin_count(&mut store).expect("begun");
        let batch = store.into_batch();
        self.disk.write(batch);
        while let Some(timer) = self.read("operator", ReadTimers { after: None }).expect("timers").pop() {
            self.operate(FireTimer { timer: timer.into() });
        }
    }

    fn assert_no_message_is_left(&self) {
        assert_eq!(b"mioAHsR".map(|letter| self.count(letter)), [0; 7]);
        assert!(!self.disk.0.keys().any(|key| key.starts_with(b"Gplaceholder")));
    }
}

fn outline<const N: usize>(lines: [(&str, u32); N]) -> Vec<(String, u32)> {
    lines.map(|(text, replies)| (text.to_owned(), replies)).into()
}

#[test]
fn a_thread_stays_open_behind_an_empty_placeholder_until_its_last_reply_expires() {
    let mut cluster = Cluster::team(VERSION);
    cluster.keep_for(30);
    let extras = PostPart::Extras(Extras::new(r#"{"a":"secret"}"#).expect("extras"));
    let first = cluster.posts_on(1, rich_post("general", "a secret", vec![extras]));
    let star = cluster.operation("eve", Proof::Gateway, Star { id: Timestamp(first) });
    cluster.run(cluster.at + 1, vec![star.clone()]);
    let name = Emoji::new("secret").expect("a name");
    cluster.by("eve", React { id: Timestamp(first), name, on: true, refuse_if_unchanged: false }).expect("reacted");
    cluster.posts_on(2, reply(first, "an old secret"));
    let deleted = cluster.posts_on(20, reply(first, "regretted"));
    cluster.by("bob", DeleteMessage { id: Timestamp(deleted) }).expect("deleted");
    cluster.posts_on(25, reply(first, "young"));

    cluster.expires_on(40);
    assert_eq!(cluster.outline(), outline([("", 1)]));
    assert_eq!(cluster.thread_texts(first), Ok(vec![String::new(), "young".to_owned()]));
    assert!(!cluster.stores("secret"));
    assert_eq!(b"suR".map(|letter| cluster.count(letter)), [0; 3], "stars and reactions are gone");
    assert_eq!(cluster.repeated(&star), Outcome::Done(Timestamp(first)));

    cluster.posts_on(41, reply(first, "later"));
    cluster.posts_on(42, rich_post("general", "behind the placeholder", Vec::new()));
    cluster.posts_on(60, reply(first, "last"));
    cluster.expires_on(80);
    assert_eq!(cluster.outline(), outline([("", 1)]));
    assert_eq!(cluster.thread_texts(first), Ok(vec!["last".to_owned()]));

    cluster.expires_on(91);
    cluster.assert_no_message_is_left();
}

#[test]
fn an_imported_thread_keeps_its_place_in_the_middle_of_a_block() {
    for version in [VERSION - 1, VERSION] {
        let mut cluster = Cluster::of_version(version);
        let all = [(90, "before", None), (10, "a secret", None), (91, "behind", None), (92, "young", Some(10))];
        let ids = cluster.imports_on(100, all.map(|(day, text, first)| imported(day, text, first)).into());
        cluster.keep_for(30);
        cluster.expires_on(100);
        cluster.finishes_upgrade();

        assert_eq!(cluster.outline(), outline([("before", 0), ("", 1), ("behind", 0)]), "version {version}");
        assert_eq!(cluster.thread_texts(ids[1]), Ok(vec!["young".to_owned()]));
        assert!(!cluster.stores("secret"));
        cluster.expires_on(125);
        cluster.assert_no_message_is_left();
    }
}

#[test]
fn a_placeholder_goes_when_an_undo_takes_its_last_reply() {
    let mut cluster = Cluster::of_version(VERSION);
    cluster.imports_on(100, vec![imported(10, "old", None), imported(92, "young", Some(10))]);
    cluster.keep_for(30);
    cluster.expires_on(100);

    let posted_at = [Timestamp(92 * DAY_US)].into();
    let undo = UndoImport { channel: channel("general"), posted_at, is_copied: false };
    assert_eq!(cluster.try_it("operator", Proof::Operator, undo), Ok(Outcome::Imported(1)));
    cluster.assert_no_message_is_left();
}

#[test]
fn the_upgrade_makes_the_replies_to_an_expired_message_readable_again() {
    let mut cluster = Cluster::team(VERSION - 1);
    cluster.keep_for(30);
    let firsts = [1, 2].map(|day| cluster.posts_on(day, rich_post("general", "a secret", Vec::new())));
    for (day, first) in [3, 4, 20, 21].into_iter().zip(firsts.into_iter().cycle()) {
        cluster.posts_on(day, reply(first, &format!("of day {day}")));
    }
    cluster.expires_on(40);
    assert_eq!(cluster.outline(), [], "entries of version 13 apply as they did");
    assert_eq!(cluster.thread_texts(firsts[0]), Err(Refusal::MessageNotFound(Timestamp(firsts[0]))));

    cluster.finishes_upgrade();
    cluster.posts_on(41, reply(firsts[1], "later"));
    assert_eq!(cluster.outline(), outline([("", 1), ("", 2)]));
    assert_eq!(cluster.thread_texts(firsts[0]), Ok(vec!["of day 20".to_owned()]));

    cluster.expires_on(60);
    assert_eq!(cluster.outline(), outline([("", 1)]));
    cluster.expires_on(80);
    cluster.assert_no_message_is_left();
}
