//! The simulated clients and their gateway. A call goes to some node, follows redirects, is retried with the same key,
//! and may be given up.
//!
//! Requests arrive late and twice, which tests S3 and S4. Many go to a node that is not the primary, so a deposed
//! primary gets requests too (S2).
//!
//! Not here: whether an answer is right (`checker.rs`).

use super::access::{self, draw_channel};
use super::checker::Asked;
use super::draw;
use super::network::happens;
use super::node::{Request, WALL_AT_START};
use super::oracle::Oracle;
use super::oracle::draw::Targets;
use super::plan::{MS, Plan, Workload};
use super::reference::Reference;
use super::trace::Verbosity;
use super::world::{Event, World};
use fastrand::Rng;
use lockstep_chat::request::right::Right;
use lockstep_chat::{
    Action, AddMember, Caller, ChannelName, CreateChannel, Outcome, PAGE_MAX, Page, Post, Proof, Query, ReadChannel,
    ReadChannels, ReadFile, ReadFilePart, ReadHistory, ReadInbox, ReadJoined, ReadMembers, ReadMessage, ReadReplies,
    ReadSearch, ReadStars, ReadStarsOf, ReadSummary, ReadWithoutHiddenReplies, Reason, RemoveChannel, Term, Text,
    UserName,
};
use lockstep_protocol::feed::Position;
use lockstep_protocol::ids::{RequestId, Timestamp, ViewNumber, Voter};
use lockstep_protocol::invariant::{Checked, Violation};
use lockstep_protocol::machine::Limits;
use lockstep_protocol::operation::{Answer, Operation, OperationError, ScopedKey};
use lockstep_protocol::operator::OperatorRequest;
use lockstep_protocol::route::{self, Delivery};
use lockstep_protocol::version::NEWEST;

#[derive(Clone, Debug, PartialEq)]
enum RequestKind {
    Write { operation: Operation, is_reuse: bool },
    Read(Query),
}

/// One call with all its retries.
#[derive(Clone, Debug)]
struct ClientRequest {
    kind: RequestKind,
    /// The number of the latest attempt.
    attempt: u32,
    is_done: bool,
    /// The start time, if the call is a probe write for a liveness check.
    probe: Option<u64>,
    /// The node to ask next.
    target: usize,
    /// Set only for the probe writes of `liveness.rs`.
    gateway: Option<Gateway>,
}

/// A gateway beside one of the core's nodes: its requests take that node's links.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Gateway {
    host: usize,
    /// Whether the last attempt was answered. If so, `target` is already the next node to ask.
    has_heard: bool,
    /// The view of the last redirect. The gateway follows only redirects from later views.
    hinted: ViewNumber,
}

#[derive(Debug)]
pub(super) struct Clients {
    calls: Vec<Option<ClientRequest>>,
    channels: Vec<ChannelName>,
    pub(super) users: Vec<UserName>,
    /// Message ids from earlier answers.
    known: Vec<Timestamp>,
    /// Calls whose key has an answer.
    answered: Vec<usize>,
    requests: u64,
    /// The primary, according to the last redirect.
    believed: usize,
    /// Each confirmed probe write: its start, its duration, and its copies.
    pub(super) probes: Vec<(u64, u64, u32)>,
}

const ATTEMPTS_MAX: u32 = 8;
const DRAWS_MAX: u32 = 4;

/// How long a gateway waits for an answer before it also asks another node.
const GATEWAY_TIMEOUT_US: u64 = 400 * MS;

impl Clients {
    pub(super) fn new(plan: &Plan) -> Self {
        let names = |prefix: &str, count: u32| (0..count).map(|n| format!("{prefix}{n}")).collect::<Vec<_>>();
        Self {
            calls: vec![None; plan.calls.len()],
            channels: names("c", plan.channels + 1).iter().filter_map(|name| ChannelName::new(name).ok()).collect(),
            users: names("u", 3).iter().filter_map(|name| UserName::new(name).ok()).collect(),
            known: Vec::new(),
            answered: Vec::new(),
            requests: 0,
            believed: 0,
            probes: Vec::new(),
        }
    }

    pub(super) fn channel(&self, number: u32) -> Option<ChannelName> {
        self.channels.get(number as usize).cloned()
    }

    /// How many calls wait for an answer, or for their next try.
    pub(super) fn open_requests(&self) -> usize {
        self.calls.iter().flatten().filter(|call| !call.is_done).count()
    }

    pub(super) fn is_open(&self, call: usize) -> bool {
        self.calls[call].as_ref().is_some_and(|call| !call.is_done)
    }

    /// Creates a probe write for a liveness check.
    fn probe(&mut self, plan: &Plan, now: u64, host: Option<usize>) -> Option<usize> {
        let call = self.calls.len();
        // The other workloads archive and rename their channels.
        let channel =
            if plan.workload == Workload::Messages { self.channel(0)? } else { ChannelName::new("pulse").ok()? };
        // The probe tests the cluster, not the permissions. With accounts, a post would need an existing channel.
        let (proof, action): (_, Action) = if plan.has_accounts {
            (Proof::Operator, CreateChannel { channel }.into())
        } else {
            (Proof::Claimed, Post { channel, text: Text::new("are you there?").ok()?, create_channel: true }.into())
        };
        let operation = Operation::new(ScopedKey::new("pulse", &format!("p{call}")).ok()?, action).with_proof(proof);
        let kind = RequestKind::Write { operation, is_reuse: false };
        let gateway = host.map(|host| Gateway { host, has_heard: true, hinted: ViewNumber(0) });
        let target = self.believed;
        self.calls.push(Some(ClientRequest { kind, attempt: 0, is_done: false, probe: Some(now), target, gateway }));
        Some(call)
    }

    fn draw(&self, plan: &Plan, call: usize, oracle: &Oracle) -> Option<RequestKind> {
        let mut rng = Rng::with_seed(plan.calls[call].dice);
        let access = &oracle.access;
        let has_accounts = plan.has_accounts;
        if rng.u32(0..1_000) >= plan.writes_permille {
            if rng.u8(0..6) == 0 {
                return Some(RequestKind::Read(self.draw_inbox(&mut rng, has_accounts)));
            }
            let query = self.draw_query(&mut rng, oracle)?;
            return Some(RequestKind::Read(if has_accounts { self.draw_reader(&mut rng, query) } else { query }));
        }
        // It takes three writes about one scheduled message to send it twice or to lose it. So every fourth run has
        // mostly such writes.
        let wants_later = plan.calls[0].dice % 4 == 1 && rng.u8(0..4) > 0;
        let proof = if has_accounts { Proof::Gateway } else { Proof::Claimed };
        // With accounts, no post creates the channels of the workload.
        let missing = self.channels.iter().find(|channel| has_accounts && oracle.channel_or_removed(channel).is_none());
        let (user, proof, action) = if let Some(channel) = missing
            && rng.u8(0..4) == 0
        {
            (UserName::operator(), Proof::Operator, CreateChannel { channel: channel.clone() }.into())
        } else if wants_later {
            let user = self.users.first()?;
            (user.clone(), proof, oracle.draw_later(&mut rng, user, self.channels.first()?.clone())?)
        } else if plan.calls[0].dice % 4 == 2 && rng.u8(0..3) > 0 {
            // In another fourth, most writes come from the copies of one agent, and the rest from one person.
            let user = self.users.get(usize::from(rng.u8(0..3) == 0))?;
            (user.clone(), proof, oracle.draw_answer(&mut rng, self.channels.first()?.clone())?)
        } else if has_accounts && rng.u8(0..4) > 0 {
            access::draw(&mut rng, &self.users, access)?
        } else {
            let user = self.users.get(rng.usize(0..self.users.len()))?.clone();
            // A file needs two writes, so chance alone seals too few. Every fourth run has mostly such writes.
            let wants_file = plan.calls[0].dice.is_multiple_of(4) && rng.u8(0..4) > 0;
            let is_file = |action: &Action| matches!(action, Action::BeginFile(_) | Action::SealFile(_));
            let mut actions = std::iter::repeat_with(|| self.draw_action(&mut rng, &user, oracle));
            let action = if wants_file { actions.take(100).flatten().find(is_file)? } else { actions.next()?? };
            (user, if action.right() == Right::Operator { Proof::Operator } else { proof }, action)
        };
        // A reused key is certain to be refused only if no key expires in this run.
        if plan.limits.idempotency_retention_us >= Limits::default().idempotency_retention_us
            && rng.u8(0..40) == 0
            && let Some(first) = self.answered.get(rng.usize(0..self.answered.len().max(1)))
            && let Some(Some(ClientRequest { kind: RequestKind::Write { operation, .. }, .. })) = self.calls.get(*first)
            && !operation.action.is_same_request(&action)
            && operation.proof == proof
        {
            let operation = Operation::new(operation.owner.clone(), action).with_proof(proof);
            return Some(RequestKind::Write { operation, is_reuse: true });
        }
        let owner = ScopedKey::new(user.as_str(), &format!("k{call}")).ok()?;
        Some(RequestKind::Write { operation: Operation::new(owner, action).with_proof(proof), is_reuse: false })
    }

    /// Draws a call of a run without the oracle. A refused write shows little under faults, so most are drawn again.
    fn draw_for(
        &self,
        reference: &Reference,
        plan: &Plan,
        call: usize,
        now: Timestamp,
    ) -> Result<Option<RequestKind>, Violation> {
        let rng = &mut Rng::with_seed(plan.calls[call].dice);
        // The models of the other workloads do not know the timer that an upgrade starts.
        if plan.workload != Workload::Everything && reference.version < NEWEST {
            return Ok(None);
        }
        if rng.u8(0..8) == 0 {
            let query = self.draw_query(rng, &Oracle::default()).map(|query| self.draw_reader(rng, query));
            return Ok(if rng.bool() { query } else { Some(self.draw_inbox(rng, true)) }.map(RequestKind::Read));
        }

        for _ in 0..DRAWS_MAX {
            if let Some((operation, _)) = draw::write(rng, reference, &format!("k{call}"), now)
                && (reference.accepts(&operation, now)? || rng.u8(0..8) == 0)
            {
                return Ok(Some(RequestKind::Write { operation, is_reuse: false }));
            }
        }
        Ok(None)
    }

    /// Adds a caller to the query. About half of the queries are changed to a private conversation.
    fn draw_reader(&self, rng: &mut Rng, query: Query) -> Query {
        let user = self.users[rng.usize(0..self.users.len())].clone();
        let query = match query {
            Query::History(ReadHistory { page, .. }) if rng.bool() => {
                Query::History(ReadHistory { channel: draw_channel(rng), page })
            }
            Query::WithoutHiddenReplies(ReadWithoutHiddenReplies { page, .. }) => {
                Query::WithoutHiddenReplies(ReadWithoutHiddenReplies { channel: draw_channel(rng), page })
            }
            Query::Stars(ReadStars { user, page, .. }) if rng.bool() => {
                Query::Stars(ReadStars { channel: draw_channel(rng), user, page })
            }
            Query::Channel(_) if rng.bool() => {
                Query::Members(ReadMembers { channel: draw_channel(rng), limit: PAGE_MAX, after: None })
            }
            Query::Channels(_) if rng.bool() => Query::Joined(ReadJoined { user: user.clone() }),
            query => query,
        };
        Query::By(Caller { user, proof: Proof::Gateway }, Box::new(query))
    }

    /// A user asks what is new (S7).
    fn draw_inbox(&self, rng: &mut Rng, has_accounts: bool) -> Query {
        let user = self.users[rng.usize(0..self.users.len())].clone();
        let caller = Caller { user: user.clone(), proof: if has_accounts { Proof::Gateway } else { Proof::Claimed } };
        if rng.bool() {
            return Query::Summary(ReadSummary { user }).by(caller);
        }
        let reasons = if rng.u8(0..4) == 0 { vec![Reason::Reply, Reason::Everyone] } else { Vec::new() };
        let before = (rng.u8(0..4) == 0).then(|| self.draw_id(rng));
        Query::Inbox(ReadInbox { user, reasons, limit: rng.u32(1..6), before }).by(caller)
    }

    fn draw_action(&self, rng: &mut Rng, user: &UserName, oracle: &Oracle) -> Option<Action> {
        let channel = self.channels.get(rng.usize(0..self.channels.len() - 1))?.clone();
        if rng.u8(0..16) == 0 {
            return Some(AddMember { channel, member: user.clone() }.into());
        }
        if rng.u8(0..16) == 0 {
            return oracle.draw_later(rng, user, channel);
        }
        let channel_of = |id| oracle.channel_of(id).cloned();
        let (message, file) = (|rng: &mut Rng| self.draw_id(rng), |rng: &mut Rng| oracle.uploads.draw(rng));
        let targets = Targets { channel, message: &message, channel_of: &channel_of, file: &file };
        match targets.draw(rng)? {
            Action::CreateChannel(_) | Action::RemoveChannel(_) if rng.bool() => self.create_or_remove(oracle),
            action => Some(action),
        }
    }

    /// Only an empty channel can be removed, and only the last channel gets no posts.
    fn create_or_remove(&self, oracle: &Oracle) -> Option<Action> {
        let channel = self.channels.last()?.clone();
        let was_created = oracle.channel_or_removed(&channel).is_some();
        Some(if was_created { RemoveChannel { channel }.into() } else { CreateChannel { channel }.into() })
    }

    /// Usually draws an existing message, and prefers recent ones.
    fn draw_id(&self, rng: &mut Rng) -> Timestamp {
        let recent = self.known.len().saturating_sub(5);
        let from = if rng.bool() { recent } else { 0 };
        let known = (!self.known.is_empty()).then(|| self.known[rng.usize(from..self.known.len())]);
        let prefers_known = known.is_some() && rng.u8(0..10) > 0;
        let random = Timestamp(WALL_AT_START + rng.u64(0..1_000_000));
        if prefers_known && let Some(known) = known { known } else { random }
    }

    fn draw_query(&self, rng: &mut Rng, oracle: &Oracle) -> Option<Query> {
        let channel = self.channels.get(rng.usize(0..self.channels.len()))?.clone();
        let user = rng.bool().then(|| self.users[rng.usize(0..self.users.len())].clone());
        let page = Page {
            limit: if rng.bool() { PAGE_MAX } else { rng.u32(1..5) },
            before: (rng.u8(0..4) == 0).then(|| self.draw_id(rng)),
            after: (rng.u8(0..4) == 0).then(|| self.draw_id(rng)),
            ascending: rng.bool(),
        };
        Some(match rng.u8(0..15) {
            0..=4 => Query::History(ReadHistory { channel, page }),
            5 | 6 => Query::Stars(ReadStars { channel, user, page }),
            7 => Query::Message(ReadMessage { id: self.draw_id(rng) }),
            8 => Query::Channels(ReadChannels { limit: rng.u32(1..5), after: rng.bool().then_some(channel) }),
            9 => Query::Channel(ReadChannel { channel }),
            10 => Query::WithoutHiddenReplies(ReadWithoutHiddenReplies { channel, page }),
            11 => Query::Replies(ReadReplies { id: self.draw_id(rng), page }),
            12 => Query::Search(ReadSearch {
                terms: draw_terms(rng, channel, user),
                page: Page { ascending: false, ..page },
            }),
            13 => {
                let file = oracle.uploads.draw(rng)?;
                if rng.bool() {
                    Query::File(ReadFile { id: file.id })
                } else {
                    Query::FilePart(ReadFilePart { id: file.id, offset: 0 })
                }
            }
            _ => Query::StarsOf(ReadStarsOf { user: user.unwrap_or_else(|| self.users[0].clone()), page }),
        })
    }
}

/// The texts are `text 123` and `edit 123`. No term fits a drawn file name or display name, which the oracle ignores.
fn draw_terms(rng: &mut Rng, channel: ChannelName, user: Option<UserName>) -> Vec<Term> {
    let words = ["text", "ed", "edit 1", "text 2", "there"][rng.usize(0..5)];
    let in_channel = (rng.u8(0..4) == 0).then_some(Term::In(channel));
    [Term::Words(words.into())].into_iter().chain(in_channel).chain(user.map(Term::From)).collect()
}

impl World {
    pub(super) fn call(&mut self, call: usize) -> Checked {
        let drawn = match &self.checker.reference {
            Some(reference) => self.clients.draw_for(reference, &self.plan, call, self.gateway_time())?,
            None => self.clients.draw(&self.plan, call, &self.checker.oracle),
        };
        let Some(mut kind) = drawn else { return Ok(()) };
        if let RequestKind::Write { operation: Operation { action: Action::SealFile(seal), .. }, .. } = &mut kind {
            self.send_copies(seal);
        }
        let target = self.draw_target();
        self.clients.calls[call] =
            Some(ClientRequest { kind, attempt: 0, is_done: false, probe: None, target, gateway: None });
        self.try_call(call);
        Ok(())
    }

    /// Begins a write that the plan does not list, and returns its call.
    pub(super) fn write_at(&mut self, target: usize, operation: Operation) -> usize {
        let call = self.clients.calls.len();
        let kind = RequestKind::Write { operation, is_reuse: false };
        self.clients.calls.push(Some(ClientRequest {
            kind,
            attempt: 0,
            is_done: false,
            probe: None,
            target,
            gateway: None,
        }));
        self.try_call(call);
        call
    }

    /// Sends a probe write, through the gateway beside `host` if there is one.
    pub(super) fn probe(&mut self, host: Option<usize>) {
        if let Some(call) = self.clients.probe(&self.plan, self.now, host) {
            self.try_call(call);
        }
    }

    /// The network delay of a request or an answer. `None` if the link is cut, which affects only calls with a gateway.
    fn delay_us(&mut self, gateway: Option<Gateway>, node: usize, is_answer: bool) -> Option<u64> {
        let wait = 50 + self.rng.u64(0..=self.conditions.delay_us);
        let Some(Gateway { host, .. }) = gateway else { return Some(wait) };
        let (from, to) = if is_answer { (node, host) } else { (host, node) };
        self.network.is_open(from, to).then(|| wait * self.network.slowness(from, to) + self.link_us([from, to], 0))
    }

    fn draw_target(&mut self) -> usize {
        if self.rng.u8(0..3) == 0 { self.rng.usize(0..self.plan.data as usize) } else { self.clients.believed }
    }

    /// Sends the next attempt of a call.
    fn try_call(&mut self, call: usize) {
        let Some(open) = self.clients.calls[call].as_mut() else { return };
        open.attempt += 1;
        let (attempt, node, gateway) = (open.attempt, open.target, open.gateway);
        open.gateway = gateway.map(|gateway| Gateway { has_heard: false, ..gateway });
        let voter = &self.nodes[node].me.voter;
        let kind = &open.kind;
        self.trace.say(self.now, Verbosity::Call, || format!("call {call}, attempt {attempt}, asks {voter}: {kind:?}"));
        let is_lost = happens(&mut self.rng, self.conditions.loss_ppm);
        if let Some(wait) = self.delay_us(gateway, node, false)
            && !is_lost
        {
            self.after(wait, Event::Ask { call, attempt, node });
        }
        if happens(&mut self.rng, self.conditions.repeat_ppm) {
            let wait = self.rng.u64(0..=2 * self.conditions.late_us);
            let node = self.draw_target();
            self.after(wait, Event::Ask { call, attempt, node });
        }
        let timeout_us = match gateway {
            Some(_) => self.rng.u64(GATEWAY_TIMEOUT_US / 2..=GATEWAY_TIMEOUT_US),
            None => self.plan.timeout_us() / 2 + self.rng.u64(0..self.plan.timeout_us()),
        };
        self.after(timeout_us, Event::Retry { call, attempt });
    }

    /// Delivers an operator's call. Nobody waits for the answer, but it is checked.
    pub(super) fn operate(&mut self, node: usize, life: u32, call: OperatorRequest) {
        if self.lives(node, life) {
            self.submit(node, Request { call: None, asked: Asked::Operator(call.clone()) }, |id| {
                route::operator(id, call)
            });
        }
    }

    /// Registers a request at a running node, and delivers its input.
    pub(super) fn submit(&mut self, node: usize, request: Request, input: impl FnOnce(RequestId) -> Delivery) {
        let Some(process) = self.nodes[node].process.as_mut() else { return };
        self.clients.requests += 1;
        let id = RequestId(self.clients.requests);
        process.requests.insert(id, request);
        self.deliver(node, self.nodes[node].life, vec![input(id)]);
    }

    /// A copy of a request reaches a node.
    pub(super) fn ask(&mut self, call: usize, attempt: u32, node: usize) {
        let Some(open) = self.clients.calls[call].as_ref() else { return };
        if self.nodes[node].process.is_none() || !self.is_raised() {
            return self.after(200, Event::Answered { call, attempt, answer: None });
        }
        let call = Some((call, attempt));
        match open.kind.clone() {
            RequestKind::Write { operation, is_reuse } => {
                let asked = self.checker.write_came(&operation, is_reuse);
                self.submit(node, Request { call, asked }, |id| route::submit(id, operation));
            }
            RequestKind::Read(query) => {
                let asked = self.checker.read_came(&query);
                self.submit(node, Request { call, asked }, |id| route::query(id, query));
            }
        }
    }

    /// A node answers a request.
    pub(super) fn answer(&mut self, node: usize, id: RequestId, answer: Answer) -> Checked {
        let request = self.observer().answered(node, id, &answer)?;
        self.count_refusal(&request.asked, &answer);
        if let Some((call, attempt)) = request.call
            && !happens(&mut self.rng, self.conditions.loss_ppm)
            && let gateway = self.clients.calls[call].as_ref().and_then(|open| open.gateway)
            && let Some(wait) = self.delay_us(gateway, node, true)
        {
            self.after(wait, Event::Answered { call, attempt, answer: Some(Box::new(answer)) });
        }
        Ok(())
    }

    /// An answer, or the end of a connection, reaches the client.
    pub(super) fn on_answer(&mut self, call: usize, attempt: u32, answer: Option<Answer>) {
        if self.clients.calls[call].as_ref().is_none_or(|open| open.is_done) {
            return;
        }
        match answer {
            Some(Answer::Failed(OperationError::NotPrimary { primary, view })) => {
                let hint =
                    primary.and_then(|id| self.nodes.iter().position(|node| node.me.voter == Voter::Replica(id)));
                self.clients.believed = hint.unwrap_or(self.clients.believed);
                self.retry_soon(call, attempt, hint.map(|target| (view, target)));
            }
            Some(Answer::Failed(error)) if error.is_retryable() => self.retry_soon(call, attempt, None),
            Some(answer) => self.done(call, &answer),
            None => self.retry_soon(call, attempt, None),
        }
    }

    /// Schedules a retry.
    fn retry_soon(&mut self, call: usize, attempt: u32, hint: Option<(ViewNumber, usize)>) {
        let wait = self.rng.u64(100..=1_000 + self.plan.timeout_us() / 8);
        let data = self.plan.data as usize;
        let Some(open) = self.clients.calls[call].as_mut() else { return };
        if open.attempt == attempt
            && let Some(gateway) = &mut open.gateway
        {
            gateway.has_heard = true;
            let news = hint.filter(|(view, _)| *view > gateway.hinted);
            gateway.hinted = news.map_or(gateway.hinted, |(view, _)| view);
            open.target = news.map_or((open.target + 1) % data, |(_, target)| target);
        } else if let Some((_, target)) = hint {
            open.target = target;
        }
        self.after(wait, Event::Retry { call, attempt });
    }

    fn done(&mut self, call: usize, answer: &Answer) {
        if let Answer::Read(_, receipt) = answer
            && self.checker.has_events_after(Position::after_entry(receipt.view, receipt.index))
        {
            self.followers.page = Some(Position::after_entry(receipt.view, receipt.index));
        }
        if let Answer::Written(outcome, receipt) = answer {
            self.clients.known.extend(outcome.message().map(|message| message.id));
            self.clients.answered.push(call);
            if let Some(began) = self.clients.calls[call].as_ref().and_then(|open| open.probe) {
                self.recovery.written(began);
                self.clients.probes.push((began, self.now - began, receipt.copies));
            }
        }
        let Some(open) = self.clients.calls[call].as_mut() else { return };
        open.is_done = true;
        if let (Some(Gateway { host, .. }), began) = (open.gateway, open.probe) {
            let is_done = matches!(answer, Answer::Written(outcome, _) if *outcome != Outcome::Aborted);
            self.on_probe_answer(host, began, is_done);
            return;
        }
        // A client that lost the answer repeats the request much later, at any node.
        if matches!(open.kind, RequestKind::Write { .. }) && self.conditions.repeat_ppm > 0 && self.rng.u8(0..12) == 0 {
            let attempt = open.attempt;
            let wait = self.rng.u64(0..=3 * self.plan.timeout_us());
            let node = self.draw_target();
            self.after(wait, Event::Ask { call, attempt, node });
        }
    }

    /// The client's timer has expired. It retries, perhaps at another node, or gives up.
    pub(super) fn retry(&mut self, call: usize, attempt: u32) {
        let Some(open) = self.clients.calls[call].as_ref() else { return };
        if open.is_done || open.attempt != attempt {
            return;
        }
        let gives_up =
            open.gateway.is_none() && (attempt >= ATTEMPTS_MAX || (open.probe.is_none() && self.rng.u8(0..20) == 0));
        let hinted = open.target;
        let target = match open.gateway {
            Some(Gateway { has_heard: true, .. }) => hinted,
            Some(_) => (hinted + 1) % self.plan.data as usize,
            None if self.rng.bool() => hinted,
            None => self.draw_target(),
        };
        if let Some(open) = self.clients.calls[call].as_mut() {
            open.is_done = gives_up;
            open.target = target;
        }
        if !gives_up {
            self.try_call(call);
        }
    }
}
