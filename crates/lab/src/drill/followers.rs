//! Clients that follow all events of a drill, through every gateway (S6).
//!
//! If its gateway dies, a follower continues at the next one. Each follower must receive every change once, in log
//! order. All followers are the same user, so between its first and last event, a follower must also receive every
//! event id that another follower received. The report counts missing ids as `gaps`.

use super::accounts::{Tokens, WATCHER};
use super::history::{Answer, ClientRequest, End, Id, Operation};
use crate::LabError;
use lockstep_client::{Event, Events, Gateway};
use lockstep_protocol::feed::Position;
use lockstep_protocol::ids::Timestamp;
use serde::Serialize;
use std::cell::RefCell;
use std::collections::{BTreeSet, HashSet};
use std::rc::Rc;
use std::time::{Duration, Instant};

/// Followers for each gateway.
const EACH: usize = 2;
/// How long a follower looks for a gateway that answers. A drill takes all of them away now and then.
const TIMEOUT: Duration = Duration::from_secs(300);

/// The events that one follower received.
#[derive(Default)]
struct Received {
    /// The position of each event, and the message id if the event is a post.
    events: Vec<(Option<Position>, Option<Id>)>,
    /// The number of `reset` events, which announce lost events.
    resets: usize,
    failure: Option<String>,
}

impl Received {
    fn positions(&self) -> impl Iterator<Item = Position> {
        self.events.iter().filter_map(|(at, _)| *at)
    }
}

pub struct Followers {
    all: Vec<(String, Rc<RefCell<Received>>)>,
    tasks: Vec<actix_rt::task::JoinHandle<()>>,
}

/// The result for one follower.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Followed {
    /// The gateway with which it began.
    pub gateway: String,
    pub events: usize,
    /// Acknowledged posts without an event.
    pub missed: usize,
    pub first_missed: Option<String>,
    /// Events that only other followers received, between the first and the last event of this follower.
    pub gaps: usize,
    /// Events that arrived twice, or after a later one.
    pub reordered: usize,
    /// How often it was told to read everything again.
    pub resets: usize,
    /// Why it ended, if it did.
    pub failure: Option<String>,
}

impl Followed {
    /// Whether the promise was broken.
    pub fn is_wrong(&self) -> bool {
        self.missed + self.gaps + self.reordered + self.resets > 0 || self.failure.is_some()
    }
}

impl Followers {
    /// Opens all streams. Every follower must receive all posts from now on.
    pub async fn begin(gateways: &[Gateway], tokens: &Tokens) -> Result<Self, LabError> {
        let (mut all, mut tasks) = (Vec::new(), Vec::new());
        for number in 0..EACH * gateways.len() {
            let place = number % gateways.len();
            let told = Rc::<RefCell<Received>>::default();
            all.push((gateways[place].name().to_owned(), told.clone()));
            let client = tokens.client(WATCHER, gateways)?.with_timeout(TIMEOUT);
            let mut events = client.follow(&[], None).beginning_at(place);
            events.begin().await.map_err(|error| LabError::new(format!("no events: {error}")))?;
            tasks.push(actix_rt::spawn(follow(events, told)));
        }
        Ok(Self { all, tasks })
    }

    /// Waits until each follower has the last acknowledged post, and compares its events with `calls`.
    pub async fn finish(self, calls: &[ClientRequest], limit: Duration) -> Vec<Followed> {
        let posted = |call: &ClientRequest| match (&call.operation, &call.end) {
            (Operation::Post { .. }, End::Answered { answer: Answer::Message(shown), .. }) => Some(shown.id),
            _ => None,
        };
        let posted: BTreeSet<Id> = calls.iter().filter_map(posted).collect();
        let begun = Instant::now();
        let has_last = |told: &Rc<RefCell<Received>>| {
            let told = told.borrow();
            let last = told.events.iter().rev().find_map(|(_, id)| *id);
            told.failure.is_some() || last >= posted.last().copied()
        };
        while !self.all.iter().all(|(_, told)| has_last(told)) && begun.elapsed() < limit {
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        self.tasks.iter().for_each(actix_rt::task::JoinHandle::abort);
        let mut of_all: HashSet<Position> = HashSet::new();
        for (_, told) in &self.all {
            of_all.extend(told.borrow().positions());
        }
        self.all.iter().map(|(gateway, told)| judge(gateway, &told.borrow(), &posted, &of_all)).collect()
    }
}

async fn follow(mut events: Events, told: Rc<RefCell<Received>>) {
    loop {
        match events.next().await {
            Ok(Event { r#type, .. }) if r#type == "reset" => told.borrow_mut().resets += 1,
            Ok(event) => {
                let message = if event.r#type == "message_posted" { event.message.as_ref() } else { None };
                let id = message.and_then(|message| Timestamp::parse(&message.id).ok()).map(|id| Id(id.0));
                told.borrow_mut().events.push((event.id.parse().ok(), id));
            }
            Err(error) => {
                told.borrow_mut().failure = Some(error.to_string());
                return;
            }
        }
    }
}

/// Followers begin and end at different moments, so only events within the follower's own span count.
fn gaps(told: &Received, of_all: &HashSet<Position>) -> usize {
    let own: HashSet<Position> = told.positions().collect();
    let places = own.iter().map(Position::sort_key);
    let (Some(first), Some(last)) = (places.clone().min(), places.max()) else { return 0 };
    of_all.difference(&own).filter(|at| (first..=last).contains(&at.sort_key())).count()
}

/// `of_all` has the event ids of all followers together.
fn judge(gateway: &str, told: &Received, posted: &BTreeSet<Id>, of_all: &HashSet<Position>) -> Followed {
    let places: Vec<_> = told.events.iter().map(|(at, _)| at.map(|at| at.sort_key())).collect();
    let seen: BTreeSet<Id> = told.events.iter().filter_map(|(_, id)| *id).collect();
    let missed: Vec<&Id> = posted.difference(&seen).collect();
    Followed {
        gateway: gateway.to_owned(),
        events: told.events.len(),
        missed: missed.len(),
        first_missed: missed.first().map(|id| Timestamp(id.0).to_string()),
        gaps: gaps(told, of_all),
        reordered: places.windows(2).filter(|pair| pair[0].is_none() || pair[0] >= pair[1]).count(),
        resets: told.resets,
        failure: told.failure.clone(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn told(events: &[(&str, Option<u64>)]) -> Received {
        let event = |(at, id): &(&str, Option<u64>)| (at.parse().ok(), id.map(Id));
        Received { events: events.iter().map(event).collect(), ..Received::default() }
    }

    #[test]
    fn s6_followers_get_the_same_event_ids_within_their_common_span() {
        let all = [("3-1-0", None), ("3-1-1", None), ("4-2-0", None)];
        let of_all: HashSet<Position> = told(&all).positions().collect();
        let is_wrong = |own: Received| judge("g", &own, &BTreeSet::new(), &of_all).is_wrong();
        assert!(!is_wrong(told(&all[1..])), "a follower may begin later");
        assert!(!is_wrong(told(&all[..2])), "a follower may end earlier");
        assert!(is_wrong(told(&[all[0], all[2]])), "an event is missing");
        assert!(is_wrong(told(&[all[0], all[1], ("3-2-0", None)])), "an event has another view");
    }

    #[test]
    fn s6_a_missing_a_doubled_and_a_late_event_are_noticed() {
        let posted = BTreeSet::from([Id(1), Id(2)]);
        let all = [("3-1-0", Some(1)), ("3-1-1", Some(2)), ("4-2-0", None)];
        assert!(!judge("g", &told(&all), &posted, &HashSet::new()).is_wrong());
        let missing = judge("g", &told(&[all[0], all[2]]), &posted, &HashSet::new());
        assert_eq!((missing.missed, missing.first_missed.as_deref()), (1, Some("0000000000.000002")));
        assert_eq!(judge("g", &told(&[all[0], all[1], all[1]]), &posted, &HashSet::new()).reordered, 1);
        assert_eq!(judge("g", &told(&[all[1], all[0]]), &posted, &HashSet::new()).reordered, 1);
    }
}
