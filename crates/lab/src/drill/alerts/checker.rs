//! Judges the timelines of alerts by S9: each step fires once, in order and in time, and none during a silence.
//! Each silence ends, and news rings. The policy then starts again, so a timeline is a series of runs.
//!
//! A step is due at the time that the policy gives, or at the cluster's own due time if that is earlier. So a cluster
//! cannot hide a delay by moving its timer. All processes of a drill share one clock.

use super::team::{SILENCE, STEPS, Step};
use crate::drill::report::ms;
use serde::Serialize;
use serde_json::Value;
use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

/// How many findings are listed. All are counted.
const REPORTED_MAX: usize = 20;
/// A gateway decides that a silence has ended, and the primary dates the entry. Their readings may be rounded differently.
const CLOCK_SLACK: Duration = Duration::from_secs(1);

/// An alert that the cluster has confirmed.
pub struct Sent {
    pub title: String,
    /// Whether it has also confirmed an acknowledgement or a snooze.
    pub is_acknowledged: bool,
    /// Whether it has also confirmed a higher severity.
    pub has_news: bool,
}

/// An alert as the cluster shows it in the end. Times count from 1970.
pub struct Story {
    title: String,
    opened_at: Duration,
    timeline: Vec<Moment>,
}

struct Moment {
    kind: String,
    at: Duration,
    due_at: Option<Duration>,
    /// The end of a snooze.
    until: Option<Duration>,
    /// From 1.
    step: Option<u64>,
    /// Sorted.
    people: Vec<String>,
}

fn time(text: &Value) -> Option<Duration> {
    let parsed: jiff::Timestamp = text.as_str()?.parse().ok()?;
    u64::try_from(parsed.as_microsecond()).ok().map(Duration::from_micros)
}

impl Story {
    /// Reads the answer of `GET /v1/alerts/{id}`.
    pub fn read(details: &Value) -> Option<Self> {
        Some(Self {
            title: details["alert"]["title"].as_str()?.to_owned(),
            opened_at: time(&details["alert"]["opened_at"])?,
            timeline: details["timeline"].as_array()?.iter().map(Moment::read).collect::<Option<_>>()?,
        })
    }

    /// At least one. Each later run begins with its entry `restarted`.
    fn runs(&self) -> Vec<Run<'_>> {
        let mut chunks = self.timeline.chunk_by(|_, next| next.kind != "restarted");
        let first = Run { title: &self.title, begun_at: self.opened_at, timeline: chunks.next().unwrap_or_default() };
        let later = chunks.map(|timeline| Run { title: &self.title, begun_at: timeline[0].at, timeline });
        std::iter::once(first).chain(later).collect()
    }

    fn rings(&self, person: &str) -> bool {
        self.runs().last().is_some_and(|run| {
            let mut rung = run.timeline.iter().flat_map(|moment| &moment.people);
            run.answer().is_none() && rung.any(|name| name == person)
        })
    }
}

/// The part of a timeline from one start of the policy to the next.
struct Run<'a> {
    title: &'a str,
    begun_at: Duration,
    timeline: &'a [Moment],
}

impl Run<'_> {
    fn first(&self, kind: &str) -> Option<&Moment> {
        self.timeline.iter().find(|moment| moment.kind == kind)
    }

    fn answer(&self) -> Option<&Moment> {
        self.timeline.iter().find(|moment| moment.answers())
    }
}

impl Moment {
    fn read(json: &Value) -> Option<Self> {
        let mut people = Vec::from_iter(json["people"].as_array()?.iter().filter_map(Value::as_str).map(str::to_owned));
        people.sort_unstable();

        Some(Self {
            kind: json["type"].as_str()?.to_owned(),
            at: time(&json["at"])?,
            due_at: time(&json["due_at"]),
            until: time(&json["until"]),
            step: json["step"].as_u64(),
            people,
        })
    }

    fn answers(&self) -> bool {
        self.kind == "acknowledged" || self.kind == "snoozed"
    }

    /// A step, or the end of the policy.
    fn advances(&self) -> bool {
        self.step.is_some() || self.kind == "unanswered"
    }
}

/// The findings about alerts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Escalations {
    /// Confirmed alerts.
    pub sent: usize,
    /// Confirmed acknowledgements and snoozes.
    pub acknowledged: usize,
    /// Steps that have fired.
    pub steps: usize,
    /// Policies that have started again.
    pub restarts: usize,
    /// Confirmed alerts and acknowledgements that are not there.
    pub lost: usize,
    /// Steps that did not ring their people, and policies that did not end.
    pub missed: usize,
    /// Alerts, steps, acknowledgements and ends that are there more than once.
    pub doubled: usize,
    /// Steps and ends that follow an acknowledgement.
    pub after_acknowledgement: usize,
    /// Alerts and acknowledgements that nobody sent, steps out of order, and wrong counts of rings.
    pub strange: usize,
    /// The longest delay of a step.
    pub latest_step_ms: u64,
    /// The drill fails if `latest_step_ms` exceeds this.
    pub limit_ms: u64,
    /// The first findings.
    pub told: Vec<String>,
}

#[derive(Clone, Copy)]
enum Flaw {
    Lost,
    Missed,
    Doubled,
    AfterAcknowledgement,
    Strange,
}

/// `rings` has the number of alerts that ring each person in the end.
pub fn check(sent: &[Sent], stories: &[Story], rings: &[(&str, u64)], limit: Duration) -> Escalations {
    let acknowledged = sent.iter().filter(|one| one.is_acknowledged).count();
    let mut found = Escalations { sent: sent.len(), acknowledged, limit_ms: ms(limit), ..Escalations::default() };

    let mut by_title = BTreeMap::new();
    for story in stories {
        if by_title.insert(story.title.as_str(), story).is_some() {
            found.note(Flaw::Doubled, &story.title, "it has opened twice");
        }
    }

    for one in sent {
        match by_title.remove(one.title.as_str()) {
            Some(story) => found.judge(one, story),
            None => found.note(Flaw::Lost, &one.title, "it was confirmed, and is not open"),
        }
    }
    for title in by_title.into_keys() {
        found.note(Flaw::Strange, title, "nobody has sent it");
    }

    for &(person, count) in rings {
        let expected = stories.iter().filter(|story| story.rings(person)).count() as u64;
        if count != expected {
            found.note(Flaw::Strange, person, &format!("{count} alerts ring, but the timelines give {expected}"));
        }
    }
    found
}

impl Escalations {
    fn note(&mut self, flaw: Flaw, subject: &str, text: &str) {
        match flaw {
            Flaw::Lost => self.lost += 1,
            Flaw::Missed => self.missed += 1,
            Flaw::Doubled => self.doubled += 1,
            Flaw::AfterAcknowledgement => self.after_acknowledgement += 1,
            Flaw::Strange => self.strange += 1,
        }

        if self.told.len() < REPORTED_MAX {
            self.told.push(format!("{subject}: {text}"));
        }
    }

    fn judge(&mut self, sent: &Sent, story: &Story) {
        let Story { title, timeline, .. } = story;
        match (sent.is_acknowledged, timeline.iter().any(Moment::answers)) {
            (true, false) => self.note(Flaw::Lost, title, "its confirmed acknowledgement is not there"),
            (false, true) => self.note(Flaw::Strange, title, "it has an acknowledgement that nobody has sent"),
            (true, true) | (false, false) => {}
        }
        self.judge_news(sent, story);

        let runs = story.runs();
        for (place, run) in runs.iter().enumerate() {
            self.judge_run(run);
            match runs.get(place + 1) {
                Some(next) => self.judge_restart(run, next.begun_at),
                None if run.answer().is_some() => self.note(Flaw::Missed, title, "its silence has not ended"),
                None if run.first("unanswered").is_none() => self.note(Flaw::Missed, title, "its policy has not ended"),
                None => {}
            }
        }
    }

    fn judge_news(&mut self, sent: &Sent, Story { title, timeline, .. }: &Story) {
        let mut since_news = timeline.iter().skip_while(|moment| moment.kind != "news");
        let count = since_news.clone().filter(|moment| moment.kind == "news").count();
        match (sent.has_news, count) {
            (true, 0) => self.note(Flaw::Lost, title, "its confirmed news is not there"),
            (true, 1) if !since_news.any(|moment| moment.step.is_some()) => {
                self.note(Flaw::Missed, title, "its news has not rung")
            }
            (true, 1) | (false, 0) => {}
            (true, _) => self.note(Flaw::Doubled, title, "its news is there twice"),
            (false, _) => self.note(Flaw::Strange, title, "it has news that nobody has sent"),
        }
    }

    /// A run is followed by another one only at the end of its silence, or for news.
    fn judge_restart(&mut self, run: &Run<'_>, restarted_at: Duration) {
        self.restarts += 1;

        // A repeated request for a snooze moves its end.
        let silence_ends_at = run
            .timeline
            .iter()
            .rfind(|moment| moment.answers())
            .map(|answer| answer.until.unwrap_or(answer.at + SILENCE));
        if let Some(due_at) = silence_ends_at {
            self.latest_step_ms = self.latest_step_ms.max(ms(restarted_at.saturating_sub(due_at)));
        }

        let is_due = silence_ends_at.is_some_and(|due_at| due_at <= restarted_at + CLOCK_SLACK);
        if !is_due && run.first("news").is_none() {
            self.note(Flaw::Strange, run.title, "its policy has started again without a cause");
        }
    }

    fn judge_run(&mut self, run: &Run<'_>) {
        let Run { title, timeline, .. } = run;
        for kind in ["acknowledged", "unanswered"] {
            if timeline.iter().filter(|moment| moment.kind == kind).count() > 1 {
                self.note(Flaw::Doubled, title, &format!("it is {kind} twice"));
            }
        }

        for moment in timeline.iter().skip_while(|moment| !moment.answers()) {
            if moment.advances() {
                self.note(Flaw::AfterAcknowledgement, title, &format!("`{}` follows the acknowledgement", moment.kind));
            }
        }

        let numbers = Vec::from_iter(timeline.iter().filter_map(|moment| moment.step));
        if !numbers.is_sorted() || numbers.iter().any(|number| !(1..=STEPS.len() as u64).contains(number)) {
            self.note(Flaw::Strange, title, &format!("its steps are {numbers:?}"));
        }

        self.steps += numbers.len();
        for (number, step) in (1..).zip(STEPS) {
            self.judge_step(run, number, step);
        }
    }

    fn judge_step(&mut self, run: &Run<'_>, number: u64, step: &Step) {
        let Run { title, begun_at, timeline } = run;
        let due_at = *begun_at + step.after;
        let mut fired = timeline.iter().filter(|moment| moment.step == Some(number));

        let Some(first) = fired.next() else {
            // The first step is in the alert's own entry, so no acknowledgement can come before it.
            let is_passed =
                number == 1 || timeline.iter().any(|one| one.step > Some(number) || one.kind == "unanswered");
            let waited_ms = run.answer().map(|stop| ms(stop.at.saturating_sub(due_at)));
            if is_passed || waited_ms.is_none_or(|waited_ms| waited_ms > self.limit_ms) {
                self.note(Flaw::Missed, title, &format!("step {number} has not fired"));
            }
            return;
        };

        if first.kind != "rang" || first.people != step.people {
            self.note(Flaw::Missed, title, &format!("step {number} {} {:?}", first.kind, first.people));
        }
        for _ in fired {
            self.note(Flaw::Doubled, title, &format!("step {number} has fired again"));
        }

        let due_at = first.due_at.map_or(due_at, |own| own.min(due_at));
        self.latest_step_ms = self.latest_step_ms.max(ms(first.at.saturating_sub(due_at)));
    }

    fn counts(&self) -> [(usize, &'static str); 5] {
        [
            (self.lost, "lost"),
            (self.missed, "missed"),
            (self.doubled, "doubled"),
            (self.after_acknowledgement, "after an acknowledgement"),
            (self.strange, "strange"),
        ]
    }

    /// The reasons why the drill fails.
    pub fn failures(&self) -> Vec<String> {
        let wrong = self.counts().into_iter().filter(|(count, _)| *count > 0);
        let mut failures = Vec::from_iter(wrong.map(|(count, name)| format!("alerts: {count} {name}")));
        if self.latest_step_ms > self.limit_ms {
            failures.push(format!("alerts: a step was {} ms late", self.latest_step_ms));
        }
        failures
    }
}

impl fmt::Display for Escalations {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { sent, acknowledged, steps, restarts, latest_step_ms, limit_ms, told, .. } = self;
        let counts = self.counts().map(|(count, name)| format!("{count} {name}")).join(", ");

        writeln!(f, "alerts: {sent} sent, {acknowledged} acknowledged, {steps} steps, {restarts} restarts; {counts}")?;
        write!(f, "the latest step was {latest_step_ms} ms late, and the limit is {limit_ms} ms")?;
        told.iter().try_for_each(|finding| write!(f, "\n    {finding}"))
    }
}
