//! Tests of uploads and attached files.

use super::stored;
use crate::testing::prelude::*;

fn begin(bytes: u32) -> BeginFile {
    let (name, kind) = (FileName::new("a.txt").expect("a name"), MimeType::new("text/plain").expect("a type"));
    let info = FileInfo { name, kind, bytes, pixels: None }.into();
    BeginFile { channel: channel("general"), info, bytes_max: 1_000 }
}

fn part(id: Timestamp, offset: u32, bytes: usize) -> AddPart {
    AddPart { id: FileId(id), offset, part: Packed(vec![7; bytes]).into() }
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
        self.ask(Query::File(ReadFile { id: FileId(id) })).is_ok()
    }
}

fn begin_file(bytes: u32, bytes_max: u64) -> BeginFile {
    let (name, kind) = (FileName::new("a.txt").expect("a name"), MimeType::new("text/plain").expect("a type"));
    BeginFile { channel: channel("general"), info: FileInfo { name, kind, bytes, pixels: None }.into(), bytes_max }
}

#[test]
fn files_come_in_order_and_repeated_parts_change_nothing() {
    let mut cluster = Cluster::with_channel();
    let id = cluster.done("ada", Proof::Claimed, begin(200));
    let mut add = |by: &str, part: AddPart| cluster.try_it(by, Proof::Claimed, part);
    assert!(matches!(add("ada", part(id, 0, 150)), Ok(Outcome::Done(_))));
    assert!(matches!(add("ada", part(id, 0, 150)), Ok(Outcome::Done(_))), "a repeated part");
    for wrong in [part(id, 160, 40), part(id, 150, 51), part(id, 150, 1)] {
        assert_eq!(add("ada", wrong.clone()), refused(Refusal::PartMisplaced(FileId(id), 150)), "{wrong:?}");
    }
    assert_eq!(add("bob", part(id, 150, 50)), refused(Refusal::FileNotFound(FileId(id))), "another user's upload");
    let message = post("see this", vec![PostPart::Files(vec![FileId(id)])]);
    assert_eq!(cluster.try_it("ada", Proof::Claimed, message.clone()), refused(Refusal::FileIncomplete(FileId(id))));
    cluster.done("ada", Proof::Claimed, part(id, 150, 50));
    assert!(cluster.try_it("ada", Proof::Claimed, message.clone()).is_ok());
    assert_eq!(cluster.try_it("ada", Proof::Claimed, message), refused(Refusal::FileTaken(FileId(id))));
}

#[test]
fn files_without_a_message_expire_after_a_day_and_free_their_space() {
    let mut cluster = Cluster::with_channel();
    let (unused, used) =
        (cluster.done("ada", Proof::Claimed, begin(600)), cluster.done("ada", Proof::Claimed, begin(100)));
    assert_eq!(cluster.try_it("ada", Proof::Claimed, begin(301)), refused(Refusal::FilesFull));
    cluster.done("ada", Proof::Claimed, part(used, 0, 100));
    cluster.try_it("ada", Proof::Claimed, post("x", vec![PostPart::Files(vec![FileId(used)])])).expect("posted");
    cluster.at += DAY_US;
    assert_eq!(cluster.expired(cluster.at), [channel("general")], "no upload needs to fit first");
    cluster.done("operator", Proof::Operator, Expire { channel: channel("general") });
    assert_eq!(cluster.expired(cluster.at), []);
    assert!(!cluster.is_there(unused) && cluster.is_there(used));
    assert!(cluster.ask(Query::FilePart(ReadFilePart { id: FileId(unused), offset: 0 })).is_err());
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
        let asked = Query::History(ReadHistory { channel: channel("general"), page: Page { before, ..page(100) } });
        let (found, notes) = cluster.ask(asked).expect("found").split();
        let Found::Messages { messages, has_more } = found else { panic!("a page") };
        assert!(notes.len() <= 32, "an answer of {} extras", notes.len());
        (seen, before) = (seen + messages.len(), messages.last());
        if !has_more {
            break;
        }
    }
    assert_eq!(seen, 41);
}

#[test]
fn a_cancelled_upload_takes_only_the_space_of_its_bytes_and_only_for_minutes() {
    let mut old = Cluster::team(9);
    old.by("eve", begin_file(1_000, 1_000)).expect("begun");
    assert_eq!(old.by("bob", begin_file(1, 1_000)), refused(Refusal::FilesFull));

    let mut cluster = Cluster::team(10);
    let cancelled = cluster.done("eve", Proof::Gateway, begin_file(1_000, 1_000));
    cluster.done("eve", Proof::Gateway, part(cancelled, 0, 100));
    assert_eq!(cluster.by("bob", begin_file(901, 1_000)), refused(Refusal::FilesFull));
    let whole = cluster.done("bob", Proof::Gateway, begin_file(900, 1_000));
    cluster.done("bob", Proof::Gateway, part(whole, 0, 900));
    assert_eq!(cluster.by("eve", part(cancelled, 100, 900)), refused(Refusal::FilesFull), "the limit still holds");
    cluster.at += 31 * MINUTE_US;
    cluster.expire_at(cluster.at);
    assert!(
        cluster.read_by("eve", Query::File(ReadFile { id: FileId(cancelled) })).is_err()
            && cluster.read_by("bob", Query::File(ReadFile { id: FileId(whole) })).is_ok()
    );
    assert_eq!(cluster.by("eve", begin_file(101, 1_000)), refused(Refusal::FilesFull));
    cluster.by("bob", rich_post("general", "a file", vec![PostPart::Files(vec![FileId(whole)])])).expect("posted");
    assert_eq!(b"UXY".map(|letter| cluster.count(letter)), [0, 0, 0]);
    cluster.by("eve", begin_file(100, 1_000)).expect("the room is free again");
}

#[test]
fn a_user_with_too_many_unattached_files_loses_the_oldest_and_nobody_else_loses_any() {
    let mut cluster = Cluster::team(10);
    let bobs = cluster.done("bob", Proof::Gateway, begin_file(1, u64::MAX));
    let eves: Vec<_> = (0..21).map(|_| cluster.done("eve", Proof::Gateway, begin_file(10 << 20, u64::MAX))).collect();
    let is_there = |name, id| cluster.read_by(name, Query::File(ReadFile { id })).is_ok();
    assert_eq!(
        [is_there("bob", FileId(bobs)), is_there("eve", FileId(eves[0])), is_there("eve", FileId(eves[1]))],
        [true, false, true]
    );
}

#[test]
fn one_operation_removes_ten_abandoned_uploads_also_beside_another_one() {
    let mut cluster = Cluster::team(9);
    for _ in 0..25 {
        cluster.done("eve", Proof::Gateway, begin_file(1, 1_000));
    }
    cluster.at += 2 * DAY_US;
    let both = [(); 2].map(|()| cluster.operation("operator", Proof::Operator, Expire { channel: channel("general") }));
    cluster.run(cluster.at, both.to_vec());
    assert_eq!(cluster.count(b'U'), 5);
}

#[test]
fn only_its_uploader_sees_a_file_before_it_is_posted() {
    let mut cluster = Cluster::team(10);
    let id = cluster.done("bob", Proof::Gateway, begin_file(1, 1_000));
    cluster.done("bob", Proof::Gateway, part(id, 0, 1));
    let sees = |cluster: &Cluster, name| {
        [Query::File(ReadFile { id: FileId(id) }), Query::FilePart(ReadFilePart { id: FileId(id), offset: 0 })]
            .map(|query| cluster.read_by(name, query).is_ok())
    };
    assert_eq!((sees(&cluster, "bob"), sees(&cluster, "ada")), ([true; 2], [false; 2]));
    cluster.by("bob", rich_post("general", "a file", vec![PostPart::Files(vec![FileId(id)])])).expect("posted");
    assert_eq!(sees(&cluster, "ada"), [true; 2]);
}

#[test]
fn the_unattached_files_of_a_user_take_a_quarter_of_a_small_store_or_are_one_file() {
    let upload = |cluster: &mut Cluster, name, bytes: u32| {
        let id = cluster.done(name, Proof::Gateway, begin_file(bytes, 1_000));
        cluster.done(name, Proof::Gateway, part(id, 0, bytes as usize));
        id
    };
    for (version, kept) in [(9, 8), (10, 2)] {
        let mut cluster = Cluster::team(version);
        let eves = [(); 8].map(|()| upload(&mut cluster, "eve", 125));
        let there =
            eves.into_iter().filter(|id| cluster.read_by("eve", Query::File(ReadFile { id: FileId(*id) })).is_ok());
        assert_eq!(Vec::from_iter(there), eves[8 - kept..], "version {version}");
        if version == 10 {
            let large = upload(&mut cluster, "bob", 750);
            cluster
                .by("bob", rich_post("general", "a file", vec![PostPart::Files(vec![FileId(large)])]))
                .expect("posted");
        }
    }
}

#[test]
fn ten_large_files_fit_into_a_message() {
    let mut cluster = Cluster::team(10);
    let ids: Vec<_> = (0..21).map(|_| cluster.done("eve", Proof::Gateway, begin_file(100 << 20, u64::MAX))).collect();
    let is_there = |id| cluster.read_by("eve", Query::File(ReadFile { id })).is_ok();
    assert_eq!([is_there(FileId(ids[0])), is_there(FileId(ids[1]))], [false, true]);
    assert_eq!(cluster.by("eve", part(ids[1], 0, 511 << 10)), refused(Refusal::PartMisplaced(FileId(ids[1]), 0)));
    cluster.done("eve", Proof::Gateway, part(ids[1], 0, 512 << 10));
}

#[test]
fn a_thumbnail_has_the_readers_of_its_file_takes_space_and_goes_with_it() {
    let mut cluster = Cluster::team(10);
    let id = cluster.done("bob", Proof::Gateway, begin_file(900, 1_000));
    let thumbnail = |bytes| AddThumbnail { id: FileId(id), image: Packed(vec![1; bytes]).into(), bytes_max: 1_000 };
    let read = |cluster: &Cluster, name| cluster.read_by(name, Query::Thumbnail(ReadThumbnail { id: FileId(id) })).ok();
    assert_eq!(cluster.by("bob", thumbnail(50)), refused(Refusal::FileIncomplete(FileId(id))));
    cluster.done("bob", Proof::Gateway, part(id, 0, 900));
    assert_eq!(cluster.by("eve", thumbnail(50)), refused(Refusal::FileNotFound(FileId(id))));
    assert_eq!(cluster.by("bob", thumbnail(101)), refused(Refusal::FilesFull));
    for bytes in [900, 50, 60] {
        cluster.done("bob", Proof::Gateway, thumbnail(bytes));
    }
    let stored = Some(Found::FilePart(Packed(vec![1; 50])));
    assert_eq!((read(&cluster, "bob"), read(&cluster, "ada")), (stored.clone(), None), "the first small one stays");
    assert_eq!(cluster.by("eve", begin_file(51, 1_000)), refused(Refusal::FilesFull));

    cluster.by("bob", rich_post("general", "a file", vec![PostPart::Files(vec![FileId(id)])])).expect("posted");
    let message = Timestamp(cluster.at);
    assert_eq!(read(&cluster, "ada"), stored);
    assert_eq!(cluster.by("bob", thumbnail(50)), refused(Refusal::FileTaken(FileId(id))));
    cluster.by("bob", DeleteMessage { id: message }).expect("deleted");
    assert_eq!((read(&cluster, "bob"), cluster.count(b'K')), (None, 0));
    cluster.by("eve", begin_file(1_000, 1_000)).expect("the room is free again");
}

#[test]
fn a_user_with_many_files_leaves_the_last_tenth_to_the_others() {
    let (mut cluster, begin) = (Cluster::team(10), |bytes| begin_file(bytes, 10 << 20));
    for _ in 0..3 {
        let id = cluster.done("eve", Proof::Gateway, begin(512 << 10));
        cluster.done("eve", Proof::Gateway, part(id, 0, 512 << 10));
        cluster.by("eve", rich_post("general", "a file", vec![PostPart::Files(vec![FileId(id)])])).expect("posted");
    }
    let id = Timestamp(cluster.at);
    assert_eq!(cluster.by("eve", begin(8 << 20)), refused(Refusal::FilesFull));
    cluster.by("bob", begin(8 << 20)).expect("begun");
    cluster.by("eve", DeleteMessage { id }).expect("deleted");
    cluster.by("eve", begin(9 << 20)).expect("begun");
}

fn seal(id: Timestamp, content: &[u8], is_operator: bool) -> SealFile {
    SealFile { manifest: Manifest::of(FileId(id), content).into(), holders: Box::default(), is_operator }
}

#[test]
fn only_its_uploader_lets_an_incomplete_file_grow_and_only_within_the_limit() {
    let mut cluster = Cluster::team(GrowFile::SINCE);
    let id = cluster.done("bob", Proof::Gateway, begin(100));
    let grow = |bytes| GrowFile { id: FileId(id), bytes };
    assert_eq!(cluster.by("eve", grow(600)), refused(Refusal::FileNotFound(FileId(id))));
    assert_eq!(cluster.by("bob", grow(99)), refused(Refusal::PartMisplaced(FileId(id), 0)));
    assert_eq!(cluster.by("bob", grow(1_001)), refused(Refusal::FilesFull));

    for _ in 0..2 {
        cluster.done("bob", Proof::Gateway, grow(600));
        cluster.done("bob", Proof::Gateway, seal(id, &[7; 600], false));
    }
    assert_eq!(cluster.by("bob", grow(700)), refused(Refusal::FileTaken(FileId(id))));
    assert_eq!(cluster.by("eve", begin(401)), refused(Refusal::FilesFull), "the true size counts");
}

#[test]
fn r34_a_file_is_sealed_once_by_its_uploader_and_the_manifest_goes_with_it() {
    let mut cluster = Cluster::team(11);
    let id = cluster.done("bob", Proof::Gateway, begin(600));
    assert_eq!(cluster.by("eve", seal(id, &[7; 600], false)), refused(Refusal::FileNotFound(FileId(id))));
    assert!(cluster.by("eve", seal(id, &[7; 600], true)).is_err(), "she is no operator");
    assert_eq!(cluster.by("bob", seal(id, &[7; 599], false)), refused(Refusal::PartMisplaced(FileId(id), 0)));
    for _ in 0..2 {
        cluster.done("bob", Proof::Gateway, seal(id, &[7; 600], false));
    }
    assert_eq!(cluster.by("bob", seal(id, &[8; 600], false)), refused(Refusal::FileTaken(FileId(id))));
    assert_eq!(cluster.by("eve", begin(401)), refused(Refusal::FilesFull));
    let place = |by, is_operator| cluster.read_by(by, ReadFileChunk { id: FileId(id), number: 0, is_operator }.into());
    assert!(matches!(place("bob", false), Ok(Found::Piece(ChunkLocation::Beside(chunk))) if chunk.matches(&[7; 600])));
    assert!(place("eve", false).is_err() && place("eve", true).is_err(), "the file is not posted");

    cluster.at += DAY_US + MINUTE_US;
    cluster.expire_at(cluster.at);
    assert_eq!(
        (stored::is_listed(&cluster.disk, FileId(id)), stored::manifest(&cluster.disk, FileId(id))),
        (Ok(false), Ok(None))
    );
    cluster.done("eve", Proof::Gateway, begin(1_000));
}

#[test]
fn r34_a_move_replaces_the_parts_and_takes_no_further_space() {
    let mut cluster = Cluster::team(10);
    let content = Vec::from_iter((0..FILE_CHUNK_BYTES + 10).map(|at| (at % 251) as u8));
    let bytes_max = content.len() as u64 + 5;
    let id = cluster.done("bob", Proof::Gateway, begin_file(FILE_CHUNK_BYTES + 10, bytes_max));
    // These parts do not end where a chunk ends.
    for (offset, part) in (0..).step_by(400_000).zip(content.chunks(400_000)) {
        assert_eq!(stored::in_parts(&cluster.disk), Ok(Vec::new()), "an incomplete file does not move");
        cluster.done("bob", Proof::Gateway, AddPart { id: FileId(id), offset, part: Packed(part.to_vec()).into() });
    }
    cluster.upgrade(11);
    assert_eq!(stored::in_parts(&cluster.disk), Ok(vec![(FileId(id), FILE_CHUNK_BYTES + 10)]));
    let chunks =
        |cluster: &Cluster| [0, 1, 2].map(|number| stored::chunk(&cluster.disk, FileId(id), number).expect("read"));
    assert!(chunks(&cluster).concat() == content);

    assert_eq!(cluster.by("bob", seal(id, &content, false)), refused(Refusal::FileTaken(FileId(id))));
    cluster.operate(seal(id, &content, true));
    assert_eq!((stored::in_parts(&cluster.disk), chunks(&cluster).concat()), (Ok(Vec::new()), Vec::new()));
    assert!(cluster.read_by("bob", ReadFilePart { id: FileId(id), offset: 0 }.into()).is_err());
    assert_eq!(cluster.by("eve", begin_file(6, bytes_max)), refused(Refusal::FilesFull));
    cluster.done("eve", Proof::Gateway, begin_file(5, bytes_max));
}

#[test]
fn r36_a_file_moves_only_to_the_present_bucket_and_returns_only_with_its_generation() {
    let mut cluster = Cluster::team(11);
    let id = cluster.done("bob", Proof::Gateway, begin(600));
    cluster.done("bob", Proof::Gateway, seal(id, &[7; 600], false));
    let mut choose =
        |replaces| cluster.operate(WriteMetadata { name: MetadataName::Bucket, replaces, content: Packed::default() });
    let former = choose(None);
    let chosen_at = choose(Some(former));
    let mut moves = |generation, chosen_at| {
        cluster.try_it("operator", Proof::Operator, MoveFile { id: FileId(id), generation, chosen_at }).is_ok()
    };
    assert_eq!(
        [(1, former), (2, chosen_at), (1, chosen_at), (1, chosen_at)].map(|(a, b)| moves(a, b)),
        [false, false, true, false]
    );

    let on_nodes =
        |cluster: &Cluster| stored::manifest(&cluster.disk, FileId(id)).expect("read").map(|found| found.generation);
    cluster.done("bob", Proof::Gateway, seal(id, &[7; 600], false));
    cluster.operate(seal(id, &[7; 600], true));
    assert_eq!(on_nodes(&cluster), None, "the nodes delete the copies of a late upload");
    let mut back = seal(id, &[7; 600], true);
    back.manifest.generation = 1;
    cluster.operate(back);
    assert_eq!(on_nodes(&cluster), Some(1));

    cluster.operate(MoveFile { id: FileId(id), generation: 2, chosen_at });
    cluster.at += DAY_US + MINUTE_US;
    cluster.expire_at(cluster.at);
    assert_eq!(stored::any_manifest(&cluster.disk, FileId(id)), Ok(None));
}

/// Posts two files of bob.
fn share_two(cluster: &mut Cluster, words: &str) -> (Timestamp, [Timestamp; 2]) {
    let files = [100, 150].map(|bytes| {
        let id = cluster.done("bob", Proof::Gateway, begin(bytes));
        cluster.done("bob", Proof::Gateway, part(id, 0, bytes as usize));
        id
    });
    cluster.by("bob", post(words, vec![PostPart::Files(files.map(FileId).to_vec())])).expect("posted");
    (Timestamp(cluster.at), files)
}

#[test]
fn only_the_author_or_an_admin_removes_a_file_and_only_from_its_own_message() {
    let mut cluster = Cluster::team(12);
    let (id, [file, second]) = share_two(&mut cluster, "see these");
    let (other, _) = share_two(&mut cluster, "and these");
    assert_eq!(cluster.by("eve", RemoveFile { id, file: FileId(file) }), refused(Refusal::NotAuthor(id)));
    assert_eq!(
        cluster.by("bob", RemoveFile { id: other, file: FileId(file) }),
        refused(Refusal::FileNotFound(FileId(file)))
    );

    cluster.by("bob", RemoveFile { id, file: FileId(file) }).expect("removed");
    assert!(cluster.changes().contains(&Change::MessageEdited { channel: channel("general"), id }));
    assert_eq!([file, second].map(|id| cluster.read("bob", ReadFile { id: FileId(id) }).is_ok()), [false, true]);

    cluster.by("ada", RemoveFile { id, file: FileId(second) }).expect("removed");
    assert_eq!(cluster.shown(id), ("see these".to_owned(), vec![Note::EditedAt(Timestamp(cluster.at))]));
    let audit = cluster.read("ada", ReadAudit { limit: 2, before: None }).expect("a page").entries;
    assert_eq!(audit[0].change, AccountChange::FileRemoved { user: user("bob"), id });
    assert_ne!(audit[1].change, audit[0].change, "an author's removal is not listed");
    cluster.by("eve", begin(750)).expect("the space is free");
}

#[test]
fn a_text_that_only_names_its_files_loses_the_name_of_a_removed_one() {
    let mut cluster = Cluster::team(12);
    let (id, files) = share_two(&mut cluster, "a.txt, a.txt");
    for file in files {
        cluster.by("bob", RemoveFile { id, file: FileId(file) }).expect("removed");
        assert_eq!(cluster.shown(id).0, "a.txt");
    }
}

#[test]
fn the_text_of_a_file_is_found_through_its_message_and_is_removed_with_it() {
    let mut cluster = Cluster::team(AddFileText::SINCE);
    let id = cluster.done("bob", Proof::Gateway, begin(900));
    let add = AddFileText { id: FileId(id), text: FileText::new("disk full").expect("a text"), is_operator: false };
    let hits = |cluster: &Cluster| {
        let found = cluster.read("eve", ReadSearch { terms: vec![Term::Words("full".into())], page: page(10) });
        found.expect("a page").messages.len()
    };

    assert_eq!(cluster.by("bob", add.clone()), refused(Refusal::FileIncomplete(FileId(id))));
    cluster.done("bob", Proof::Gateway, part(id, 0, 900));
    assert_eq!(cluster.by("eve", add.clone()), refused(Refusal::FileNotFound(FileId(id))));
    cluster.done("bob", Proof::Gateway, add);
    assert_eq!(hits(&cluster), 0, "no message has the file yet");

    cluster.by("bob", rich_post("general", "the log", vec![PostPart::Files(vec![FileId(id)])])).expect("posted");
    assert_eq!(hits(&cluster), 1);

    cluster.by("bob", DeleteMessage { id: Timestamp(cluster.at) }).expect("deleted");
    assert_eq!(super::text::of(&crate::Overlay::new(&cluster.disk), FileId(id)).expect("read"), None);
}
