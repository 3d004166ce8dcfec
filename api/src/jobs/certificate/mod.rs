//! The certificate that all gateways share. The holder of the lease orders it, and each gateway reads it from the vault.
//!
//! Not here: the talk with the authority (`lockstep_outgoing::acme`).

pub mod port;
mod state;

pub use state::State;

use super::lease::{Lease, compete};
use crate::parse::instants::now;
use crate::service::ClientService;
use crate::state::ClientApi;
use lockstep_net::acceptor::tls::Tls;
use lockstep_net::tls::Certified;
use lockstep_outgoing::acme::{self, Keep, Wanted};
use lockstep_outgoing::{Fault, Next, Step};
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::{JobName, Label, Progress, Saved, Trouble};
use state::Issued;
use std::time::Duration;
use tokio::time::sleep;

/// How often a gateway looks for a renewed certificate, and the holder whether an order is due.
const POLL: Duration = Duration::from_secs(5);
/// The pause while there is no certificate, or no primary.
const RETRY: Duration = Duration::from_millis(500);
const SECOND_US: u64 = 1_000_000;

pub fn now_s() -> u64 {
    now().0 / SECOND_US
}

/// Keeps the certificate of `tls` current, for as long as the gateway runs. Needs an actix thread.
pub async fn run(api: &ClientApi, gateway: &Label, wanted: &Wanted, tls: &Tls) {
    let orders = compete(api, JobName::Certificate, gateway, async |lease| renew(lease, wanted).await);
    tokio::join!(orders, follow(&api.service, &wanted.host, tls));
}

async fn follow(service: &ClientService, host: &str, tls: &Tls) {
    let mut shown = None;
    loop {
        let state = service.read_vault::<State>().await.unwrap_or_default();
        if let Some(issued) = state.issued_for(host).filter(|issued| shown.as_ref() != Some(*issued)) {
            match Certified::from_pem(&issued.chain, &issued.key).map(|certified| tls.supply(certified)) {
                Ok(()) => log::info!("certificate: this gateway shows the current one for {host}"),
                Err(reason) => log::warn!("certificate: {reason}"),
            }
            shown = Some(issued.clone());
        }
        sleep(if shown.is_some() { POLL } else { RETRY }).await;
    }
}

/// Retries until the change is stored.
async fn store<R>(api: &ClientApi, change: impl Fn(&mut State) -> R) -> R {
    loop {
        match api.service.change_vault(&change).await {
            Ok(result) => return result,
            Err(_) => sleep(RETRY).await,
        }
    }
}

async fn renew(lease: &Lease<'_>, wanted: &Wanted) {
    let (api, mut is_restart, mut reported) = (lease.api, true, lease.found.trouble.clone());
    loop {
        let begin = |state: &mut State| state.begin_order(wanted, now_s(), is_restart).then(|| state.account.clone());
        if let Some(account) = store(api, begin).await {
            log::info!("certificate: ordering one for {} at {}", wanted.host, wanted.directory);
            let ordered = order(api, wanted, account.as_deref()).await;
            store(api, |state| record(state, &ordered)).await;
        }
        let trouble = store(api, |state| state.fault.clone()).await.map(|(cause, at_s)| Trouble {
            at: Timestamp(at_s.saturating_mul(SECOND_US)),
            host: wanted.host.clone(),
            cause,
        });
        if let Some(Trouble { host, cause, .. }) = trouble.as_ref().filter(|_| is_restart || trouble != reported) {
            log::warn!("certificate: the order for {host} has failed: {cause}");
        }
        let progress = Progress { trouble: trouble.clone(), ..lease.found.clone() };
        if trouble != reported && lease.save(Saved { progress, receivers: Vec::new() }).await.is_err() {
            return;
        }
        (is_restart, reported) = (false, trouble);
        sleep(POLL).await;
    }
}

async fn order(api: &ClientApi, wanted: &Wanted, account: Option<&str>) -> Result<Issued, Fault> {
    let keep = async |kept: Keep| match kept {
        Keep::Account(account) => store(api, |state| state.account = Some(account.clone())).await,
        Keep::Challenge(answer) => store(api, |state| state.challenge = Some(answer.clone())).await,
    };
    let (chain, key) = acme::order(wanted, &api.outgoing.policy, account, keep).await?;
    let unusable = |reason| Fault::new(&wanted.host, Step::Answer, format!("{reason}; check `acme.directory`"));
    let validity = Certified::from_pem(&chain, &key).map_err(unusable)?.validity;
    let lifetime_s = validity.end.saturating_sub(validity.start);
    Ok(Issued {
        chain,
        key,
        host: wanted.host.clone(),
        directory: wanted.directory.clone(),
        received_at: now_s(),
        lifetime_s,
    })
}

/// A failure leaves the old certificate in place.
fn record(state: &mut State, ordered: &Result<Issued, Fault>) {
    state.challenge = None;
    state.fault = ordered.as_ref().err().map(|fault| (fault.cause.clone(), now_s()));
    match ordered.as_ref().map_err(|fault| fault.next) {
        Ok(issued) => (state.issued, state.failures) = (Some(issued.clone()), 0),
        Err(Next::Retry(pause)) => state.not_before = now_s() + pause.as_secs(),
        Err(Next::Forget) => state.account = None,
        Err(Next::GiveUp) => {}
    }
}
