//! Orders one certificate by ACME (RFC 8555) with the challenge HTTP-01, and names the remedy for a failure.

mod renewal;
mod transport;

pub use renewal::{Advice, advice};
pub use transport::RETRY_AFTER_MAX_S;

use crate::error::{Next, OutgoingError, Step, causes};
use crate::http::Policy;
use instant_acme::{
    Account, AuthorizationStatus, ChallengeType, Error, Identifier, NewAccount, NewOrder, Order, OrderStatus, Problem,
    RetryPolicy,
};
use std::time::Duration;
use transport::Transport;

const POLLING: RetryPolicy = RetryPolicy::new().backoff(1.5).timeout(Duration::from_secs(90));

/// The wanted certificate, and its source.
#[derive(Clone, Debug)]
pub struct Wanted {
    pub host: String,
    /// The URL of the authority's directory.
    pub directory: String,
    /// The contact of a new account. It may be empty.
    pub email: String,
}

/// A value that the caller must store before the order goes on.
pub enum Keep {
    /// The credentials of a new account.
    Account(String),
    /// The response that all servers of the host must give at port 80. It begins with its token and a dot.
    Challenge(String),
}

/// Returns the chain and its new key, in PEM. `Next::Forget` means that the account is no longer usable.
pub async fn order(
    wanted: &Wanted,
    policy: &Policy,
    account: Option<&str>,
    former_chain: Option<&str>,
    keep: impl AsyncFn(Keep),
) -> Result<(String, String), OutgoingError> {
    policy.refuse_rehearsal(&wanted.host)?;
    policy.tls().map_err(|cause| OutgoingError::new(&wanted.host, Step::Tls, cause))?;
    let transport = Transport::new(policy, wanted);
    let ordered = async {
        let account = sign_in(wanted, transport.clone(), account, &keep).await?;
        let mut order = begin(&account, wanted, former_chain).await.map_err(blame_account)?;
        prove(&mut order, &keep).await?;
        let key = order.finalize().await?;
        Ok((order.poll_certificate(&POLLING).await?, key))
    };
    ordered.await.map_err(|error| explain(wanted, &error, transport.retry_after()))
}

/// An order that names the former certificate is exempt from rate limits. An authority may refuse that name.
async fn begin(account: &Account, wanted: &Wanted, former_chain: Option<&str>) -> Result<Order, Error> {
    let hosts = [Identifier::Dns(wanted.host.clone())];
    if let Some(former) = former_chain.and_then(|chain| renewal::identifier(chain).ok())
        && let Ok(order) = account.new_order(&NewOrder::new(&hosts).replaces(former)).await
    {
        return Ok(order);
    }
    account.new_order(&NewOrder::new(&hosts)).await
}

/// Before any challenge, `unauthorized` means a deactivated account (RFC 8555, section 7.3.6).
fn blame_account(mut error: Error) -> Error {
    if let Error::Api(Problem { r#type: Some(kind), .. }) = &mut error {
        *kind = kind.replace(":unauthorized", ":accountDoesNotExist");
    }
    error
}

async fn sign_in(
    wanted: &Wanted,
    transport: Transport,
    known: Option<&str>,
    keep: &impl AsyncFn(Keep),
) -> Result<Account, Error> {
    let builder = Account::builder_with_http(Box::new(transport));
    if let Some(credentials) = known.and_then(|known| serde_json::from_str(known).ok()) {
        return builder.from_credentials(credentials).await;
    }
    let address = format!("mailto:{}", wanted.email);
    let contact = &Vec::from_iter((!wanted.email.is_empty()).then_some(address.as_str()));
    let new = NewAccount { contact, terms_of_service_agreed: true, only_return_existing: false };
    let (account, credentials) = builder.create(&new, wanted.directory.clone(), None).await?;
    keep(Keep::Account(serde_json::to_string(&credentials)?)).await;
    Ok(account)
}

/// Proves the control of the order's only host, unless the authority remembers an earlier proof.
async fn prove(order: &mut Order, keep: &impl AsyncFn(Keep)) -> Result<(), Error> {
    let mut all = order.authorizations();
    let mut authorization = all.next().await.ok_or("an authorization")??;
    if authorization.status == AuthorizationStatus::Pending {
        let mut challenge = authorization.challenge(ChallengeType::Http01).ok_or("the challenge HTTP-01")?;
        keep(Keep::Challenge(challenge.key_authorization().as_str().to_owned())).await;
        challenge.set_ready().await?;
    }
    if order.poll_ready(&POLLING).await? == OrderStatus::Ready {
        return Ok(());
    }
    // Let's Encrypt gives the reason only in the challenge.
    let mut all = order.authorizations();
    let mut authorization = all.next().await.ok_or("an authorization")??;
    let problem = authorization.refresh().await?.challenges.iter().find_map(|challenge| challenge.error.clone());
    Err(problem.map_or(Error::Str("the reason for an invalid order"), Error::Api))
}

/// The remedy comes first, because a long cause is cut.
fn explain(wanted: &Wanted, error: &Error, pause: Duration) -> OutgoingError {
    let Error::Api(Problem { r#type, detail, .. }) = error else {
        let cause = causes(error).last().unwrap_or(error);
        let directory = &wanted.directory;
        let remedy = "check `acme.directory`, `outgoing.tls_authority`, and this machine's access to the internet";
        let text = format!("the certificate authority at {directory} sent no usable response; {remedy} ({cause})");
        return OutgoingError::new(&wanted.host, Step::Connection, text).then(Next::Retry(pause));
    };
    let kind = r#type.as_deref().and_then(|name| name.rsplit(':').next()).unwrap_or_default();
    let fault = OutgoingError::new(
        &wanted.host,
        Step::Answer,
        format!("{} ({})", remedy(kind), detail.as_deref().unwrap_or(kind)),
    );
    fault.then(if kind == "accountDoesNotExist" { Next::Forget } else { Next::Retry(pause) })
}

/// For the errors of RFC 8555, section 6.7.
fn remedy(kind: &str) -> &'static str {
    match kind {
        "dns" => {
            "the certificate authority finds no IP address for this name; add an A or AAAA record for this server to the DNS"
        }
        "connection" => {
            "the certificate authority cannot reach port 80; open it in the firewall, and check that the DNS points here"
        }
        "unauthorized" | "incorrectResponse" | "tls" => {
            "another server responded to the certificate authority; let all A and AAAA records of this name point to Lockstep's machines"
        }
        "caa" => "a CAA record forbids this certificate authority; allow it in the DNS",
        "rateLimited" => "a rate limit of the certificate authority is reached; Lockstep retries when it resets",
        "invalidContact" | "unsupportedContact" => {
            "the certificate authority refuses the contact; correct `acme.email`"
        }
        "accountDoesNotExist" => "the certificate authority has lost the account; the next attempt creates a new one",
        _ => {
            "the certificate authority refuses the order; use another host name, another `acme.directory`, or your own certificate"
        }
    }
}
