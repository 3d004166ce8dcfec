//! Promise S9 (`--alerts`): a source opens alerts throughout the faults, each with steps at 0, 5 and 10 s.
//!
//! A third of them are acknowledged or snoozed for 6 s just as a step is due, and half of those then rise in severity.
//! Each of that third pages again, when its silence ends or its severity rises. The drill fails if an alert is lost, if
//! a step is missed, doubled or fired during a silence, if a silence does not end, or if an update does not page.
//!
//! Each request is repeated until it is confirmed, so the drill knows which alerts and acknowledgements must exist.
//! `team` sets up the people, and `checker` checks the timelines.
//!
//! Not here: delivery to devices. The drill contacts no outside service.

mod checker;
mod team;
#[cfg(test)]
mod tests;

pub use checker::Escalations;

use super::Plan;
use super::client::Shared;
use super::cluster::{Cluster, LOOK};
use crate::LabError;
use actix_rt::task::JoinHandle;
use checker::{Sent, Story};
use fastrand::Rng;
use futures_util::{StreamExt, TryStreamExt, stream};
use serde_json::{Value, json};
use std::rc::Rc;
use std::time::{Duration, Instant};
use team::{PEOPLE, ROUND, SILENCE, STEPS, Team};
use tokio::time::sleep;

/// The alerts that wait for a confirmation, or for the time of their acknowledgement.
const UNDER_WAY_MAX: usize = 100;
const READS_AT_ONCE: usize = 4;
/// A step may be later than `--limit` by this much, because the cluster must first notice the fault.
const DETECTION: Duration = Duration::from_secs(5);
/// The pause between two looks at all alerts.
const POLL: Duration = Duration::from_secs(1);

/// The users that need an account.
pub fn names(plan: &Plan) -> Vec<String> {
    if plan.alerts.is_some() { PEOPLE.map(str::to_owned).to_vec() } else { Vec::new() }
}

/// Sets up the team, and starts the source. The task fails if a request is refused, or never answered.
pub async fn begin(
    cluster: &Cluster,
    shared: &Rc<Shared>,
    plan: &Plan,
) -> Result<Option<JoinHandle<Result<Escalations, LabError>>>, LabError> {
    let Some(count) = plan.alerts else { return Ok(None) };
    let team = Team::set_up(cluster, shared.clone()).await?;

    // The steps of the last alert also fall among the faults.
    let spacing = plan.lasts.saturating_sub(ROUND) / count;
    let mut random = Rng::with_seed(plan.seed);
    let incidents = (0..count).map(|number| Incident::draw(number, spacing, &mut random)).collect();
    Ok(Some(actix_rt::spawn(run(team, incidents, plan.limit.saturating_add(DETECTION)))))
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Acknowledger {
    Nobody,
    Source,
    Person,
    Snoozer,
}

/// The plan for one alert.
struct Incident {
    title: String,
    /// From the start of the source.
    opens_after: Duration,
    acknowledger: Acknowledger,
    /// From the confirmation of the alert.
    acknowledged_after: Duration,
    /// Whether the severity rises right after the acknowledgement.
    has_news: bool,
}

impl Incident {
    fn draw(number: u32, spacing: Duration, random: &mut Rng) -> Self {
        let acknowledger = match number % 9 {
            1 => Acknowledger::Person,
            4 => Acknowledger::Source,
            7 => Acknowledger::Snoozer,
            _ => Acknowledger::Nobody,
        };

        // Gateways look for due steps twice a second, so an acknowledgement at this time races with a step.
        let step = &STEPS[random.usize(..STEPS.len())];
        let acknowledged_after = step.after + Duration::from_millis(random.u64(..400));
        let has_news = acknowledger != Acknowledger::Nobody && random.bool();
        let title = format!("incident {number}");
        Self { title, opens_after: spacing * number, acknowledger, acknowledged_after, has_news }
    }

    async fn play(self, team: &Team, begun: Instant) -> Result<Sent, LabError> {
        // If `--rounds` ends the faults early, the remaining alerts go at once.
        while begun.elapsed() < self.opens_after && !team.shared.is_over() {
            sleep(self.opens_after.saturating_sub(begun.elapsed()).clamp(LOOK, POLL)).await;
        }

        team.report("trigger", &self.title, "error").await?;
        let due = sleep(self.acknowledged_after);
        match self.acknowledger {
            Acknowledger::Nobody => {}
            Acknowledger::Source => {
                due.await;
                team.report("acknowledge", &self.title, "error").await?;
            }
            // The checker reports an alert that is not in the list.
            Acknowledger::Person | Acknowledger::Snoozer => {
                if let Some(id) = find(team, &self.title).await? {
                    due.await;
                    let (verb, body) = if self.acknowledger == Acknowledger::Snoozer {
                        ("snooze", Some(json!({ "seconds": SILENCE.as_secs() })))
                    } else {
                        ("acknowledge", None)
                    };
                    team.ask(PEOPLE[1], "POST", format!("/v1/alerts/{id}/{verb}"), body).await?;
                }
            }
        }

        if self.has_news {
            team.report("trigger", &self.title, "critical").await?;
        }

        let is_acknowledged = self.acknowledger != Acknowledger::Nobody;
        Ok(Sent { title: self.title, is_acknowledged, has_news: self.has_news })
    }
}

async fn run(team: Team, incidents: Vec<Incident>, limit: Duration) -> Result<Escalations, LabError> {
    let begun = Instant::now();
    let played = stream::iter(incidents).map(|incident| incident.play(&team, begun));
    let sent: Vec<Sent> = played.buffer_unordered(UNDER_WAY_MAX).try_collect().await?;

    // The last fault could still lose an alert, or bring a timer back.
    while !team.shared.is_over() {
        sleep(LOOK).await;
    }

    let read = stream::iter(settled(&team, limit).await?).map(|alert| story(&team, alert));
    let stories: Vec<Story> = read.buffer_unordered(READS_AT_ONCE).try_collect().await?;

    let mut rings = Vec::new();
    for person in PEOPLE {
        let own = team.ask(person, "GET", "/v1/me/rings".to_owned(), None).await?;
        rings.push((person, own["count"].as_u64().unwrap_or_default()));
    }
    Ok(checker::check(&sent, &stories, &rings, limit))
}

/// The open alerts, the newest first. With a title, the list ends after the page that has it.
async fn list(team: &Team, title: Option<&str>) -> Result<Vec<Value>, LabError> {
    let limit = if title.is_some() { 20 } else { 100 };
    let mut all: Vec<Value> = Vec::new();
    let mut before = String::new();
    loop {
        let page = team.ask(PEOPLE[0], "GET", format!("/v1/alerts?limit={limit}{before}"), None).await?;
        all.extend(page["alerts"].as_array().into_iter().flatten().cloned());

        if title.is_some_and(|title| all.iter().any(|alert| alert["title"] == title)) {
            return Ok(all);
        }
        let Some(next) = page["next"].as_str() else { return Ok(all) };
        before = format!("&before={next}");
    }
}

/// The id of an alert. PagerDuty's format does not return it.
async fn find(team: &Team, title: &str) -> Result<Option<String>, LabError> {
    let found = list(team, Some(title)).await?.into_iter().find(|alert| alert["title"] == title);
    Ok(found.and_then(|alert| alert["id"].as_str().map(str::to_owned)))
}

/// All alerts, once each is at the end of its policy, or is later than the limit allows.
async fn settled(team: &Team, limit: Duration) -> Result<Vec<Value>, LabError> {
    let begun = Instant::now();
    loop {
        let all = list(team, None).await?;
        let is_settled = all.iter().all(|alert| alert["state"] == "firing" && alert["unanswered"] == true);
        if is_settled || begun.elapsed() > limit.saturating_add(SILENCE + 2 * ROUND) {
            return Ok(all);
        }

        sleep(POLL).await;
    }
}

async fn story(team: &Team, alert: Value) -> Result<Story, LabError> {
    let path = format!("/v1/alerts/{}", alert["id"].as_str().unwrap_or_default());
    let details = team.ask(PEOPLE[2], "GET", path, None).await?;
    Story::read(&details).ok_or_else(|| LabError::new(format!("this timeline cannot be read: {details}")))
}
