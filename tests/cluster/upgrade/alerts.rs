//! An alert is open while a cluster upgrades under load. Its escalation must neither skip a step nor repeat one (S9).

use super::finish::finish_the_upgrade;
use super::rolling::{End, Rolling};
use crate::support::accounts::Person;
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, DEMO, Plan};
use crate::support::mock_server::allowing;
use crate::support::on_call::{SETTINGS, TEAM, act, add_team, group, has, list, path_of, text};
use crate::support::phone::Phone;
use crate::support::process::Release::{self, Today};
use crate::support::ring_service::RingService;
use serde_json::{Value, json};

const TITLE: &str = "DiskFull";
/// The longest policy has 10 rounds of 10 steps. With this gap it lasts 400 s, which the test must not exceed.
const STEP_S: usize = 4;
const STEPS: usize = 10;

fn ada(cluster: &Cluster) -> Person<'_> {
    Person(cluster, cluster.authorization.as_deref().expect("the cluster is closed"))
}

/// One alert of Alertmanager. Each of its steps rings ada, also by the team's webhook.
struct Escalation {
    webhook: RingService,
    /// The path of the source.
    source: String,
    id: String,
}

impl Escalation {
    fn begin(cluster: &Cluster, webhook: RingService) -> Self {
        let ada = ada(cluster);
        ada.does("PUT", "/v1/channels/incidents", &Value::Null);
        add_team(&ada, "ops", "incidents", &["ada"]);
        // A step that reaches no tested device is skipped at once.
        Phone::of(&ada);

        let steps = Vec::from_iter((0..STEPS).map(|step| json!({ "after_s": step * STEP_S, "target": "on_call" })));
        ada.does("PATCH", TEAM, &json!({ "policy": { "steps": steps, "round_s": STEPS * STEP_S, "repeats": 9 } }));
        ada.does("PATCH", SETTINGS, &json!({ "webhook_url": webhook.url() }));

        let source = ada.does("POST", &format!("{TEAM}/sources"), &json!({ "name": "Disks", "kind": "alertmanager" }));
        let source = path_of(&source["url"]).to_owned();
        ada.does("POST", &source, &group(TITLE, "firing"));
        let id = text(&ada.does("GET", "/v1/alerts", &Value::Null)["alerts"][0]["id"]).to_owned();
        Self { webhook, source, id }
    }

    fn story(&self, cluster: &Cluster) -> Value {
        ada(cluster).does("GET", &format!("/v1/alerts/{}", self.id), &Value::Null)
    }

    /// The entries of the timeline that are steps, also skipped ones.
    fn steps(&self, cluster: &Cluster) -> Vec<Value> {
        list(&self.story(cluster)["timeline"]).iter().filter(|entry| entry["step"].is_number()).cloned().collect()
    }

    /// A person gets at most one ring in 10 s, so there are fewer rings than steps.
    fn delivered(&self) -> usize {
        self.webhook.state().requests.iter().filter(|body| body["type"] == "ring" && body["alert"] == *self.id).count()
    }

    /// Repeats the alert, which must fold. Then waits for a further step, and for a further ring at the webhook.
    fn goes_on(&self, cluster: &Cluster, when: &str) {
        let fired = self.steps(cluster).len();
        let delivered = self.delivered();
        ada(cluster).does("POST", &self.source, &group(TITLE, "firing"));

        eventually("the next step", || (self.steps(cluster).len() > fired).then_some(()));
        eventually("its ring", || (self.delivered() > delivered).then_some(()));
        assert_eq!(list(&ada(cluster).does("GET", "/v1/alerts", &Value::Null)["alerts"]).len(), 1, "{when}");
        println!("{when}: {} steps have fired, and {} rings have arrived", self.steps(cluster).len(), self.delivered());
    }

    fn end(&self, cluster: &Cluster) {
        act(&ada(cluster), "acknowledge", &self.id);
        self.webhook.wait_for(json!({ "type": "stop", "alert": self.id }));
        ada(cluster).does("POST", &self.source, &group(TITLE, "resolved"));
        assert_eq!(self.story(cluster)["alert"]["state"], "resolved");

        for (place, step) in self.steps(cluster).iter().enumerate() {
            let round = place / STEPS + 1;
            has(step, json!({ "type": "rang", "round": round, "step": place % STEPS + 1, "people": ["ada"] }));
        }
    }
}

pub fn an_open_alert_goes_on_escalating(old: Release) {
    let webhook = RingService::start();
    let mut rolling = Rolling::start_with(old, Plan { settings: allowing(&[webhook.address]), ..DEMO });
    let escalation = Escalation::begin(&rolling.cluster, webhook);
    escalation.goes_on(&rolling.cluster, "before the upgrade");

    for (release, end) in [(Today, End::Stopped), (old, End::Stopped), (Today, End::Killed)] {
        rolling.replace_all(release, end);
        escalation.goes_on(&rolling.cluster, &format!("all processes are {release:?}"));
    }
    finish_the_upgrade(&rolling.cluster);
    escalation.goes_on(&rolling.cluster, "the upgrade is finished");

    escalation.end(&rolling.cluster);
    rolling.finish();
}
