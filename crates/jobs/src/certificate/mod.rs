//! The certificates that gateways share in the cluster metadata. The first gateway that finds the one for its host due orders it.
//!
//! A gateway shows the certificates of all hosts, so machines can change their name one by one. It renews those of its
//! former names until they expire. Once its own name has a certificate, it sends browsers from the former names there.
//! The name of its machine has a certificate of its own, so a missing record for it does not harm the team's name.
//!
//! One metadata record holds the ACME account, the open challenge and the certificate. A write names the record that it
//! replaces, so only one of two rivals begins an order, without a lease. The challenge is stored before the certificate
//! authority is notified, so every gateway can respond to it.
//!
//! Not here: the talk with the authority (`lockstep_outgoing::acme`).

mod advice;
pub mod given;
pub mod port;
mod state;

pub use state::Certificates;

use futures_util::future::join_all;
use lockstep_actors::gateway::ClusterReport;
use lockstep_actors::wall_clock::now_s;
use lockstep_chat::LastError;
use lockstep_gateway::job::{Job, JobContext, JobError, Runner, Schedule, Status, until_stored};
use lockstep_gateway::maintenance::Stored;
use lockstep_gateway::maintenance::chores::{self, CERTIFICATE};
use lockstep_gateway::state::ClientApi;
use lockstep_net::acceptor::tls::Tls;
use lockstep_net::tls::Certified;
use lockstep_outgoing::acme::{self, Keep, Wanted};
use lockstep_outgoing::{Next, OutgoingError, Step};
use lockstep_protocol::ids::Timestamp;
use state::{Issued, State};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::sleep;

/// How often a gateway looks for a renewed certificate, and whether an order is due.
const POLL: Duration = Duration::from_secs(5);
/// The pause while there is no certificate.
const RETRY: Duration = Duration::from_millis(500);
const SECOND_US: u64 = 1_000_000;

pub struct CertificateJob {
    pub gateway: String,
    pub wanted: Wanted,
    /// The name that leads to this machine alone.
    pub machine_host: Option<String>,
    pub former_hosts: Vec<String>,
    pub tls: Arc<Tls>,
    /// Gets the chain and the key of each new certificate of `wanted`, in PEM.
    pub keep_copy: Box<dyn Fn(&str)>,
}

impl Job for CertificateJob {
    const NAME: &'static str = CERTIFICATE;
    const RUNNER: Runner = Runner::Claim;
    const SCHEDULE: Schedule = Schedule::Always;

    fn status(stored: &Stored, _: &ClusterReport) -> Status {
        stored.chores.status(CERTIFICATE)
    }

    async fn run(&mut self, context: &JobContext<'_>) -> Result<(), JobError> {
        let advice = join_all(self.own().map(|wanted| advice::follow(context.api, wanted)));
        tokio::join!(self.keep_current(context.api), advice);
        Ok(())
    }
}

impl CertificateJob {
    async fn keep_current(&self, api: &ClientApi) {
        let mut shown = BTreeMap::new();
        let mut reported = None;
        // The hosts whose first order since the start skips the back-off.
        let mut restarted = BTreeSet::from_iter(self.own().map(|wanted| wanted.host));
        loop {
            let look = |all: &mut Certificates| {
                let begun = self.begin_order(all, &restarted).map(|wanted| (Kept::of(all, &wanted), wanted));
                let fault = self.own().find_map(|wanted| all.fault_of(&wanted).map(|it| (wanted.host, it)));
                (begun, all.issued_by_host(&self.wanted), fault)
            };
            let Some((begun, issued, fault)) = store(api, look).await else {
                sleep(POLL).await;
                continue;
            };
            restarted.retain(|host| begun.as_ref().is_some_and(|(_, wanted)| wanted.host != *host));
            let mut fresh = Vec::from_iter(issued.iter().filter(|(host, issued)| shown.get(*host) != Some(*issued)));
            // The certificate of `wanted.host` comes last, because a waiting handshake takes it if its own host has
            // none.
            fresh.sort_by_key(|(host, _)| **host == self.wanted.host);
            for (host, issued) in fresh {
                self.show(api, host, issued);
            }
            shown = issued;
            if let Some((kept, wanted)) = begun {
                log::info!("certificate: ordering one for {} at {}", wanted.host, wanted.directory);
                let ordered = order(api, &wanted, kept).await;
                if let Err(fault) = &ordered
                    && self.former_hosts.contains(&wanted.host)
                {
                    log::warn!(
                        "certificate: the order for the former name {} has failed: {}",
                        wanted.host,
                        fault.cause
                    );
                }
                store(api, |all| record(all.state(&wanted), &ordered)).await;
                continue;
            }
            if reported.as_ref() != Some(&fault) && report(api, &self.gateway, fault.clone()).await {
                reported = Some(fault);
            }
            sleep(if shown.contains_key(&self.wanted.host) { POLL } else { RETRY }).await;
        }
    }

    fn for_host(&self, host: &str) -> Wanted {
        Wanted { host: host.to_owned(), ..self.wanted.clone() }
    }

    /// The team's name, and then the machine's.
    fn own(&self) -> impl Iterator<Item = Wanted> {
        [&self.wanted.host].into_iter().chain(&self.machine_host).map(|host| self.for_host(host))
    }

    fn begin_order(&self, all: &mut Certificates, restarted: &BTreeSet<String>) -> Option<Wanted> {
        let begins =
            |wanted: &Wanted| all.begin_order(wanted, &self.gateway, now_s(), restarted.contains(&wanted.host));
        if let Some(wanted) = self.own().find(begins) {
            return Some(wanted);
        }
        let mut former = self.former_hosts.iter().map(|host| self.for_host(host));
        former.find(|wanted| all.begin_renewal(wanted, &self.gateway, now_s()))
    }

    fn show(&self, api: &ClientApi, host: &str, Issued { chain, key, .. }: &Issued) {
        match Certified::from_pem(chain, key) {
            Ok(certified) if host == self.wanted.host => {
                self.tls.supply(certified);
                (self.keep_copy)(&format!("{chain}\n{key}"));
                api.former_hosts.get_or_init(|| self.former_hosts.clone());
                log::info!("certificate: this gateway serves the current one for {host}");
            }
            Ok(certified) => self.tls.supply_for(host, certified),
            Err(reason) => log::warn!("certificate: {reason}"),
        }
    }
}

/// Returns whether the cluster has stored the result.
async fn report(api: &ClientApi, gateway: &str, fault: Option<(String, (String, u64))>) -> bool {
    let result = fault.map_or(Ok(()), |(host, (cause, at_s))| {
        log::warn!("certificate: the order for {host} has failed: {cause}");
        Err(LastError { at: Timestamp(at_s.saturating_mul(SECOND_US)), host, cause })
    });
    chores::report(&api.service, CERTIFICATE, gateway, Some(result)).await.is_ok()
}

/// Retries until the change is stored. `None` if a bug refuses it: a later order then makes up for this one.
async fn store<R>(api: &ClientApi, change: impl Fn(&mut Certificates) -> R) -> Option<R> {
    until_stored(&api.service, CERTIFICATE, async || api.service.change_metadata(&change).await).await
}

/// The parts of earlier orders that a new one uses.
struct Kept {
    account: Option<String>,
    chain: Option<String>,
}

impl Kept {
    fn of(all: &mut Certificates, wanted: &Wanted) -> Self {
        let chain = all.ordered_for(wanted).map(|(_, issued)| issued.chain);
        Self { account: all.state(wanted).account.clone(), chain }
    }
}

async fn order(api: &ClientApi, wanted: &Wanted, Kept { account, chain }: Kept) -> Result<Issued, OutgoingError> {
    let keep = async |kept: Keep| {
        match kept {
            Keep::Account(account) => store(api, |all| all.state(wanted).account = Some(account.clone())).await,
            Keep::Challenge(answer) => store(api, |all| all.state(wanted).challenge = Some(answer.clone())).await,
        };
    };
    let (chain, key) = acme::order(wanted, &api.outgoing.policy, account.as_deref(), chain.as_deref(), keep).await?;
    let unusable = |reason| OutgoingError::new(&wanted.host, Step::Answer, format!("{reason}; check `acme.directory`"));
    let validity = Certified::from_pem(&chain, &key).map_err(unusable)?.validity;
    let lifetime_s = validity.end.saturating_sub(validity.start);
    Ok(Issued { chain, key, received_at: now_s(), lifetime_s })
}

/// A failure leaves the old certificate in place.
fn record(state: &mut State, ordered: &Result<Issued, OutgoingError>) {
    state.challenge = None;
    state.ordering = None;
    state.fault = ordered.as_ref().err().map(|fault| (fault.cause.clone(), now_s()));
    match ordered.as_ref().map_err(|fault| fault.next) {
        Ok(issued) => {
            state.issued = Some(issued.clone());
            state.failures = 0;
            state.is_renewal_wanted = false;
            state.advised_age_s = None;
        }
        Err(Next::Retry(pause)) => state.not_before = now_s() + pause.as_secs(),
        Err(Next::Forget) => state.account = None,
        Err(Next::GiveUp) => {}
    }
}
