//! Sends requests to one URL of an app, with Slack's signature.

use super::app::{ACK_TIMEOUT, ANSWER_BYTES_MAX, App};
use super::delivery::retries::Reason;
use data_encoding::HEXLOWER;
use lockstep_actors::wall_clock::now;
use lockstep_gateway::endpoint::bodies::JSON;
use lockstep_gateway::headers::fresh_key;
use lockstep_gateway::state::ClientApi;
use lockstep_outgoing::http::{Client, Method, Policy, Response};
use lockstep_outgoing::{Next, Step};
use ring::hmac;
use serde_json::json;
use std::sync::Arc;
use std::time::{Duration, Instant};

pub(super) struct RequestUrl<'a> {
    app: &'a App,
    url: &'a str,
    client: Client,
}

pub(super) struct DeliveryError {
    pub(super) reason: Reason,
    /// For admins.
    pub(super) cause: String,
    /// Zero without such a header.
    pub(super) retry_after: Duration,
}

/// `status` is None if no response came.
pub(super) fn reason(status: Option<u16>, took: Duration) -> Reason {
    match status {
        Some(429 | 503) => Reason::Busy,
        Some(502) | None if took <= ACK_TIMEOUT => Reason::NotReached,
        Some(_) => Reason::Error,
        None => Reason::Timeout,
    }
}

/// The gateway's rules, with an exception if an operator has allowed exactly this URL.
pub(super) fn policy(api: &ClientApi, app: &App, url: &String) -> Arc<Policy> {
    let policy = &api.outgoing.policy;
    if app.record.allowed_urls.contains(url) { Arc::new(policy.trusting(url)) } else { Arc::clone(policy) }
}

pub(super) fn not_allowed(app: &App) -> String {
    format!("the address is private or has no TLS; an operator allows it with `lockstep app allow {}`", app.name())
}

impl<'a> RequestUrl<'a> {
    pub(super) fn new(api: &ClientApi, app: &'a App, url: &'a String) -> Self {
        Self { app, url, client: Client::new(policy(api, app, url)) }
    }

    /// The error is the cause, for admins.
    pub(super) async fn post(&self, media_type: &str, body: &str, more: &[(&str, &str)]) -> Result<Response, String> {
        let key = hmac::Key::new(hmac::HMAC_SHA256, self.app.record.signing_secret.0.as_bytes());
        let seconds = (now().0 / 1_000_000).to_string();
        let signature = hmac::sign(&key, format!("v0:{seconds}:{body}").as_bytes());
        let signature = format!("v0={}", HEXLOWER.encode(signature.as_ref()));
        let headers =
            [("content-type", media_type), ("x-slack-request-timestamp", &seconds), ("x-slack-signature", &signature)];
        let sent =
            self.client.send((Method::POST, self.url), &[&headers, more].concat(), body.into(), ANSWER_BYTES_MAX).await;
        sent.map_err(|fault| {
            if (fault.step, fault.next) == (Step::Address, Next::GiveUp) {
                not_allowed(self.app)
            } else {
                fault.to_string()
            }
        })
    }

    /// `read` gives the result of a response, or the cause of its failure.
    async fn post_json<T>(
        &self,
        body: &str,
        more: &[(&str, &str)],
        read: impl FnOnce(Response) -> Result<T, String>,
    ) -> Result<T, DeliveryError> {
        let sent_at = Instant::now();
        let answer = self.post(JSON, body, more).await;
        let status = answer.as_ref().ok().map(|answer| answer.status);
        let reason = reason(status, sent_at.elapsed());
        let retry_after = answer.as_ref().map_or(Duration::ZERO, |answer| answer.retry_after);
        answer.and_then(read).map_err(|cause| DeliveryError { reason, cause, retry_after })
    }

    /// `retry` has the number and the reason of a repeat. Returns false if the app has declined the event permanently.
    pub(super) async fn send_event(&self, payload: &str, retry: Option<(u32, &str)>) -> Result<bool, DeliveryError> {
        let retry = retry.map(|(number, reason)| (number.to_string(), reason));
        let headers =
            retry.iter().flat_map(|(number, why)| [("x-slack-retry-num", &**number), ("x-slack-retry-reason", why)]);
        let read = |Response { status, headers, text, .. }| match status {
            200..300 => Ok(true),
            // Bolt answers so if it has no listener for the event.
            404 if text.contains("unhandled request") => Ok(false),
            _ if headers.contains_key("x-slack-no-retry") => Ok(false),
            _ => Err(format!("it answers with status {status}")),
        };
        self.post_json(payload, &Vec::from_iter(headers), read).await
    }

    /// Slack's `url_verification`. It shows that the app itself answers, and not only a proxy before it.
    pub(super) async fn check(&self) -> Result<(), DeliveryError> {
        let challenge = fresh_key();
        let mut payload = json!({ "type": "url_verification", "challenge": challenge });
        self.app.address(&mut payload);
        let read = |Response { host, status, text, .. }| match status {
            200..300 if text.contains(&challenge) => Ok(()),
            200..300 => Err(format!("{host} does not return the challenge of url_verification; check the URL")),
            401 | 403 => {
                Err(format!("{host} answers with status {status}; check the app's signing secret and its clock"))
            }
            _ => Err(format!("{host} answers url_verification with status {status}; check the URL and the app's log")),
        };
        self.post_json(&payload.to_string(), &[], read).await
    }
}
