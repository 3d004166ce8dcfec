//! The server of calls in a gateway: answers requests, runs the media process, and keeps it in step with the log.

use super::addresses::CallPort;
use super::attendance::Attendance;
use super::child::Child;
use super::hand_over::HandOver;
use super::one_seat::{self, Return};
use super::seats::Seats;
use crate::signals::calls::{Applicant, Asked, Presence, REQUESTS_MAX, Reply, Request, Seated, Welcome};
use crate::state::ClientApi;
use futures_util::future::{OptionFuture, join_all};
use futures_util::stream::{self, StreamExt};
use lockstep_chat::{CallLocation, CallRefusal, Label, ReadHosting, SteerCall, Steering};
use lockstep_media::control::{Admission, BEAT, CallKey, Instruction, Report, SILENCE_MAX, SessionId};
use lockstep_protocol::panic_boundaries::{self, PanicBoundary};
use std::cell::RefCell;
use std::collections::HashMap;
use std::path::Path;
use std::pin::pin;
use std::sync::{Arc, LazyLock};
use std::time::Duration;
use tokio::sync::{Notify, mpsc, oneshot, watch};
use tokio::time::{Instant, MissedTickBehavior, interval, sleep, timeout};

const CHECK_INTERVAL: Duration = Duration::from_millis(400);
/// Longer than a failover. Without a check, a removed person would stay in the call.
const UNCHECKED_MAX: Duration = Duration::from_secs(10);
const SWEEP_INTERVAL: Duration = Duration::from_secs(15);
/// A call ends if its server has missed this many sweeps.
const MISSED_MAX: u32 = 3;
const IDLE_MAX: Duration = Duration::from_secs(600);
/// A page that asks for its call waits for no process that has been silent for this long, unless it is busy.
const SUSPECTED_AFTER: Duration = Duration::from_millis(1_500);
/// After this many failures within a minute, the gateway leaves the calls to others for a while.
const FAILURES_MAX: usize = 3;
const BACK_OFF: Duration = Duration::from_secs(10);

static IS_IN_CONTAINER: LazyLock<bool> = LazyLock::new(|| {
    std::env::var_os("KUBERNETES_SERVICE_HOST").is_some()
        || ["/.dockerenv", "/run/.containerenv"].iter().any(|path| Path::new(path).exists())
});

struct Shared<'a> {
    api: &'a ClientApi,
    name: Label,
    seats: RefCell<Seats>,
    has_orders: Notify,
    has_work: Notify,
}

/// Runs as long as the gateway. It opens the port only when a call or a test needs it.
pub async fn run(api: Arc<ClientApi>, name: Label, port: CallPort) {
    let Some(mut inbox) = api.media.take_inbox() else { return };

    // A panic drops the seats and the media process. The pages then connect again, as after a crash of that process.
    while PanicBoundary::Job.around(pin!(host_calls(&api, name.clone(), port.clone(), &mut inbox))).await.is_err() {
        sleep(BEAT).await;
    }
}

async fn host_calls(api: &ClientApi, name: Label, port: CallPort, inbox: &mut mpsc::Receiver<Asked>) {
    let shared = Shared { api, name, seats: RefCell::default(), has_orders: Notify::new(), has_work: Notify::new() };
    let (writes, unwritten) = watch::channel(Vec::new());
    let (returns, unconfirmed) = mpsc::channel(REQUESTS_MAX);
    let hand_over = HandOver { api, own: &shared.name, seats: &shared.seats, has_orders: &shared.has_orders };
    let host = Host {
        shared: &shared,
        returns,
        port,
        child: None,
        failures: Vec::new(),
        waiting: HashMap::new(),
        used_at: Instant::now(),
    };

    tokio::join!(
        hand_over.at_stop(),
        host.serve(inbox),
        shared.answer_others(),
        one_seat::hear_objections(unconfirmed, |session| shared.displace(session)),
        shared.check(writes),
        shared.write(unwritten),
        shared.sweep()
    );
}

impl Shared<'_> {
    fn displace(&self, session: SessionId) {
        self.seats.borrow_mut().displace(session);
        self.has_orders.notify_one();
    }

    async fn answer_others(&self) {
        let mut questions = self.api.signals.questions();
        let answer = async |(number, bytes): (u64, Vec<u8>)| {
            let reply =
                OptionFuture::from(postcard::from_bytes(&bytes).ok().map(|request| self.api.media.ask(request)));
            if let Some(bytes) = reply.await.flatten().and_then(|reply| postcard::to_vec(&reply).ok()) {
                self.api.signals.answer(number, bytes);
            }
        };
        stream::poll_fn(|context| questions.poll_recv(context)).for_each_concurrent(REQUESTS_MAX, answer).await;
    }

    /// Compares the seats with the log.
    async fn check(&self, writes: watch::Sender<Vec<SteerCall>>) {
        let mut checked_at = Instant::now();
        loop {
            if self.seats.borrow().is_idle() {
                self.has_work.notified().await;
                checked_at = Instant::now();
            }
            let (sessions, people) = self.seats.borrow().people();
            let read = self.api.service.read_as_operator(ReadHosting { server: Some(self.name.clone()), people });
            if let Ok(Ok(found)) = timeout(UNCHECKED_MAX.saturating_sub(checked_at.elapsed()), read).await {
                let now = std::time::Instant::now();
                writes.send_replace(self.seats.borrow_mut().reconcile(&sessions, &found, now));
                checked_at = Instant::now();
            } else if checked_at.elapsed() >= UNCHECKED_MAX {
                self.seats.borrow_mut().dismiss_all();
                checked_at = Instant::now();
            }
            self.has_orders.notify_one();
            sleep(CHECK_INTERVAL).await;
        }
    }

    /// Apart from `check`, so that a slow write delays no removal. The next check repeats a write that has failed.
    async fn write(&self, mut unwritten: watch::Receiver<Vec<SteerCall>>) {
        while unwritten.changed().await.is_ok() {
            let writes = unwritten.borrow_and_update().clone();
            join_all(writes.into_iter().map(|write| self.api.service.write_as_operator(write))).await;
        }
    }

    /// Finds calls that no page has brought back. Its roll call also keeps all servers ready while any call runs.
    async fn sweep(&self) {
        let mut missed = HashMap::<CallLocation, u32>::new();
        loop {
            sleep(SWEEP_INTERVAL).await;
            let read = ReadHosting { server: None, people: Vec::new() };
            let running =
                self.api.service.read_as_operator(read).await.map(|found| found.calls.running).unwrap_or_default();
            missed.retain(|place, _| running.iter().any(|call| call.place() == *place));
            let attendance = Attendance { api: self.api, own: &self.name, call: None };
            let Ok(roll) =
                attendance.run(5, |roll| running.iter().all(|call| roll.contains_key(&call.note.server))).await
            else {
                continue;
            };
            for call in &running {
                let count = missed.entry(call.place()).or_default();
                *count = if roll.contains_key(&call.note.server) { 0 } else { *count + 1 };
                if *count >= MISSED_MAX {
                    let _ = self.api.service.write_as_operator(SteerCall::new(call, Steering::GiveUp)).await; // Or next time.
                } else if call.note.server == self.name {
                    self.has_work.notify_one();
                }
            }
        }
    }
}

struct Host<'a> {
    shared: &'a Shared<'a>,
    returns: mpsc::Sender<Return>,
    port: CallPort,
    child: Option<Child>,
    /// Those of the last minute, with their causes.
    failures: Vec<(Instant, String)>,
    /// The requests that wait for the process's answer.
    waiting: HashMap<SessionId, oneshot::Sender<Reply>>,
    used_at: Instant,
}

impl Host<'_> {
    async fn serve(mut self, inbox: &mut mpsc::Receiver<Asked>) {
        let mut beats = interval(BEAT);
        beats.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            let (calls, people) = self.shared.seats.borrow().load();
            self.shared.api.media.figures.set_load(calls, people);

            let is_running = self.child.is_some();
            tokio::select! {
                biased;
                Some(report) = OptionFuture::from(self.child.as_mut().map(Child::next)) => self.handle_report(report),
                _ = beats.tick(), if is_running => self.beat(),
                Some((request, reply_to)) = inbox.recv() => self.answer(request, reply_to).await,
                () = self.shared.has_orders.notified() => {}
            }
            for order in std::mem::take(&mut self.shared.seats.borrow_mut().instructions) {
                self.child.iter().for_each(|child| child.order(order.clone()));
            }
        }
    }

    fn fail(&mut self, cause: String) {
        log::warn!("calls: {cause}");
        self.shared.api.media.figures.count_failure();
        self.child = None;
        self.waiting.clear();
        self.failures.push((Instant::now(), cause));
        self.shared.seats.borrow_mut().dismiss_all();
    }

    fn end_if_silent_for(&mut self, silence: Duration) {
        if self.child.as_ref().is_some_and(|child| child.hangs(silence)) {
            self.fail("the media process does not respond, and is being stopped".to_owned());
        }
    }

    fn beat(&mut self) {
        self.child.iter().for_each(|child| child.order(Instruction::Beat));
        self.end_if_silent_for(SILENCE_MAX);
        if !self.shared.seats.borrow().is_idle() {
            self.used_at = Instant::now();
        } else if self.used_at.elapsed() > IDLE_MAX {
            self.child = None;
        }
    }

    fn handle_report(&mut self, report: Option<Report>) {
        let Some(report) = report else { return self.fail("the media process has exited".to_owned()) };
        let mut seats = self.shared.seats.borrow_mut();
        match report {
            Report::Answer(session, answer) => {
                let Some(child) = &self.child else { return };
                let reply = answer.inspect_err(|_| seats.forget(session, false));
                let reply = reply.map_or_else(Reply::FaultyOffer, |answer| {
                    let answer = child.with_web_port(answer);
                    let addresses = child.addresses.clone();
                    Reply::Admitted(Welcome { answer, addresses, is_in_container: *IS_IN_CONTAINER })
                });
                self.waiting.remove(&session).map(|reply_to| reply_to.send(reply));
            }
            Report::Reachable(session, is_reachable) => seats.set_reachable(session, is_reachable),
            Report::Left { session, has_hung_up } => seats.forget(session, has_hung_up),
            Report::Listening(_) | Report::Beat | Report::Traffic { .. } => {}
        }
    }

    /// Starts the process if need be. An error is the reason why this gateway carries no calls now.
    async fn prepare(&mut self) -> Result<&Child, String> {
        if self.shared.api.media.is_stopping() {
            return Err("the gateway is stopping".to_owned());
        }

        self.used_at = Instant::now();
        self.failures.retain(|(at, _)| at.elapsed() < Duration::from_secs(60));
        let backs_off =
            self.failures.len() >= FAILURES_MAX && self.failures.last().is_some_and(|(at, _)| at.elapsed() < BACK_OFF);
        if self.child.is_none() && !backs_off {
            match Child::start(&self.port, &self.shared.api.media).await {
                Ok(child) => self.child = Some(child),
                Err(cause) => self.fail(cause),
            }
        }
        self.child.as_ref().ok_or_else(|| self.failures.last().map(|(_, cause)| cause.clone()).unwrap_or_default())
    }

    async fn answer(&mut self, request: Request, reply_to: oneshot::Sender<Reply>) {
        panic_boundaries::plant("call", &request);
        if matches!(request, Request::Attendance(Some(_))) {
            self.end_if_silent_for(SUSPECTED_AFTER);
        }
        let reply = match request {
            Request::Attendance(call) => Reply::Presence(Presence {
                server: self.shared.name.clone(),
                fault: self.prepare().await.err(),
                is_reached: call.is_some_and(|call| self.shared.seats.borrow().is_reached(call)),
            }),
            Request::Seated(seated) if seated.server == self.shared.name => return,
            Request::Seated(seated) => match self.shared.seats.borrow_mut().yield_to(&seated) {
                Ok(()) => return,
                Err(refusal) => Reply::Refused(refusal),
            },
            Request::Admit { server, .. } if server != self.shared.name => return,
            Request::Admit { call, applicant, .. } => match self.admit(call, *applicant).await {
                Ok(session) => return drop(self.waiting.insert(session, reply_to)),
                Err(refusal) => Reply::Refused(refusal),
            },
        };
        let _ = reply_to.send(reply); // The caller may have given up.
    }

    async fn admit(&mut self, call: Option<CallLocation>, applicant: Applicant) -> Result<SessionId, CallRefusal> {
        let addresses = self.prepare().await.map_err(CallRefusal::Unavailable)?.addresses.clone();
        let id = call.as_ref().map(|call| call.id.0);
        let mut seats = self.shared.seats.borrow_mut();
        let session = seats.admit(call, &applicant)?;

        if id.is_some() {
            let seated = Seated {
                server: self.shared.name.clone(),
                user: applicant.caller.user.clone(),
                client: applicant.client,
                is_returning: applicant.is_returning,
            };
            one_seat::announce(self.shared.api, session, seated, &self.returns);
            self.shared.api.media.figures.count_admission();
        }

        // A test has a call of its own: the ids of messages are far above those of sessions.
        let call = CallKey(id.unwrap_or(session.0));
        let user = applicant.caller.user.to_string();
        seats.instructions.push(Instruction::Admit(Admission {
            session,
            call,
            user,
            offer: applicant.offer,
            addresses,
        }));
        self.shared.has_work.notify_one();
        Ok(session)
    }
}
