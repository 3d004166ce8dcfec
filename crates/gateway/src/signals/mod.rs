//! Signals: presence, "is typing", the heartbeats of leases, questions about calls, and the traffic of apps.
//! They pass between gateways in memory, and may be lost.
//!
//! Each gateway posts its signals to the primary, and polls the primary for those of the others. A gateway repeats
//! every 30 s which users are active at it, so a new gateway needs no copy of any state. Until it has heard of a user,
//! that user counts as away and gets pushes at once.
//!
//! Not here: the rights of a receiver (`events/subscription.rs`), and the relay (`lockstep_peer::signals`).

mod apps;
pub mod call_figures;
pub mod calls;
mod clients;
mod notices;
mod packet;
mod questions;
mod statuses;
mod token_records;

pub use apps::{Repeat, Shown, SocketLine, SocketReply, SocketRequest};
pub use clients::{ClientId, Interest};
pub use notices::Notice;
pub use statuses::{AgentStatus, Prompt, StatusLocation};
pub use token_records::{Serial, Step, Surface, Verdict};

use clients::{ACTIVE_FOR, Clients};
use lockstep_actors::gateway::{GatewayHandle, SIGNAL_WAIT, SignalCursor};
use lockstep_chat::{ChannelName, JobName, UserName};
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::panic_boundaries::{self, PanicBoundary, lock_or_repair};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};
use tokio::sync::Notify;
use tokio::time::sleep;

/// How often a gateway repeats who is active at it. The others believe it for `ACTIVE_FOR`.
const REPEAT_INTERVAL: Duration = Duration::from_secs(30);
/// The shortest time between two packets of a gateway, and between two polls.
const PAUSE: Duration = Duration::from_millis(50);
/// Replaces `PAUSE` after a signal of an app, because a person may be waiting for the next one.
const APP_PAUSE: Duration = Duration::from_millis(2);
const RETRY: Duration = Duration::from_millis(250);
const SWEEP_INTERVAL: Duration = Duration::from_secs(5);

/// Sent between gateways: add new variants at the end.
#[derive(Clone, Debug, Serialize, Deserialize)]
enum Signal {
    /// Whether the user is active at the sending gateway.
    Active(UserName, bool),
    Typing(UserName, ChannelName, Option<Timestamp>),
    Holds(JobName, Timestamp),
    App(Box<apps::AppSignal>),
    Exchange(questions::Exchange),
    Status(Box<AgentStatus>),
}

/// A packet has only the last signal of each topic. So no user can flood the gateways.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Topic {
    Active(UserName),
    Typing(UserName),
    Holds(JobName),
    Status(StatusLocation),
}

#[derive(Default)]
struct State {
    unsent: BTreeMap<Topic, Signal>,
    clients: Clients,
    apps: apps::Apps,
    questions: questions::Questions,
    statuses: statuses::Statuses,
    /// For each active user: the gateways that say so, and when they last did.
    active: HashMap<UserName, BTreeMap<u64, Instant>>,
    repeated_at: Option<Instant>,
    /// How long this gateway has been able to hear signals. A failover does not count.
    listened: Duration,
    /// The last heartbeat of each job: its lease, and `listened` at that moment.
    heartbeats: BTreeMap<JobName, (Timestamp, Duration)>,
}

impl State {
    fn hear(&mut self, gateway: u64, signal: Signal, now: Instant) {
        panic_boundaries::plant("signal", &signal);
        match signal {
            Signal::Active(user, is_active) => {
                let was_active = self.active.contains_key(&user);
                let mut gateways = self.active.remove(&user).unwrap_or_default();
                gateways.remove(&gateway);
                gateways.extend(is_active.then_some((gateway, now)));
                let is_active = !gateways.is_empty();
                self.active.extend(is_active.then(|| (user.clone(), gateways)));
                if is_active != was_active {
                    self.clients.notify(&Notice::Presence { user, is_active });
                }
            }
            Signal::Typing(user, channel, thread) => self.clients.notify(&Notice::Typing { user, channel, thread }),
            Signal::Holds(job, lease) => drop(self.heartbeats.insert(job, (lease, self.listened))),
            Signal::App(signal) => self.hear_of_app(*signal),
            Signal::Exchange(exchange) => self.questions.hear(exchange),
            Signal::Status(status) => self.hear_status(*status, now),
        }
    }

    fn sweep(&mut self, now: Instant) {
        let inactive =
            self.clients.expire(now).into_iter().map(|user| (Topic::Active(user.clone()), Signal::Active(user, false)));
        self.unsent.extend(inactive);
        if self.repeated_at.is_none_or(|at| now.duration_since(at) >= REPEAT_INTERVAL) {
            self.repeated_at = Some(now);
            let active = |user: &UserName| (Topic::Active(user.clone()), Signal::Active(user.clone(), true));
            self.unsent.extend(self.clients.active_users().map(active));
        }
        self.apps.sweep(now);
        self.statuses.sweep(now);
        let all = self.active.iter().flat_map(|(user, all)| all.iter().map(move |(gateway, at)| (user, gateway, at)));
        let old = all.filter(|(.., at)| now.duration_since(**at) > ACTIVE_FOR);
        for (user, gateway) in Vec::from_iter(old.map(|(user, gateway, _)| (user.clone(), *gateway))) {
            self.hear(gateway, Signal::Active(user, false), now);
        }
    }
}

/// The signals of one gateway. Clones share the state.
#[derive(Clone)]
pub struct Signals(Arc<Shared>);

struct Shared {
    /// Names this process among the gateways.
    id: u64,
    state: Mutex<State>,
    has_unsent: Notify,
    has_unsent_of_apps: Notify,
}

impl Default for Signals {
    fn default() -> Self {
        Self(Arc::new(Shared {
            id: fastrand::u64(apps::SENDER + 1..),
            state: Mutex::default(),
            has_unsent: Notify::new(),
            has_unsent_of_apps: Notify::new(),
        }))
    }
}

impl Signals {
    /// After a panic, presence and statuses are cleared. Connections, heartbeats and the use counts of encrypted tokens stay,
    /// because they must not be forgotten.
    fn state(&self) -> MutexGuard<'_, State> {
        lock_or_repair(&self.0.state, |state| {
            state.active.clear();
            state.statuses = statuses::Statuses::default();
        })
    }

    fn emit(&self, topic: Topic, signal: Signal) {
        self.state().unsent.insert(topic, signal);
        self.0.has_unsent.notify_one();
    }

    /// The users with a client at this gateway.
    pub fn people(&self) -> u32 {
        self.state().clients.users().try_into().unwrap_or(u32::MAX)
    }

    pub fn is_active(&self, user: &UserName) -> bool {
        self.state().active.contains_key(user)
    }

    /// Stores the state of a client. Returns whether the state is a lasting one.
    pub fn update(&self, user: &UserName, client: ClientId, interest: &Interest) -> bool {
        let mut state = self.state();
        let is_lasting = state.clients.update((user, client), interest, Instant::now());
        let is_active = state.clients.is_active(user);
        interest.channel.iter().for_each(|channel| state.repeat_statuses((user, client), channel));
        drop(state);
        // Also if nothing has changed, because an earlier signal may have been lost.
        self.emit(Topic::Active(user.clone()), Signal::Active(user.clone(), is_active));
        is_lasting
    }

    pub fn types(&self, user: UserName, channel: ChannelName, thread: Option<Timestamp>) {
        self.emit(Topic::Typing(user.clone()), Signal::Typing(user, channel, thread));
    }

    /// The notices for a client's stream. The client ends with it.
    pub fn listen(&self, user: UserName, client: ClientId) -> Listener {
        let notices = self.state().clients.attach((&user, client), Instant::now());
        Listener { signals: self.clone(), user, client, notices }
    }

    /// Tells the other gateways that this one still works under a lease.
    pub fn holds(&self, job: JobName, lease: Timestamp) {
        self.emit(Topic::Holds(job), Signal::Holds(job, lease));
    }

    /// The lease of a job's last heartbeat.
    pub fn last_holder(&self, job: JobName) -> Option<Timestamp> {
        self.state().heartbeats.get(&job).map(|(lease, _)| *lease)
    }

    /// Returns true after `wait_max` without a heartbeat of this lease, or false after a heartbeat of a later lease.
    pub async fn falls_silent(&self, job: JobName, lease: Timestamp, wait_max: Duration) -> bool {
        let mut heard_at = self.state().listened;
        loop {
            sleep(RETRY).await;
            let state = self.state();
            match state.heartbeats.get(&job) {
                Some((heard, _)) if *heard > lease => return false,
                Some((heard, at)) if *heard == lease => heard_at = heard_at.max(*at),
                Some(_) | None => {}
            }
            if state.listened - heard_at >= wait_max {
                return true;
            }
        }
    }

    /// Exchanges signals with the other gateways, for as long as this one runs.
    pub async fn run(self, gateway: Arc<dyn GatewayHandle>) {
        let sweep = async {
            loop {
                sleep(SWEEP_INTERVAL).await;
                let _ = PanicBoundary::Stream.catch(|| self.state().sweep(Instant::now())); // The next sweep does the rest.
                self.0.has_unsent.notify_one();
            }
        };
        tokio::join!(self.send(&*gateway), self.send_for_apps(&*gateway), self.receive(&*gateway), sweep);
    }

    fn hear_all(&self, gateway: u64, signals: Vec<Signal>) {
        // The lock is free between two signals, so that no request waits for a long packet.
        for signal in signals {
            let _ = PanicBoundary::Stream.catch(|| self.state().hear(gateway, signal, Instant::now())); // Signals may be lost.
        }
    }

    async fn send(&self, gateway: &dyn GatewayHandle) {
        loop {
            self.0.has_unsent.notified().await;
            let signals = Vec::from_iter(std::mem::take(&mut self.state().unsent).into_values());
            if !signals.is_empty()
                && let Ok(packet) = postcard::to_vec(&(self.0.id, &signals))
            {
                self.hear_all(self.0.id, signals);
                gateway.send_signals(packet).await;
                sleep(PAUSE).await;
            }
        }
    }

    async fn receive(&self, gateway: &dyn GatewayHandle) {
        let mut cursor = SignalCursor::default();
        let mut since = Instant::now();
        loop {
            let Some(page) = gateway.signals(cursor).await else {
                sleep(RETRY).await;
                since = Instant::now();
                continue;
            };
            // A longer gap means that this process stood still.
            self.state().listened += std::mem::replace(&mut since, Instant::now()).elapsed().min(SIGNAL_WAIT + RETRY);
            let packets = page.packets.iter().filter_map(|packet| packet::decode(packet));
            let mut pause = PAUSE;
            for (from, signals) in packets.filter(|(from, _)| *from != self.0.id) {
                self.hear_all(from, signals);
                pause = if from == apps::SENDER { APP_PAUSE } else { pause };
            }
            cursor = page.cursor;
            sleep(pause).await;
        }
    }
}

/// The signals of one stream.
pub struct Listener {
    signals: Signals,
    user: UserName,
    client: ClientId,
    notices: notices::Receiver,
}

impl Listener {
    /// Stores the state of the stream's client. Returns those of its people who are active.
    pub(crate) fn update(&self, interest: &Interest) -> Vec<UserName> {
        self.signals.update(&self.user, self.client, interest);

        let state = self.signals.state();
        interest.people.iter().filter(|user| state.active.contains_key(*user)).cloned().collect()
    }

    /// Cancel-safe. `None` if a newer stream of the client has replaced this one.
    pub async fn next(&mut self) -> Option<Notice> {
        self.notices.next().await
    }
}

impl Drop for Listener {
    fn drop(&mut self) {
        self.notices.close();
        let is_active = self.signals.state().clients.remove_closed(&self.user);
        self.signals.emit(Topic::Active(self.user.clone()), Signal::Active(self.user.clone(), is_active));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_user_is_active_while_one_gateway_repeats_it() {
        let mut state = State::default();
        let ada = UserName::anonymous();
        let now = Instant::now();
        for (gateway, is_active) in [(1, true), (2, true), (2, false)] {
            state.hear(gateway, Signal::Active(ada.clone(), is_active), now);
        }
        state.sweep(now + ACTIVE_FOR);
        assert!(state.active.contains_key(&ada));
        state.sweep(now + ACTIVE_FOR + SWEEP_INTERVAL);
        assert!(state.active.is_empty(), "gateway 1 has died");
    }

    /// For how many seconds a second gateway sees a user who has reported once.
    fn seconds_active(is_lasting: bool, has_stream: bool) -> u64 {
        let mut own = State::default();
        let mut other = State::default();
        let ada = UserName::anonymous();
        let begun = Instant::now();
        let _stream = has_stream.then(|| own.clients.attach((&ada, ClientId(1)), begun));
        own.clients.update(
            (&ada, ClientId(1)),
            &Interest { is_active: true, is_lasting, ..Interest::default() },
            begun,
        );
        let is_away = |seconds: &u64| {
            let now = begun + Duration::from_secs(*seconds);
            own.sweep(now);
            std::mem::take(&mut own.unsent).into_values().for_each(|signal| other.hear(1, signal, now));
            other.sweep(now);
            other.active.is_empty()
        };
        (0..1_000).step_by(5).find(is_away).expect("an end")
    }

    #[test]
    fn a_lasting_state_needs_a_stream_and_is_repeated_by_its_gateway() {
        assert_eq!(seconds_active(true, true), 360);
        assert_eq!(seconds_active(true, false), 75);
        assert_eq!(seconds_active(false, true), 75);
    }
}
