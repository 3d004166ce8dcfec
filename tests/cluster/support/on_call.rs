//! An on-call team in a cluster with accounts, and the requests of its sources.

use super::accounts::{Person, closed};
use super::client_port;
use super::gate::eventually;
use super::harness::{Cluster, Plan};
use super::http::{Reply, Request};
use super::push_service::PushService;
use super::times::in_seconds;
use serde_json::{Value, json};

pub const TEAM: &str = "/v1/on-call/teams/ops";
pub const SETTINGS: &str = "/v1/on-call/settings";

/// Makes a new group an on-call team, with the default policy. The first person is on call for the next days.
pub fn add_team(admin: &Person<'_>, group: &str, channel: &str, people: &[&str]) -> Value {
    let yesterday = &in_seconds(-86_400)[..10];
    let rotation =
        json!({ "people": people, "every": "week", "starts_on": yesterday, "at": "00:00", "time_zone": "UTC" });

    admin.does("POST", "/v1/groups", &json!({ "handle": group, "add": people }));
    admin.does("POST", "/v1/on-call/teams", &json!({ "group": group, "channel": channel, "rotation": rotation }))
}

/// The team `ops` with the channel `incidents`. The member bob is on call, and the admin ada follows him.
pub struct OnCall {
    pub cluster: Cluster,
    ada: String,
    bob: String,
}

impl OnCall {
    /// Nobody has a device yet, so an alert skips to its last step.
    pub fn start(plan: Plan) -> Self {
        let (mut cluster, tokens) = closed(plan);
        cluster.authorization = Some(tokens["admin"].clone());
        let team = Self { cluster, ada: tokens["admin"].clone(), bob: tokens["member"].clone() };

        team.ada().does("PUT", "/v1/channels/incidents", &Value::Null);
        add_team(&team.ada(), "ops", "incidents", &["bob", "ada"]);
        team
    }

    pub fn ada(&self) -> Person<'_> {
        Person(&self.cluster, &self.ada)
    }

    pub fn bob(&self) -> Person<'_> {
        Person(&self.cluster, &self.bob)
    }

    /// A read of ada.
    pub fn get(&self, path: &str) -> Value {
        self.ada().does("GET", path, &Value::Null)
    }

    /// One round. Each step has its seconds and its target.
    pub fn set_policy(&self, steps: &[(u32, &str)], round_s: u32) {
        let steps =
            Vec::from_iter(steps.iter().map(|(after_s, target)| json!({ "after_s": after_s, "target": target })));
        self.ada().does("PATCH", TEAM, &json!({ "policy": { "steps": steps, "round_s": round_s, "repeats": 0 } }));
    }

    /// Its name is its kind. A heartbeat gets a period of an hour.
    pub fn add_source(&self, kind: &str) -> Value {
        let source = json!({ "name": kind, "kind": kind, "every_s": (kind == "heartbeat").then_some(3_600) });
        self.ada().does("POST", &format!("{TEAM}/sources"), &source)
    }

    /// Lets the browser with this session ring by push.
    pub fn add_browser(&self, cookie: &str, endpoint: &str) {
        let add =
            |path: &str, body: Value| client_port::send(&self.cluster, ("POST", path), &body, &[("Cookie", cookie)]);
        let device = add("/v1/me/devices", PushService::subscription(endpoint)).json;
        let added = add("/v1/me/ring-devices", json!({ "kind": "push", "device": device["id"] }));
        assert_eq!(added.status, 201, "{device} {}", added.json);
    }

    /// Posts to the `url` of a source or of a button, without a token.
    pub fn send(&self, url: &Value, body: &Value) -> Reply {
        self.cluster.insist(&Request::with_body("POST", path_of(url), body))
    }

    /// Ada opens an alert. Returns its id.
    pub fn page(&self, title: &str) -> String {
        text(&self.ada().does("POST", "/v1/alerts", &json!({ "team": "ops", "title": title }))["id"]).to_owned()
    }

    /// All `open` or `resolved` alerts, the newest first.
    pub fn alerts(&self, state: &str) -> Vec<Value> {
        let mut all = Vec::new();
        let mut before = String::new();
        loop {
            let page = self.get(&format!("/v1/alerts?state={state}&limit=100{before}"));
            all.extend_from_slice(list(&page["alerts"]));
            let Some(next) = page["next"].as_str() else { return all };
            before = format!("&before={next}");
        }
    }

    pub fn alert(&self, id: &str) -> Value {
        self.get(&format!("/v1/alerts/{id}"))["alert"].take()
    }

    /// Waits for an open alert with these words in its title, and returns its id.
    pub fn wait_for_alert(&self, words: &str) -> String {
        let find = || self.alerts("open").into_iter().find(|alert| text(&alert["title"]).contains(words));
        text(&eventually(words, find)["id"]).to_owned()
    }

    pub fn wait_for_state(&self, id: &str, state: &str) -> Value {
        eventually(state, || Some(self.alert(id)).filter(|alert| alert["state"] == state))
    }

    /// The types of the timeline's entries, with blanks between them.
    pub fn whole_timeline(&self, id: &str) -> String {
        column(&self.get(&format!("/v1/alerts/{id}"))["timeline"], "type").join(" ")
    }

    /// Without the rings that devices have taken, because those entries race with the others.
    pub fn timeline(&self, id: &str) -> String {
        self.whole_timeline(id).replace(" accepted", "")
    }

    /// The newest messages of the team's channel, the newest first.
    pub fn messages(&self) -> Value {
        self.get("/v1/channels/incidents/messages")["messages"].take()
    }

    pub fn wait_for_message(&self, words: &str) {
        eventually(words, || self.messages().to_string().contains(words).then_some(()));
    }
}

/// `verb` is `acknowledge`, `escalate` or `resolve`. Returns the alert.
pub fn act(person: &Person<'_>, verb: &str, id: &str) -> Value {
    person.does("POST", &format!("/v1/alerts/{id}/{verb}"), &Value::Null)
}

/// The webhook of Alertmanager or Grafana, for a group with one alert. `status` is `firing` or `resolved`.
pub fn group(title: &str, status: &str) -> Value {
    let labels = json!({ "alertname": title, "severity": "critical" });
    let alert = json!({ "status": status, "labels": labels, "fingerprint": title, "startsAt": "2027-01-01T03:00:00Z" });
    json!({ "version": "4", "groupKey": title, "status": status, "commonLabels": labels, "alerts": [alert] })
}

#[track_caller]
pub fn text(value: &Value) -> &str {
    let Some(text) = value.as_str() else { panic!("no text: {value}") };
    text
}

#[track_caller]
pub fn list(value: &Value) -> &[Value] {
    value.as_array().expect("a list")
}

/// One text of each object in a list.
pub fn column<'a>(objects: &'a Value, field: &str) -> Vec<&'a str> {
    list(objects).iter().map(|object| text(&object[field])).collect()
}

pub fn path_of(url: &Value) -> &str {
    let url = text(url);
    &url[url.match_indices('/').nth(2).expect("a path").0..]
}

/// Checks some fields of an object. Null stands for an absent field.
#[track_caller]
pub fn has(object: &Value, fields: Value) {
    for (name, value) in fields.as_object().expect("fields") {
        assert_eq!(&object[name], value, "{name} of {object}");
    }
}
