//! Sends the requests of clients from a gateway to data nodes: the [`NodePort`] of the gateway's actor. The commands of
//! operators use the same client.
//!
//! Requests to one node travel in batches. A single request goes at once. While `IN_FLIGHT_MAX` young batches are in
//! flight, new requests queue for the next one. So a slow request, or a distant node, holds up no later request. Reads
//! and writes use separate batches, because a read must not wait for a disk.
//!
//! A request that needs a newer cluster version fails without being sent, because an older node could not decode the
//! whole batch that contains it.
//!
//! Not here: choosing the node, and retries (`lockstep_actors::gateway`).

use crate::certificates::{CERTIFICATES_HEADER, Certificates};
use crate::files::client::FileClient;
use crate::files::repair::FileCheck;
use crate::http::{self as peer_http, Refusals, RequestFailed};
use crate::key::PeerKey;
use crate::maintenance::{
    MACHINE_URL_HEADER, NEEDS_ACCOUNTS_HEADER, Notice, PANICKED_HEADER, PEOPLE_HEADER, REFRESH_HEADER,
    TLS_OPTIONAL_HEADER,
};
use actix_rt::time::{sleep, timeout};
use bytes::Bytes;
use data_encoding::HEXLOWER;
use futures_util::FutureExt;
use futures_util::future::LocalBoxFuture;
use lockstep_actors::files::{FileAnswer, FileRequest};
use lockstep_actors::gateway::{
    BatchReplies, CertificateSeen, ClientRequest, Leading, Maintenance, NodePort, NodeReply, NodeReport, RequestBatch,
    SignalCursor, SignalPage, Unanswered,
};
use lockstep_chat::{
    CHANGED_PAGE_BYTES_MAX, CHANNEL_BYTES_MAX, Cost, EXTRAS_BYTES_MAX, FILES_MAX, NAMES_BYTES_MAX, PAGE_BYTES_MAX,
    Query, STARS_MAX, TEXT_CHARS_MAX, USER_BYTES_MAX, USERS_BYTES_MAX,
};
use lockstep_protocol::backup::{Copied, CopyFrom};
use lockstep_protocol::change::Change;
use lockstep_protocol::feed::{Consumer, Feed, Position};
use lockstep_protocol::ids::{Address, Hash, Index, ViewNumber};
use lockstep_protocol::operation::{Answer, OperationError};
use lockstep_protocol::verify::{FreezeAnswer, ScanAnswer};
use lockstep_protocol::version::FIRST;
use lockstep_protocol::wire::Wire;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::cell::{Cell, RefCell};
use std::collections::{HashMap, VecDeque};
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;
use tokio::sync::oneshot;

/// The most young batches in flight in one lane to one node.
const IN_FLIGHT_MAX: usize = 4;
/// An older batch no longer counts for `IN_FLIGHT_MAX`, but for `OLD_MAX`.
const YOUNG: Duration = Duration::from_millis(50);
const OLD_MAX: usize = 28;
/// A batch of reads keeps its place this long after its last caller has gone. The node works on, so more batches would
/// only lengthen its queue.
const ABANDONED_WAIT: Duration = Duration::from_secs(5);

/// A batch is full when it reaches one of these limits on requests, text and pages. The limits keep the batch and its
/// answer below `BODY_BYTES_MAX`.
const BATCH_REQUESTS_MAX: usize = 416;
const BATCH_BYTES: usize = 4 << 20;
const BATCH_PAGES_MAX: usize = 8;
/// The size of a full page. Texts, users who starred, users who reacted, and extras with files each have a budget of
/// `PAGE_BYTES_MAX`. Each message adds the names of its reactions.
const PAGE_ANSWER_BYTES_MAX: usize = 4 * PAGE_BYTES_MAX + lockstep_chat::PAGE_MAX as usize * NAMES_BYTES_MAX;
/// The largest message. Each character may have four bytes. `NAMES_BYTES_MAX` covers the names of its reactions, and
/// `USERS_BYTES_MAX` the users who reacted.
const MESSAGE_BYTES_MAX: usize = 4 * TEXT_CHARS_MAX
    + STARS_MAX * (USER_BYTES_MAX + 1)
    + NAMES_BYTES_MAX
    + USERS_BYTES_MAX
    + EXTRAS_BYTES_MAX
    + FILES_MAX * 512
    + 1024;
const _: () = assert!(
    BATCH_PAGES_MAX * (PAGE_ANSWER_BYTES_MAX + MESSAGE_BYTES_MAX) + BATCH_REQUESTS_MAX * MESSAGE_BYTES_MAX
        < crate::server::BODY_BYTES_MAX
);
const _: () = assert!(CHANGED_PAGE_BYTES_MAX < MESSAGE_BYTES_MAX);

/// Replaces `BATCH_PAGES_MAX` for urgent reads. Their answers have only names.
const BATCH_URGENT_MAX: usize = 32;
/// The answer to a guest with 10,000 conversations, 2,000 groups, and 60,000 known people.
const STREAM_ANSWER_BYTES: usize = 10_000 * (CHANNEL_BYTES_MAX + 1) + 62_000 * (USER_BYTES_MAX + 1);
const _: () = assert!(BATCH_URGENT_MAX * STREAM_ANSWER_BYTES < crate::server::BODY_BYTES_MAX);

/// The typical encoded size of a request, without its text.
const REQUEST_BASE_BYTES: usize = 128;

/// The timeout for a batch. It is longer than a node holds a request, so that the node itself reports the outcome.
const CLIENT_REQUEST_TIMEOUT: Duration = Duration::from_secs(90);

/// The timeout for small queries. The caller usually waits less.
const ASK_TIMEOUT: Duration = Duration::from_secs(5);

/// The timeout for a part of a backup. Disks may be busy.
const COPY_TIMEOUT: Duration = Duration::from_secs(60);

/// The most connections to nodes, in each of the two pools of `Shared`.
const CONNECTIONS_MAX: usize = 256;

type Reply = Result<NodeReply, Unanswered>;

struct Waiting {
    call: ClientRequest,
    /// The newest view that the caller knows.
    known: ViewNumber,
    reply: oneshot::Sender<Reply>,
}

/// A batch is answered when its slowest request is done. So only requests of similar cost share one.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Lane {
    Writes,
    Reads,
    /// See `Query::is_urgent`.
    Urgent,
    Scans,
    Inboxes,
    Searches,
}

impl Lane {
    fn of(call: &ClientRequest) -> Self {
        match call {
            ClientRequest::Read(query) if query.is_urgent() => Self::Urgent,
            ClientRequest::Read(query) if query.cost() == Cost::Search => Self::Searches,
            ClientRequest::Read(query) if query.cost() == Cost::Inbox => Self::Inboxes,
            ClientRequest::Read(query) if query.is_long() => Self::Scans,
            _ if call.operation().is_some() => Self::Writes,
            _ => Self::Reads,
        }
    }

    /// 0 for requests that cost much work. More of them at once would only make the node slower for everybody.
    fn old_max(self) -> usize {
        if matches!(self, Self::Writes | Self::Reads) { OLD_MAX } else { 0 }
    }

    fn pages_max(self) -> usize {
        if self == Self::Urgent { BATCH_URGENT_MAX } else { BATCH_PAGES_MAX }
    }
}

/// The check of a kept page returns no more than a message does.
fn may_return_page(call: &ClientRequest) -> bool {
    matches!(call, ClientRequest::Read(query) if query.is_page() && !matches!(query.split().1, Query::PageUnlessKnown(_)))
}

/// The queue of one lane to one node.
struct RequestQueue {
    shared: Rc<Shared>,
    to: Address,
    waiting: RefCell<VecDeque<Waiting>>,
    in_flight: Cell<usize>,
    old: Cell<usize>,
    lane: Lane,
}

struct Shared {
    client: peer_http::Client,
    /// A separate pool for status, view changes, events, backups and `verify`. Clients can trigger some of these
    /// queries without limit. They must not take connections from batches or from `leading`.
    background_client: peer_http::Client,
    refusals: Refusals,
    /// The highest cluster version that `ask_cluster_version` has learned. It begins at `FIRST`.
    cluster_version: Cell<u16>,
}

/// A client of the peer ports, for use on one thread.
pub struct RequestClient {
    own_name: String,
    certificates: Certificates,
    /// The interval of the probes, if this process sends them regularly.
    refresh: Option<Duration>,
    machine_url: Option<String>,
    is_tls_optional: bool,
    needs_accounts: bool,
    people: Option<Arc<AtomicU32>>,
    shared: Rc<Shared>,
    queues: RefCell<HashMap<(Address, Lane), Rc<RequestQueue>>>,
    pub files: FileClient,
}

impl RequestClient {
    /// Only a gateway has `own_url`, the URL at which browsers reach it.
    pub fn new(key: impl Into<PeerKey>, own_name: &str, own_url: Option<&str>) -> Self {
        let key = key.into();
        let client = || peer_http::gateway_client(&key, own_name, own_url, CONNECTIONS_MAX);
        let shared = Shared {
            client: client(),
            background_client: client(),
            refusals: Refusals::default(),
            cluster_version: Cell::new(FIRST),
        };
        let own_name = own_name.to_owned();
        let certificates = Certificates::default();
        let refresh = None;
        let is_tls_optional = key.is_tls_optional();
        Self {
            own_name,
            certificates,
            refresh,
            machine_url: None,
            people: None,
            is_tls_optional,
            needs_accounts: false,
            shared: Rc::new(shared),
            queues: RefCell::default(),
            files: FileClient::new(client()),
        }
    }

    /// Reports the expiry of these certificates to the nodes.
    #[must_use]
    pub fn with_certificates(self, certificates: Certificates) -> Self {
        Self { certificates, ..self }
    }

    /// Reports to the nodes the URL that leads to this gateway's machine alone.
    #[must_use]
    pub fn with_machine_url(self, machine_url: Option<String>) -> Self {
        Self { machine_url, ..self }
    }

    /// Reports this number of connected people to the data nodes, with each probe.
    #[must_use]
    pub fn with_people(self, people: Arc<AtomicU32>) -> Self {
        Self { people: Some(people), ..self }
    }

    /// Reports to the data nodes whether other machines may reach this gateway, which serves them only with accounts.
    #[must_use]
    pub fn needing_accounts(self, needs_accounts: bool) -> Self {
        Self { needs_accounts, ..self }
    }

    fn queue(&self, to: &Address, lane: Lane) -> Rc<RequestQueue> {
        let make = || {
            let shared = self.shared.clone();
            let to = to.clone();
            Rc::new(RequestQueue {
                shared,
                to,
                waiting: RefCell::default(),
                in_flight: Cell::new(0),
                old: Cell::new(0),
                lane,
            })
        };
        self.queues.borrow_mut().entry((to.clone(), lane)).or_insert_with(make).clone()
    }

    fn ask<T>(
        &self,
        of: &Address,
        what: &str,
        read: impl Fn(&[u8]) -> Option<T> + 'static,
    ) -> LocalBoxFuture<'static, Result<T, Unanswered>> {
        self.ask_within(ASK_TIMEOUT, of, what, read)
    }

    fn ask_within<T>(
        &self,
        timeout: Duration,
        of: &Address,
        what: &str,
        read: impl Fn(&[u8]) -> Option<T> + 'static,
    ) -> LocalBoxFuture<'static, Result<T, Unanswered>> {
        self.send(self.shared.background_client.get(peer_http::url(of, what)), timeout, of, read)
    }

    fn send<T>(
        &self,
        question: awc::ClientRequest,
        timeout: Duration,
        of: &Address,
        read: impl Fn(&[u8]) -> Option<T> + 'static,
    ) -> LocalBoxFuture<'static, Result<T, Unanswered>> {
        let shared = self.shared.clone();
        let of = of.clone();
        let ask = async move {
            let body = peer_http::get(question, timeout).await;
            let body = body.map_err(|failed| shared.failed(&of, failed))?;
            read(&body).ok_or_else(unreadable_answer)
        };
        ask.boxed_local()
    }
}

/// Requests that only operators send.
impl RequestClient {
    /// Asks a node to freeze a snapshot when it has applied the entry `at`, or after `wait` at the latest.
    pub fn freeze(
        &self,
        of: &Address,
        at: Index,
        wait: Duration,
    ) -> LocalBoxFuture<'static, Result<FreezeAnswer, Unanswered>> {
        let what = format!("freeze?at={at}&wait_ms={}", wait.as_millis());
        self.ask_within(ASK_TIMEOUT + wait, of, &what, decode)
    }

    /// Asks a node to scan its whole snapshot.
    pub fn scan(
        &self,
        of: &Address,
        ticket: u64,
        timeout: Duration,
    ) -> LocalBoxFuture<'static, Result<ScanAnswer, Unanswered>> {
        let what = format!("scan?ticket={ticket}&content=true"); // A node of 0.6.0 needs `content`.
        self.ask_within(timeout, of, &what, decode)
    }

    /// Asks a node to read all its files.
    pub fn check_files(
        &self,
        of: &Address,
        timeout: Duration,
    ) -> LocalBoxFuture<'static, Result<FileCheck, Unanswered>> {
        self.ask_within(timeout, of, "file-check", decode)
    }

    /// Fetches a part of a node's snapshot.
    pub fn copy(
        &self,
        of: &Address,
        ticket: u64,
        from: &CopyFrom,
    ) -> LocalBoxFuture<'static, Result<Copied, Unanswered>> {
        let from = to_hex(from);
        self.ask_within(COPY_TIMEOUT, of, &format!("copy?ticket={ticket}&from={from}"), decode)
    }

    /// Reports a fact for a data node to record.
    pub async fn notify(&self, to: &Address, notice: &Notice) -> Result<(), RequestFailed> {
        let body = Bytes::from(serde_json::to_vec(notice).unwrap_or_default());
        peer_http::post(&self.shared.background_client, &peer_http::url(to, "upkeep"), body, ASK_TIMEOUT)
            .await
            .map(drop)
    }

    /// The chain hash of a node's log at an index, if the node has it.
    pub fn chain_at(&self, of: &Address, at: Index) -> LocalBoxFuture<'static, Result<Option<Hash>, Unanswered>> {
        self.ask(of, &format!("chain?at={at}"), decode)
    }
}

impl NodePort for RequestClient {
    fn call(&self, to: &Address, known: ViewNumber, call: ClientRequest) -> LocalBoxFuture<'static, Reply> {
        let queue = self.queue(to, Lane::of(&call));
        let since = call.since();
        if since <= self.shared.cluster_version.get() {
            return queue.join(call, known).boxed_local();
        }
        async move {
            let (version, leading) = queue.shared.ask_cluster_version(&queue.to).await?;
            if since > version {
                // A new cluster raises its version before it serves. So a low version means an unfinished upgrade only
                // if the node serves as primary.
                let error = match leading.serving {
                    Some(_) => OperationError::UpgradeUnfinished,
                    None => OperationError::NotPrimary { view: known, primary: None },
                };
                return Ok(NodeReply { answer: Answer::Failed(error), view: None });
            }
            queue.join(call, known).await
        }
        .boxed_local()
    }

    fn leading(&self, of: &Address, known: ViewNumber) -> LocalBoxFuture<'static, Result<Leading, Unanswered>> {
        let mut question = self.shared.client.get(leading_url(of, known));
        if let Some(ends) = self.certificates.header() {
            question = question.insert_header((CERTIFICATES_HEADER, ends));
        }
        if let Some(refresh) = self.refresh {
            question = question.insert_header((REFRESH_HEADER, refresh.as_millis().to_string()));
        }
        if let Some(people) = &self.people {
            question = question.insert_header((PEOPLE_HEADER, people.load(Ordering::Relaxed)));
        }
        if let Some(url) = &self.machine_url {
            question = question.insert_header((MACHINE_URL_HEADER, url.as_str()));
        }
        if lockstep_actors::panics::is_recent() {
            question = question.insert_header((PANICKED_HEADER, "1"));
        }
        if self.needs_accounts {
            question = question.insert_header((NEEDS_ACCOUNTS_HEADER, "1"));
        }
        if self.is_tls_optional {
            question = question.insert_header((TLS_OPTIONAL_HEADER, "1"));
        }
        self.send(question, ASK_TIMEOUT, of, decode)
    }

    fn leading_as_stranger(&self, of: &Address) -> LocalBoxFuture<'static, Result<Leading, Unanswered>> {
        let question = self.shared.client.get(leading_url(of, ViewNumber(u64::MAX)));
        // Nodes keep no record of the callers with this name.
        let question = question.insert_header((crate::server::FROM_HEADER, "health"));
        self.send(question, ASK_TIMEOUT, of, decode)
    }

    fn ask_for_file(
        &self,
        to: &Address,
        request: FileRequest,
    ) -> LocalBoxFuture<'static, Result<FileAnswer, Unanswered>> {
        let files = self.files.clone();
        let to = to.clone();
        async move { files.ask(&to, request).await }.boxed_local()
    }

    fn announce_refresh(&mut self, refresh: Duration) {
        self.refresh = Some(refresh);
    }

    fn certificates(&self) -> Vec<CertificateSeen> {
        self.certificates.seen(&self.own_name)
    }

    fn report(&self, of: &Address) -> LocalBoxFuture<'static, Result<NodeReport, Unanswered>> {
        let client = self.shared.background_client.clone();
        let shared = self.shared.clone();
        let of = of.clone();
        let ask = async move {
            let url = peer_http::url(&of, "status");
            let (answered, maintenance) = tokio::join!(
                peer_http::get_with_versions(&client, &url, ASK_TIMEOUT),
                peer_http::get(client.get(peer_http::url(&of, "upkeep")), ASK_TIMEOUT)
            );
            let maintenance = maintenance.ok().and_then(|body| serde_json::from_slice::<Maintenance>(&body).ok());
            let (body, versions) = answered.map_err(|failed| shared.failed(&of, failed))?;
            let report = serde_json::from_slice::<NodeReport>(&body).map_err(|_| unreadable_answer())?;
            Ok(NodeReport { speaks: versions.speaks, cluster_version: versions.cluster, maintenance, ..report })
        };
        ask.boxed_local()
    }

    fn feed(
        &self,
        of: &Address,
        consumer: &Consumer,
        after: Option<Position>,
        wait: Duration,
    ) -> LocalBoxFuture<'static, Result<Feed, Unanswered>> {
        let after = after.map(|after| format!("after={after}&")).unwrap_or_default();
        let consumer = to_hex(consumer);
        let what = format!("feed?{after}wait_ms={}&consumer={consumer}", wait.as_millis());
        self.ask_within(ASK_TIMEOUT + wait, of, &what, Feed::decode)
    }

    fn send_signals(&self, to: &Address, packet: Vec<u8>) -> LocalBoxFuture<'static, Result<(), Unanswered>> {
        let client = self.shared.client.clone();
        let url = peer_http::url(to, "signals");
        let sent = async move { peer_http::post(&client, &url, packet.into(), ASK_TIMEOUT).await };
        sent.map(|sent| sent.map(drop).map_err(|_| Unanswered::Lost)).boxed_local()
    }

    fn signals(&self, of: &Address, after: SignalCursor) -> LocalBoxFuture<'static, Result<SignalPage, Unanswered>> {
        let url = peer_http::url(of, &format!("signals?run={}&next={}", after.run, after.next));
        let answered = peer_http::get(self.shared.client.get(url), ASK_TIMEOUT);
        answered.map(|body| body.ok().and_then(|body| decode(&body)).ok_or(Unanswered::Lost)).boxed_local()
    }

    fn view_changes(&self, of: &Address, limit: usize) -> LocalBoxFuture<'static, Result<Vec<Change>, Unanswered>> {
        self.ask(of, &format!("changes?limit={limit}"), decode)
    }
}

impl RequestQueue {
    /// Sends a request with the next batch to the node.
    fn join(self: Rc<Self>, call: ClientRequest, known: ViewNumber) -> impl Future<Output = Reply> {
        let (reply, answered) = oneshot::channel();
        self.waiting.borrow_mut().push_back(Waiting { call, known, reply });
        if self.in_flight.get() < IN_FLIGHT_MAX {
            self.in_flight.set(self.in_flight.get() + 1);
            actix_rt::spawn(self.send_batches());
        }
        answered.map(|reply| reply.unwrap_or(Err(Unanswered::Lost)))
    }

    /// Sends batches until the queue is empty.
    async fn send_batches(self: Rc<Self>) {
        while let Some((request, replies)) = self.next_batch() {
            let queue = self.clone();
            let mut sending = Box::pin(async move { queue.send_batch(request, replies).await });
            if self.old.get() >= self.lane.old_max() {
                sending.await;
            } else if timeout(YOUNG, &mut sending).await.is_err() {
                let queue = self.clone();
                queue.old.set(queue.old.get() + 1);
                actix_rt::spawn(sending.map(move |()| queue.old.set(queue.old.get() - 1)));
            }
        }
        self.in_flight.set(self.in_flight.get().saturating_sub(1));
    }

    /// Takes the next batch from the queue. Drops requests whose callers have gone.
    fn next_batch(&self) -> Option<(RequestBatch, Vec<oneshot::Sender<Reply>>)> {
        let mut waiting = self.waiting.borrow_mut();
        let mut request = RequestBatch { known: ViewNumber(u64::MAX), calls: Vec::new() };
        let mut replies = Vec::new();
        let (mut bytes, mut pages) = (0, 0);
        while request.calls.len() < BATCH_REQUESTS_MAX
            && bytes < BATCH_BYTES
            && pages < self.lane.pages_max()
            && let Some(next) = waiting.pop_front()
        {
            if next.reply.is_closed() {
                continue;
            }
            bytes += text_bytes(&next.call);
            pages += usize::from(may_return_page(&next.call));
            request.known = request.known.min(next.known);
            request.calls.push(next.call);
            replies.push(next.reply);
        }
        (!replies.is_empty()).then_some((request, replies))
    }

    /// Sends one batch, and gives each caller its reply.
    async fn send_batch(&self, request: RequestBatch, mut replies: Vec<oneshot::Sender<Reply>>) {
        let size_hint = request.calls.iter().map(|call| REQUEST_BASE_BYTES + text_bytes(call)).sum();
        let mut body = Vec::with_capacity(size_hint);
        if request.append_to(&mut body).is_err() {
            return;
        }

        let url = peer_http::url(&self.to, "calls");
        let answered = {
            let post = peer_http::post(&self.shared.client, &url, Bytes::from(body), CLIENT_REQUEST_TIMEOUT);
            // A hanging node must not occupy this slot long after all callers have gone.
            let all_gone = async {
                for reply in &mut replies {
                    reply.closed().await;
                }
                if self.lane != Lane::Writes {
                    sleep(ABANDONED_WAIT).await;
                }
            };
            tokio::select! {
                biased;
                answered = post => answered,
                () = all_gone => return,
            }
        };
        let results = self.split_answer(answered, replies.len());
        for (reply, sender) in results.into_iter().zip(replies) {
            let _ = sender.send(reply); // Its caller may have gone.
        }
    }

    /// Splits the answer to a batch into one reply for each of its `count` requests.
    fn split_answer(&self, answered: Result<Bytes, RequestFailed>, count: usize) -> Vec<Reply> {
        let answers = match answered {
            Ok(body) => BatchReplies::decode(&body).map_err(|_| Unanswered::Lost),
            Err(failed) => Err(self.shared.failed(&self.to, failed)),
        };
        match answers {
            Ok(BatchReplies { answers, view }) if answers.len() == count => {
                let reply = |answer| Ok(NodeReply { answer, view: view.clone() });
                answers.into_iter().map(reply).collect()
            }
            Ok(_) => vec![Err(Unanswered::Lost); count],
            Err(failed) => vec![Err(failed); count],
        }
    }
}

impl Shared {
    /// Asks one node. Returns the highest cluster version learned so far, and whether that node serves as primary.
    async fn ask_cluster_version(&self, of: &Address) -> Result<(u16, Leading), Unanswered> {
        let url = leading_url(of, ViewNumber(u64::MAX));
        let answered = peer_http::get_with_versions(&self.client, &url, ASK_TIMEOUT).await;
        // The request itself was not sent, so every failure here is `Unreached`.
        let (body, versions) = answered.map_err(|_| Unanswered::Unreached)?;
        let leading = postcard::from_bytes(&body).map_err(|_| Unanswered::Unreached)?;
        self.cluster_version.set(versions.cluster.max(self.cluster_version.get()));
        Ok((self.cluster_version.get(), leading))
    }

    fn failed(&self, to: &Address, failed: RequestFailed) -> Unanswered {
        match failed {
            RequestFailed::ConnectFailed => Unanswered::Unreached,
            RequestFailed::Tls(reason) => {
                self.refusals.log_tls(to, &reason);
                Unanswered::Refused(reason)
            }
            RequestFailed::NotReady => Unanswered::Refused("not ready".to_owned()),
            RequestFailed::Broken | RequestFailed::Silent => Unanswered::Lost,
            RequestFailed::Denied(reason) => {
                self.refusals.log(to, &reason);
                Unanswered::Refused(reason)
            }
        }
    }
}

/// The answer has a view only if it is newer than `known`.
fn leading_url(of: &Address, known: ViewNumber) -> String {
    peer_http::url(of, &format!("leading?known={known}"))
}

fn decode<T: DeserializeOwned>(body: &[u8]) -> Option<T> {
    postcard::from_bytes(body).ok()
}

/// Encodes a value for a query string.
fn to_hex(value: &impl Serialize) -> String {
    HEXLOWER.encode(&postcard::to_vec(value).unwrap_or_default())
}

fn unreadable_answer() -> Unanswered {
    Unanswered::Refused("an answer that cannot be read".to_owned())
}

fn text_bytes(call: &ClientRequest) -> usize {
    call.operation().map_or(0, |operation| operation.action.text_bytes())
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_chat::{ReadJoined, ReadVisibility, UserName};
    use std::net::TcpListener;

    /// A queue with 100 such reads, to a node that never answers. Also returns their callers.
    fn filled(node: &TcpListener, query: Query) -> (Rc<RequestQueue>, Vec<oneshot::Receiver<Reply>>) {
        let call = ClientRequest::Read(query);
        let to = Address::new(&node.local_addr().expect("an address").to_string());
        let queue = RequestClient::new("secret", "test", None).queue(&to, Lane::of(&call));

        let mut callers = Vec::new();
        for _ in 0..100 {
            let (reply, caller) = oneshot::channel();
            queue.waiting.borrow_mut().push_back(Waiting { call: call.clone(), known: ViewNumber(1), reply });
            callers.push(caller);
        }
        (queue, callers)
    }

    fn sidebar() -> Query {
        ReadJoined { user: UserName::anonymous() }.into()
    }

    #[actix_rt::test]
    async fn streams_start_in_larger_batches_of_their_own() {
        let node = TcpListener::bind("127.0.0.1:0").expect("a port");
        for (query, size) in [(sidebar(), 8), (ReadVisibility.into(), 32)] {
            let (queue, _callers) = filled(&node, query);
            assert_eq!(queue.next_batch().expect("a batch").0.calls.len(), size);
        }
    }

    #[actix_rt::test]
    async fn abandoned_reads_keep_their_place_if_they_were_sent_and_are_dropped_if_not() {
        let node = TcpListener::bind("127.0.0.1:0").expect("a port");
        let (queue, callers) = filled(&node, sidebar());
        let (batch, replies) = queue.next_batch().expect("a batch");
        drop(callers);

        assert!(queue.send_batch(batch, replies).now_or_never().is_none());
        assert!(queue.next_batch().is_none());
    }
}
