//! Socket Mode: each event is in an envelope. The client acknowledges it, or gets it up to three more times.

use super::TEAM;
use lockstep_api::parse::names::fresh_key;
use serde_json::{Value, json};
use std::collections::HashMap;
use std::time::{Duration, Instant};

/// How long a client may take for an acknowledgement.
pub const TIMEOUT: Duration = Duration::from_secs(5);
/// The most attempts to send one event.
pub const TRIES_MAX: u32 = 4;
const OVERHEAD_BYTES: usize = 200;

struct Envelope {
    /// As text, because parsed JSON can take a hundred times as much memory.
    payload: String,
    sent_at: Instant,
    tries: u32,
}

impl Envelope {
    fn new(payload: String, sent_at: Instant) -> Self {
        Self { payload, sent_at, tries: 1 }
    }

    /// The approximate memory use.
    fn bytes(&self) -> usize {
        OVERHEAD_BYTES + self.payload.capacity()
    }

    fn text(&self, id: &str) -> String {
        envelope(id, &self.payload, self.tries - 1)
    }

    /// Whether the time for the last try is over.
    fn is_due(&self, now: Instant) -> bool {
        now >= self.sent_at + TIMEOUT
    }

    fn has_tries(&self) -> bool {
        self.tries < TRIES_MAX
    }

    /// Returns the text for the next try.
    fn repeat(&mut self, id: &str, now: Instant) -> String {
        (self.sent_at, self.tries) = (now, self.tries + 1);
        self.text(id)
    }
}

/// The text of an envelope.
pub fn envelope(id: &str, payload: &str, retries: u32) -> String {
    let reason = if retries > 0 { "timeout" } else { "" };
    format!(
        r#"{{"type":"events_api","envelope_id":"{id}","accepts_response_payload":false,"payload":{payload},"retry_attempt":{retries},"retry_reason":"{reason}"}}"#
    )
}

/// Slack's wrapper of an event.
pub fn callback(event: &Value, id: &str, user_id: &str) -> Value {
    let authorization = json!({ "team_id": TEAM, "user_id": user_id, "is_bot": true, "is_enterprise_install": false });
    let seconds = event["event_ts"].as_str().and_then(|at| at.split('.').next()?.parse::<u64>().ok());
    json!({
        "type": "event_callback",
        "team_id": TEAM,
        "api_app_id": "ALOCKSTEP",
        "event_id": format!("Ev{id}"),
        "event_time": seconds.unwrap_or_default(),
        "authorizations": [authorization],
        "is_ext_shared_channel": false,
        "event": event,
    })
}

/// The envelopes that wait for an acknowledgement, at the socket of a token without an app.
#[derive(Default)]
pub struct Envelopes {
    /// Each with a number, because envelopes are resent in their first order.
    by_id: HashMap<String, (u64, Envelope)>,
    bytes: usize,
    count: u64,
}

impl Envelopes {
    /// Puts an event in an envelope, and returns its text. `user_id` is the reader.
    pub fn wrap(&mut self, event: &Value, user_id: &str, now: Instant) -> String {
        let id = fresh_key();
        let payload = callback(event, &id.replace('-', "").to_ascii_uppercase(), user_id).to_string();
        let envelope = Envelope::new(payload, now);
        let text = envelope.text(&id);
        (self.bytes, self.count) = (self.bytes + envelope.bytes(), self.count + 1);
        self.by_id.insert(id, (self.count, envelope));
        text
    }

    /// The approximate memory use.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    pub fn acknowledge(&mut self, id: &str) {
        self.bytes -= self.by_id.remove(id).map_or(0, |(_, envelope)| envelope.bytes());
    }

    /// The envelopes to resend now.
    pub fn overdue(&mut self, now: Instant) -> Vec<String> {
        self.by_id.retain(|_, (_, envelope)| envelope.has_tries() || !envelope.is_due(now));
        self.bytes = self.by_id.values().map(|(_, envelope)| envelope.bytes()).sum();
        let mut overdue = Vec::from_iter(self.by_id.iter_mut().filter(|(_, (_, envelope))| envelope.is_due(now)));
        overdue.sort_unstable_by_key(|(_, (number, _))| *number);
        overdue.into_iter().map(|(id, (_, envelope))| envelope.repeat(id, now)).collect()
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

    #[test]
    fn an_envelope_takes_about_the_memory_of_its_text() {
        let mut envelopes = Envelopes::default();
        let text = envelopes.wrap(&json!({ "metadata": vec![json!({ "": 0 }); 1_400] }), "U1", Instant::now());
        assert!(envelopes.bytes() < 3 * text.len(), "{} for {}", envelopes.bytes(), text.len());
    }
}
