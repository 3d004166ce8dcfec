//! Sends one notification to one device.

use lockstep_actors::wall_clock::now;
use lockstep_chat::Subscribed;
use lockstep_outgoing::OutgoingError;
use lockstep_outgoing::push::{PAYLOAD_BYTES_MAX, Pusher, Subscription};
use lockstep_text::harmless;
use serde_json::{Value, json};
use url::Url;

pub fn host_of(Subscribed { endpoint, .. }: &Subscribed) -> String {
    Url::parse(endpoint.as_str()).ok().and_then(|url| url.host_str().map(str::to_owned)).unwrap_or_default()
}

pub fn subscription(Subscribed { endpoint, public_key, secret, .. }: &Subscribed) -> Subscription<'_> {
    Subscription { endpoint: endpoint.as_str(), public_key: &public_key.0, secret: &secret.0 }
}

/// The content of one notification.
pub struct Notification<'a> {
    pub title: &'a str,
    pub body: &'a str,
    /// A later notification with the same tag replaces this one.
    pub tag: &'a str,
    /// The screen that a tap opens.
    pub path: &'a str,
    pub data: Value,
}

impl Notification<'_> {
    /// Apple's declarative form, which Safari shows even if the web app's worker fails.
    fn payload(&self, gateway_url: &str) -> Vec<u8> {
        let Self { title, body, tag, path, data } = self;
        let mut data = data.clone();
        data["path"] = json!(path);
        let navigate = format!("{gateway_url}{path}");
        let payload = |chars_max: usize| {
            let [title, body] = [title, body].map(|text| harmless(text).chars().take(chars_max).collect::<String>());
            let shown = json!({ "title": title, "body": body, "tag": tag, "navigate": navigate, "data": data });
            json!({ "web_push": 8030, "mutable": true, "notification": shown }).to_string().into_bytes()
        };
        // In JSON, a harmless character has at most four bytes.
        let fits = |payload: &Vec<u8>| payload.len() <= PAYLOAD_BYTES_MAX;
        [usize::MAX, 200].into_iter().map(payload).find(fits).unwrap_or_else(|| payload(100))
    }

    pub async fn send(&self, pusher: &Pusher, to: &Subscribed, gateway_url: &str) -> Result<(), OutgoingError> {
        // The push service sees the topic, and must not learn the conversation from it.
        let mut topic = [0; 24];
        blake3::Hasher::new().update(&to.secret.0).update(self.tag.as_bytes()).finalize_xof().fill(&mut topic);
        pusher.send(&subscription(to), topic, &self.payload(gateway_url), now().0 / 1_000_000).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_notification_fits_into_a_push() {
        let long = "\u{1}🎉".repeat(1_000);
        let path = format!("/c/{}/1700000000.000001", "c".repeat(80));
        let notification = Notification { title: &long, body: &long, tag: &path, path: &path, data: json!({}) };
        let payload = String::from_utf8(notification.payload(&"h".repeat(300))).expect("JSON");
        assert!(payload.len() <= PAYLOAD_BYTES_MAX && !payload.contains("u0001"), "{payload}");
    }
}
