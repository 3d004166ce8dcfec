//! A cluster with accounts without replication: the real store in memory answers each call at once.
//!
//! The users are ada and bob. Both can use `general`, and only bob can use [`private`].

use crate::store;
use futures_util::FutureExt;
use futures_util::future::{BoxFuture, pending, ready};
use lockstep_actors::gateway::{ClientRequest, ClusterReport, GatewayHandle};
use lockstep_chat::{
    Action, AddUser, ChannelName, CloseCluster, CreateChannel, CreateToken, Label, Message, OpenConversation, Opening,
    Outcome, PRIVATE_ID_DIGITS, Proof, Query, Scope, TokenKind, UserName,
};
use lockstep_gateway::auth::secrets::hash;
use lockstep_protocol::change::Change;
use lockstep_protocol::feed::{Consumer, Feed, Position};
use lockstep_protocol::ids::{Index, RequestId, Timestamp, ViewNumber};
use lockstep_protocol::log::{Batch, Entry};
use lockstep_protocol::operation::{Answer, LoggedOperation, Operation, OperationError, Receipt, ScopedKey};
use lockstep_protocol::storage::sim_disk::SimDisk;
use lockstep_protocol::storage::{Storage, StorageEvent, StorageRequest, Verdict};
use lockstep_protocol::version::NEWEST;
use std::sync::{LazyLock, Mutex, MutexGuard};
use std::time::Duration;

/// A token of ada, with all her rights.
pub const ADA: &str = "lst_ada";
/// A token of bob, with all his rights.
pub const BOB: &str = "lst_bob";
/// The secret of ada's webhook for `general`.
pub const PUBLIC_HOOK: &str = "public";
/// The secret of bob's webhook for [`private`].
pub const PRIVATE_HOOK: &str = "private";

/// Each entry has this many ids, counted from `FIRST_ID`.
const IDS_PER_ENTRY: u64 = 1_000_000;
const FIRST_ID: u64 = 1_700_000_000_000_000;

/// The public channel.
pub fn general() -> ChannelName {
    ChannelName::new("general").expect("a name")
}

/// The private channel of bob.
pub fn private() -> ChannelName {
    ChannelName::of_private([0; PRIVATE_ID_DIGITS])
}

struct State {
    storage: Storage<SimDisk>,
    posted: Vec<Message>,
}

fn receipt(index: Index, copies: u32) -> Receipt {
    Receipt { view: ViewNumber(1), index, copies }
}

impl State {
    fn on(disk: &SimDisk) -> Self {
        Self { storage: store::open(disk).0, posted: Vec::new() }
    }

    fn ask(&mut self, request: StorageRequest) -> StorageEvent {
        self.storage.perform(vec![request]).expect("a request does not stop the storage").pop().expect("an answer")
    }

    fn commit(&mut self, batch: Batch) -> Vec<Outcome> {
        let (index, hash) = self.storage.applied();
        let entry = Entry::new(index.next(), hash, batch);
        let sent = postcard::to_vec(&entry).expect("an entry encodes");
        assert_eq!(postcard::from_bytes(&sent).as_ref(), Ok(&entry), "a replica can read what the primary logs");
        match self.ask(StorageRequest::Apply { entry: entry.into() }) {
            StorageEvent::Applied { outcomes, .. } => outcomes,
            other => panic!("{other:?}"),
        }
    }

    fn write(&mut self, operation: Operation) -> Answer {
        let validated = self.ask(StorageRequest::Validate { round: 1, operations: vec![operation.clone()] });
        let StorageEvent::Validated { mut verdicts, .. } = validated else { panic!("{validated:?}") };
        let channel = match verdicts.remove(0) {
            Verdict::Valid(channel, _) => channel,
            Verdict::Known(outcome, index) => return Answer::Written(outcome, receipt(index, 1)),
            Verdict::Failed(error) => return Answer::Failed(error),
        };
        let index = self.storage.applied().0.next();
        let at = Timestamp(FIRST_ID + index.0 * IDS_PER_ENTRY);
        let operations = vec![LoggedOperation { operation: operation.with_proof(Proof::Claimed), channel, at }];
        let batch = Batch::Operations { operations, keys_at: Timestamp(0), expire_keys_before: Timestamp(0) };
        match self.commit(batch).remove(0) {
            Outcome::Aborted => Answer::Failed(OperationError::Aborted),
            outcome => {
                self.posted.extend(outcome.message().filter(|message| message.id == at).cloned());
                Answer::Written(outcome, receipt(index, 1))
            }
        }
    }

    fn read(&mut self, query: Query) -> Answer {
        match self.ask(StorageRequest::Query { request: RequestId(1), query }) {
            StorageEvent::Queried { found: Ok(found), index, .. } => Answer::Read(found, receipt(index, 0)),
            StorageEvent::Queried { found: Err(error), .. } => Answer::Failed(error),
            other => panic!("{other:?}"),
        }
    }

    fn prepare(&mut self, user: &UserName, proof: Proof, action: impl Into<Action>) {
        let key = ScopedKey::new(user.as_str(), &format!("prepare-{}", self.storage.applied().0)).expect("a key");
        let answer = self.write(Operation::new(key, action).with_proof(proof));
        assert!(matches!(answer, Answer::Written(..)), "{answer:?}");
    }
}

fn prepared_disk() -> SimDisk {
    let disk = store::disk();
    let mut state = State::on(&disk);
    state.commit(Batch::View(store::view(1, 1)));
    state.commit(Batch::Upgrade(NEWEST));
    let (operator, [ada, bob]) =
        (UserName::operator(), ["ada", "bob"].map(|name| UserName::new(name).expect("a name")));
    state.prepare(&ada, Proof::Claimed, CreateChannel { channel: general() });
    for user in [&ada, &bob] {
        let add = AddUser { user: user.clone(), is_admin: false, link: hash(user.as_str()).into() };
        state.prepare(&operator, Proof::Operator, add);
    }
    state.prepare(&operator, Proof::Operator, CloseCluster {});
    let opening = Opening { title: Label::new("private").ok(), members: vec![bob.clone()] }.into();
    state.prepare(&bob, Proof::Gateway, OpenConversation { channel: private(), opening });
    let program = TokenKind::Program { name: Label::new("fuzzer").expect("a name"), scope: Scope::All };
    for (user, token, kind) in [
        (&ada, ADA.to_owned(), program.clone()),
        (&bob, BOB.to_owned(), program),
        (&ada, format!("lst_{PUBLIC_HOOK}"), TokenKind::Webhook { channel: general() }),
        (&bob, format!("lst_{PRIVATE_HOOK}"), TokenKind::Webhook { channel: private() }),
    ] {
        let create = CreateToken { user: user.clone(), token: hash(&token).into(), kind: kind.into() };
        state.prepare(&operator, Proof::Operator, create);
    }
    disk
}

/// The cluster. Each one starts with the same accounts and channels, and without messages.
pub struct Team(Mutex<State>);

impl Default for Team {
    fn default() -> Self {
        static DISK: LazyLock<SimDisk> = LazyLock::new(prepared_disk);
        Self(Mutex::new(State::on(&DISK.duplicate())))
    }
}

impl Team {
    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().expect("no panic")
    }

    /// All messages that were posted, oldest first.
    pub fn posted(&self) -> Vec<Message> {
        self.state().posted.clone()
    }
}

impl GatewayHandle for Team {
    fn call(&self, call: ClientRequest) -> BoxFuture<'static, Answer> {
        let answer = match call {
            ClientRequest::Read(query) => self.state().read(query),
            ClientRequest::Write(operation) => self.state().write(operation),
            ClientRequest::ProvenWrite(proof, operation) => self.state().write(operation.with_proof(proof)),
            ClientRequest::Operator(call) => panic!("a client has sent the call of an operator: {call:?}"),
        };
        ready(answer).boxed()
    }

    fn cluster(&self) -> BoxFuture<'static, ClusterReport> {
        ready(ClusterReport::default()).boxed()
    }

    fn view_changes(&self, _: usize) -> BoxFuture<'static, Option<Vec<Change>>> {
        ready(Some(Vec::new())).boxed()
    }

    /// Tells where the log ends, so that a subscription can begin. No event follows.
    fn feed(&self, _: Consumer, after: Option<Position>, _: Duration) -> BoxFuture<'static, Option<Feed>> {
        match after {
            None => ready(self.state().storage.feed(None, 0).ok()).boxed(),
            Some(_) => pending().boxed(),
        }
    }

    fn ready(&self) -> BoxFuture<'static, bool> {
        ready(true).boxed()
    }
}
