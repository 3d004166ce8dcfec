//! The certificates that gateways share in the vault. The first gateway that finds the one for its host due orders it.
//!
//! Not here: the talk with the authority (`lockstep_outgoing::acme`).

pub mod port;
mod state;

pub use state::Certificates;

use super::chores::{self, CERTIFICATE};
use crate::state::ClientApi;
use lockstep_actors::wall_clock::now_s;
use lockstep_chat::Trouble;
use lockstep_net::acceptor::tls::Tls;
use lockstep_net::tls::Certified;
use lockstep_outgoing::acme::{self, Keep, Wanted};
use lockstep_outgoing::{Fault, Next, Step};
use lockstep_protocol::ids::Timestamp;
use state::{Issued, State};
use std::time::Duration;
use tokio::time::sleep;

/// How often a gateway looks for a renewed certificate, and whether an order is due.
const POLL: Duration = Duration::from_secs(5);
/// The pause while there is no certificate, or no primary.
const RETRY: Duration = Duration::from_millis(500);
const SECOND_US: u64 = 1_000_000;

/// Keeps the certificate of `tls` current, for as long as the gateway runs. Needs an actix thread.
pub async fn run(api: &ClientApi, gateway: &str, wanted: &Wanted, tls: &Tls) {
    let (mut shown, mut reported, mut is_restart) = (None, None, true);
    loop {
        let look = |all: &mut Certificates| {
            let is_begun = all.begin_order(wanted, gateway, now_s(), is_restart);
            (is_begun, all.issued_for(wanted).cloned(), all.state(wanted).clone())
        };
        let (is_begun, issued, State { account, fault, .. }) = store(api, look).await;
        is_restart = false;
        if let Some(issued) = issued.filter(|issued| shown.as_ref() != Some(issued)) {
            match Certified::from_pem(&issued.chain, &issued.key).map(|certified| tls.supply(certified)) {
                Ok(()) => log::info!("certificate: this gateway shows the current one for {}", wanted.host),
                Err(reason) => log::warn!("certificate: {reason}"),
            }
            shown = Some(issued);
        }
        if is_begun {
            log::info!("certificate: ordering one for {} at {}", wanted.host, wanted.directory);
            let ordered = order(api, wanted, account.as_deref()).await;
            store(api, |all| record(all.state(wanted), &ordered)).await;
            continue;
        }
        if reported.as_ref() != Some(&fault) && report(api, gateway, &wanted.host, fault.clone()).await {
            reported = Some(fault);
        }
        sleep(if shown.is_some() { POLL } else { RETRY }).await;
    }
}

/// Returns whether the cluster has stored the result.
async fn report(api: &ClientApi, gateway: &str, host: &str, fault: Option<(String, u64)>) -> bool {
    let result = fault.map_or(Ok(()), |(cause, at_s)| {
        log::warn!("certificate: the order for {host} has failed: {cause}");
        Err(Trouble { at: Timestamp(at_s.saturating_mul(SECOND_US)), host: host.to_owned(), cause })
    });
    chores::report(&api.service, CERTIFICATE, gateway, Some(result)).await.is_ok()
}

/// Retries until the change is stored.
async fn store<R>(api: &ClientApi, change: impl Fn(&mut Certificates) -> R) -> R {
    loop {
        match api.service.change_vault(&change).await {
            Ok(result) => return result,
            Err(_) => sleep(RETRY).await,
        }
    }
}

async fn order(api: &ClientApi, wanted: &Wanted, account: Option<&str>) -> Result<Issued, Fault> {
    let keep = async |kept: Keep| match kept {
        Keep::Account(account) => store(api, |all| all.state(wanted).account = Some(account.clone())).await,
        Keep::Challenge(answer) => store(api, |all| all.state(wanted).challenge = Some(answer.clone())).await,
    };
    let (chain, key) = acme::order(wanted, &api.outgoing.policy, account, keep).await?;
    let unusable = |reason| Fault::new(&wanted.host, Step::Answer, format!("{reason}; check `acme.directory`"));
    let validity = Certified::from_pem(&chain, &key).map_err(unusable)?.validity;
    let lifetime_s = validity.end.saturating_sub(validity.start);
    Ok(Issued { chain, key, received_at: now_s(), lifetime_s })
}

/// A failure leaves the old certificate in place.
fn record(state: &mut State, ordered: &Result<Issued, Fault>) {
    (state.challenge, state.ordering) = (None, None);
    state.fault = ordered.as_ref().err().map(|fault| (fault.cause.clone(), now_s()));
    match ordered.as_ref().map_err(|fault| fault.next) {
        Ok(issued) => (state.issued, state.failures) = (Some(issued.clone()), 0),
        Err(Next::Retry(pause)) => state.not_before = now_s() + pause.as_secs(),
        Err(Next::Forget) => state.account = None,
        Err(Next::GiveUp) => {}
    }
}
