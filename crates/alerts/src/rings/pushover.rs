//! Pushover's emergency priority: the phone repeats a ring until it is cancelled, or acknowledged in the app.
//!
//! The job polls each ring's receipt, and an acknowledgement there covers all alerts that the ring has counted.
//! Removing a device cancels its running ring, unless the lease moves at that moment.

use super::words::Words;
use crate::proposals::secret_text;
use lockstep_chat::{AlertId, OnCallSettings, RingDeviceId};
use lockstep_outgoing::http::{Client, Method, Response};
use lockstep_outgoing::{Next, OutgoingError, Step};
use lockstep_parse::json_guard;
use serde_json::Value;
use std::cell::Cell;
use url::form_urlencoded::Serializer;

const ADDRESS: &str = "https://api.pushover.net";
/// The shortest pause that Pushover allows, and the time of the 50 rings that it allows.
const RETRY_S: &str = "30";
const EXPIRE_S: &str = "1500";
const ANSWER_BYTES_MAX: usize = 4_096;
const RECEIPT_BYTES_MAX: usize = 64;

pub(super) enum Receipt {
    Ringing,
    Acknowledged,
    Expired,
}

pub(super) struct Pushover<'a> {
    pub client: &'a Client,
    pub settings: &'a OnCallSettings,
    /// The messages that are left, and the month's limit, from the last answer that reported them.
    pub allowance: &'a Cell<Option<(u64, u64)>>,
}

/// A stop by tag also works after a crash has lost the receipt.
pub(super) fn tag(device: RingDeviceId, alert: AlertId) -> String {
    format!("d{}a{}", device.0, alert.0.0)
}

impl Pushover<'_> {
    /// Returns the receipt. `url` is the gateway's.
    pub(super) async fn ring(&self, key: &str, tag: &str, url: &str, words: &Words) -> Result<String, OutgoingError> {
        let link = format!("{url}{}", words.ring_path);
        let fields = [
            ("user", key),
            ("title", words.title.as_str()),
            ("message", words.text.as_str()),
            ("url", link.as_str()),
            ("url_title", words.button().label.as_str()),
            ("tags", tag),
            ("priority", "2"),
            ("retry", RETRY_S),
            ("expire", EXPIRE_S),
        ];

        judge_ring(&self.call(Method::POST, "messages", &fields).await?)
    }

    pub(super) async fn stop(&self, tag: &str) -> Result<(), OutgoingError> {
        self.call(Method::POST, &format!("receipts/cancel_by_tag/{tag}"), &[]).await.map(drop)
    }

    pub(super) async fn cancel(&self, receipt: &str) -> Result<(), OutgoingError> {
        self.call(Method::POST, &format!("receipts/{receipt}/cancel"), &[]).await.map(drop)
    }

    pub(super) async fn look_up(&self, receipt: &str) -> Result<Receipt, OutgoingError> {
        let answer = self.call(Method::GET, &format!("receipts/{receipt}"), &[]).await?;
        if answer["acknowledged"] == 1 {
            return Ok(Receipt::Acknowledged);
        }

        Ok(if answer["expired"] == 1 { Receipt::Expired } else { Receipt::Ringing })
    }

    async fn call(&self, method: Method, path: &str, fields: &[(&str, &str)]) -> Result<Value, OutgoingError> {
        let Some(token) = &self.settings.pushover_token else {
            let cause = "its token is missing; an admin can set it in the settings of on-call";
            return Err(OutgoingError::new("Pushover", Step::SignIn, cause).then(Next::GiveUp));
        };

        let form =
            Serializer::new(String::new()).append_pair("token", &secret_text(token)).extend_pairs(fields).finish();
        let address = format!("{}/1/{path}.json", self.settings.pushover_url.as_deref().unwrap_or(ADDRESS));
        let (address, body) = if method == Method::GET {
            (format!("{address}?{form}"), Vec::new())
        } else {
            (address, form.into_bytes())
        };

        let headers = [("content-type", "application/x-www-form-urlencoded")];
        let response = self.client.send((method, address.as_str()), &headers, body, ANSWER_BYTES_MAX).await?;

        let number = |name| response.headers.get(name)?.to_str().ok()?.trim().parse::<u64>().ok();
        if let Some(allowance) = number("x-limit-app-remaining").zip(number("x-limit-app-limit")) {
            self.allowance.set(Some(allowance));
        }
        judge(response)
    }
}

/// A receipt becomes a part of a path.
fn receipt_in(answer: &Value) -> Option<String> {
    let receipt = answer["receipt"].as_str().filter(|receipt| (1..=RECEIPT_BYTES_MAX).contains(&receipt.len()))?;
    receipt.bytes().all(|byte| byte.is_ascii_alphanumeric()).then(|| receipt.to_owned())
}

/// Returns the receipt. Pushover also reports success for a user without a phone.
fn judge_ring(answer: &Value) -> Result<String, OutgoingError> {
    let failed = |cause| OutgoingError::new("Pushover", Step::Answer, cause).then(Next::GiveUp);
    if answer["info"].as_str().is_some_and(|info| info.contains("no active devices")) {
        return Err(failed("the user has no active phone; open its app, allow notifications, and send a test"));
    }

    receipt_in(answer).ok_or_else(|| failed("it has not confirmed the ring with a receipt; send a test"))
}

/// Pushover blocks a sender that repeats a request after a 4xx.
fn judge(Response { host, status, retry_after, text, .. }: Response) -> Result<Value, OutgoingError> {
    let answer: Value =
        json_guard::check(&text).ok().and_then(|_| serde_json::from_str(&text).ok()).unwrap_or_default();
    let (meaning, next) = match status {
        200 if answer["status"] == 1 => return Ok(answer),
        429 => ("has no messages left for this month; buy more", Next::GiveUp),
        400..500 if answer["user"] == "invalid" && answer["token"].is_null() => {
            ("does not know the user key; add the device again", Next::Forget)
        }
        400..500 => ("refuses the request; check its token in the settings of on-call", Next::GiveUp),
        _ => ("is busy or down", Next::Retry(retry_after)),
    };

    Err(OutgoingError::new(&host, Step::Answer, format!("Pushover {meaning} ({status})")).then(next))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use std::time::Duration;

    fn next(status: u16, text: &str) -> Option<Next> {
        let response = Response {
            host: String::new(),
            status,
            headers: Default::default(),
            retry_after: Duration::ZERO,
            text: text.to_owned(),
        };
        judge(response).err().map(|fault| fault.next)
    }

    #[test]
    fn a_refusal_is_never_repeated_and_only_a_wrong_key_ends_the_device() {
        assert_eq!(next(200, r#"{"status":1}"#), None);
        assert_eq!([next(200, "<html>"), next(502, "")], [Some(Next::Retry(Duration::ZERO)); 2]);
        assert_eq!([next(429, ""), next(400, r#"{"token":"invalid","user":"invalid"}"#)], [Some(Next::GiveUp); 2]);
        assert_eq!(next(400, r#"{"user":"invalid"}"#), Some(Next::Forget));
    }

    #[test]
    fn only_a_receipt_for_an_active_phone_counts_as_a_ring() {
        let next = |answer| judge_ring(&answer).map_err(|fault| fault.next);

        assert_eq!(next(json!({ "status": 1, "receipt": "r1", "info": "news" })), Ok("r1".to_owned()));
        assert_eq!(
            next(json!({ "status": 1, "receipt": "r1", "info": "no active devices to send to" })),
            Err(Next::GiveUp)
        );
        assert_eq!(next(json!({ "status": 1 })), Err(Next::GiveUp));
    }

    #[test]
    fn a_receipt_cannot_leave_its_path() {
        let found = ["r1", "../messages", ""].map(|receipt| receipt_in(&json!({ "receipt": receipt })));
        assert_eq!(found, [Some("r1".to_owned()), None, None]);
    }
}
