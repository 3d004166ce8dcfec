//! Socket Mode: each event is in an envelope. The client acknowledges it, or gets it up to three more times.

use super::TEAM;
use lockstep_api::parse::names::fresh_key;
use serde_json::{Value, json};
use std::collections::HashMap;
use std::time::{Duration, Instant};

/// How long a client may take for an acknowledgement.
const TIMEOUT: Duration = Duration::from_secs(5);
/// The most attempts to send one event.
const TRIES_MAX: u32 = 4;
/// How long an app may work on one event, while later ones wait in its own queue.
const WORK_MAX: Duration = Duration::from_secs(120);
const OVERHEAD_BYTES: usize = 200;

struct Envelope {
    /// Envelopes are resent in their first order.
    number: u64,
    /// As text, because parsed JSON can take a hundred times as much memory.
    payload: String,
    sent_at: Instant,
    tries: u32,
}

impl Envelope {
    fn bytes(&self) -> usize {
        OVERHEAD_BYTES + self.payload.capacity()
    }

    fn text(&self, id: &str) -> String {
        let (payload, retries) = (&self.payload, self.tries - 1);
        let reason = if retries > 0 { "timeout" } else { "" };
        format!(
            r#"{{"type":"events_api","envelope_id":"{id}","accepts_response_payload":false,"payload":{payload},"retry_attempt":{retries},"retry_reason":"{reason}"}}"#
        )
    }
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

/// The envelopes of one socket that wait for an acknowledgement.
#[derive(Default)]
pub struct Envelopes {
    by_id: HashMap<String, Envelope>,
    bytes: usize,
    count: u64,
    /// The highest number that an app has acknowledged, and the time of its last acknowledgement.
    progress: Option<(u64, Instant)>,
}

impl Envelopes {
    /// Puts an event in an envelope. `user_id` is the app's own user.
    pub fn wrap(&mut self, event: &Value, user_id: &str, now: Instant) -> String {
        let id = fresh_key();
        let payload = callback(event, &id.replace('-', "").to_ascii_uppercase(), user_id).to_string();
        self.add(id, payload, now)
    }

    pub fn has(&self, id: &str) -> bool {
        self.by_id.contains_key(id)
    }

    /// Returns the text of the new envelope.
    pub fn add(&mut self, id: String, payload: String, now: Instant) -> String {
        let envelope = Envelope { number: self.count, payload, sent_at: now, tries: 1 };
        let text = envelope.text(&id);
        (self.bytes, self.count) = (self.bytes + envelope.bytes(), self.count + 1);
        self.by_id.insert(id, envelope);
        text
    }

    /// The approximate memory use.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    pub fn acknowledge(&mut self, id: &str) {
        self.bytes -= self.by_id.remove(id).map_or(0, |envelope| envelope.bytes());
    }

    /// Like `acknowledge`, for an app that may work through a backlog. Later envelopes then use up no tries.
    pub fn advance(&mut self, id: &str, now: Instant) {
        if let Some(&Envelope { number, .. }) = self.by_id.get(id) {
            self.progress = Some((self.progress.map_or(number, |(reached, _)| reached.max(number)), now));
            self.acknowledge(id);
        }
    }

    /// The envelopes to resend now.
    pub fn overdue(&mut self, now: Instant) -> Vec<String> {
        let reached = self.progress.filter(|(_, at)| now < *at + WORK_MAX).map_or(u64::MAX, |(number, _)| number);
        let is_due = |envelope: &Envelope| envelope.number < reached && now >= envelope.sent_at + TIMEOUT;
        self.by_id.retain(|_, envelope| envelope.tries < TRIES_MAX || !is_due(envelope));
        self.bytes = self.by_id.values().map(Envelope::bytes).sum();
        let mut overdue = Vec::from_iter(self.by_id.iter_mut().filter(|(_, one)| is_due(one)));
        overdue.sort_unstable_by_key(|(_, envelope)| envelope.number);
        let again = overdue.into_iter().map(|(id, envelope)| {
            (envelope.sent_at, envelope.tries) = (now, envelope.tries + 1);
            envelope.text(id)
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

    #[test]
    fn an_event_in_the_queue_of_a_working_app_uses_up_no_tries() {
        let (mut envelopes, begun) = (Envelopes::default(), Instant::now());
        for id in ["skipped", "done", "queued"] {
            envelopes.add(id.to_owned(), "{}".to_owned(), begun);
        }
        envelopes.advance("done", begun);
        assert_eq!([1, 2, 3, 4].map(|n| envelopes.overdue(begun + n * TIMEOUT).len()), [1, 1, 1, 0]);
        assert_eq!(["skipped", "queued"].map(|id| envelopes.has(id)), [false, true]);
        assert_eq!(envelopes.overdue(begun + WORK_MAX).len(), 1);
    }

    #[test]
    fn an_envelope_takes_about_the_memory_of_its_text() {
        let mut envelopes = Envelopes::default();
        let text = envelopes.wrap(&json!({ "metadata": vec![json!({ "": 0 }); 1_400] }), "U1", Instant::now());
        assert!(envelopes.bytes() < 3 * text.len(), "{} for {}", envelopes.bytes(), text.len());
    }
}
