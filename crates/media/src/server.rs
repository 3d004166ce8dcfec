//! All sessions of the process, and the addresses that have proven one. A packet from elsewhere changes nothing.

use crate::call::Call;
use crate::control::{Admission, CallKey, Instruction, Report, SessionId};
use crate::crypto;
use crate::member::Member;
use crate::peer::Peer;
use crate::signalling::{Ending, Notice};
use std::collections::{BTreeMap, HashMap};
use std::net::{IpAddr, SocketAddr};
use std::time::{Duration, Instant};
use str0m::RtcConfig;
use str0m::ice::StunMessage;
use str0m::net::{DatagramSend, Protocol, Transmit};

const PLAN_INTERVAL: Duration = Duration::from_millis(100);
/// The timeout of a silent session. A page that has lost its connection sends a new offer much earlier.
const SILENCE_MAX: Duration = Duration::from_secs(10);
/// How long an ended session is kept, so that its web app can be notified of the end.
const LINGER: Duration = Duration::from_millis(200);
/// A browser tries each of its networks with each of our addresses. The library never forgets one.
const LINKS_MAX: usize = 64;

/// The other end of a UDP flow or of a TCP connection.
pub(crate) type Link = (Protocol, SocketAddr);

pub(crate) struct Packet {
    pub(crate) link: Link,
    /// The address of this machine at which the link's packets arrive. A browser accepts answers only from it.
    pub(crate) own_ip: Option<IpAddr>,
    pub(crate) bytes: DatagramSend,
}

#[derive(Default)]
pub(crate) struct Outbox {
    pub(crate) packets: Vec<Packet>,
    pub(crate) reports: Vec<Report>,
}

struct Session {
    call: CallKey,
    links: usize,
    /// A dismissed member has left its call, and ends at this time.
    lingering: Option<(Member, Instant)>,
}

type Routes = HashMap<Link, (SessionId, Option<IpAddr>)>;

pub(crate) struct Server {
    config: RtcConfig,
    calls: BTreeMap<CallKey, Call>,
    sessions: BTreeMap<SessionId, Session>,
    routes: Routes,
    plans_at: Instant,
    pub(crate) outbox: Outbox,
}

/// The session that a connectivity check names. Its signature is not checked yet.
fn named_session(bytes: &[u8]) -> Option<SessionId> {
    bytes.starts_with(&[0, 1]).then_some(())?; // A binding request.
    let message = StunMessage::parse(bytes).ok()?;
    u64::from_str_radix(message.split_username()?.0, 16).ok().map(SessionId)
}

fn queue(routes: &Routes, outbox: &mut Outbox, Transmit { proto, destination, contents, .. }: Transmit) {
    if let Some(&(_, own_ip)) = routes.get(&(proto, destination)) {
        outbox.packets.push(Packet { link: (proto, destination), own_ip, bytes: contents });
    }
}

impl Server {
    pub(crate) fn new(now: Instant) -> Result<Self, String> {
        Ok(Self {
            config: crypto::config().map_err(|error| format!("cannot make a certificate: {error}"))?,
            calls: BTreeMap::new(),
            sessions: BTreeMap::new(),
            routes: Routes::new(),
            plans_at: now,
            outbox: Outbox::default(),
        })
    }

    pub(crate) fn knows(&self, link: Link) -> bool {
        self.routes.contains_key(&link)
    }

    fn member(&mut self, id: SessionId) -> Option<&mut Member> {
        match self.sessions.get_mut(&id)? {
            Session { lingering: Some((member, _)), .. } => Some(member),
            Session { call, .. } => self.calls.get_mut(call)?.members.get_mut(&id),
        }
    }

    pub(crate) fn execute(&mut self, order: Instruction, now: Instant) {
        match order {
            Instruction::Admit(admission) => {
                let answer = self.admit(&admission, now);
                self.outbox.reports.push(Report::Answer(admission.session, answer));
            }
            Instruction::Dismiss(session, reason) => self.dismiss(session, reason, now),
            Instruction::Beat => {}
        }
    }

    fn admit(&mut self, admission: &Admission, now: Instant) -> Result<String, String> {
        let (peer, answer) = Peer::accept(self.config.clone(), admission, now)?;
        let member = Member::new(admission.user.clone(), peer, now);
        self.calls.entry(admission.call).or_default().members.insert(admission.session, member);
        self.sessions.insert(admission.session, Session { call: admission.call, links: 0, lingering: None });
        Ok(answer)
    }

    fn dismiss(&mut self, id: SessionId, reason: Ending, now: Instant) {
        if let Some(session) = self.sessions.get_mut(&id)
            && let Some(mut member) = self.calls.get_mut(&session.call).and_then(|call| call.remove(id))
        {
            member.peer.notify(&Notice::End { reason }, now);
            session.lingering = Some((member, now + LINGER));
        }
    }

    pub(crate) fn receive(&mut self, link: Link, own_ip: Option<IpAddr>, bytes: &[u8], now: Instant) {
        let owner = self.routes.get(&link).map(|(owner, _)| *owner);
        let Some(id) = named_session(bytes).or(owner) else { return };
        let is_new = owner != Some(id);
        let has_space = self.sessions.get(&id).is_some_and(|session| !is_new || session.links < LINKS_MAX);
        if !has_space {
            return;
        }

        let Some(member) = self.member(id) else { return };
        if member.peer.receive(link, bytes, now) {
            member.heard_at = now;
            self.routes.insert(link, (id, own_ip));
            if is_new && let Some(session) = self.sessions.get_mut(&id) {
                session.links += 1;
            }
        }
        self.drain(id, now);
    }

    fn drain(&mut self, id: SessionId, now: Instant) {
        let Self { sessions, calls, routes, outbox, .. } = self;
        let send = &mut |transmit| queue(routes, outbox, transmit);
        match sessions.get_mut(&id) {
            Some(Session { lingering: Some((member, _)), .. }) => while member.peer.next(send, now).is_some() {},
            Some(Session { call, .. }) => {
                let Some(call) = calls.get_mut(call) else { return };
                // A lost member gets no packets. So its page notices that its own packets do not arrive.
                let is_lost = call.members.get(&id).is_some_and(|member| member.is_lost(now));
                let send = &mut |transmit| {
                    if !is_lost {
                        send(transmit)
                    }
                };
                while let Some(incoming) = call.members.get_mut(&id).and_then(|member| member.peer.next(send, now)) {
                    call.receive(id, incoming, now);
                }
            }
            None => {}
        }
    }

    fn deadlines(&self) -> impl Iterator<Item = (SessionId, Instant)> {
        let in_calls = self.calls.values().flat_map(|call| &call.members);
        let leaving = self.sessions.iter().filter_map(|(id, session)| Some((id, &session.lingering.as_ref()?.0)));
        in_calls.chain(leaving).map(|(id, member)| (*id, member.peer.due))
    }

    /// Does all that is due, and returns the time of the next work.
    pub(crate) fn advance(&mut self, now: Instant) -> Instant {
        if now >= self.plans_at {
            self.plans_at = now + PLAN_INTERVAL;
            self.sweep(now);
            self.calls.values_mut().for_each(|call| call.plan(now));
        }
        for (id, _) in Vec::from_iter(self.deadlines().filter(|(_, due)| *due <= now)) {
            if let Some(member) = self.member(id) {
                member.peer.advance(now);
            }
            self.drain(id, now);
        }
        self.deadlines().map(|(_, due)| due).fold(self.plans_at, Instant::min)
    }

    /// Ends the sessions that are over, and reports changes to the gateway.
    fn sweep(&mut self, now: Instant) {
        let is_gone = |session: &Session| session.lingering.as_ref().is_some_and(|(_, until)| now >= *until);
        let mut over = Vec::from_iter(self.sessions.iter().filter(|(_, session)| is_gone(session)).map(|(id, _)| *id));
        for (&session, member) in self.calls.values_mut().flat_map(|call| &mut call.members) {
            let has_hung_up = member.page_state().hang_up;
            if has_hung_up || !member.peer.is_alive() || member.absence(now) > SILENCE_MAX {
                self.outbox.reports.push(Report::Left { session, has_hung_up });
                over.push(session);
            } else if member.is_reachable(now) != member.was_reachable {
                member.was_reachable = !member.was_reachable;
                self.outbox.reports.push(Report::Reachable(session, member.was_reachable));
            }
        }
        for id in over {
            let Some(Session { call, .. }) = self.sessions.remove(&id) else { continue };
            self.calls.get_mut(&call).and_then(|call| call.remove(id));
            self.routes.retain(|_, (owner, _)| *owner != id);
        }
        self.calls.retain(|_, call| !call.members.is_empty());
    }

    #[cfg(test)]
    pub(crate) fn call(&mut self, id: CallKey) -> &mut Call {
        self.calls.entry(id).or_default()
    }

    #[cfg(test)]
    pub(crate) fn is_empty(&self) -> bool {
        self.calls.is_empty() && self.sessions.is_empty() && self.routes.is_empty()
    }
}
