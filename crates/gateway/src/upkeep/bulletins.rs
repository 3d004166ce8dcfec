//! Decides when the admins hear of a problem, and of its end.
//!
//! A problem is told once it has been seen for its grace time, with or without breaks. It is over after a calm minute. If
//! it returns within an hour, it is told once more, and then needs a calm hour. Each message is stored with the decision,
//! so neither a crash nor a second gateway loses or doubles it.

use super::problems::{Kind, Problem};
use crate::service::vault::Vaulted;
use lockstep_chat::VaultName;
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

pub const ROUND: Duration = Duration::from_secs(10);
pub const CALM: Duration = Duration::from_secs(60);
const LONG_CALM: Duration = Duration::from_secs(3_600);
/// While no message can be delivered, the oldest ones are dropped beyond this number.
const OUTBOX_MAX: usize = 50;

/// A message for all admins about a problem, its end, or a changed setting.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bulletin {
    /// Unique, also after a restore.
    pub id: String,
    pub title: String,
    pub text: String,
}

impl Bulletin {
    /// Gateways that name the same time and subject make the same id, so that each admin gets one message.
    pub fn new((at, subject): (Timestamp, &str), title: &str, text: &str) -> Self {
        let id = format!("{:.32}", blake3::hash(format!("{} {subject}", at.0).as_bytes()).to_hex());
        Self { id, title: title.to_owned(), text: text.to_owned() }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Told {
    cause: String,
    has_returned: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Bulletins {
    /// The problems whose end is not told yet, by id.
    told: BTreeMap<String, Told>,
    /// When the ends of the last hour were told.
    ended: BTreeMap<String, Timestamp>,
    /// The number of the last change of the settings that has reached the outbox.
    last_change: u64,
    pub outbox: Vec<Bulletin>,
    /// The names of the machines by host, so that a dead one keeps its name.
    pub names: BTreeMap<String, String>,
}

impl Vaulted for Bulletins {
    const NAME: VaultName = VaultName::Bulletins;
}

/// The problems that one gateway has seen in its last rounds.
pub struct Sightings {
    /// A gateway that has just started knows of no calm time.
    since: Instant,
    now: Instant,
    by_id: BTreeMap<String, Sighting>,
}

struct Sighting {
    problem: Problem,
    seen_for: Duration,
    last_at: Instant,
}

impl Sightings {
    pub fn new(now: Instant) -> Self {
        Self { since: now, now, by_id: BTreeMap::new() }
    }

    pub fn add_round(&mut self, problems: &[Problem], now: Instant) {
        let step = (now - self.now).min(2 * ROUND);
        self.now = now;
        self.by_id.retain(|_, sighting| now - sighting.last_at < LONG_CALM);
        for problem in problems {
            let before = self.by_id.get(&problem.id).filter(|before| now - before.last_at < CALM);
            let seen_for = before.map_or(Duration::ZERO, |before| before.seen_for + step);
            self.by_id.insert(problem.id.clone(), Sighting { problem: problem.clone(), seen_for, last_at: now });
        }
    }

    /// Lets time pass that counts neither for a problem nor as calm.
    pub fn skip_round(&mut self, now: Instant) {
        let step = now - self.now;
        self.now = now;
        self.since += step;
        self.by_id.values_mut().for_each(|sighting| sighting.last_at += step);
    }

    fn lasting(&self) -> impl Iterator<Item = &Problem> {
        let lasts = |one: &&Sighting| {
            one.last_at == self.now && one.problem.kind.grace().is_some_and(|grace| one.seen_for >= grace)
        };
        self.by_id.values().filter(lasts).map(|sighting| &sighting.problem)
    }

    fn calm_for(&self, id: &str) -> Duration {
        self.now - self.by_id.get(id).map_or(self.since, |sighting| sighting.last_at)
    }

    /// A disk that has become fuller is not over, although its problem has another id now.
    fn has_changed_form(&self, id: &str) -> bool {
        let is_disk = |id: &str| Kind::Disk.has(id);
        is_disk(id) && self.by_id.keys().any(|other| is_disk(other) && self.calm_for(other) < CALM)
    }
}

impl Bulletins {
    fn send(&mut self, title: &str, text: String, now: Timestamp) {
        self.outbox.push(Bulletin::new((now, &text), title, &text));
        self.outbox.drain(..self.outbox.len().saturating_sub(OUTBOX_MAX));
    }

    pub fn update(&mut self, seen: &Sightings, now: Timestamp) {
        let is_recent = |at: &Timestamp| u128::from(now.0.abs_diff(at.0)) < LONG_CALM.as_micros();
        for Problem { id, cause, remedy, .. } in seen.lasting() {
            if !self.told.contains_key(id) {
                let has_returned = self.ended.remove(id).is_some_and(|at| is_recent(&at));
                self.told.insert(id.clone(), Told { cause: cause.clone(), has_returned });
                let (title, end) = if has_returned {
                    ("Problem again", " Its end is told after a calm hour.")
                } else {
                    ("Problem", "")
                };
                self.send(title, format!("{cause}.\n{remedy}.{end}"), now);
            }
        }
        let is_over = |id: &String, told: &mut Told| {
            seen.calm_for(id) >= if told.has_returned { LONG_CALM } else { CALM } && !seen.has_changed_form(id)
        };
        for (id, told) in Vec::from_iter(self.told.extract_if(.., is_over)) {
            self.ended.retain(|_, at| is_recent(at));
            self.ended.insert(id, now);
            self.send("Resolved", format!("{}.", told.cause), now);
        }
    }

    /// The id and the cause of each problem whose end is not told yet.
    pub fn told(&self) -> impl Iterator<Item = (&str, &str)> {
        self.told.iter().map(|(id, told)| (id.as_str(), told.cause.as_str()))
    }

    pub fn is_settled(&self) -> bool {
        self.told.is_empty() && self.outbox.is_empty()
    }

    pub fn tell_changes(&mut self, changes: &BTreeMap<u64, String>, now: Timestamp) {
        for (number, sentence) in changes.range(self.last_change.saturating_add(1)..) {
            self.last_change = *number;
            self.send("Changed by an operator", format!("{sentence}."), Timestamp(now.0 + number));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each character is one round: `x` with the problem, and `r` with a restart of the gateway. Returns the rounds with a message.
    fn told(rounds: &str) -> Vec<(usize, String)> {
        let start = Instant::now();
        let mut seen = Sightings::new(start);
        let mut bulletins = Bulletins::default();
        let mut told = Vec::new();
        for (number, round) in (0..).zip(rounds.chars()) {
            let now = start + ROUND * number;
            if round == 'r' {
                seen = Sightings::new(now);
            }
            seen.add_round(&Vec::from_iter((round == 'x').then(|| Problem::new(Kind::Down, "a", "", ""))), now);
            bulletins.update(&seen, Timestamp(u64::from(number) * 10_000_000));
            told.extend(bulletins.outbox.drain(..).map(|bulletin| (number as usize, bulletin.title)));
        }
        told
    }

    #[test]
    fn a_problem_and_its_end_are_told_once_within_two_minutes() {
        assert_eq!(told("xx.........."), [], "a restart of a machine is no problem");
        assert_eq!(told("xxxxrxx........"), [(2, "Problem".into()), (12, "Resolved".into())]);
    }

    #[test]
    fn a_problem_that_comes_and_goes_is_not_told_each_time() {
        assert_eq!(told(&"x...".repeat(50)), [(8, "Problem".into())]);
        let titles = told(&("xxx.........".repeat(50) + &".".repeat(360))).into_iter().map(|(_, title)| title);
        assert_eq!(Vec::from_iter(titles), ["Problem", "Resolved", "Problem again", "Resolved"]);
    }
}
