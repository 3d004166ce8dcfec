//! Waits until a started server is usable, and prints its address and the link of the first admin.

use super::readiness::{runs_gateway, wait_for_gateway, wait_until_excluded};
use crate::cli::accounts::invitations::Link;
use crate::cli::accounts::lookup::all_profiles;
use crate::cli::cluster::members::served;
use crate::cli::cluster::status::delays::{distance, probation_of};
use crate::cli::common::CommandError;
use crate::cli::common::operator::Operator;
use crate::cli::common::terminal::counted;
use crate::settings::Settings;
use lockstep_actors::gateway::{ClusterReport, GatewayHandle, NodePort};
use lockstep_actors::wall_clock::now_s;
use lockstep_api::v1::cluster::state_json::ClusterJson;
use lockstep_chat::{AddUser, AssistantPolicy, CallService, ChangeTeam, CreatePasswordLink, TeamChange, UserName};
use lockstep_console::output::{complain, say};
use lockstep_jobs::certificate::Certificates;
use lockstep_net::forms::public_name;
use lockstep_outgoing::acme::Wanted;
use lockstep_protocol::status::Role;
use std::net::TcpStream;
use std::time::{Duration, Instant};

const POLL: Duration = Duration::from_millis(250);
const CERTIFICATE_WAIT: Duration = Duration::from_secs(180);

pub(super) struct Welcome {
    makes_link: bool,
    admin: Option<UserName>,
    started_at_s: u64,
}

impl Welcome {
    /// Call it before the server starts.
    pub fn new(makes_link: bool, admin: Option<UserName>) -> Self {
        Self { makes_link, admin, started_at_s: now_s() }
    }

    /// A bad certificate is an error. The link is printed anyway, because it works once a good one is there.
    pub async fn print(&self, operator: &Operator, settings: &Settings) -> Result<(), CommandError> {
        let (copies, has_gateway) = wait_until_serving(operator, settings).await?;
        let certificate = self.wait_for_certificate(operator, settings).await;
        if certificate.is_ok() {
            let place = if has_gateway { format!("at {}", settings.gateway_url()) } else { "as a data node".into() };
            say(format_args!(
                "Lockstep serves {place}, and stores its data on {}. To add one, run `lockstep join-code`.",
                counted(copies, "machine")
            ));
            advise(operator, settings).await;
        }
        // A new link ends the earlier one, so only the first machine makes it.
        if self.makes_link
            && settings.node.id == 1
            && let Some(link) = self.first_link(operator).await?
        {
            let (_, secret) = link.address.split_once('#').unwrap_or_default();
            // The data nodes may still know the gateway by its former address.
            say(format_args!(
                "The first admin chooses a password here, within a week:\n{}/invite#{secret}",
                settings.gateway_url()
            ));
        }
        certificate
    }

    async fn wait_for_certificate(&self, operator: &Operator, settings: &Settings) -> Result<(), CommandError> {
        lockstep_setup::certificate::check(settings)?;
        let Some((wanted, _)) = settings.acme() else { return Ok(()) };
        self.wait_for_order(operator, &wanted).await.map_err(|cause| {
            CommandError::new(format!(
                "{cause}. An earlier name with an ordered certificate still serves; to go back, repeat the command with that name"
            ))
        })?;
        // The team's host name works without the certificate for this machine's own name.
        if let Some(host) = settings.machine_url().as_deref().and_then(public_name)
            && let Err(cause) = self.wait_for_order(operator, &Wanted { host, ..wanted }).await
        {
            complain(format_args!("lockstep: warning: {cause}"));
        }
        Ok(())
    }

    async fn wait_for_order(&self, operator: &Operator, wanted: &Wanted) -> Result<(), String> {
        let service = operator.service();
        let begun = Instant::now();
        let cause = loop {
            match service.read_metadata::<Certificates>().await.unwrap_or_default().verdict(wanted, self.started_at_s) {
                Some(Ok(())) => return Ok(()),
                Some(Err(cause)) => break cause,
                None if begun.elapsed() > CERTIFICATE_WAIT => break "the order is not finished".to_owned(),
                None => tokio::time::sleep(POLL).await,
            }
        };
        let host = &wanted.host;
        Err(format!(
            "{host} has no certificate yet: {cause}. The server keeps trying, and `lockstep status` shows the result"
        ))
    }

    /// `None` once anybody has signed in.
    async fn first_link(&self, operator: &Operator) -> Result<Option<Link>, CommandError> {
        let accounts = Vec::from_iter(all_profiles(operator).await?.into_iter().map(|profile| profile.account));
        if accounts.iter().any(|account| account.was_used() || (account.is_admin && account.is_disabled)) {
            return Ok(None);
        }
        // Only a new server has no account. An upgraded one contacts no other site and opens no new port until an admin says so.
        if accounts.is_empty() {
            operator.write(ChangeTeam { change: TeamChange::LinkPreviews(true).into() }).await?;
            operator.write(ChangeTeam { change: TeamChange::Calls(CallService::BuiltIn).into() }).await?;
            operator.write(ChangeTeam { change: TeamChange::Assistants(AssistantPolicy::All).into() }).await?;
        }
        let is_meant = |user: &UserName| self.admin.as_ref().is_none_or(|admin| admin == user);
        for other in accounts.iter().filter(|account| account.is_admin && !is_meant(&account.user)) {
            let other = other.user.as_str();
            complain(format_args!(
                "lockstep: warning: {other} stays an admin. If that username was a mistake, run `lockstep user \
                 disable {other}`"
            ));
        }
        if let Some(known) = accounts.iter().find(|account| account.is_admin && is_meant(&account.user)) {
            let again = |link| CreatePasswordLink { user: known.user.clone(), link };
            return Link::create(operator, &known.user, again).await.map(Some);
        }
        let user = self.admin.clone().unwrap_or_else(UserName::first_account);
        Link::create(operator, &user, |link| AddUser { user: user.clone(), is_admin: true, link }).await.map(Some)
    }
}

/// Returns the number of copies, and whether this machine runs a gateway.
pub(super) async fn wait_until_serving(
    operator: &Operator,
    settings: &Settings,
) -> Result<(usize, bool), CommandError> {
    let copies = tokio::select! {
        copies = wait_for_parts(operator, settings) => copies?,
        failure = wait_until_excluded(operator, settings) => return Err(failure),
    };
    Ok((copies, wait_for_gateway(operator, settings).await?))
}

/// Reports the latency that the distance between machines adds, and the changes that the operator must make elsewhere.
async fn advise(operator: &Operator, settings: &Settings) {
    let report = operator.gateway.cluster().await;
    if let Some(line) = distance(&ClusterJson::from(&report)) {
        say(line);
    }
    if settings.acme.enabled && !settings.former_hosts().is_empty() {
        say(format_args!(
            "Former names send browsers here, where people sign in again. With single sign-on, the provider needs \
             the redirect URL {}/sso.",
            settings.gateway_url()
        ));
    }
    operator.warn_of_dns(&report).await;
}

/// The number of copies, once this machine has all its votes at its current address. A removed part needs none.
fn copies_if_seated(report: &ClusterReport, settings: &Settings) -> Option<usize> {
    let view = served(report)?;
    let members = &report.primary()?.status.members;
    let (live, _) = report.live_voters(&view);
    let is_settled = |voter, address, is_wanted: bool| match view.seat(&voter) {
        Some(seat) => seat.address == address && live.contains(&voter),
        None => !is_wanted || members.has_left(&voter),
    };
    let is_wanted = view.wants_witness_at(&settings.witness_address());
    let has_witness =
        settings.witness_voter().is_none_or(|voter| is_settled(voter, settings.witness_address(), is_wanted));
    (has_witness && is_settled(settings.node_voter(), settings.node_address(), settings.node.id > 0))
        .then_some(view.replicas.len())
}

/// Waits for the gateway, and for the data node's copy. Returns the number of copies.
async fn wait_for_parts(operator: &Operator, settings: &Settings) -> Result<usize, CommandError> {
    let name = &settings.gateway.name;
    let me = settings.node_voter();
    let has_gateway = |report: &ClusterReport| {
        let mut all = report.gateway_contacts();
        !runs_gateway(report, settings) || all.any(|gateway| gateway.name == *name && !gateway.is_overdue)
    };
    // The cluster remembers the former process for some seconds, so only the port shows that the new one runs.
    let is_up = || TcpStream::connect_timeout(&lockstep_setup::join::listen(settings), POLL).is_ok();
    let copies = |report: &ClusterReport| {
        let count = copies_if_seated(report, settings)?;
        if has_gateway(report) && is_up() { Some(count) } else { None }
    };
    let probation = |report: &ClusterReport| probation_of(&ClusterJson::from(report), settings.node.id);
    let mut has_told_of_probation = false;
    loop {
        operator.has_accounts().await?; // Explains a cluster that does not serve.
        let is_news = |report: &_| copies(report).is_some() || (!has_told_of_probation && probation(report).is_some());
        let report = operator.report_when(is_news).await;
        if let Some(copies) = copies(&report) {
            return Ok(copies);
        }
        if let Some(line) = probation(&report)
            && (!has_told_of_probation || has_gateway(&report))
        {
            complain(format_args!("lockstep: {line} Its server runs meanwhile."));
            has_told_of_probation = true;
            continue;
        }
        let own = operator.port.report(&settings.node_address()).await;
        let is_copying = report.primary().is_some_and(|primary| primary.status.sync.is_some());
        match own.ok().filter(|own| own.cluster.is_some()) {
            Some(own) if is_copying && has_gateway(&report) => match own.status.role {
                Role::Primary | Role::Replica => {
                    complain(format_args!("lockstep: {me} has joined; its witness waits for a vote"))
                }
                Role::Waiting | Role::Syncing | Role::Witness | Role::Drained => {
                    let index = own.status.sync.map_or(own.status.applied, |sync| sync.index);
                    complain(format_args!("lockstep: {me} still copies the data, and has applied entry {index}"));
                }
            },
            _ => {
                let address = settings.node_address();
                return Err(CommandError::new(format!(
                    "this machine has not joined the cluster yet. Check that the others reach {address} and the \
                     next port, and read its log"
                )));
            }
        }
    }
}
