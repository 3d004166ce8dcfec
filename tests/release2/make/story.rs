//! The life of a team: all 32 operations of cluster version 9, and every kind of record.
//!
//! Some operations conflict with an earlier one of their entry, and some meet a known mistake of version 9. Both must
//! apply as they did.

use crate::history::{HOUR_US, History, view};
use lockstep_chat::ops::draw::{DrawnFile, Targets};
use lockstep_chat::packed::Packed;
use lockstep_protocol::change::ViewStats;
use lockstep_protocol::ids::{NodeId, Timestamp, ViewNumber, Voter};
use lockstep_protocol::log::Batch;
use lockstep_protocol::operation::{
    Action, AddMember, AddMemberAsOperator, AddPart, AddUser, BeginFile, BeginImport, ChangeChannel, ChangeStar,
    ChangeUser, ChannelChange, ChannelName, CloseCluster, CreateChannel, CreatePasswordLink, CreateToken,
    DeleteMessage, Details, DisableUser, EditMessage, Emoji, Expire, Extras, FileInfo, FileName, Import, ImportFile,
    ImportedDetail, ImportedMessage, ImportedPart, Label, MarkRead, MimeType, OpenConversation, Opening, Origin,
    Password, Post, PostPart, React, RecordTokenUse, RemoveChannel, RemoveMember, RevokeToken, RichPost, Scope,
    ScopedKey, SetPassword, Star, Text, TokenHash, TokenKind, Topic, Unstar, UsePasswordLink, UserChange, UserName,
};

const OPERATOR: &str = "operator";
pub const PRIVATE: &str = "GAAAAAAAAAAAAAAAAAAAA";
const DIRECT: &str = "DBBBBBBBBBBBBBBBBBBBB";

/// The ids that later steps need.
pub struct Known {
    /// The first message of a thread, with stars and reactions.
    pub thread: Timestamp,
    pub file: Timestamp,
}

pub fn name(channel: &str) -> ChannelName {
    ChannelName::new(channel).expect("a channel's name")
}

pub fn user(name: &str) -> UserName {
    UserName::new(name).expect("a user's name")
}

pub fn hash(byte: u8) -> Box<TokenHash> {
    Box::new(TokenHash([byte; 32]))
}

fn label(text: &str) -> Label {
    Label::new(text).expect("a label")
}

fn text(text: &str) -> Text {
    Text::new(text).expect("a text")
}

fn extras(json: &str) -> Extras {
    Extras::new(json).expect("extras")
}

fn emoji(name: &str) -> Emoji {
    Emoji::new(name).expect("an emoji")
}

fn info(bytes: u32) -> FileInfo {
    let (name, kind) = (FileName::new("plan.png").expect("a name"), MimeType::new("image/png").expect("a type"));
    FileInfo { name, kind, bytes, pixels: Some((3, 2)) }
}

fn post(channel: &str, words: &str) -> Post {
    Post { channel: name(channel), text: text(words), create_channel: true }
}

fn rich(channel: &str, words: &str, with: Vec<PostPart>) -> RichPost {
    RichPost { post: post(channel, words).into(), with }
}

fn change(channel: &str, change: ChannelChange) -> ChangeChannel {
    ChangeChannel { channel: name(channel), change: change.into() }
}

pub fn first_day(h: &mut History) -> Known {
    h.enter(Batch::View(view(1)));
    h.one("ada", post("general", "Before the upgrade"));
    h.enter(Batch::Upgrade(9));
    accounts(h);
    tokens(h);
    conversations(h);
    let known = Known { thread: messages(h), file: files(h) };
    imports(h);
    h.enter(Batch::Abort { keys: vec![(ScopedKey::new("ada", "lost").expect("a key"), h.now)], keys_at: Timestamp(9) });
    h.enter(Batch::View(view(2)));
    let stats = ViewStats { view: ViewNumber(2), decision: None, finish_ms: 4, serve_ms: 2, stall_ms: Some(41) };
    h.enter(Batch::ViewStats(vec![stats]));
    known
}

fn accounts(h: &mut History) {
    let add = |name, is_admin, link| (OPERATOR, AddUser { user: user(name), is_admin, link: hash(link) }.into());
    let password = |salt: &str| Password::new(&format!("$argon2id$v=19${salt}")).expect("a hash");
    let by_link = |link, salt| UsePasswordLink { link: hash(link), password: password(salt) }.into();
    h.write([add("ada", true, 1), add("bob", false, 2), add("eve", true, 3), add("u1", false, 4), add("bob", true, 5)]);
    h.write([(OPERATOR, CloseCluster {}.into()), (OPERATOR, CloseCluster {}.into())]);
    h.write([("ada", by_link(1, "one")), ("ada", by_link(1, "two")), ("bob", by_link(2, "three"))]);
    // The token outlives the new password, and the link outlives the admin who made it.
    let kind = TokenKind::Program { name: label("laptop"), scope: Scope::All };
    h.one("bob", CreateToken { user: user("bob"), token: hash(10), kind: kind.into() });
    h.one("bob", SetPassword { old: password("three"), password: password("four") });
    h.one("eve", CreatePasswordLink { user: user("u1"), link: hash(6) });
    let role = |name, is_admin| ChangeUser { user: user(name), change: UserChange::Admin(is_admin).into() }.into();
    h.write([("ada", DisableUser { user: user("eve") }.into()), ("eve", role("bob", true))]);
    h.write([("ada", role("u1", true)), ("ada", role("u1", false))]);
    h.one("bob", ChangeUser { user: user("bob"), change: UserChange::DisplayName(Some(label("Böb"))).into() });
    h.one("ada", AddUser { user: user(OPERATOR), is_admin: false, link: hash(7) });
}

fn tokens(h: &mut History) {
    h.one("ada", CreateChannel { channel: name("alerts") });
    let token =
        |byte, kind: TokenKind| ("bob", CreateToken { user: user("bob"), token: hash(byte), kind: kind.into() }.into());
    let program = |scope| TokenKind::Program { name: label("bot"), scope };
    let [revoked, ..] = h.write([
        token(11, TokenKind::Browser),
        token(12, TokenKind::Browser),
        token(13, program(Scope::Read)),
        token(14, program(Scope::Post)),
        token(15, TokenKind::Webhook { channel: name("alerts") }),
    ]);
    let used = |byte| ("bob", RecordTokenUse { token: hash(byte) }.into());
    h.write([used(12), ("bob", RevokeToken { user: user("bob"), id: revoked }.into()), used(11)]);
}

fn conversations(h: &mut History) {
    let open = |channel, title| {
        let opening = Opening { title, members: vec![user("ada"), user("bob")] }.into();
        ("ada", OpenConversation { channel: name(channel), opening }.into())
    };
    h.write([open(PRIVATE, Some(label("Plans"))), open(DIRECT, None), open(DIRECT, None)]);
    h.one("bob", AddMember { channel: name("general"), member: user("bob") });
    h.one(OPERATOR, AddMemberAsOperator { channel: name(PRIVATE), member: user("u1") });
    h.write([("bob", post(PRIVATE, "A secret").into()), ("bob", post(DIRECT, "Hello, Ada").into())]);
    let removal = RemoveMember { channel: name(PRIVATE), member: user("u1") };
    h.write([("ada", removal.into()), ("u1", post(PRIVATE, "Too late").into())]);
    h.write([
        ("ada", change("general", ChannelChange::Title(Some(label("General")))).into()),
        ("ada", change(PRIVATE, ChannelChange::Topic(Some(Topic::new("Next year").expect("a topic")))).into()),
        ("ada", change("alerts", ChannelChange::Archived(true)).into()),
        ("bob", post("alerts", "Too late").into()),
    ]);
    for channel in ["typo", "again"] {
        h.one("bob", CreateChannel { channel: name(channel) });
        h.one("bob", AddMember { channel: name(channel), member: user("bob") });
        h.one("bob", RemoveChannel { channel: name(channel) });
    }
    h.one("ada", post("again", "The channel is back, with its old members"));
}

fn messages(h: &mut History) -> Timestamp {
    let with = vec![PostPart::Mentions(vec![user("bob")]), PostPart::Extras(extras(r#"{"text":"Deploy now"}"#))];
    let id = h.one("ada", rich("general", "Deploy at noon, @bob? \u{1f600}", with));
    let reply = |is_shown| ("bob", rich("general", "Yes", vec![PostPart::Reply { to: id, is_shown }]).into());
    let [hidden, ..] = h.write([reply(false), reply(false), reply(true), reply(false)]);
    let star = |who, on| (who, ChangeStar { id, on }.into());
    h.write([("ada", Star { id }.into()), star("bob", true), star("bob", true), star("u1", true)]);
    h.write([("ada", Unstar { id }.into()), star("u1", false)]);
    let react = |who, name, on| (who, React { id, name: emoji(name), on, refuse_if_unchanged: false }.into());
    h.write([
        react("ada", "tada", true),
        react("bob", "tada", true),
        react("bob", "+1", true),
        react("bob", "+1", false),
    ]);
    // The extras keep the old text.
    let edit =
        |words| ("ada", EditMessage { id, text: text(words).into(), known_edit: Some(None), extras: None }.into());
    h.write([edit("Deploy at one, @bob?"), edit("Deploy at two, @bob?")]);
    h.write([("ada", DeleteMessage { id: hidden }.into()), ("bob", DeleteMessage { id: hidden }.into())]);
    h.one("ada", MarkRead { channel: name("general"), id });
    h.one("bob", rich("general", "The clock was set back", vec![PostPart::PostedAt(Timestamp(id.0 - HOUR_US))]));
    id
}

fn begin_file(h: &mut History, channel: &str) -> Timestamp {
    let id = h.one("bob", BeginFile { channel: name(channel), info: info(6).into(), bytes_max: 1_000 });
    h.one("bob", AddPart { id, offset: 0, part: Packed(b"abc".to_vec()).into() });
    id
}

fn upload(h: &mut History, channel: &str) -> Timestamp {
    let id = begin_file(h, channel);
    h.one("bob", AddPart { id, offset: 3, part: Packed(b"def".to_vec()).into() });
    id
}

fn files(h: &mut History) -> Timestamp {
    let [kept, deleted] = [upload(h, "general"), upload(h, "general")];
    let attach = |file| ("bob", rich("general", "The plan", vec![PostPart::Files(vec![file])]).into());
    let [_, _, id] = h.write([attach(kept), attach(kept), attach(deleted)]);
    h.one("bob", DeleteMessage { id });
    begin_file(h, "general");
    kept
}

fn imports(h: &mut History) {
    let begin = |channel, source, members: &[&str]| {
        let details = Details { title: Some(label("From Slack")), ..Details::default() };
        let members = members.iter().copied().map(user).collect();
        BeginImport {
            channel: name(channel),
            origin: Origin { source: label(source), created_by: user("bob"), details, members }.into(),
        }
    };
    h.one(OPERATOR, begin("moved", "T1/C1", &[]));
    h.one(OPERATOR, begin("GCCCCCCCCCCCCCCCCCCCC", "T1/G1", &["ada", "bob"]));
    // A second import changes neither the privacy nor the members.
    h.one(OPERATOR, begin("GDDDDDDDDDDDDDDDDDDDD", "T1/C1", &["ada"]));
    h.one(OPERATOR, begin("GCCCCCCCCCCCCCCCCCCCC", "T1/G1", &["ada"]));
    let at = |n: u64| Timestamp(1_600_000_000_000_000 + n);
    let message = |n, text, with| ImportedMessage { posted_at: at(n), user: user("bob"), text, with };
    let (reaction, stars) = (ImportedDetail::Reaction(emoji("eyes"), vec![user("ada")]), vec![user("ada")]);
    let messages = vec![
        message(1, text("Old, @ada"), vec![ImportedDetail::EditedAt(at(9)), reaction, ImportedDetail::Stars(stars)]),
        message(2, text("A reply"), vec![ImportedDetail::Reply { first: at(1), is_shown: false }]),
        message(3, Text::deleted(), vec![ImportedDetail::DeletedAt(at(9))]),
        message(4, text("With blocks"), vec![ImportedDetail::Extras(extras(r#"{"blocks":[]}"#))]),
    ];
    for count in [2, 4] {
        h.one(OPERATOR, Import { channel: name("moved"), messages: messages[..count].to_vec() });
    }
    for offset in [0, 2] {
        let content = Packed(b"xy".to_vec());
        let part = ImportedPart { posted_at: at(1), position: 0, info: info(4), offset, content, bytes_max: 1_000 };
        h.one(OPERATOR, ImportFile { channel: name("moved"), part: part.into() });
    }
}

/// Retention, expired keys and uploads, a removed node, and random operations.
pub fn next_day(h: &mut History, known: &Known) {
    let file = upload(h, "again");
    let with = vec![PostPart::Files(vec![file]), PostPart::Mentions(vec![user("ada")])];
    let id = h.one("bob", rich("again", "It expires, but its mention of @ada stays", with));
    h.one("ada", Star { id });
    h.one(OPERATOR, change("again", ChannelChange::Retention(Some(HOUR_US))));
    h.now.0 += 25 * HOUR_US;
    h.one("bob", post("again", "Young enough"));
    h.one(OPERATOR, Expire { channel: name("again") });
    // The ids are ahead of the clock now. Retention goes by the id, and removes a message that is a moment old.
    let posted_at = h.now;
    h.one("bob", rich("again", "Young, and yet removed", vec![PostPart::PostedAt(posted_at)]));
    h.now.0 += 2 * HOUR_US;
    h.one(OPERATOR, Expire { channel: name("again") });
    h.enter(Batch::Remove(Voter::Replica(NodeId(3))));
    h.enter(Batch::View(view(5)));
    at_random(h);
    begin_file(h, "general");
    h.one("bob", rich("general", "In doubt", vec![PostPart::Reply { to: known.thread, is_shown: false }]));
}

/// The simulator's operations, several in an entry, in two channels of their own.
fn at_random(h: &mut History) {
    let mut rng = fastrand::Rng::with_seed(9);
    let (mut messages, mut files) = (vec![(h.one("ada", post("c0", "At random")), name("c0"))], Vec::new());
    for _ in 0..50 {
        let mut operations = Vec::new();
        for _ in 0..10 {
            let message =
                |rng: &mut fastrand::Rng| messages[rng.usize(messages.len().saturating_sub(6)..messages.len())].0;
            let channel_of = |id| messages.iter().find(|message| message.0 == id).map(|message| message.1.clone());
            let file = |_: &mut fastrand::Rng| {
                let (id, channel, rest) = files.last().cloned()?;
                Some(DrawnFile { id, channel, received: 0, rest })
            };
            let channel = name(["c0", "c1"][rng.usize(..2)]);
            let targets = Targets { channel, message: &message, channel_of: &channel_of, file: &file };
            let (action, who) = (Action::draw(&mut rng, &targets, 9), ["ada", "bob"][rng.usize(..2)]);
            operations.extend(action.and_then(|action| h.validated(who, action).ok()));
        }
        for logged in &operations {
            match &logged.operation.action {
                Action::Post(_) | Action::RichPost(_) => messages.push((logged.at, logged.channel.clone())),
                Action::BeginFile(file) => files.push((logged.at, logged.channel.clone(), file.info.bytes)),
                _ => {} // No other operation creates a target.
            }
        }
        h.log(operations);
    }
}
