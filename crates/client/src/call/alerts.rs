//! The calls for alerts. They need release 0.5.0. A team is named after its group.

use super::{Call, escaped};
use serde_json::{Value, json};

/// Up to 100 alerts, the newest first. `state` is `open` or `resolved`. `before` is the `next` of the previous page.
pub fn alerts(state: &str, team: Option<&str>, limit: u32, before: Option<&str>) -> Call<Value> {
    let call = Call::new("GET", "/v1/alerts".to_owned()).with("state", Some(state)).with("team", team);
    call.with("limit", Some(limit)).with("before", before)
}

/// One alert, with its timeline.
pub fn alert(id: &str) -> Call<Value> {
    Call::new("GET", format!("/v1/alerts/{}", escaped(id)))
}

/// An alert with its timeline and its replies. The answer has the document at `markdown`.
pub fn export_alert(id: &str) -> Call<Value> {
    Call::new("GET", format!("/v1/alerts/{}/export", escaped(id)))
}

/// Opens an alert, which rings an on-call team. Both texts are plain.
pub fn open_alert(team: &str, title: &str, text: Option<&str>) -> Call<Value> {
    Call::new("POST", "/v1/alerts".to_owned()).with_body(&json!({ "team": team, "title": title, "text": text }))
}

/// Stops an alert's steps and rings. It also succeeds if somebody else was first, whom `acknowledged.user` then names.
pub fn acknowledge_alert(id: &str) -> Call<Value> {
    Call::new("POST", format!("/v1/alerts/{}/acknowledge", escaped(id)))
}

/// Acknowledges an alert for up to 24 hours. It needs release 0.6.0, as the next three calls do.
pub fn snooze_alert(id: &str, seconds: u32) -> Call<Value> {
    Call::new("POST", format!("/v1/alerts/{}/snooze", escaped(id))).with_body(&json!({ "seconds": seconds }))
}

/// Up to 100 open alerts, the firing ones first. The answer has their counts and their `revision`.
pub fn open_alerts(team: Option<&str>, limit: u32) -> Call<Value> {
    Call::new("GET", "/v1/open-alerts".to_owned()).with("team", team).with("limit", Some(limit))
}

/// Acknowledges the firing alerts of the list that had this revision.
pub fn acknowledge_all_alerts(team: Option<&str>, revision: &str) -> Call<Value> {
    Call::new("POST", "/v1/open-alerts/acknowledge".to_owned()).with("team", team).with("revision", Some(revision))
}

/// Resolves the alerts of the list that had this revision.
pub fn resolve_all_alerts(team: Option<&str>, revision: &str) -> Call<Value> {
    Call::new("POST", "/v1/open-alerts/resolve".to_owned()).with("team", team).with("revision", Some(revision))
}

/// Ends an alert.
pub fn resolve_alert(id: &str) -> Call<Value> {
    Call::new("POST", format!("/v1/alerts/{}/resolve", escaped(id)))
}

/// Rings an alert's next step at once. It has no effect on a resolved alert.
pub fn escalate_alert(id: &str) -> Call<Value> {
    Call::new("POST", format!("/v1/alerts/{}/escalate", escaped(id))).with_body(&json!({}))
}

/// The on-call teams that the caller sees, with their shifts.
pub fn on_call() -> Call<Value> {
    Call::new("GET", "/v1/on-call".to_owned())
}
