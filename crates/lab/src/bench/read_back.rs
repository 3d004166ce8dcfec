//! Reads everything back after the load, through every gateway, page by page.
//!
//! Failed requests are retried. If a gateway still cannot be read, the run fails.

use super::answer::{self, Expected};
use super::client::Finished;
use super::tally::Violations;
use super::verifier::Verifier;
use crate::LabError;
use crate::http::connection::{Answer, Connection};
use crate::http::request::Encoder;
use lockstep_client::Gateway;
use serde::Serialize;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// How long one request is retried.
const TIMEOUT: Duration = Duration::from_secs(15);
/// How long to wait before the next try.
const PAUSE: Duration = Duration::from_millis(200);
/// The longest page. Messages.
const PAGE_MAX: usize = 1_000;

/// The result for one gateway.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ReadBack {
    pub gateway: String,
    /// How many messages of this run were read.
    pub messages: usize,
    /// Why the read stopped early.
    pub failure: Option<String>,
}

/// Reads all channels through this gateway, and checks them.
pub async fn read_back(finished: &Finished, gateway: &Gateway, violations: &mut Violations) -> ReadBack {
    let Finished { expected, outcome_log, .. } = finished;
    let mut verifier = Verifier::new(outcome_log, expected, gateway.name(), violations);
    let read = read_all(expected, gateway, &mut verifier).await;
    let (messages, failure) = match read {
        Ok(()) => (verifier.finish(), None),
        // Skip `finish`: it would report the unread posts as lost.
        Err(failure) => (verifier.seen(), Some(failure.to_string())),
    };
    ReadBack { gateway: gateway.name().to_owned(), messages, failure }
}

async fn read_all(expected: &Expected, gateway: &Gateway, verifier: &mut Verifier<'_>) -> Result<(), LabError> {
    let mut reader = Reader::new(expected.callers.encoder(), gateway);
    for (place, channel) in expected.channels.iter().enumerate() {
        verifier.channel(place);
        let mut cursor = String::new();
        loop {
            let path = format!("/v1/channels/{channel}/messages?order=asc&limit={PAGE_MAX}{cursor}");
            let body = reader.get(&path).await?;
            let page = answer::page(&body).map_err(|violation| LabError::new(violation.to_string()))?;
            page.messages.iter().for_each(|message| verifier.message(message));
            match page.next {
                Some(next) if page.has_more => cursor = format!("&cursor={next}"),
                Some(_) | None => break,
            }
        }
    }
    Ok(())
}

/// Sends requests to one gateway, with retries.
pub struct Reader {
    connection: Connection,
    encoder: Encoder,
    gateway: Gateway,
}

impl Reader {
    pub fn new(encoder: Encoder, gateway: &Gateway) -> Self {
        let connection = Connection::new(Arc::from([gateway.clone()]), 0);
        Self { connection, encoder, gateway: gateway.clone() }
    }

    /// The body of a 200.
    pub async fn get(&mut self, path: &str) -> Result<Vec<u8>, LabError> {
        let request = self.encoder.get(&self.gateway, format_args!("{path}")).to_vec();
        self.insist(&request).await
    }

    pub async fn create(&mut self, channel: &str) -> Result<(), LabError> {
        let path = format_args!("/v1/channels/{channel}");
        let request = self.encoder.write("PUT", &self.gateway, path, channel).to_vec();
        self.insist(&request).await.map(drop)
    }

    async fn insist(&mut self, request: &[u8]) -> Result<Vec<u8>, LabError> {
        let begun = Instant::now();
        loop {
            let why = match self.connection.ask(request).await {
                Ok(Answer { status: 200 | 201, body, .. }) => return Ok(body.to_vec()),
                Ok(Answer { status, body, .. }) => format!("{status} {}", answer::code(body)),
                Err(error) => error.to_string(),
            };
            if begun.elapsed() > TIMEOUT {
                return Err(self.failure(&why));
            }
            tokio::time::sleep(PAUSE).await;
        }
    }

    fn failure(&self, why: &str) -> LabError {
        LabError::new(format!("{} was asked for {} s in vain: {why}", self.gateway.name(), TIMEOUT.as_secs()))
    }
}
