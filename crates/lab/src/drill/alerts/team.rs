//! The on-call team of a drill: three people with a tested device each, a policy of three steps, and one source.

use crate::LabError;
use crate::drill::accounts::HOST;
use crate::drill::client::Shared;
use crate::drill::cluster::{Cluster, LOOK, WIDE};
use crate::drill::wire::{Outcome, Request};
use crate::http::connection::Connection;
use lockstep_client::fresh_key;
use serde_json::{Value, json};
use std::cell::Cell;
use std::rc::Rc;
use std::time::{Duration, Instant};

/// The name of the group, and of its channel.
const NAME: &str = "drill-duty";
/// It has no account, so its requests carry no token.
const OUTSIDER: &str = "drill-outsider";
/// Sorted. The first one is always on call.
pub const PEOPLE: [&str; 3] = ["drill-duty-1", "drill-duty-2", "drill-duty-3"];

pub struct Step {
    /// From the opening of the alert.
    pub after: Duration,
    target: &'static str,
    pub people: &'static [&'static str],
}

pub const STEPS: &[Step] = &[
    Step { after: Duration::ZERO, target: "on_call", people: &[PEOPLE[0]] },
    Step { after: Duration::from_secs(5), target: "user", people: &[PEOPLE[1]] },
    Step { after: Duration::from_secs(10), target: "everybody", people: &PEOPLE },
];
/// The policy has only one round.
pub const ROUND: Duration = Duration::from_secs(12);
/// The length of an acknowledgement, and of a snooze.
pub const SILENCE: Duration = Duration::from_secs(6);

pub struct Team {
    pub shared: Rc<Shared>,
    /// The source's secret.
    key: Value,
    /// The number of requests, which take turns at the gateways.
    asked: Cell<usize>,
}

impl Team {
    pub async fn set_up(cluster: &Cluster, shared: Rc<Shared>) -> Result<Self, LabError> {
        let team = Self { shared, key: Value::Null, asked: Cell::new(0) };
        cluster.run_command(&["group", "add", NAME, "--add", &PEOPLE.join(",")]).await?;
        team.ask(HOST, "PUT", format!("/v1/channels/{NAME}"), None).await?;
        team.post(HOST, "/v1/on-call/teams", definition()).await?;

        for person in PEOPLE {
            team.add_device(person).await?;
        }

        // Only now, so that the tests of the devices do not ring again.
        let time_out = json!({ "acknowledged_s": SILENCE.as_secs() });
        team.ask(HOST, "PATCH", format!("/v1/on-call/teams/{NAME}"), Some(time_out)).await?;

        let new = json!({ "name": "Drill", "kind": "pagerduty" });
        let source = team.post(HOST, &format!("/v1/on-call/teams/{NAME}/sources"), new).await?;
        Ok(Self { key: source["key"].clone(), ..team })
    }

    /// A step waits only for a device that has answered a ring. So this presses the button of a test, as ntfy's app does.
    async fn add_device(&self, person: &'static str) -> Result<(), LabError> {
        let device = self.post(person, "/v1/me/ring-devices", json!({ "kind": "ntfy" })).await?;
        let topic = last_part(&device["url"]).ok_or_else(|| LabError::new(format!("{person} got no topic")))?;
        self.post(person, "/v1/on-call/test", json!({})).await?;

        // With a time in `since`, the poll has no welcome, so the ring is its only line.
        let ring = self.ask(OUTSIDER, "GET", format!("/{topic}/json?poll=1&since=10m"), None).await?;
        let silent = || LabError::new(format!("the test alert did not ring {person}"));
        let token = last_part(&ring["actions"][0]["url"]).ok_or_else(silent)?;
        self.ask(OUTSIDER, "POST", format!("/v1/rings/{token}"), None).await.map(drop)
    }

    /// Sends an event in PagerDuty's format. The title is also the key, so a retry folds into its alert.
    pub async fn report(&self, action: &str, title: &str, severity: &str) -> Result<(), LabError> {
        let payload = json!({ "summary": title, "source": "drill", "severity": severity });
        let event = json!({ "routing_key": self.key, "event_action": action, "dedup_key": title, "payload": payload });
        self.post(OUTSIDER, "/v2/enqueue", event).await.map(drop)
    }

    async fn post(&self, user: &'static str, path: &str, body: Value) -> Result<Value, LabError> {
        self.ask(user, "POST", path.to_owned(), Some(body)).await
    }

    /// Tries the gateways in turn, until one answers or refuses.
    pub async fn ask(
        &self,
        user: &'static str,
        method: &'static str,
        path: String,
        body: Option<Value>,
    ) -> Result<Value, LabError> {
        let mut request = Request::new(user, method, path, body);
        let mut gateway = self.asked.replace(self.asked.get() + 1);
        let begun = Instant::now();

        while begun.elapsed() < WIDE {
            gateway = (gateway + 1) % self.shared.gateways.len();
            let mut connection = Connection::new([self.shared.gateways[gateway].clone()].into(), 0);
            let outcome = request.send(&self.shared, gateway, &mut connection).await;
            match outcome {
                Outcome::Answered(answer) => return Ok(answer),
                Outcome::Refused(why) => return Err(LabError::new(format!("{method} {} was {why}", request.path))),
                Outcome::Aborted => request.key = fresh_key(),
                Outcome::Unknown => {}
            }
            tokio::time::sleep(LOOK * 5).await;
        }

        Err(LabError::new(format!("{method} {} was not answered in {} s", request.path, WIDE.as_secs())))
    }
}

fn definition() -> Value {
    let step = |step: &Step| {
        let user = (step.target == "user").then_some(step.people[0]);
        json!({ "after_s": step.after.as_secs(), "target": step.target, "user": user })
    };
    let steps = Vec::from_iter(STEPS.iter().map(step));

    json!({
        "group": NAME,
        "channel": NAME,
        "rotation": { "people": STEPS[0].people, "every": "week", "starts_on": "2024-01-01", "at": "09:00", "time_zone": "UTC" },
        "policy": { "steps": steps, "round_s": ROUND.as_secs(), "repeats": 0 },
    })
}

fn last_part(url: &Value) -> Option<&str> {
    url.as_str()?.rsplit('/').next()
}
