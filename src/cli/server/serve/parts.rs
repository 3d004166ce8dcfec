//! Starts and stops the parts of a server: data node, witness and gateway.
//!
//! The voters start first, because the cluster may need them. The client port serves the API only when the cluster
//! is closed.

use super::readiness::wait_until_replaced;
use super::welcome::Welcome;
use super::{TIMEOUT, certificate, chores};
use crate::cli::cluster::members::served;
use crate::cli::cluster::{process, shutdown};
use crate::cli::common::CommandError;
use crate::cli::common::operator::Operator;
use crate::cli::common::peer_key::peer_key;
use crate::gateway::{self, GatewayPlan, Ports, wait_until_removed};
use crate::metrics::sources::{NodeSource, Sources};
use crate::node::{self, NodePlan, Running, Signals, Stopped};
use crate::settings::Settings;
use crate::system::unix_seconds;
use futures_util::future::OptionFuture;
use lockstep_actors::gateway::GatewayHandle;
use lockstep_chat::CloseCluster;
use lockstep_console::output::complain;
use lockstep_gateway::server::listener::ClientServer;
use lockstep_net::acceptor::Server;
use lockstep_peer::certificates::Certificates;
use lockstep_peer::quorum::log_missing_voters;
use lockstep_setup::folder::Folder;
use lockstep_setup::rotation::Rotator;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;

const RETRY: Duration = Duration::from_secs(1);
/// Until then, the client port refuses connections, so that browsers try the other machines of a cluster that serves.
const WAITING_PAGE_AFTER: Duration = Duration::from_secs(5);

#[derive(Default)]
struct Parts {
    node: Option<Running>,
    witness: Option<Running>,
    clients: Option<ClientServer>,
}

/// Runs until a signal arrives, or until all parts are removed from the cluster.
pub(super) async fn run(folder: &Folder, settings: &Settings, welcome: &Welcome) -> Result<Stopped, CommandError> {
    let mut signals = Signals::new().map_err(CommandError::new)?;
    let mut parts = Parts::default();
    let stopped = tokio::select! {
        why = signals.next() => {
            log::info!("{why}: stopping");
            Ok(Stopped::Signal)
        }
        removed = parts.serve(folder, settings, welcome) => removed.map(|()| Stopped::Removed),
    };
    let node = parts.node.as_ref().map(|running| running.node.clone());
    tokio::select! {
        () = shutdown::warn_of_last_copy(node, parts.stop()) => {}
        why = signals.next() => log::warn!("{why} again: stopping at once"),
    }
    stopped
}

async fn start(plan: Option<NodePlan>) -> Result<Option<Running>, CommandError> {
    OptionFuture::from(plan.map(node::start)).await.transpose().map_err(CommandError::new)
}

/// Removes a server from its own seeds once it has had data. Only a seed can bootstrap a new cluster.
fn node_plan(folder: &Folder, settings: &Settings) -> Result<NodePlan, CommandError> {
    let mut plan = process::node_plan(settings, &folder.settings())?;
    plan.config.seeds.retain(|seed| *seed != settings.node_address() || !folder.is_founded());
    Ok(plan)
}

impl Parts {
    async fn serve(&mut self, folder: &Folder, settings: &Settings, welcome: &Welcome) -> Result<(), CommandError> {
        process::refuse_unfinished_restore(&settings.node.data_dir)?;
        process::delete_draft(&folder.0);
        process::delete_draft(&settings.node.data_dir);
        folder.finish_renewal()?;
        let plan = (!settings.gateway.name.is_empty())
            .then(|| process::gateway_plan(settings, &folder.settings()))
            .transpose()?;
        // The client port faces the internet, so only the metrics port shows metrics.
        let mut plan = plan.map(|plan| GatewayPlan { hides_metrics: true, folder: Some(folder.clone()), ..plan });
        let operator = Operator::new(&folder.settings(), TIMEOUT)?;
        wait_until_old_seats_are_gone(&operator, settings).await;
        self.node = start((settings.node.id > 0).then(|| node_plan(folder, settings)).transpose()?).await?;
        self.witness = start(plan.as_mut().and_then(|plan| plan.witness.take())).await?;
        if let Some(running) = &self.node {
            actix_rt::spawn(log_missing_voters(running.node.clone(), peer_key(settings)?));
        }
        let certificates = Certificates::new(None, &peer_key(settings)?);
        let sources = Sources { node: self.voter(), gateway: None, certificates, started_at: unix_seconds() };
        let metrics = node::serve_metrics(settings.metrics_listen(), sources).map_err(CommandError::new)?;
        // A proxy tries the next machine only if this one refuses its connection.
        let has_waiting_page = folder.is_founded() && settings.gateway.forwarding_proxies.is_empty();
        let (has_started, started) = oneshot::channel::<()>();
        actix_rt::spawn(chores::report_long_wait(folder.clone(), settings.clone(), operator.service(), started));
        wait_for_cluster(&operator, if has_waiting_page { plan.as_ref() } else { None }).await?;
        drop(has_started);
        folder.mark_founded()?;
        if let Some(plan) = plan {
            if let Some(metrics) = metrics {
                metrics.stop_at_once().await; // The gateway takes the port, and adds its own metrics.
            }
            self.open_ports(plan, settings)?;
        }
        let join_port = lockstep_setup::join::serve(
            folder.clone(),
            settings,
            operator.service(),
            Arc::new(operator.gateway.clone()),
        )?;
        let replaced = tokio::select! {
            never = chores::back_up_nightly(folder, settings, &operator) => match never {},
            never = greet(welcome, &operator, settings) => match never {},
            never = certificate::share(folder, settings, &operator) => match never {},
            never = Rotator { folder, settings, service: operator.service(), join_port }.run() => match never {},
            failure = wait_until_replaced(&operator, settings) => failure,
            () = self.stop_removed_parts() => return Ok(()),
        };

        // The voters run on, so that `status` and `service install` can name the cause.
        complain(format_args!("lockstep: {replaced}"));
        OptionFuture::from(self.clients.take().map(ClientServer::stop)).await;
        std::future::pending().await
    }

    fn voter(&self) -> Option<NodeSource> {
        self.node.as_ref().or(self.witness.as_ref()).map(|running| running.source.clone())
    }

    fn open_ports(&mut self, plan: GatewayPlan, settings: &Settings) -> Result<(), CommandError> {
        let voter = self.voter();
        let outgoing = settings.outgoing()?;
        let site = |handle| gateway::mount(gateway::client_api(handle, settings, outgoing));
        self.clients = Some(
            Ports::bind(&plan).and_then(|ports| gateway::start(plan, ports, voter, site)).map_err(CommandError::new)?,
        );
        Ok(())
    }

    async fn stop_removed_parts(&mut self) {
        while self.node.is_some() || self.clients.is_some() {
            let removed = tokio::select! {
                () = wait_until_removed(self.node.as_mut()) => Self { node: self.node.take(), ..Self::default() },
                () = wait_until_removed(self.witness.as_mut()) => {
                    Self { node: None, witness: self.witness.take(), clients: self.clients.take() }
                }
            };
            removed.stop().await;
        }
    }

    /// The open requests need the data node, and its hand-over may need the witness.
    async fn stop(self) {
        OptionFuture::from(self.clients.map(ClientServer::stop)).await;
        for voter in self.node.into_iter().chain(self.witness) {
            voter.stop().await;
        }
    }
}

/// After a change of address, the heartbeats of this machine would keep it in the view, where nobody reaches it.
async fn wait_until_old_seats_are_gone(operator: &Operator, settings: &Settings) {
    let witness = settings.witness_voter().map(|voter| (voter, settings.witness_address()));
    let own = Vec::from_iter(witness.into_iter().chain([(settings.node_voter(), settings.node_address())]));
    while let Some(view) = served(&operator.gateway.cluster().await)
        && let Some(old) =
            view.voters().find(|peer| own.iter().any(|(me, new)| peer.voter == *me && peer.address != *new))
    {
        log::info!("waiting until the cluster gives up {} at its former address {}", old.voter, old.address);
        tokio::time::sleep(RETRY).await;
    }
}

/// Returns when the cluster serves, and is closed. The client port of `plan` explains a long wait.
async fn wait_for_cluster(operator: &Operator, plan: Option<&GatewayPlan>) -> Result<(), CommandError> {
    let mut closed = pin!(async {
        while let Err(failure) = close(operator).await {
            log::warn!("waiting for the cluster: {failure}");
            tokio::time::sleep(RETRY).await;
        }
    });
    if tokio::time::timeout(WAITING_PAGE_AFTER, &mut closed).await.is_err() {
        let page = plan.map(gateway::serve_waiting_page).transpose().map_err(CommandError::new)?;
        closed.await;
        OptionFuture::from(page.map(Server::stop_at_once)).await;
    }
    Ok(())
}

async fn close(operator: &Operator) -> Result<(), CommandError> {
    if !operator.has_accounts().await? {
        operator.write(CloseCluster {}).await?;
    }
    Ok(())
}

/// The server runs on after a failure.
async fn greet(welcome: &Welcome, operator: &Operator, settings: &Settings) -> ! {
    if let Err(failure) = welcome.print(operator, settings).await {
        complain(format_args!("lockstep: {failure}"));
    }
    std::future::pending().await
}
