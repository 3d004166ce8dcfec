//! Files and extras: their size limits and their removal.

use super::accounts::{Cluster, refused};
use super::page;
use crate::ids::Timestamp;
use crate::operation::{
    AddPart, BeginFile, EXTRAS_BYTES_MAX, Expire, Extras, FileInfo, FileName, Found, MimeType, Outcome, Post, PostPart,
    Proof, Query, ReadFile, ReadFilePart, ReadHistory, Refusal, RichPost, Text,
};
use crate::packed::Packed;
use crate::storage::tests::channel;

const DAY_US: u64 = 24 * 3_600 * 1_000_000;

fn begin(bytes: u32) -> BeginFile {
    let (name, kind) = (FileName::new("a.txt").expect("a name"), MimeType::new("text/plain").expect("a type"));
    let info = FileInfo { name, kind, bytes, pixels: None }.into();
    BeginFile { channel: channel("general"), info, bytes_max: 1_000 }
}

fn part(id: Timestamp, offset: u32, bytes: usize) -> AddPart {
    AddPart { id, offset, part: Packed(vec![7; bytes]).into() }
}

fn post(text: &str, with: Vec<PostPart>) -> RichPost {
    let text = Text::new(text).expect("a text");
    RichPost { post: Post { channel: channel("general"), text, create_channel: true }.into(), with }
}

impl Cluster {
    fn with_channel() -> Self {
        let mut cluster = Self::open();
        cluster.try_it("ada", Proof::Claimed, post("hi", Vec::new())).expect("posted");
        cluster
    }

    fn is_there(&self, id: Timestamp) -> bool {
        self.bench.ask(Query::File(ReadFile { id })).is_ok()
    }
}

#[test]
fn files_come_in_order_and_repeated_parts_change_nothing() {
    let mut cluster = Cluster::with_channel();
    let id = cluster.done("ada", Proof::Claimed, begin(200));
    let mut add = |by: &str, part: AddPart| cluster.try_it(by, Proof::Claimed, part);
    assert!(matches!(add("ada", part(id, 0, 150)), Ok(Outcome::Done(_))));
    assert!(matches!(add("ada", part(id, 0, 150)), Ok(Outcome::Done(_))), "a repeated part");
    for wrong in [part(id, 160, 40), part(id, 150, 51), part(id, 150, 1)] {
        assert_eq!(add("ada", wrong.clone()), refused(Refusal::PartMisplaced(id, 150)), "{wrong:?}");
    }
    assert_eq!(add("bob", part(id, 150, 50)), refused(Refusal::FileNotFound(id)), "another user's upload");
    let message = post("see this", vec![PostPart::Files(vec![id])]);
    assert_eq!(cluster.try_it("ada", Proof::Claimed, message.clone()), refused(Refusal::FileIncomplete(id)));
    cluster.done("ada", Proof::Claimed, part(id, 150, 50));
    assert!(cluster.try_it("ada", Proof::Claimed, message.clone()).is_ok());
    assert_eq!(cluster.try_it("ada", Proof::Claimed, message), refused(Refusal::FileTaken(id)));
}

#[test]
fn files_without_a_message_expire_after_a_day_and_free_their_space() {
    let mut cluster = Cluster::with_channel();
    let (unused, used) =
        (cluster.done("ada", Proof::Claimed, begin(600)), cluster.done("ada", Proof::Claimed, begin(100)));
    assert_eq!(cluster.try_it("ada", Proof::Claimed, begin(301)), refused(Refusal::FilesFull));
    cluster.done("ada", Proof::Claimed, part(used, 0, 100));
    cluster.try_it("ada", Proof::Claimed, post("x", vec![PostPart::Files(vec![used])])).expect("posted");
    cluster.at += DAY_US;
    assert_eq!(cluster.expired(cluster.at), [channel("general")], "no upload needs to fit first");
    cluster.done("operator", Proof::Operator, Expire { channel: channel("general") });
    assert_eq!(cluster.expired(cluster.at), []);
    assert!(!cluster.is_there(unused) && cluster.is_there(used));
    assert!(cluster.bench.ask(Query::FilePart(ReadFilePart { id: unused, offset: 0 })).is_err());
    cluster.done("ada", Proof::Claimed, begin(900));
}

#[test]
fn a_page_ends_before_its_extras_are_too_much() {
    let mut cluster = Cluster::with_channel();
    let extras = format!(r#"{{"a":"{}"}}"#, "x".repeat(EXTRAS_BYTES_MAX - 8));
    let extras = Extras::new(&extras).expect("just short enough");
    for _ in 0..40 {
        cluster.try_it("ada", Proof::Claimed, post("x", vec![PostPart::Extras(extras.clone())])).expect("posted");
    }
    let (mut seen, mut before) = (0, None);
    loop {
        let asked = Query::History(ReadHistory {
            channel: channel("general"),
            page: crate::operation::Page { before, ..page(100) },
        });
        let (found, notes) = cluster.bench.ask(asked).expect("found").split();
        let Found::Messages { messages, has_more } = found else { panic!("a page") };
        assert!(notes.len() <= 32, "an answer of {} extras", notes.len());
        (seen, before) = (seen + messages.len(), messages.last());
        if !has_more {
            break;
        }
    }
    assert_eq!(seen, 41);
}
