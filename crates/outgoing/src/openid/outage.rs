//! Decides whether the provider is down. Passkeys work during an outage, so a visitor must not be able to cause one.
//!
//! At each passkey sign-in, the gateway requests the provider's metadata and keys. The provider is down only if that
//! fails twice, with no response, status 404, or a status of 500 or above. Any other response counts as up, even if the
//! sign-in page is broken. A person who is allowed a local password does not depend on the provider, and neither does
//! their passkey.
//!
//! Anybody can begin sign-ins until the provider or a proxy blocks this gateway. A refusal is therefore not an outage,
//! and the second failure counts only if the gateway sends nothing else meanwhile.

use super::ANSWER_BYTES_MAX;
use crate::error::{Next, OutgoingError, Step};
use crate::http::{Client, Method, Policy};
use lockstep_parse::json_guard;
use std::time::Duration;
use tokio::sync::watch;

/// Lets a rate limit recover. That of nginx answers with status 503.
const REST: Duration = Duration::from_secs(2);

/// One gateway's requests to the provider. Each field counts its receivers.
#[derive(Default)]
pub struct Traffic {
    steps: watch::Sender<()>,
    checks: watch::Sender<()>,
}

/// A step of a sign-in holds this while it asks the provider.
pub struct Permit {
    _step: watch::Receiver<()>,
}

impl Traffic {
    pub fn admit(&self) -> Result<Permit, OutgoingError> {
        if self.checks.receiver_count() > 0 {
            return Err(OutgoingError::new("the provider", Step::Answer, "it has just failed, and is being checked"));
        }
        Ok(Permit { _step: self.steps.subscribe() })
    }

    /// The reason, if the provider is down.
    pub async fn find_outage(&self, policy: &Policy, issuer: &str) -> Option<OutgoingError> {
        self.fails_twice(|| probe(policy, issuer), REST).await
    }

    async fn fails_twice<F>(&self, ask: impl Fn() -> F, rest: Duration) -> Option<OutgoingError>
    where
        F: Future<Output = Option<OutgoingError>>,
    {
        ask().await?;

        let _check = self.checks.subscribe();
        self.steps.closed().await;
        tokio::time::sleep(rest).await;
        ask().await
    }
}

async fn probe(policy: &Policy, issuer: &str) -> Option<OutgoingError> {
    let client = Client::new(policy.trusting(issuer).into());
    fetch_keys(&client, issuer).await.err().filter(|fault| !is_own(fault))
}

/// The gateway's rules forbid the request, or visitors hold all of its sockets.
fn is_own(fault: &OutgoingError) -> bool {
    fault.next == Next::GiveUp || ["(os error 23)", "(os error 24)"].into_iter().any(|code| fault.cause.contains(code))
}

async fn fetch_keys(client: &Client, issuer: &str) -> Result<(), OutgoingError> {
    let address = format!("{}/.well-known/openid-configuration", issuer.trim_end_matches('/'));
    let metadata = json_guard::tree(&fetch(client, &address).await?).unwrap_or_default();
    let Some(keys) = metadata["jwks_uri"].as_str() else { return Ok(()) };
    fetch(client, keys).await.map(drop)
}

/// Traefik answers with 404 for a container that has stopped.
async fn fetch(client: &Client, address: &str) -> Result<String, OutgoingError> {
    let headers = [("accept", "application/json")];
    let answer = client.send((Method::GET, address), &headers, Vec::new(), ANSWER_BYTES_MAX).await?;
    if answer.status == 404 || answer.status >= 500 {
        return Err(OutgoingError::new(
            &answer.host,
            Step::Answer,
            format!("it responds with status {}", answer.status),
        ));
    }
    Ok(answer.text)
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::FutureExt;
    use std::cell::Cell;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};

    #[actix_rt::test]
    async fn a_provider_that_turns_the_gateway_away_is_up() {
        for (status, is_down) in [(200, false), (302, false), (403, false), (429, false), (404, true), (503, true)] {
            let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a port");
            let issuer = format!("http://{}", listener.local_addr().expect("an address"));
            let answer = format!("HTTP/1.1 {status} Any\r\nContent-Length: 3\r\n\r\n<p>");
            let serve = async {
                let (mut stream, _) = listener.accept().await.expect("a client");
                stream.read_u8().await.expect("a request");
                stream.write_all(answer.as_bytes()).await.expect("sent");
                stream
            };

            let policy = Policy::default();
            let (_stream, fault) = tokio::join!(serve, probe(&policy, &issuer));
            assert_eq!(fault.is_some(), is_down, "{status}");
            assert_eq!(probe(&policy.in_rehearsal(true), &issuer).await, None);
        }
        assert!(is_own(&OutgoingError::new("id.test", Step::Connection, std::io::Error::from_raw_os_error(24))));
    }

    #[actix_rt::test]
    async fn a_failure_under_the_load_of_visitors_is_no_outage() {
        let traffic = Traffic::default();
        let fails = Cell::new(true);
        let ask = || std::future::ready(fails.get().then(|| OutgoingError::new("id.test", Step::Answer, "overloaded")));
        assert!(traffic.fails_twice(ask, Duration::ZERO).await.is_some());

        let visitor = traffic.admit().expect("no check runs");
        let mut check = Box::pin(traffic.fails_twice(ask, Duration::ZERO));
        assert_eq!(check.as_mut().now_or_never(), None);
        assert!(traffic.admit().is_err());

        drop(visitor);
        fails.set(false);
        assert_eq!(check.await, None);
        assert!(traffic.admit().is_ok());
    }
}
