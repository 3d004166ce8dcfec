//! Socket Mode: each event is in an envelope. The client acknowledges it, or gets it up to three more times.

use super::TEAM;
use lockstep_api::parse::json_guard;
use lockstep_api::parse::names::fresh_key;
use serde_json::{Value, json};
use std::collections::HashMap;
use std::time::{Duration, Instant};

/// How long a client may take for an acknowledgement.
const TIMEOUT: Duration = Duration::from_secs(5);
/// The most attempts to send one event.
const TRIES_MAX: u32 = 4;

struct Envelope {
    /// Envelopes are resent in their first order.
    number: u64,
    json: Value,
    sent_at: Instant,
    tries: u32,
    bytes: usize,
}

/// The envelopes of one socket that wait for an acknowledgement.
#[derive(Default)]
pub struct Envelopes {
    by_id: HashMap<String, Envelope>,
    bytes: usize,
    count: u64,
}

impl Envelopes {
    /// Puts an event in an envelope. `user_id` is the app's own user.
    pub fn wrap(&mut self, event: &Value, user_id: &str, now: Instant) -> String {
        let id = fresh_key();
        let authorization =
            json!({ "team_id": TEAM, "user_id": user_id, "is_bot": true, "is_enterprise_install": false });
        let seconds = event["event_ts"].as_str().and_then(|at| at.split('.').next()?.parse::<u64>().ok());
        let payload = json!({
            "type": "event_callback",
            "team_id": TEAM,
            "api_app_id": "ALOCKSTEP",
            "event_id": format!("Ev{}", id.replace('-', "").to_ascii_uppercase()),
            "event_time": seconds.unwrap_or_default(),
            "authorizations": [authorization],
            "is_ext_shared_channel": false,
            "event": event,
        });
        let json = json!({
            "type": "events_api", "envelope_id": id, "accepts_response_payload": false, "payload": payload,
            "retry_attempt": 0, "retry_reason": "",
        });
        let text = json.to_string();
        let bytes = json_guard::bytes_of(&json);
        (self.bytes, self.count) = (self.bytes + bytes, self.count + 1);
        self.by_id.insert(id, Envelope { number: self.count, bytes, json, sent_at: now, tries: 1 });
        text
    }

    /// The approximate memory use.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    pub fn acknowledge(&mut self, id: &str) {
        self.bytes -= self.by_id.remove(id).map_or(0, |envelope| envelope.bytes);
    }

    /// The envelopes to resend now.
    pub fn overdue(&mut self, now: Instant) -> Vec<String> {
        self.by_id.retain(|_, envelope| envelope.tries < TRIES_MAX || now < envelope.sent_at + TIMEOUT);
        self.bytes = self.by_id.values().map(|envelope| envelope.bytes).sum();
        let mut overdue = Vec::from_iter(self.by_id.values_mut().filter(|envelope| now >= envelope.sent_at + TIMEOUT));
        overdue.sort_unstable_by_key(|envelope| envelope.number);
        let again = overdue.into_iter().map(|envelope| {
            envelope.json["retry_attempt"] = json!(envelope.tries);
            envelope.json["retry_reason"] = json!("timeout");
            (envelope.sent_at, envelope.tries) = (now, envelope.tries + 1);
            envelope.json.to_string()
        });
        again.collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_event_comes_again_until_it_is_acknowledged_or_was_sent_often() {
        let (mut envelopes, begun) = (Envelopes::default(), Instant::now());
        let event = json!({ "type": "message", "event_ts": "1700000000.000123" });
        let first: Value = serde_json::from_str(&envelopes.wrap(&event, "U1", begun)).expect("JSON");
        assert_eq!((&first["payload"]["event"], &first["payload"]["event_time"]), (&event, &json!(1_700_000_000)));
        let second: Value = serde_json::from_str(&envelopes.wrap(&event, "U1", begun)).expect("JSON");
        envelopes.acknowledge(second["envelope_id"].as_str().expect("an id"));
        assert!(envelopes.overdue(begun).is_empty());
        for n in 1..TRIES_MAX {
            let again = envelopes.overdue(begun + n * TIMEOUT);
            let [again] = &again[..] else { panic!("{again:?}") };
            let again: Value = serde_json::from_str(again).expect("JSON");
            assert_eq!((&again["envelope_id"], &again["retry_attempt"]), (&first["envelope_id"], &json!(n)));
        }
        assert!(envelopes.overdue(begun + TRIES_MAX * TIMEOUT).is_empty());
        assert_eq!(envelopes.bytes(), 0);
    }
}
