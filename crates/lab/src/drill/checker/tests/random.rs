//! Compares the checker with a search through all orders, on small random records. The search knows only a model of the
//! store (Wing and Gong, 1993; Lowe, 2017; the crate `todc-utils`).
//!
//! A correct store produces each record. Some records then get corrupted times, ids, flags or answers.

use super::super::super::history::{
    Answer, Channel, Client, ClientRequest, End, Flag, Id, Moment, Operation, Page, Post, Shown,
};
use super::super::check;
use fastrand::Rng;
use std::collections::{BTreeMap, BTreeSet};
use todc_utils::{Action, History, Specification, WGLChecker};

/// Includes seed 1553, whose record is refused only after several choices have failed.
const RECORDS: u64 = 2_000;
/// The minimum number of valid records, and of invalid ones.
const EACH: usize = 500;
const CLIENTS: u32 = 4;
const CHANNELS: u32 = 2;

/// The simplest model of the store.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Store {
    messages: Vec<(Id, Post, Channel, Client)>,
    flags: BTreeSet<(Id, Flag)>,
}

impl Store {
    fn shown(&self, (id, post, channel, by): (Id, Post, Channel, Client)) -> Shown {
        let flags = self.flags.iter().filter(|(message, _)| *message == id).map(|(_, flag)| *flag).collect();
        Shown { id, post: Some(post), channel: Some(channel), by: Some(by), flags }
    }

    fn find(&self, id: Id) -> Answer {
        let found = self.messages.iter().find(|message| message.0 == id);
        found.map_or(Answer::NotFound, |message| Answer::Message(self.shown(*message)))
    }

    fn page(&self, channel: Channel, ascending: bool, limit: usize, wanted: impl Fn(&Shown) -> bool) -> Answer {
        let all = self.messages.iter().filter(|message| message.2 == channel).map(|message| self.shown(*message));
        let mut all: Vec<_> = all.filter(|shown| wanted(shown)).collect();
        if !ascending {
            all.reverse();
        }
        all.truncate(limit);
        Answer::Page(all)
    }

    /// Applies an operation and answers it. A post gets `id`.
    fn take(&mut self, client: Client, operation: &Operation, id: Id) -> Answer {
        match *operation {
            Operation::Post { channel, post } => {
                self.messages.push((id, post, channel, client));
                self.find(id)
            }
            Operation::Star { message, on }
            | Operation::React { message, on }
            | Operation::Edit { message, on, .. } => {
                let (_, flag, _) = operation.flag(client).expect("it writes a flag");
                let is_there = self.messages.iter().any(|known| known.0 == message);
                if is_there && on {
                    self.flags.insert((message, flag));
                } else if is_there {
                    self.flags.remove(&(message, flag));
                }
                self.find(message)
            }
            Operation::History(Page { channel, after, ascending, limit }) => {
                self.page(channel, ascending, limit, |shown| after.is_none_or(|after| shown.id > after))
            }
            Operation::Stars { channel, of, limit } => self.page(channel, false, limit, |shown| {
                let has_any = || shown.flags.iter().any(|flag| flag.is_star());
                of.map_or_else(has_any, |user| shown.flags.contains(&Flag::Star(user)))
            }),
            Operation::Message { message } => self.find(message),
        }
    }
}

/// A call as the search sees it. For a post, `id` is the id that any answer showed.
#[derive(Clone, Debug)]
struct Step {
    client: Client,
    operation: Operation,
    answer: Option<Answer>,
    id: Option<Id>,
}

struct Messaging;

impl Specification for Messaging {
    type State = Store;
    type Operation = Step;

    fn init() -> Store {
        Store::default()
    }

    fn apply(step: &Step, state: &Store) -> (bool, Store) {
        let mut next = state.clone();
        // A post that nobody saw may as well be the last one.
        let newest = state.messages.last().map_or(Id(0), |message| message.0);
        let id = step.id.unwrap_or(Id(newest.0 + 1));
        let is_new = !matches!(step.operation, Operation::Post { .. }) || id > newest;
        let mut answer = next.take(step.client, &step.operation, id);
        let mut told = step.answer.clone();
        [Some(&mut answer), told.as_mut()].into_iter().flatten().for_each(sort_flags);
        (is_new && told.is_none_or(|told| told == answer), next)
    }
}

/// The order of flags does not matter.
fn sort_flags(answer: &mut Answer) {
    let sort = |shown: &mut Shown| shown.flags.sort_unstable();
    match answer {
        Answer::Message(shown) => sort(shown),
        Answer::Page(all) => all.iter_mut().for_each(sort),
        Answer::NotFound | Answer::Unreadable => {}
    }
}

/// Whether the search finds the record linearizable. A write in doubt ends after all other calls, or is left out if it
/// is an unseen post.
fn search(calls: &[ClientRequest]) -> bool {
    let mut seen: BTreeMap<Post, Id> = BTreeMap::new();
    for shown in calls.iter().flat_map(ClientRequest::shown) {
        if let Some(post) = shown.post {
            seen.entry(post).or_insert(shown.id);
        }
    }
    let mut events = Vec::new();
    for (place, call) in calls.iter().enumerate() {
        let id = if let Operation::Post { post, .. } = call.operation { seen.get(&post).copied() } else { None };
        let is_unseen = matches!(call.operation, Operation::Post { .. }) && id.is_none();
        let is_in_doubt = matches!(call.end, End::Unknown { .. });
        if matches!(call.end, End::Refused { .. }) || is_in_doubt && (is_unseen || !call.operation.is_write()) {
            continue;
        }
        let step = Step { client: call.client, operation: call.operation, answer: call.answer().cloned(), id };
        events.push((call.called, place, Action::Call(step.clone())));
        events.push((call.returned(), place, Action::Response(step)));
    }
    events.sort_by_key(|(at, place, _)| (*at, *place));
    let actions = events.into_iter().map(|(_, place, action)| (place, action)).collect();
    WGLChecker::<Messaging>::is_linearizable(History::from_actions(actions))
}

enum ClientState {
    Idle,
    Sent(Operation, Moment),
    Applied(Operation, Moment, Answer),
}

/// Simulates clients of a correct store: each call takes effect between its start and its end.
struct Simulation {
    random: Rng,
    store: Store,
    now: u64,
    posts: Post,
    calls: Vec<ClientRequest>,
    /// Flags whose last write has an unknown outcome.
    given_up: BTreeSet<(Flag, Id)>,
    /// Half of the clients write flags quickly, and half read them slowly. This creates many choices.
    has_slow_readers: bool,
}

impl Simulation {
    fn run(seed: u64) -> Vec<ClientRequest> {
        let random = Rng::with_seed(seed);
        let mut simulation = Self {
            random,
            store: Store::default(),
            now: 0,
            posts: 0,
            calls: Vec::new(),
            given_up: BTreeSet::new(),
            has_slow_readers: !seed.is_multiple_of(2),
        };
        let wanted = simulation.random.usize(if simulation.has_slow_readers { 8..20 } else { 6..16 });
        let mut clients: Vec<_> = (0..CLIENTS).map(|_| ClientState::Idle).collect();
        while simulation.calls.len() < wanted {
            let client = simulation.random.usize(..clients.len());
            let number = u32::try_from(client).expect("few");
            clients[client] = simulation.step(number, std::mem::replace(&mut clients[client], ClientState::Idle));
        }
        simulation.calls
    }

    fn step(&mut self, client: Client, state: ClientState) -> ClientState {
        self.now += 1;
        let now = Moment(self.now);
        if self.has_slow_readers && client >= CLIENTS / 2 && self.random.u8(..4) > 0 {
            return state;
        }
        match state {
            ClientState::Idle => {
                self.operation(client).map_or(ClientState::Idle, |operation| ClientState::Sent(operation, now))
            }
            ClientState::Sent(operation, called) if self.random.u8(..12) == 0 => {
                let end = if self.random.bool() { End::Unknown { at: now } } else { End::Refused { at: now } };
                self.end(client, operation, called, end);
                ClientState::Idle
            }
            ClientState::Sent(operation, called) => {
                let id = Id(self.store.messages.last().map_or(0, |message| message.0.0) + self.random.u64(1..3));
                let answer = self.store.take(client, &operation, id);
                ClientState::Applied(operation, called, answer)
            }
            ClientState::Applied(operation, called, answer) => {
                let is_lost = self.random.u8(..8) == 0;
                let answered = End::Answered { at: now, answer, receipt: None };
                self.end(client, operation, called, if is_lost { End::Unknown { at: now } } else { answered });
                ClientState::Idle
            }
        }
    }

    fn end(&mut self, client: Client, operation: Operation, called: Moment, end: End) {
        if let (Some((message, flag, _)), End::Unknown { .. }) = (operation.flag(client), &end) {
            self.given_up.insert((flag, message));
        }
        self.calls.push(ClientRequest { client, operation, called, end, tries: 1, gateway: 0 });
    }

    fn operation(&mut self, client: Client) -> Option<Operation> {
        let channel = self.random.u32(..CHANNELS);
        let known: Vec<_> = self.store.messages.iter().map(|message| message.0).collect();
        let message = self.random.choice(known).unwrap_or(Id(1));
        let any = if !self.has_slow_readers || self.posts == 0 {
            0..8
        } else if client < CLIENTS / 2 {
            3..5
        } else {
            6..7
        };
        Some(match self.random.u8(any) {
            0..3 => {
                self.posts += 1;
                Operation::Post { channel, post: self.posts }
            }
            4 if self.random.bool() => return self.edit(client, message),
            3 if self.random.bool() && !self.given_up.contains(&(Flag::Reaction(client), message)) => {
                Operation::React { message, on: self.random.u8(..3) > 0 }
            }
            3..5 if self.given_up.contains(&(Flag::Star(client), message)) => return None,
            3..5 => Operation::Star { message, on: self.random.u8(..3) > 0 },
            5 => Operation::Stars { channel, of: self.random.bool().then(|| self.random.u32(..CLIENTS)), limit: 2 },
            6 => Operation::Message { message },
            _ => {
                let after = self.random.bool().then_some(message);
                Operation::History(Page {
                    channel,
                    after,
                    ascending: self.random.bool(),
                    limit: self.random.usize(1..4),
                })
            }
        })
    }

    /// Authors edit their own messages.
    fn edit(&mut self, client: Client, message: Id) -> Option<Operation> {
        let (_, post, ..) = self.store.messages.iter().find(|known| known.0 == message && known.3 == client)?;
        let may = !self.given_up.contains(&(Flag::Edited, message));
        may.then(|| Operation::Edit { message, post: *post, on: self.random.bool() })
    }
}

/// Corrupts the record in one random way.
fn corrupt(calls: &mut [ClientRequest], random: &mut Rng) {
    let place = random.usize(..calls.len());
    match random.u8(..6) {
        0 => later(calls, place, random),
        1 => sooner(calls, place, random),
        2 => in_page(&mut calls[place], |page| drop(page.pop())),
        3 => in_page(&mut calls[place], |page| drop((!page.is_empty()).then(|| page.remove(0)))),
        4 => {
            let flag = Flag::Star(random.u32(..CLIENTS));
            each_shown(&mut calls[place], |shown| {
                let mut flags: BTreeSet<_> = shown.flags.iter().copied().collect();
                let _ = flags.remove(&flag) || flags.insert(flag);
                shown.flags = flags.into_iter().collect();
            });
        }
        _ => {
            let (one, other) = (Id(random.u64(1..6)), Id(random.u64(1..6)));
            let swap = |id: &mut Id| {
                *id = if *id == one {
                    other
                } else if *id == other {
                    one
                } else {
                    *id
                }
            };
            calls.iter_mut().for_each(|call| each_shown(call, |shown| swap(&mut shown.id)));
        }
    }
}

/// Moves the start of a call towards its end.
fn later(calls: &mut [ClientRequest], place: usize, random: &mut Rng) {
    let (called, ended) = (calls[place].called.0, calls[place].ended().0);
    spread(calls);
    calls[place].called = Moment(random.u64(called..ended) * 100 + 50);
}

/// Moves the end of a call towards its start.
fn sooner(calls: &mut [ClientRequest], place: usize, random: &mut Rng) {
    let (called, ended) = (calls[place].called.0, calls[place].ended().0);
    spread(calls);
    let sooner = Moment(random.u64(called..ended) * 100 + 50);
    match &mut calls[place].end {
        End::Answered { at, .. } | End::Refused { at } | End::Unknown { at } => *at = sooner,
    }
}

/// Makes room between the moments.
fn spread(calls: &mut [ClientRequest]) {
    for call in calls {
        call.called.0 *= 100;
        match &mut call.end {
            End::Answered { at, .. } | End::Refused { at } | End::Unknown { at } => at.0 *= 100,
        }
    }
}

fn in_page(call: &mut ClientRequest, change: impl FnOnce(&mut Vec<Shown>)) {
    if let End::Answered { answer: Answer::Page(page), .. } = &mut call.end {
        change(page);
    }
}

fn each_shown(call: &mut ClientRequest, mut change: impl FnMut(&mut Shown)) {
    match &mut call.end {
        End::Answered { answer: Answer::Message(shown), .. } => change(shown),
        End::Answered { answer: Answer::Page(page), .. } => page.iter_mut().for_each(change),
        End::Answered { .. } | End::Refused { .. } | End::Unknown { .. } => {}
    }
}

#[test]
fn the_checker_and_a_search_through_all_orders_agree() {
    let (mut good, mut bad, mut choices, mut skipped) = (0, 0, 0, 0);
    let mut seed = 0;
    while good + bad < usize::try_from(RECORDS).expect("few") {
        seed += 1;
        let mut random = Rng::with_seed(seed ^ 0x5eed);
        let mut calls = Simulation::run(seed);
        for _ in 0..random.usize(..5) {
            corrupt(&mut calls, &mut random);
        }
        let Ok(verdict) = check(&calls) else {
            skipped += 1;
            continue;
        };
        let is_good = search(&calls);
        assert_eq!(verdict.found == 0, is_good, "seed {seed}: {:#?}\nof {calls:#?}", verdict.violations);
        choices += verdict.choices;
        if is_good { good += 1 } else { bad += 1 }
    }
    assert!(good >= EACH && bad >= EACH, "{good} good ones and {bad} bad ones tell little");
    assert!(choices > 0, "none of them had a choice to make");
    println!("{good} good, {bad} bad, {choices} choices, {skipped} not by the rules");
}
