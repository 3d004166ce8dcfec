//! The actor `GatewayActor`: finds the primary, sends it the clients' requests, and holds them while there is no primary
//! (section 10).
//!
//! The actor probes each known data node about once a second, or every few milliseconds while it knows no primary. Held
//! requests only wait for these probes, so they put no load on a cluster during an election.
//!
//! Handlers of the client port hold a [`GatewayHandle`], and the binary provides a [`NodePort`] for the I/O. So this
//! module has no HTTP.
//!
//! Reading order: `requests.rs` (requests and answers), [`follow`] (finding the primary), [`judge`] (retries), [`feed`] (the
//! source of events), [`metrics`].

pub mod feed;
pub mod follow;
pub mod judge;
pub mod metrics;
mod requests;

pub use metrics::GatewayMetrics;
pub use requests::*;

use crate::files::{FileAnswer, FileRequest};
use actix::{Actor, Addr, Context, Handler, Message, ResponseFuture};
use actix_rt::time::{self, Instant, sleep, sleep_until};
use feed::FeedSource;
use follow::{Follow, Target};
use futures_util::FutureExt;
use futures_util::future::{BoxFuture, LocalBoxFuture, OptionFuture, join_all};
use judge::{Next, Outcome, RetryState};
use lockstep_chat::{Query, ReadAccess};
use lockstep_protocol::change::Change;
use lockstep_protocol::feed::{Consumer, Feed, Position};
use lockstep_protocol::ids::{Address, ClusterId, ViewNumber, Voter};
use lockstep_protocol::operation::{Answer, OperationError};
use lockstep_protocol::view::machine_of;
use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::rc::Rc;
use std::sync::{Arc, OnceLock};
use std::time::Duration;
use tokio::sync::{oneshot, watch};

/// After this timeout, a probe is repeated.
const PROBE_TIMEOUT: Duration = Duration::from_millis(500);

const REPORT_TIMEOUT: Duration = Duration::from_millis(1_000);
/// A voter of the view gets a second request with this timeout. One lost packet of a new connection costs a second.
const REPORT_AGAIN_TIMEOUT: Duration = Duration::from_millis(2_500);

/// A request for events times out after its own `wait` plus this time.
const FEED_TIMEOUT: Duration = Duration::from_secs(2);

/// The first pause between probes while no primary is known. Later it doubles up to `BACKOFF_MAX`.
const BACKOFF_MIN: Duration = Duration::from_millis(5);
const BACKOFF_MAX: Duration = Duration::from_millis(100);

/// The number of rounds before the pause grows: about one second.
const BACKOFF_AFTER_ROUNDS: u32 = 200;

#[derive(Clone, Debug)]
pub struct GatewayConfig {
    /// The first data nodes to ask. One that answers is enough.
    pub data_nodes: Vec<Address>,
    /// If `None`, the gateway follows the first cluster that answers.
    pub cluster: Option<ClusterId>,
    /// After this time, a held request is answered as refused, or with an unknown outcome.
    pub request_timeout: Duration,
    /// How often each node is asked whether it leads.
    pub refresh: Duration,
    /// The limit of requests in flight or held. Further requests get `overloaded`. Reads leave the last tenth free.
    pub requests_max: usize,
    /// The peer address of a voter on the gateway's own machine.
    pub machine: Option<Address>,
}

type NodeFuture<T> = LocalBoxFuture<'static, Result<T, Unanswered>>;

/// Sends requests to the nodes. Lives on the actor's thread.
pub trait NodePort: 'static {
    /// Sends a request, and waits as long as the node takes.
    fn call(&self, to: &Address, known: ViewNumber, call: ClientRequest) -> NodeFuture<NodeReply>;

    /// Asks whether the node leads.
    fn leading(&self, of: &Address, known: ViewNumber) -> NodeFuture<Leading>;

    /// Like `leading`, for a node of another cluster. That node must not count this gateway as one that serves it.
    fn leading_as_stranger(&self, of: &Address) -> NodeFuture<Leading> {
        self.leading(of, ViewNumber(u64::MAX))
    }

    fn report(&self, of: &Address) -> NodeFuture<NodeReport>;

    /// Asks for the events after a position. The node waits up to `wait` for new ones.
    fn feed(&self, of: &Address, consumer: &Consumer, after: Option<Position>, wait: Duration) -> NodeFuture<Feed>;

    /// Asks for the records of the last view changes.
    fn view_changes(&self, of: &Address, limit: usize) -> NodeFuture<Vec<Change>>;

    fn send_signals(&self, _to: &Address, _packet: Vec<u8>) -> NodeFuture<()> {
        std::future::ready(Err(Unanswered::Unreached)).boxed_local()
    }

    fn signals(&self, _of: &Address, _after: SignalCursor) -> NodeFuture<SignalPage> {
        std::future::ready(Err(Unanswered::Unreached)).boxed_local()
    }

    /// Waits as long as the node's connection lives.
    fn ask_for_file(&self, _to: &Address, _request: FileRequest) -> NodeFuture<FileAnswer> {
        std::future::ready(Err(Unanswered::Unreached)).boxed_local()
    }

    /// The certificates of this process.
    fn certificates(&self) -> Vec<CertificateSeen> {
        Vec::new()
    }

    /// Lets the nodes know the interval of the probes, so that they can detect when this gateway is missing.
    fn announce_refresh(&mut self, _refresh: Duration) {}
}

/// The actor's only message: runs an async function on the actor's state, and answers with its result.
struct Run<F>(F);

impl<F: FnOnce(Rc<Shared>) -> R, R: Future + 'static> Message for Run<F> {
    type Result = R::Output;
}

/// Requests run concurrently and share the state. They never borrow it across an `await`.
pub struct GatewayActor {
    shared: Rc<Shared>,
}

struct Shared {
    config: GatewayConfig,
    port: Box<dyn NodePort>,
    follow: RefCell<Follow>,
    target: watch::Sender<Option<Target>>,
    /// When the target last answered a probe. A silent target stays, because it may only be slow.
    target_heard_at: Cell<Instant>,
    probed: RefCell<BTreeSet<Address>>,
    feed_source: RefCell<FeedSource>,
    metrics: Arc<GatewayMetrics>,
    random: RefCell<u64>,
}

impl GatewayActor {
    /// `seed` spreads the retries of several gateways. Only this actor may update `metrics`.
    pub fn new(config: GatewayConfig, mut port: Box<dyn NodePort>, seed: u64, metrics: Arc<GatewayMetrics>) -> Self {
        port.announce_refresh(config.refresh);
        let follow = RefCell::new(Follow::new(config.data_nodes.iter().cloned(), config.cluster));
        let shared = Shared {
            config,
            port,
            follow,
            target: watch::Sender::new(None),
            target_heard_at: Cell::new(Instant::now()),
            probed: RefCell::default(),
            feed_source: RefCell::new(FeedSource::new(seed)),
            metrics,
            random: RefCell::new(seed | 1),
        };
        Self { shared: Rc::new(shared) }
    }
}

impl Actor for GatewayActor {
    type Context = Context<Self>;

    fn started(&mut self, ctx: &mut Self::Context) {
        ctx.set_mailbox_capacity(self.shared.config.requests_max.max(16));
        self.shared.probe_all();
    }
}

impl<F: FnOnce(Rc<Shared>) -> R, R: Future + 'static> Handler<Run<F>> for GatewayActor {
    type Result = ResponseFuture<R::Output>;

    fn handle(&mut self, Run(run): Run<F>, _: &mut Self::Context) -> Self::Result {
        run(self.shared.clone()).boxed_local()
    }
}

impl Shared {
    /// Updates `follow`, wakes the requests that wait for a primary, and starts to probe new nodes.
    fn update(self: &Rc<Self>, change: impl FnOnce(&mut Follow)) {
        change(&mut self.follow.borrow_mut());
        let target = self.follow.borrow().target().cloned();
        self.target.send_if_modified(|current| std::mem::replace(current, target) != *current);
        self.probe_all();
    }

    /// Each data node has its own task, so that a hung node does not delay the others.
    fn probe_all(self: &Rc<Self>) {
        let follow = self.follow.borrow();
        for node in follow.nodes() {
            if self.probed.borrow_mut().insert(node.clone()) {
                actix_rt::spawn(self.clone().probe(node.clone()));
            }
        }
        assert!(self.probed.borrow().len() == follow.nodes().len(), "each known data node has one probe task");
    }

    async fn probe(self: Rc<Self>, node: Address) {
        let mut target = self.target.subscribe();
        let mut rounds = 0;
        loop {
            let known = self.follow.borrow().view_number();
            let is_foreign = self.follow.borrow().is_foreign(&node);
            let asked = if is_foreign { self.port.leading_as_stranger(&node) } else { self.port.leading(&node, known) };
            match time::timeout(PROBE_TIMEOUT, asked).await {
                Ok(Ok(leading)) => self.on_leading(&node, &leading),
                Ok(Err(_)) => self.update(|follow| follow.on_leading(&node, &Leading::default())),
                Err(_) => {} // A slow node may be alive. Another probe will find a new primary.
            }
            if target.borrow_and_update().is_some() {
                rounds = 0;
                // Probes again after the pause, or when the primary is lost.
                let _ = time::timeout(self.config.refresh, target.wait_for(Option::is_none)).await;
            } else {
                rounds += 1;
                sleep(self.jitter(backoff(rounds))).await;
            }
        }
    }

    fn on_leading(self: &Rc<Self>, node: &Address, leading: &Leading) {
        self.update(|follow| follow.on_leading(node, leading));
        if self.target.borrow().as_ref().is_some_and(|target| target.address == *node) {
            self.target_heard_at.set(Instant::now());
        }
    }

    /// One lost probe does not count.
    fn is_fit(&self) -> bool {
        let follow = self.follow.borrow();
        let is_heard = self.target_heard_at.get().elapsed() < 2 * (self.config.refresh + PROBE_TIMEOUT);
        let machine = follow.view().zip(self.config.machine.as_ref());
        follow.target().is_some() && is_heard && !machine.is_some_and(|(view, own)| view.is_machine_aside(own))
    }

    /// A random 50 to 100 % of `pause`, so that retries do not coincide. A xorshift is random enough.
    fn jitter(&self, pause: Duration) -> Duration {
        let mut random = self.random.borrow_mut();
        assert!(*random != 0, "the state of a xorshift is never zero");
        *random ^= *random << 13;
        *random ^= *random >> 7;
        *random ^= *random << 17;
        pause / 2 + pause.mul_f64((*random % 1_000) as f64 / 2_000.0)
    }

    /// Runs the request, unless `requests_max` is reached.
    async fn answer(self: Rc<Self>, call: ClientRequest) -> Answer {
        let is_write = call.operation().is_some();
        // The gateway's own queries do not count as reads of clients.
        let is_own = match &call {
            ClientRequest::Read(query) => {
                matches!(
                    query.split().1,
                    Query::Access(ReadAccess)
                        | Query::Token(_)
                        | Query::Password(_)
                        | Query::SignIn(_)
                        | Query::Jobs(_)
                        | Query::LinkMails(_)
                        | Query::Vault(_)
                )
            }
            _ => false, // All writes come from clients.
        };

        // Otherwise waiting reads would refuse posts.
        let reserved = if matches!(call, ClientRequest::Read(_)) { self.config.requests_max / 10 } else { 0 };
        let is_full = self.metrics.under_way.get() >= (self.config.requests_max - reserved) as u64;
        let answer = if is_full { Answer::Failed(OperationError::Overloaded) } else { self.hold(call).await };
        if !is_own {
            self.metrics.answered(is_write, &answer);
        }
        answer
    }

    /// Retries the request until its deadline, and holds it while there is no primary.
    async fn hold(self: &Rc<Self>, call: ClientRequest) -> Answer {
        let _under_way = self.metrics.under_way.enter();
        assert!(self.metrics.under_way.get() <= self.config.requests_max as u64, "at most `requests_max` calls run");
        let mut was_held = false;
        let deadline = Instant::now() + self.config.request_timeout;
        let mut tries = RetryState::new(!matches!(call, ClientRequest::Read(_)));
        let mut target = self.target.subscribe();
        loop {
            let on_hold = target.borrow().is_none().then(|| self.metrics.on_hold.enter());
            assert!(self.metrics.on_hold.get() <= self.metrics.under_way.get(), "a held call counts as under way");
            if on_hold.is_some() && !std::mem::replace(&mut was_held, true) {
                self.metrics.held.add(1);
            }
            let led = tokio::select! {
                biased;
                led = target.wait_for(Option::is_some) => led.ok().and_then(|led| led.clone()),
                () = sleep_until(deadline) => None,
            };
            drop(on_hold);
            let Some(primary) = led else { return tries.give_up(false, self.no_primary()) };
            let begun = Instant::now();
            let outcome = tokio::select! {
                biased;
                outcome = self.try_once(&primary, call.clone()) => outcome,
                () = deposed(&mut target, &primary) => Outcome::Deposed,
                () = sleep_until(deadline) => return tries.give_up(true, self.no_primary()),
            };
            match tries.judge(outcome.after(begun.elapsed())) {
                Next::Reply(answer) => return answer,
                Next::Retry { rediscover, pause_ms } => {
                    self.metrics.retries.add(1);
                    if rediscover {
                        self.update(|follow| follow.forget_target(&primary));
                    }
                    if pause_ms > 0 {
                        sleep(self.jitter(Duration::from_millis(2 * pause_ms))).await;
                    }
                    // Another try would time out at once, and turn a refused write into an unknown outcome.
                    if Instant::now() >= deadline {
                        return tries.give_up(false, self.no_primary());
                    }
                }
            }
        }
    }

    async fn try_once(self: &Rc<Self>, primary: &Target, call: ClientRequest) -> Outcome {
        let known = self.follow.borrow().view_number();
        match self.port.call(&primary.address, known, call).await {
            Ok(NodeReply { answer, view }) => {
                if let Some(view) = view {
                    self.update(|follow| follow.on_view(&view));
                }
                Outcome::Answered(answer)
            }
            Err(failed) => Outcome::Failed(failed),
        }
    }

    fn no_primary(&self) -> OperationError {
        let follow = self.follow.borrow();
        assert!(self.target.borrow().as_ref() == follow.target(), "held calls see the latest known primary");
        OperationError::NotPrimary { view: follow.view_number(), primary: follow.view().map(|view| view.primary) }
    }

    /// Asks all known nodes, and then the nodes that their answers reveal. The seeds may name only one node.
    async fn cluster(self: Rc<Self>) -> ClusterReport {
        let mut nodes: Vec<NodeAnswer> = Vec::new();
        loop {
            let mut new = self.follow.borrow().all_peers();
            new.retain(|(address, _)| nodes.iter().all(|node| node.address != *address));
            if new.is_empty() {
                break;
            }
            nodes.extend(self.reports(new, REPORT_TIMEOUT).await);
        }
        self.ask_silent_voters_again(&mut nodes).await;
        let (view, certificates) = (self.follow.borrow().view().cloned(), self.port.certificates());
        ClusterReport { view, nodes, certificates }
    }

    /// Otherwise one lost packet would show a serving cluster without its primary. A dead voter soon leaves the view,
    /// and then costs no second wait.
    async fn ask_silent_voters_again(self: &Rc<Self>, nodes: &mut [NodeAnswer]) {
        let Some(view) = self.follow.borrow().view().cloned() else { return };
        let lost = Err(Unanswered::Lost.to_string());
        let is_silent = |node: &&mut NodeAnswer| node.report == lost && view.voter_at(&node.address).is_some();
        let silent: Vec<_> = nodes.iter_mut().filter(is_silent).collect();
        let asked = silent.iter().map(|node| (node.address.clone(), node.voter.clone())).collect();
        let answers = self.reports(asked, REPORT_AGAIN_TIMEOUT).await;
        silent.into_iter().zip(answers).for_each(|(node, answer)| *node = answer);
    }

    async fn reports(self: &Rc<Self>, of: Vec<(Address, Option<Voter>)>, timeout: Duration) -> Vec<NodeAnswer> {
        let ask = |(address, voter)| async move {
            let report = time::timeout(timeout, self.port.report(&address)).await.unwrap_or(Err(Unanswered::Lost));
            let voter = report.as_ref().ok().map(|report| report.me.voter.clone()).or(voter);
            NodeAnswer { address, voter, report: report.map_err(|failed| failed.to_string()) }
        };
        let nodes = join_all(of.into_iter().map(ask)).await;
        for view in nodes.iter().filter_map(|node| node.report.as_ref().ok()?.status.view.clone()) {
            self.update(|follow| follow.on_view(&view));
        }
        nodes
    }

    async fn feed(self: Rc<Self>, consumer: Consumer, after: Option<Position>, wait: Duration) -> Option<Feed> {
        let node = self.feed_source.borrow_mut().node(&self.follow.borrow())?;
        assert!(self.follow.borrow().nodes().contains(&node), "events come only from a known data node");
        let answered = time::timeout(wait + FEED_TIMEOUT, self.port.feed(&node, &consumer, after, wait)).await;
        let feed = answered.ok().and_then(Result::ok).filter(|feed| *feed != Feed::Behind);
        match feed {
            Some(_) => self.feed_source.borrow_mut().on_success(),
            None => self.feed_source.borrow_mut().on_failure(&node),
        }
        feed
    }

    fn replicas(&self) -> Vec<Address> {
        let follow = self.follow.borrow();
        let mut all =
            Vec::from_iter(follow.view().iter().flat_map(|view| view.replica_peers()).map(|peer| peer.address));
        let own = self.config.machine.as_ref().map(machine_of);
        all.sort_by_key(|address| Some(machine_of(address)) != own);
        all
    }

    async fn ask_for_file(self: Rc<Self>, to: Option<Address>, request: FileRequest) -> Option<FileAnswer> {
        match to {
            Some(node) => self.port.ask_for_file(&node, request).await.ok(),
            None => self.ask_primary(|port, primary| port.ask_for_file(primary, request)).await,
        }
    }

    /// Asks the primary once, and waits for none.
    async fn ask_primary<T>(self: Rc<Self>, ask: impl FnOnce(&dyn NodePort, &Address) -> NodeFuture<T>) -> Option<T> {
        let mut target = self.target.subscribe();
        let primary = target.borrow().clone()?;
        tokio::select! {
            answer = time::timeout(SIGNAL_WAIT + PROBE_TIMEOUT, ask(&*self.port, &primary.address)) => answer.ok()?.ok(),
            () = deposed(&mut target, &primary) => None,
        }
    }

    /// Asks the primary. If no primary answers, uses the node with the latest view and the fullest record of it.
    async fn view_changes(self: Rc<Self>, limit: usize) -> Option<Vec<Change>> {
        let primary = self.target.borrow().as_ref().map(|target| target.address.clone());
        if let Some(primary) = primary
            && let Ok(Ok(changes)) = time::timeout(PROBE_TIMEOUT, self.port.view_changes(&primary, limit)).await
        {
            return Some(changes);
        }
        let nodes: Vec<Address> = self.follow.borrow().nodes().iter().cloned().collect();
        let asked = nodes.iter().map(|node| time::timeout(PROBE_TIMEOUT, self.port.view_changes(node, limit)));
        let answered = join_all(asked).await.into_iter().filter_map(|answered| answered.ok()?.ok());
        answered.max_by_key(|changes| changes.last().map(|last| (last.view, last.stats.is_some())))
    }
}

fn backoff(rounds: u32) -> Duration {
    let doublings = rounds.saturating_sub(BACKOFF_AFTER_ROUNDS).min(8);
    (BACKOFF_MIN * 2_u32.pow(doublings)).min(BACKOFF_MAX)
}

/// Completes when another primary is known. While no primary is known, the old one may still answer.
async fn deposed(target: &mut watch::Receiver<Option<Target>>, primary: &Target) {
    let other = |current: &Option<Target>| current.as_ref().is_some_and(|current| current.address != primary.address);
    if target.wait_for(other).await.is_err() {
        std::future::pending::<()>().await; // The actor is gone, so this future is dropped soon.
    }
}

/// A handle to the actor, for any thread. It exists before the actor, which should start on the thread that serves
/// clients.
#[derive(Clone, Default)]
pub struct Gateway(Arc<OnceLock<Addr<GatewayActor>>>);

impl Gateway {
    /// Starts the actor on this thread, unless it runs already.
    pub fn start_here(&self, make: impl FnOnce() -> GatewayActor) {
        self.0.get_or_init(|| Self::start(make()));
    }

    /// Must not be generic, or the caller's crate would compile the actor's loop without optimisation.
    fn start(actor: GatewayActor) -> Addr<GatewayActor> {
        actor.start()
    }

    /// Returns `None` if the actor is not running.
    fn ask<F, R>(&self, run: F) -> impl Future<Output = Option<R::Output>> + Send + use<F, R>
    where
        F: FnOnce(Rc<Shared>) -> R + Send + 'static,
        R: Future<Output: Send> + 'static,
    {
        let asked = self.0.get().map(|actor| actor.send(Run(run)));
        OptionFuture::from(asked).map(|answer| answer?.ok())
    }

    /// Like `ask`, but the work ends when the returned future is dropped.
    fn ask_while_wanted<F, R, T>(&self, run: F) -> impl Future<Output = Option<T>> + Send + use<F, R, T>
    where
        F: FnOnce(Rc<Shared>) -> R + Send + 'static,
        R: Future<Output = T> + 'static,
        T: Send + 'static,
    {
        let (wanted, gone) = oneshot::channel::<()>();
        let asked = self.ask(move |shared| async move {
            tokio::select! {
                biased;
                _ = gone => None,
                answer = run(shared) => Some(answer),
            }
        });

        asked.map(move |answer| {
            drop(wanted);
            answer.flatten()
        })
    }
}

impl GatewayHandle for Gateway {
    /// A read ends with its caller. A write that has begun goes on.
    fn call(&self, call: ClientRequest) -> BoxFuture<'static, Answer> {
        let or_unknown = |answer: Option<Answer>| answer.unwrap_or(Answer::Failed(OperationError::OutcomeUnknown));
        if matches!(call, ClientRequest::Read(_)) {
            self.ask_while_wanted(|shared| shared.answer(call)).map(or_unknown).boxed()
        } else {
            self.ask(|shared| shared.answer(call)).map(or_unknown).boxed()
        }
    }

    fn cluster(&self) -> BoxFuture<'static, ClusterReport> {
        self.ask(Shared::cluster).map(Option::unwrap_or_default).boxed()
    }

    fn view_changes(&self, limit: usize) -> BoxFuture<'static, Option<Vec<Change>>> {
        self.ask(move |shared| shared.view_changes(limit)).map(Option::flatten).boxed()
    }

    fn feed(&self, consumer: Consumer, after: Option<Position>, wait: Duration) -> BoxFuture<'static, Option<Feed>> {
        self.ask(move |shared| shared.feed(consumer, after, wait)).map(Option::flatten).boxed()
    }

    fn replicas(&self) -> BoxFuture<'static, Vec<Address>> {
        self.ask(|shared| std::future::ready(shared.replicas())).map(Option::unwrap_or_default).boxed()
    }

    /// The request ends with its caller. Otherwise chunks would pile up for a node whose disk hangs.
    fn ask_for_file(&self, to: Option<Address>, request: FileRequest) -> BoxFuture<'static, Option<FileAnswer>> {
        self.ask_while_wanted(move |shared| shared.ask_for_file(to, request)).map(Option::flatten).boxed()
    }

    fn send_signals(&self, packet: Vec<u8>) -> BoxFuture<'static, ()> {
        self.ask(move |shared| shared.ask_primary(move |port, to| port.send_signals(to, packet))).map(drop).boxed()
    }

    fn signals(&self, after: SignalCursor) -> BoxFuture<'static, Option<SignalPage>> {
        self.ask(move |shared| shared.ask_primary(move |port, of| port.signals(of, after))).map(Option::flatten).boxed()
    }

    fn ready(&self) -> BoxFuture<'static, bool> {
        self.ask(|shared| std::future::ready(shared.target.borrow().is_some()))
            .map(|is_ready| is_ready == Some(true))
            .boxed()
    }

    fn fit(&self) -> BoxFuture<'static, bool> {
        self.ask(|shared| std::future::ready(shared.is_fit())).map(|is_fit| is_fit == Some(true)).boxed()
    }
}

#[cfg(test)]
mod tests {
    use super::judge::FEW_REPLICAS_PAUSE_MS;
    use super::*;
    use crate::runtime::observe::tests::view;
    use lockstep_chat::ReadChannels;
    use lockstep_chat::{ChannelName, Found};
    use lockstep_protocol::change::Reason;
    use lockstep_protocol::feed::Page;
    use lockstep_protocol::ids::{ClusterId, Incarnation, NodeId, Timestamp};
    use lockstep_protocol::operation::Receipt;
    use lockstep_protocol::probation::Record;
    use lockstep_protocol::status::NodeStatus;
    use lockstep_protocol::view::{Seat, View};
    use std::collections::BTreeMap;
    use std::sync::Mutex;

    /// The behaviour of a fake node.
    #[derive(Clone, Debug)]
    enum Node {
        Dead,
        Replica,
        Serves,
        Hangs,
        Resets,
        /// A primary with too few replicas. It refuses the first request, and then hangs.
        Alone,
    }

    #[derive(Clone, Default)]
    struct Fake {
        nodes: Arc<Mutex<BTreeMap<Address, (Node, u64)>>>,
        calls: Arc<Mutex<Vec<Address>>>,
    }

    const TOO_FEW: OperationError = OperationError::TooFewReplicas { replicas: 1, needed: 2 };

    fn address(id: u32) -> Address {
        Address::new(&format!("127.0.0.1:{id}"))
    }

    fn answer() -> Answer {
        let receipt = Receipt { view: ViewNumber(1), index: lockstep_protocol::ids::Index(1), copies: 0 };
        Answer::Read(Found::Channels { channels: Vec::new(), has_more: false }, receipt)
    }

    impl Fake {
        fn set(&self, id: u32, node: Node, view: u64) {
            self.nodes.lock().expect("no panic").insert(address(id), (node, view));
        }

        fn at(&self, address: &Address) -> (Node, u64) {
            self.nodes.lock().expect("no panic").get(address).cloned().unwrap_or((Node::Dead, 0))
        }
    }

    impl NodePort for Fake {
        fn call(&self, to: &Address, _: ViewNumber, _: ClientRequest) -> NodeFuture<NodeReply> {
            self.calls.lock().expect("no panic").push(to.clone());
            let failed = |view| OperationError::NotPrimary { view, primary: None };
            match self.at(to) {
                (Node::Dead, _) => std::future::ready(Err(Unanswered::Unreached)).boxed_local(),
                (Node::Resets, _) => std::future::ready(Err(Unanswered::Lost)).boxed_local(),
                (Node::Hangs, _) => std::future::pending().boxed_local(),
                (Node::Serves, _) => std::future::ready(Ok(NodeReply { answer: answer(), view: None })).boxed_local(),
                (Node::Alone, _) if self.calls.lock().expect("no panic").len() > 1 => {
                    std::future::pending().boxed_local()
                }
                (Node::Alone, _) => {
                    std::future::ready(Ok(NodeReply { answer: Answer::Failed(TOO_FEW), view: None })).boxed_local()
                }
                (Node::Replica, number) => {
                    let answer = Answer::Failed(failed(ViewNumber(number)));
                    std::future::ready(Ok(NodeReply { answer, view: Some(view(number, 3)) })).boxed_local()
                }
            }
        }

        fn leading(&self, of: &Address, _: ViewNumber) -> NodeFuture<Leading> {
            let cluster = Some(ClusterId(9));
            let id = of.as_str().rsplit(':').next().and_then(|id| id.parse().ok()).unwrap_or(0);
            let leading = match self.at(of) {
                (Node::Dead, _) => Err(Unanswered::Unreached),
                (Node::Replica, _) => Ok(Leading { cluster, serving: None, view: None }),
                (Node::Serves | Node::Hangs | Node::Resets | Node::Alone, number) => {
                    let serving = Some(ViewNumber(number));
                    Ok(Leading { cluster, serving, view: Some(view(number, id)) })
                }
            };
            std::future::ready(leading).boxed_local()
        }

        fn report(&self, of: &Address) -> NodeFuture<NodeReport> {
            let (Node::Replica, number) = self.at(of) else {
                return std::future::ready(Err(Unanswered::Refused("fake".to_owned()))).boxed_local();
            };
            let view = view(number, 3);
            let me = view.voters().find(|peer| peer.address == *of).expect("in the view");
            let status = NodeStatus { view: Some(view), ..NodeStatus::default() };
            let report = NodeReport {
                me,
                cluster: Some(ClusterId(9)),
                status,
                changes: Vec::new(),
                disk: None,
                gateways: Vec::new(),
                certificates: Vec::new(),
                speaks: 9,
                cluster_version: 8,
                maintenance: None,
            };
            std::future::ready(Ok(report)).boxed_local()
        }

        /// The node's view number doubles as the index of its last entry.
        fn feed(&self, of: &Address, _: &Consumer, after: Option<Position>, _: Duration) -> NodeFuture<Feed> {
            self.calls.lock().expect("no panic").push(of.clone());
            match self.at(of) {
                (Node::Dead | Node::Resets, _) => std::future::ready(Err(Unanswered::Lost)).boxed_local(),
                (Node::Hangs, _) => std::future::pending().boxed_local(),
                (Node::Replica | Node::Serves | Node::Alone, number) => {
                    let through = Position::after_entry(ViewNumber(1), lockstep_protocol::ids::Index(number));
                    let is_behind = after.is_some_and(|after| after.index > through.index);
                    let page = Page { events: Vec::new(), views: Vec::new(), through };
                    let feed = if is_behind { Feed::Behind } else { Feed::Page(page) };
                    std::future::ready(Ok(feed)).boxed_local()
                }
            }
        }

        fn view_changes(&self, of: &Address, _: usize) -> NodeFuture<Vec<Change>> {
            let id = of.as_str().rsplit(':').next().and_then(|id| id.parse().ok()).unwrap_or(0);
            std::future::ready(match self.at(of) {
                (Node::Dead | Node::Resets, _) => Err(Unanswered::Unreached),
                (_, number) => Ok(vec![Change::new(&view(number, id))]),
            })
            .boxed_local()
        }
    }

    fn gateway(fake: &Fake, request_timeout_ms: u64, requests_max: usize) -> Gateway {
        counting(fake, request_timeout_ms, requests_max).0
    }

    fn counting(fake: &Fake, request_timeout_ms: u64, requests_max: usize) -> (Gateway, Arc<GatewayMetrics>) {
        knowing(fake, vec![address(1), address(2), address(3)], request_timeout_ms, requests_max)
    }

    fn knowing(
        fake: &Fake,
        data_nodes: Vec<Address>,
        request_timeout_ms: u64,
        requests_max: usize,
    ) -> (Gateway, Arc<GatewayMetrics>) {
        let metrics = Arc::<GatewayMetrics>::default();
        let config = GatewayConfig {
            data_nodes,
            cluster: None,
            request_timeout: Duration::from_millis(request_timeout_ms),
            refresh: Duration::from_millis(20),
            requests_max,
            machine: None,
        };
        let gateway = Gateway::default();
        gateway.start_here(|| GatewayActor::new(config, Box::new(fake.clone()), 7, metrics.clone()));
        (gateway, metrics)
    }

    fn read() -> ClientRequest {
        ClientRequest::Read(Query::Channels(ReadChannels { limit: 1, after: None }))
    }

    fn write() -> ClientRequest {
        use lockstep_chat::{CreateChannel, UserName};
        use lockstep_protocol::operation::{IdempotencyKey, Operation, ScopedKey};
        let owner =
            ScopedKey { user: UserName::new("ada").expect("a name"), key: IdempotencyKey::new("k1").expect("a key") };
        let channel = ChannelName::new("general").expect("a name");
        ClientRequest::Write(Operation::new(owner, CreateChannel { channel }))
    }

    #[actix_rt::test]
    async fn a_gateway_is_unfit_while_its_machine_is_set_aside_or_its_primary_is_silent() {
        let seat = Seat { incarnation: Incarnation(1), address: Address::new("10.0.0.9:7101") };
        let record = Record { node: NodeId(9), seat, probations: 1, has_returned: false, at: Timestamp(1) };
        let mut without_9 = View::clone(&view(1, 3));
        Arc::make_mut(&mut without_9.cause).reasons.push(Reason::Faulted(record));
        let leading = Leading { cluster: None, serving: Some(ViewNumber(1)), view: Some(without_9.into()) };
        for (machine, silent_s, is_fit) in [("10.0.0.8", 0, true), ("10.0.0.9", 0, false), ("10.0.0.8", 2, false)] {
            let config = GatewayConfig {
                data_nodes: Vec::new(),
                cluster: None,
                request_timeout: Duration::ZERO,
                refresh: Duration::from_millis(500),
                requests_max: 1,
                machine: Some(Address::new(&format!("{machine}:7102"))),
            };
            let shared = GatewayActor::new(config, Box::new(Fake::default()), 7, Arc::default()).shared;
            shared.on_leading(&address(3), &leading);
            shared.target_heard_at.set(Instant::now() - Duration::from_secs(silent_s));
            assert_eq!(shared.is_fit(), is_fit, "{machine}, {silent_s} s");
        }
    }

    #[actix_rt::test]
    async fn section_10_a_held_request_is_answered_when_somebody_leads() {
        let fake = Fake::default();
        let (gateway, metrics) = counting(&fake, 5_000, 10);
        let held = gateway.call(read());
        let leads = async {
            sleep(Duration::from_millis(50)).await;
            fake.set(3, Node::Serves, 1);
        };
        let (answered, ()) = tokio::join!(held, leads);
        assert_eq!(answered, answer());
        assert_eq!(*fake.calls.lock().expect("no panic"), [address(3)], "it was tried only where somebody leads");
        assert!(gateway.ready().await);
        let levels = (metrics.under_way.get(), metrics.on_hold.get());
        assert_eq!((metrics.held.get(), metrics.retries.get(), levels), (1, 0, (0, 0)));
        assert_eq!(metrics.reads[0].get(), 1);
    }

    #[actix_rt::test]
    async fn section_10_a_failover_is_one_slow_request() {
        for broken in [Node::Dead, Node::Resets, Node::Hangs, Node::Replica] {
            let fake = Fake::default();
            fake.set(3, Node::Serves, 1);
            let gateway = gateway(&fake, 5_000, 10);
            assert_eq!(gateway.call(read()).await, answer());
            fake.set(3, broken.clone(), 1);
            let fails_over = async {
                sleep(Duration::from_millis(50)).await;
                fake.set(2, Node::Serves, 2);
            };
            let (answered, ()) = tokio::join!(gateway.call(write()), fails_over);
            assert_eq!(answered, answer(), "{broken:?}");
        }
    }

    #[actix_rt::test]
    async fn section_10_after_a_timeout_only_a_sent_write_has_an_unknown_outcome() {
        let fake = Fake::default();
        let gateway = gateway(&fake, 60, 10);
        let nobody = OperationError::NotPrimary { view: ViewNumber(0), primary: None };
        assert_eq!(gateway.call(write()).await, Answer::Failed(nobody));
        assert!(!gateway.ready().await);
        fake.set(1, Node::Hangs, 1);
        assert_eq!(gateway.call(write()).await, Answer::Failed(OperationError::OutcomeUnknown));
        let known =
            OperationError::NotPrimary { view: ViewNumber(1), primary: Some(lockstep_protocol::ids::NodeId(1)) };
        assert_eq!(gateway.call(read()).await, Answer::Failed(known));
    }

    #[actix_rt::test]
    async fn section_10_a_write_that_was_refused_until_the_end_is_not_called_unknown() {
        let fake = Fake::default();
        fake.set(1, Node::Alone, 1);
        // The request times out in the pause before the retry.
        let gateway = gateway(&fake, FEW_REPLICAS_PAUSE_MS - 10, 10);
        while !gateway.ready().await {
            sleep(Duration::from_millis(1)).await;
        }
        assert_eq!(gateway.call(write()).await, Answer::Failed(TOO_FEW));
    }

    #[actix_rt::test]
    async fn a_node_that_no_seed_names_is_in_the_first_report() {
        let fake = Fake::default();
        for id in 1..=3 {
            fake.set(id, Node::Replica, 4);
        }
        let report = knowing(&fake, vec![address(1)], 100, 10).0.cluster().await;
        let answered: Vec<_> =
            report.nodes.iter().filter(|node| node.report.is_ok()).map(|node| &node.address).collect();
        assert_eq!(answered, [&address(1), &address(2), &address(3)]);
    }

    #[actix_rt::test]
    async fn section_10_held_requests_are_bounded() {
        let fake = Fake::default();
        let gateway = gateway(&fake, 200, 2);
        let (first, second) = (gateway.call(read()), gateway.call(read()));
        let third = async {
            sleep(Duration::from_millis(20)).await;
            gateway.call(read()).await
        };
        let (_, _, third) = tokio::join!(first, second, third);
        assert_eq!(third, Answer::Failed(OperationError::Overloaded));
        fake.set(1, Node::Serves, 1);
        assert_eq!(gateway.call(read()).await, answer(), "the count goes down again");
    }

    #[actix_rt::test]
    async fn waiting_reads_leave_the_last_tenth_to_writes() {
        let (gateway, metrics) = counting(&Fake::default(), 600_000, 10);
        let _reads = [(); 10].map(|()| gateway.call(read()));
        gateway.ready().await; // The actor begins its requests in order.
        assert_eq!(metrics.under_way.get(), 9);

        let _write = gateway.call(write());
        assert_eq!(gateway.call(write()).await, Answer::Failed(OperationError::Overloaded));
        assert_eq!(metrics.under_way.get(), 10);
    }

    #[actix_rt::test]
    async fn a_read_ends_with_its_caller_and_a_write_goes_on() {
        for (request, left) in [(read(), 0), (write(), 1)] {
            let (gateway, metrics) = counting(&Fake::default(), 600_000, 10);
            let called = gateway.call(request);
            gateway.ready().await; // The actor begins its requests in order.
            assert_eq!(metrics.under_way.get(), 1);

            drop(called);
            gateway.ready().await;
            assert_eq!(metrics.under_way.get(), left);
        }
    }

    #[actix_rt::test]
    async fn the_cluster_is_reported_even_when_nobody_answers() {
        let report = gateway(&Fake::default(), 100, 10).cluster().await;
        assert_eq!(report.nodes.len(), 3);
        assert!(report.nodes.iter().all(|node| node.report.is_err()) && report.primary().is_none());
    }

    #[actix_rt::test]
    async fn s6_events_come_from_a_replica_and_from_another_node_when_it_fails() {
        let fake = Fake::default();
        fake.set(3, Node::Serves, 5);
        fake.set(1, Node::Replica, 5);
        fake.set(2, Node::Replica, 5);
        let gateway = gateway(&fake, 100, 10);
        while !gateway.ready().await {
            sleep(Duration::from_millis(1)).await;
        }
        let asked = || fake.calls.lock().expect("no panic").last().cloned().expect("one was asked");
        assert!(gateway.feed(Consumer::Gateway, None, Duration::ZERO).await.is_some());
        let first = asked();
        assert_ne!(first, address(3), "the primary has enough to do");
        assert!(
            gateway.feed(Consumer::Gateway, None, Duration::ZERO).await.is_some() && asked() == first,
            "it stays with one node"
        );
        let number = first.as_str().rsplit(':').next().and_then(|id| id.parse().ok()).expect("a port");
        fake.set(number, Node::Dead, 5);
        assert_eq!(gateway.feed(Consumer::Gateway, None, Duration::ZERO).await, None);
        assert!(gateway.feed(Consumer::Gateway, None, Duration::ZERO).await.is_some() && asked() != first);
    }

    #[actix_rt::test]
    async fn section_12_without_a_primary_view_changes_come_from_the_node_with_the_latest_view() {
        let fake = Fake::default();
        let gateway = gateway(&fake, 100, 10);
        assert_eq!(gateway.view_changes(5).await, None, "nobody answers");
        fake.set(1, Node::Replica, 4);
        fake.set(2, Node::Replica, 7);
        let answered = gateway.view_changes(5).await.expect("told");
        assert_eq!(answered.iter().map(|change| change.view).collect::<Vec<_>>(), [ViewNumber(7)]);
    }
}
