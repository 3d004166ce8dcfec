//! Examples of all that crosses the peer port: those of release 1, read and written again, and all later variants.

use crate::encoded;
use crate::history::{History, view};
use crate::story::{hash, name, user};
use lockstep_actors::gateway::{
    CallReplies, CallRequest, CertificateSeen, ClientCall, GatewaySeen, Leading, NodeReport,
};
use lockstep_protocol::backup::{Copied, CopyFrom, End, Head, Pairs, Record};
use lockstep_protocol::change::{Cause, Change, Reason};
use lockstep_protocol::feed::{Feed, Position};
use lockstep_protocol::ids::{Attempt, ClusterId, Hash, Index, NodeId, Timestamp, ViewNumber};
use lockstep_protocol::message::{Envelope, PeerMessage};
use lockstep_protocol::operation::{
    Action, Answer, ChangeChannel, ChannelChange, CreateToken, Expire, Found, Note, Operation, OperationError, Outcome,
    Proof, Query, Receipt, Refusal, ScopedKey, TokenKind,
};
use lockstep_protocol::operator::{OperatorAnswer, OperatorCall, OperatorRefusal};
use lockstep_protocol::storage::scan::scan;
use lockstep_protocol::verify::{FreezeAnswer, ScanAnswer};
use serde::Serialize;
use serde::de::DeserializeOwned;

const ID: Timestamp = Timestamp(1_700_000_000_000_123);
const HASH: Hash = Hash([0xa5; 32]);
const VIEW: ViewNumber = ViewNumber(4);

fn of_release_1<T: DeserializeOwned>(kind: &str) -> Vec<T> {
    let lines = include_str!("../../../tests/release1/wire.txt").lines();
    let read = |hex: &str| {
        let byte = |at| u8::from_str_radix(&hex[at..at + 2], 16).expect("hex digits");
        postcard::from_bytes(&(0..hex.len()).step_by(2).map(byte).collect::<Vec<_>>()).expect("it is readable")
    };
    lines.filter_map(|line| line.strip_prefix(kind)?.strip_prefix(' ')).map(read).collect()
}

fn lines<T: Serialize + DeserializeOwned>(kind: &str, later: impl IntoIterator<Item = T>) -> String {
    of_release_1(kind).into_iter().chain(later).map(|example| format!("{kind} {}\n", encoded(&example))).collect()
}

/// `wire.txt`: a kind, and a body in postcard.
pub fn bodies(history: &mut History, queries: &[Query], found: Vec<Found>) -> String {
    let upgrade = history.records[2].entry.clone();
    let message =
        PeerMessage::Prepare { view: VIEW, attempt: Attempt(1), entry: upgrade.clone(), commit_index: Index(2) };
    let letter = Envelope { message, ..of_release_1::<Vec<Envelope>>("letters").remove(0).remove(0) };
    let after = Position::after_entry(ViewNumber(1), upgrade.index);
    let feed = history.storage.feed(Some(after), 1 << 20).expect("reads");
    let scanned = ScanAnswer::WithContent(scan(history.storage.kv_mut()).expect("reads"), HASH);
    let mut pairs = Pairs::with_capacity(0);
    pairs.push(b"key", b"value");
    let (entries, damage) = (vec![upgrade], "log record 9 is damaged".to_owned());
    let copied = [
        Copied::Pairs(pairs.clone(), false),
        Copied::Entries(entries.clone(), true),
        Copied::Gone,
        Copied::Unreadable(damage),
    ];
    let head = Head { cluster: ClusterId(7), view: VIEW, made_at: ID, since: Some((Index(2), HASH)) };
    let end = End { index: Index(3), hash: HASH, content: Some(HASH), records: HASH };
    let bodies = [
        lines("letters", [vec![letter]]),
        lines("calls", [request(history, queries)]),
        lines("replies", [replies(history, found)]),
        lines::<Leading>("leading", []),
        lines("changes", [vec![restored()]]),
        lines::<FreezeAnswer>("freeze", []),
        lines("scan", [scanned]),
        lines::<Option<Hash>>("chain", []),
        lines("feed", [feed, Feed::Reset, Feed::Behind, Feed::NoEvents]),
        lines("copy", [CopyFrom::Pair(Some(b"key".to_vec())), CopyFrom::Entry(Index(2), HASH)]),
        lines("copied", copied),
        lines("backup", [Record::Head(head), Record::Pairs(pairs), Record::Entries(entries), Record::End(end)]),
    ];
    bodies.concat()
}

fn restored() -> Change {
    let cause = Cause::new(ID, NodeId(2), vec![Reason::Restored { backup: ID, made: VIEW }]);
    Change { cause, ..Change::new(&view(5)) }
}

/// The variants of operations that the first day lacks.
fn rare_operations() -> [Operation; 3] {
    let retention = ChangeChannel { channel: name("general"), change: ChannelChange::Retention(Some(9)).into() };
    let link = CreateToken { user: user("ada"), token: hash(1), kind: TokenKind::Link.into() };
    let actions: [Action; 3] = [retention.into(), link.into(), Expire { channel: name("general") }.into()];
    actions.map(|action| Operation::new(ScopedKey::new("ada", "k").expect("a key"), action))
}

fn request(history: &History, queries: &[Query]) -> CallRequest {
    let proofs = [Proof::Claimed, Proof::Token(*hash(10)), Proof::Gateway, Proof::Operator].into_iter().cycle();
    let writes = proofs
        .zip(history.operations().into_iter().chain(rare_operations()))
        .map(|(proof, operation)| ClientCall::ProvenWrite(proof, operation));
    let reads = queries.iter().cloned().map(ClientCall::Read);
    CallRequest {
        known: VIEW,
        calls: writes.chain(reads).chain([ClientCall::Operator(OperatorCall::Upgrade)]).collect(),
    }
}

fn replies(history: &History, mut found: Vec<Found>) -> CallReplies {
    let receipt = Receipt { view: VIEW, index: Index(70_000), copies: 3 };
    found.push(Found::ScanStoppedAt(
        Box::new(Found::MessagesAcrossChannels { messages: Vec::new(), has_more: true }),
        ID,
    ));
    let behind = OperatorRefusal::Behind { needed: 9, processes: [("node-1".to_owned(), Some(8))].into() };
    let mut answers: Vec<_> =
        history.outcomes.iter().map(|outcome| Answer::Written(outcome.clone(), receipt)).collect();
    let stored_notes = vec![Note::HasReactions, Note::HasExtras];
    answers.push(Answer::Written(Outcome::WithNotes(Outcome::Aborted.into(), stored_notes), receipt));
    answers.extend(found.into_iter().map(|found| Answer::Read(found, receipt)));
    answers.extend(
        refusals()
            .into_iter()
            .map(OperationError::Refused)
            .chain([OperationError::UpgradeUnfinished])
            .map(Answer::Failed),
    );
    answers.extend([OperatorAnswer::Upgraded { version: 9 }, OperatorAnswer::Refused(behind)].map(Answer::Operator));
    CallReplies { answers, view: None }
}

fn refusals() -> Vec<Refusal> {
    use Refusal as R;
    let of_channels = [R::ChannelNotFound, R::ChannelNotEmpty, R::ChannelArchived, R::ChannelTaken];
    let of_users = [R::UserNotFound, R::UserExists, R::LastAdmin];
    let of_ids = [
        R::MessageNotFound,
        R::TooManyStars,
        R::TokenNotFound,
        R::NotAuthor,
        R::MessageDeleted,
        R::EditedMeanwhile,
        R::TooManyReactions,
        R::ThreadElsewhere,
        R::FileNotFound,
        R::FileIncomplete,
        R::FileTaken,
        R::NothingToChange,
    ];
    let mut all = vec![R::Unauthenticated, R::AdminNeeded, R::TokenTooWeak, R::TooManyTokens, R::ClusterOpen];
    all.extend([R::MembersFixed, R::FilesFull, R::PartMisplaced(ID, 3)]);
    all.extend(of_channels.map(|refusal| refusal(name("general"))));
    all.extend(of_users.map(|refusal| refusal(user("ada"))));
    all.extend(of_ids.map(|refusal| refusal(ID)));
    all
}

/// `status.txt`: a report in JSON on each line.
pub fn reports() -> String {
    let again = |line| {
        let mut report: NodeReport = serde_json::from_str(line).expect("it is readable");
        report.gateways = vec![GatewaySeen { name: "gateway-1".into(), url: "https://chat.example".into() }];
        report.certificates = vec![CertificateSeen { process: "node-2".into(), port: "peers".into(), ends_at: 9 }];
        serde_json::to_string(&report).expect("encodes") + "\n"
    };
    include_str!("../../../tests/release1/status.txt").lines().map(again).collect()
}
