//! Each gateway follows the team's settings, and looks for problems. The live gateway with the first name tells the admins.
//!
//! Two gateways may both think that they are first. That does no harm, because `upkeep::alerts` decides in the vault.

pub mod admins;
pub mod outage;

use admins::Admins;
use lockstep_actors::gateway::ClusterReport;
use lockstep_actors::wall_clock::now;
use lockstep_chat::PrepareOwnBot;
use lockstep_gateway::error::Failure;
use lockstep_gateway::service::ClientService;
use lockstep_gateway::state::ClientApi;
use lockstep_gateway::upkeep::Stored;
use lockstep_gateway::upkeep::alerts::{Alerts, ROUND, Sightings};
use lockstep_gateway::upkeep::contacts::Contacts;
use lockstep_gateway::upkeep::dns::TeamName;
use lockstep_gateway::upkeep::machines;
use lockstep_gateway::upkeep::problems::{self, Kind, Problem};
use lockstep_gateway::upkeep::settings::{ALLOWED_HOSTS, MAIL, TeamSettings};
use lockstep_outgoing::http::Client;
use outage::Outage;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};
use tokio::time::{sleep, timeout};

const SETTINGS_POLL: Duration = Duration::from_secs(2);
const DNS_POLL: Duration = Duration::from_secs(300);
const ADMINS_POLL: Duration = Duration::from_secs(60);
const PING_INTERVAL: Duration = Duration::from_secs(60);

pub struct Watch<'a> {
    pub api: &'a ClientApi,
    pub gateway: &'a str,
    pub team_name: Option<TeamName>,
    /// Gets the contacts after each change, for a start without a quorum.
    pub keep: &'a dyn Fn(&Contacts),
}

impl Watch<'_> {
    /// Runs as long as the gateway. Needs an actix thread.
    pub async fn run(&self) {
        self.api.watched.findings().gateway = self.gateway.to_owned();
        tokio::join!(self.follow_settings(), self.check_dns(), self.ping(), self.look_for_problems());
    }

    fn service(&self) -> &ClientService {
        &self.api.service
    }

    fn is_first(&self, report: &ClusterReport) -> bool {
        machines::is_first_gateway(report, self.gateway)
    }

    async fn follow_settings(&self) {
        loop {
            self.api.watched.people.store(self.api.signals.people(), Ordering::Relaxed);
            let _ = self.service().change_vault(|settings| self.apply_settings(settings)).await; // The next round tries again.
            sleep(SETTINGS_POLL).await;
        }
    }

    /// Also records where this machine's own file differs.
    fn apply_settings(&self, settings: &mut TeamSettings) {
        let outgoing = &self.api.outgoing;
        let differs = [
            (MAIL, outgoing.follow_mail_server(settings.mail.as_ref())),
            (ALLOWED_HOSTS, outgoing.policy.follow_hosts(&settings.allowed_hosts)),
        ];
        let names =
            BTreeSet::from_iter(differs.into_iter().filter(|(_, differs)| *differs).map(|(name, _)| name.into()));
        settings.differing.insert(self.gateway.to_owned(), names);
        settings.differing.retain(|_, names| !names.is_empty());
    }

    /// The record of a dead machine is right again when the machine returns, so the last finding stays meanwhile.
    async fn check_dns(&self) {
        let Some(name) = self.team_name.as_ref().filter(|_| !self.api.outgoing.policy.is_rehearsal()) else { return };
        loop {
            sleep(DNS_POLL).await;
            let report = self.service().recent_cluster().await;
            if machines::all(&report, &BTreeMap::new()).iter().all(|machine| machine.silent.is_empty()) {
                let found = name.problem(&report).await;
                self.api.watched.findings().dns = found;
            }
        }
    }

    /// The read succeeds only with a quorum, so an outage stops the pings.
    async fn ping(&self) {
        let mut has_failed = false;
        loop {
            let next = tokio::time::Instant::now() + PING_INTERVAL;
            if let Ok(TeamSettings { ping: Some(address), .. }) = self.service().read_vault().await
                && self.is_first(&*self.service().recent_cluster().await)
            {
                let client = Client::new(self.api.outgoing.policy.trusting(&address.0).into());
                let result = client.ping(&address.0).await;
                if let Some(fault) = result.as_ref().err().filter(|_| !has_failed) {
                    log::warn!("ping: {fault}");
                }
                has_failed = result.is_err();
            }
            tokio::time::sleep_until(next).await;
        }
    }

    async fn look_for_problems(&self) {
        let mut seen = Sightings::new(Instant::now());
        let mut outage = Outage::new(&self.api.url, self.gateway);
        let mut contacts_at = None;
        loop {
            sleep(ROUND).await;
            let report = self.service().recent_cluster().await;
            let read = async { timeout(ROUND, Stored::read(self.service())).await.ok()?.ok() };
            let stored = if report.primary().is_some() { read.await } else { None };
            let dns = self.api.watched.findings().dns.clone();
            let found = problems::all(&report, stored.as_ref(), dns, now());
            self.api.watched.findings().problems = found.iter().map(|problem| problem.kind).collect();
            self.api.watched.findings().flushes.add_round(&machines::all(&report, &BTreeMap::new()), now());
            if stored.is_some() && contacts_at.is_none_or(|at: Instant| at.elapsed() >= ADMINS_POLL) {
                let kept = async { self.keep_contacts(&Admins::read(self.service()).await?, &mut outage).await };
                contacts_at = kept.await.ok().map(|()| Instant::now());
            }
            let has_bot = report.primary().is_some_and(|primary| primary.cluster_version >= PrepareOwnBot::SINCE);
            let has_quorum = found.iter().all(|problem| problem.kind != Kind::NoQuorum);
            let is_for_mail = |problem: &&Problem| {
                if has_quorum { !has_bot && self.is_first(&report) } else { problem.kind == Kind::NoQuorum }
            };
            let mailer = self.api.outgoing.mailer.borrow().clone();
            outage.add_round(&Vec::from_iter(found.iter().filter(is_for_mail).cloned()), mailer.as_deref()).await;
            match stored.filter(|_| has_bot && has_quorum) {
                // Without the vault, this round has not seen all problems, so it must not count as calm.
                None => seen.skip_round(Instant::now()),
                Some(stored) => {
                    seen.add_round(&found, Instant::now());
                    if stored.is_closed && self.is_first(&report) {
                        let _ = self.alert_admins(&report, &stored, &seen, &mut outage).await; // The outbox keeps what is not sent.
                    }
                }
            }
        }
    }

    async fn keep_contacts(&self, admins: &Admins<'_>, outage: &mut Outage) -> Result<(), Failure> {
        let mail = self.api.outgoing.mailer.borrow().as_ref().map(|mailer| mailer.server().clone());
        let addresses = if mail.is_some() { admins.addresses().await? } else { Vec::new() };
        outage.addresses.clone_from(&addresses);
        (self.keep)(&Contacts { mail, addresses });
        Ok(())
    }

    async fn alert_admins(
        &self,
        report: &ClusterReport,
        stored: &Stored,
        seen: &Sightings,
        outage: &mut Outage,
    ) -> Result<(), Failure> {
        let machines = machines::all(report, &stored.alerts.names);
        let named = machines.iter().filter(|machine| machines.len() > 1 && machine.name != machine.host);
        let decide = |alerts: &mut Alerts| {
            alerts.names = named.clone().map(|machine| (machine.host.clone(), machine.name.clone())).collect();
            alerts.tell_changes(&stored.settings.changes, now());
            alerts.update(seen, now());
            alerts.outbox.clone()
        };
        let outbox = self.service().change_vault(decide).await?;
        if outbox.is_empty() {
            return Ok(());
        }
        let admins = Admins::read(self.service()).await?;
        // The posts come first, because a mail server may hang.
        let mut posts = Vec::new();
        for alert in outbox {
            posts.push((admins.post(&alert).await, alert));
        }
        self.keep_contacts(&admins, outage).await?; // The admins or the mail server may have changed just now.
        let mailer = self.api.outgoing.mailer.borrow().clone();
        for (posted, alert) in posts {
            // A full disk refuses the post. The mail is enough then.
            if !outage.mail(&alert, posted.is_ok(), mailer.as_deref()).await {
                posted?;
            }
            self.service().change_vault(|alerts: &mut Alerts| alerts.outbox.retain(|other| *other != alert)).await?;
        }
        Ok(())
    }
}
