//! The messages of one topic. They follow from the stored rings, so all gateways give a message the same id.
//!
//! An id names its device and its ring. A client that comes back with it learns whether that ring has ended.

use crate::rings::ntfy_format::{self, sequence};
use crate::rings::pacer::{Move, Pacer};
use crate::rings::situation::Situation;
use crate::rings::token::Target;
use crate::rings::words::Words;
use lockstep_actors::wall_clock;
use lockstep_chat::{AlertId, AlertRing, RingDeviceId, RingWay, Rings, Timestamp};
use lockstep_gateway::languages::Language;
use serde_json::{Value, json};
use std::time::Instant;

const SECOND_US: u64 = 1_000_000;
/// The priority without sound and vibration.
const QUIET: u8 = 2;

pub(super) struct Topic {
    name: String,
    pub device: RingDeviceId,
    /// For alerts, and for tests.
    pacers: [Pacer; 2],
    /// The time of the newest ring that this topic has sent.
    pub rang_at: Option<Timestamp>,
    /// The id of that ring, unless it is a test.
    pub sent: Option<Timestamp>,
}

impl Topic {
    pub(super) fn new(name: String, device: RingDeviceId) -> Self {
        Self { name, device, pacers: [false, true].map(Pacer::new), rang_at: None, sent: None }
    }

    fn id(&self, kind: char, sequence: &str) -> String {
        format!("{kind}{:016x}{sequence}", self.device.0.0)
    }

    /// The alert and the turn in the id of one of this topic's rings.
    fn step_of(&self, id: &str) -> Option<(AlertId, u32)> {
        let (alert, turn) = id.strip_prefix(self.id('r', "").as_str())?.split_at_checked(16)?;
        Some((AlertId(Timestamp(u64::from_str_radix(alert, 16).ok()?)), u32::from_str_radix(turn, 16).ok()?))
    }

    /// `since` is the id of the client's last message. If it names no ring of this topic, the newest ring is sent
    /// again. The app drops a message whose id it knows.
    pub(super) fn resume(&mut self, since: &str, rings: &Rings) {
        let Some((alert, turn)) = self.step_of(since) else { return };
        let former = AlertRing {
            alert,
            id: Timestamp(0),
            at: Timestamp(0),
            turn,
            is_test: false,
            is_stop: false,
            first_id: None,
        };
        let shown = rings.ringing.iter().find(|ring| ring.alert == alert && ring.turn == turn).unwrap_or(&former);

        self.pacers[usize::from(shown.is_test)].inherit(shown);
    }

    /// `open` or `keepalive`.
    pub(super) fn signal(&self, event: &str) -> Value {
        let now = wall_clock::now();
        json!({ "id": self.id('s', &sequence(AlertId(now), 0)), "time": now.0 / SECOND_US, "event": event, "topic": self.name })
    }

    pub(super) fn welcome(&self, language: &Language) -> Value {
        let mut message = self.signal("message");
        message["id"] = json!(self.id('w', &sequence(AlertId::default(), 0)));
        message["title"] = json!("Lockstep");
        message["message"] = json!(language.text("This device now gets your alerts. Send a test to hear one.", &[]));
        message["priority"] = json!(QUIET);
        message
    }

    /// The rings and stops that are due. `url` is the gateway's.
    pub(super) fn messages(
        &mut self,
        url: &str,
        language: &Language,
        situation: &Situation,
        now: Instant,
    ) -> Vec<Value> {
        let moves = Vec::from_iter(self.pacers.iter_mut().flat_map(|pacer| pacer.take_moves(&situation.rings, now)));
        let target = Target { way: RingWay::Ntfy, device: Some(self.device) };
        let mut stops = Vec::new();
        let mut rings = Vec::new();
        for next in moves {
            match next {
                Move::Ring(ring) => {
                    rings.push(self.ring(url, &ring, &Words::of_ring(language, situation, &ring, target)));
                    self.rang_at = self.rang_at.max(Some(ring.at));
                    if !ring.is_test {
                        self.sent = self.sent.max(Some(ring.id));
                    }
                }
                Move::Stop(ring, turns) => stops.extend(turns.into_iter().map(|turn| self.clear(&ring, turn))),
            }
        }

        // The client comes back with the last id, which should name a ring.
        stops.into_iter().chain(rings).collect()
    }

    fn ring(&self, url: &str, ring: &AlertRing, words: &Words) -> Value {
        let mut message = ntfy_format::message(url, &self.name, ring, words);
        message["id"] = json!(self.id('r', &sequence(ring.alert, ring.turn)));
        message["time"] = json!(ring.at.0 / SECOND_US);
        message["event"] = json!("message");
        message
    }

    /// The app keeps the newest time of a sequence, so a stop must be a second later than its ring.
    fn clear(&self, last: &AlertRing, turn: u32) -> Value {
        let sequence = sequence(last.alert, turn);
        json!({
            "id": self.id('c', &sequence),
            "time": wall_clock::now().max(last.at).0 / SECOND_US + 1,
            "event": "message_clear",
            "topic": self.name,
            "sequence_id": sequence,
        })
    }

    pub(super) fn due_at(&self, now: Instant) -> Option<Instant> {
        self.pacers.iter().filter_map(|pacer| pacer.due_at(now)).min()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rings::pacer::INTERVAL;
    use crate::rings::tests::{DEVICE, ring, situation};
    use lockstep_gateway::languages::ENGLISH;

    fn poll(since: &str, ringing: Vec<AlertRing>) -> Vec<Value> {
        let situation = situation(ringing);
        let mut topic = Topic::new("topic".into(), RingDeviceId(DEVICE));
        topic.resume(since, &situation.rings);
        topic.messages("", &ENGLISH, &situation, Instant::now())
    }

    fn field<'a>(messages: &'a [Value], name: &str) -> Vec<&'a str> {
        messages.iter().map(|message| message[name].as_str().expect("a text")).collect()
    }

    #[test]
    fn a_client_that_comes_back_gets_what_it_has_missed() {
        let first = poll("all", vec![ring(1)]);
        let id = field(&first, "id")[0];
        assert!(poll(id, vec![ring(1)]).is_empty());
        assert_eq!(poll(&format!("{}é", &id[..32]), vec![ring(1)]), first);

        let later = poll(id, vec![ring(2)]);
        assert_eq!(field(&later, "event"), ["message_clear", "message"]);
        assert_eq!(later[0]["sequence_id"], first[0]["sequence_id"]);
    }

    #[test]
    fn each_step_sounds_anew_and_the_stop_clears_them_all() {
        let now = Instant::now();
        let mut topic = Topic::new("topic".into(), RingDeviceId(DEVICE));
        let mut at = |now, ringing| topic.messages("", &ENGLISH, &situation(ringing), now);
        let second = AlertRing { id: Timestamp(2), turn: 2, ..ring(1) };

        let rings = [at(now, vec![ring(1)]), at(now + INTERVAL, vec![second])].concat();
        assert_ne!(rings[0]["sequence_id"], rings[1]["sequence_id"]);
        assert_eq!(field(&at(now + INTERVAL, Vec::new()), "sequence_id"), field(&rings, "sequence_id"));
    }

    #[test]
    fn a_test_does_not_hide_an_alert() {
        let messages = poll("all", vec![AlertRing { is_test: true, ..ring(2) }, ring(1)]);
        assert_eq!(field(&messages, "title"), ["A secret", "Test alert"]);
    }
}
