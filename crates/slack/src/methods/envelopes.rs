//! The wrappers of an event: its id, its `event_callback`, and its envelope in Socket Mode.

use super::{DEFAULT_APP_ID, TEAM};
use lockstep_chat::{UserName, slack};
use lockstep_protocol::feed::FeedEvent;
use serde_json::{Value, json};

/// Gives each event of one change an id, which is the same at every gateway and in every repeat.
pub fn with_ids<'e>(change: &FeedEvent, all: &'e [Value]) -> impl Iterator<Item = (u64, &'e Value)> {
    all.iter().enumerate().map(move |(index, event)| {
        // An edit can take one of these events away, so the position alone would not be stable.
        let number = all[..index].iter().filter(|earlier| earlier["type"] == event["type"]).count();
        let hash = blake3::hash(format!("{} {} {} {number}", change.id, change.event.at, event["type"]).as_bytes());
        (u64::from_be_bytes(std::array::from_fn(|byte| hash.as_bytes()[byte])), event)
    })
}

/// The text of an envelope.
pub fn envelope(id: &str, payload: &str, retries: u32) -> String {
    let reason = if retries > 0 { "timeout" } else { "" };
    format!(
        r#"{{"type":"events_api","envelope_id":"{id}","accepts_response_payload":false,"payload":{payload},"retry_attempt":{retries},"retry_reason":"{reason}"}}"#
    )
}

/// Slack's wrapper of an event.
pub fn callback(event: &Value, id: u64, reader: &UserName) -> Value {
    let user_id = slack::user_id(reader.as_str());
    let authorization = json!({ "team_id": TEAM, "user_id": user_id, "is_bot": true, "is_enterprise_install": false });
    let seconds = event["event_ts"].as_str().and_then(|at| at.split('.').next()?.parse::<u64>().ok());
    json!({
        "type": "event_callback",
        "team_id": TEAM,
        "api_app_id": DEFAULT_APP_ID,
        "event_id": format!("Ev{id:016X}"),
        "event_time": seconds.unwrap_or_default(),
        "authorizations": [authorization],
        "is_ext_shared_channel": false,
        "event": event,
    })
}
