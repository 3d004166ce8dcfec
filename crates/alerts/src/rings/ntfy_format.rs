//! A ring as a message of ntfy, for the built-in server and for others.

use super::words::{Button, Words};
use lockstep_chat::{AlertId, AlertRing};
use serde_json::{Value, json};

/// It asks to pass "Do not disturb". A test has it too, or it would prove nothing.
const URGENT: u8 = 5;
pub(crate) const TOPIC_BYTES_MAX: usize = 64;

/// Each step is a sequence of its own, because the app makes no sound for a sequence that it shows already.
pub(crate) fn sequence(alert: AlertId, turn: u32) -> String {
    format!("{:016x}{turn:08x}", alert.0.0)
}

/// `url` is the gateway's.
pub(crate) fn message(url: &str, topic: &str, ring: &AlertRing, words: &Words) -> Value {
    let button = |(id, Button { label, path }): (&str, &Button)| json!({ "id": id, "action": "http", "label": label, "method": "POST", "url": format!("{url}{path}"), "clear": true });
    let all = words.all.as_ref().map(|all| ("acknowledge_all", all));
    let buttons = Vec::from_iter([("acknowledge", &words.one)].into_iter().chain(all).map(button));

    json!({
        "topic": topic,
        "sequence_id": sequence(ring.alert, ring.turn),
        "title": words.title,
        "message": words.text,
        "priority": URGENT,
        "click": format!("{url}{}", words.ring_path),
        "actions": buttons,
    })
}

/// The server and the topic of a URL, if that server is one of `servers`.
pub(crate) fn allowed_topic<'a>(address: &'a str, servers: &[String]) -> Option<(&'a str, &'a str)> {
    let (server, topic) = address.rsplit_once('/')?;
    let is_topic = (1..=TOPIC_BYTES_MAX).contains(&topic.len())
        && topic.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte));

    (is_topic && servers.iter().any(|allowed| allowed == server)).then_some((server, topic))
}
