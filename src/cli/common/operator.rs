//! The client of the peer ports that all commands with `--config` use. It finds the nodes, and explains why a cluster
//! does not answer.

use super::CommandError;
use super::peer_key::peer_key;
use super::terminal::safe;
use crate::settings::Settings;
use futures_util::future::join_all;
use lockstep_actors::gateway::{ClientRequest, ClusterReport, Gateway, GatewayActor, GatewayConfig, GatewayHandle};
use lockstep_console::output::complain;
use lockstep_gateway::auth::mail_keys::MailKeys;
use lockstep_gateway::maintenance::dns::TeamName;
use lockstep_gateway::maintenance::file_limits::{FileLimits, OwnFileLimits};
use lockstep_gateway::maintenance::settings::TeamSettings;
use lockstep_gateway::service::ClientService;
use lockstep_gateway::service::tokens::SessionLimits;
use lockstep_outgoing::http::Policy;
use lockstep_peer::maintenance::Notice;
use lockstep_peer::requests::RequestClient;
use lockstep_peer::versions::TOO_OLD;
use lockstep_protocol::ids::Address;
use lockstep_protocol::operation::{Answer, OperationError};
use lockstep_protocol::outlook::FaultTolerance;
use lockstep_setup::known_nodes::nodes_to_ask;
use std::cell::Cell;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// The pause between two reports while a command waits for a change.
pub const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// How long one process may take to answer, or to make itself known.
pub const NODE_TIMEOUT: Duration = Duration::from_secs(5);

/// After this time without a primary, a command says why it waits.
const NOTICE_AFTER: Duration = Duration::from_secs(3);

/// An operator's client for the peer ports.
pub struct Operator {
    /// A `GatewayActor` inside this command's process. It finds the nodes, and sends requests to the primary.
    pub gateway: Gateway,
    /// Calls one specific node.
    pub port: RequestClient,
    pub own_file_limits: OwnFileLimits,
    pub mail_keys: MailKeys,
    pub timeout: Duration,
    team_name: Option<TeamName>,
    pub policy: Arc<Policy>,
    /// Of many requests that wait together, only one asks for the cause, and prints it.
    has_told_of_wait: Cell<bool>,
}

impl Operator {
    /// Takes the data nodes, the credentials and the limits of files from the settings of any process.
    pub fn new(config: &Path, timeout: Duration) -> Result<Self, CommandError> {
        let (settings, _) = Settings::load_any(config)?;
        let data_nodes = nodes_to_ask(config, &settings);
        let key = peer_key(&settings)?;
        let config = GatewayConfig {
            data_nodes,
            cluster: None,
            request_timeout: timeout,
            refresh: Duration::from_secs(1),
            requests_max: 1_024,
            machine: None,
        };
        // Most commands contact no other server, so an unreadable file must not stop them. None may avoid the proxy.
        let policy = settings.outgoing_policy().unwrap_or_else(|error| {
            if settings.has_outgoing_proxy() { Policy::defective(error.to_string()) } else { Policy::default() }
        });
        let seed = u64::from_le_bytes(lockstep_setup::random()?);
        let gateway = Gateway::default();
        let shown = key.clone();
        gateway.start_here(move || {
            GatewayActor::new(config, Box::new(RequestClient::new(&shown, "operator", None)), seed, Arc::default())
        });
        Ok(Self {
            gateway,
            port: RequestClient::new(&key, "operator", None),
            own_file_limits: crate::gateway::file_limits(&settings),
            mail_keys: MailKeys::new(key.secrets.clone()),
            timeout,
            team_name: crate::gateway::team_name(&settings),
            policy: policy.in_rehearsal(settings.outgoing.rehearsal).into(),
            has_told_of_wait: Cell::new(false),
        })
    }

    /// The limits that hold at this machine.
    pub async fn file_limits(&self) -> Result<FileLimits, CommandError> {
        Ok(self.own_file_limits.over(self.service().read_metadata::<TeamSettings>().await?.files))
    }

    /// A warning, if the DNS does not lead people to each machine.
    pub async fn dns_problem(&self, report: &ClusterReport) -> Option<String> {
        self.team_name.as_ref()?.problem(report).await
    }

    pub fn is_rehearsal(&self) -> bool {
        self.policy.is_rehearsal()
    }

    pub async fn warn_of_dns(&self, report: &ClusterReport) {
        if let Some(problem) = self.dns_problem(report).await {
            complain(format_args!("lockstep: warning: {problem}"));
        }
    }

    /// For the cluster metadata. It serves no session.
    pub fn service(&self) -> ClientService {
        ClientService::new(Arc::new(self.gateway.clone()), SessionLimits { idle_hours: 0, lifetime_hours: 0 })
            .with_policy(self.policy.clone())
    }

    /// Sends a request to the primary. If there is none until the timeout ends, the error names the cause.
    pub async fn call(&self, call: ClientRequest) -> Result<Answer, CommandError> {
        self.call_reporting(call, |notice| complain(format_args!("lockstep: {notice}"))).await
    }

    async fn call_reporting(&self, call: ClientRequest, on_wait: impl Fn(String)) -> Result<Answer, CommandError> {
        let notice = async {
            tokio::time::sleep(NOTICE_AFTER).await;
            if !self.gateway.ready().await && self.timeout > 2 * NOTICE_AFTER && !self.has_told_of_wait.replace(true) {
                let cause = CommandError::unavailable(&self.gateway.cluster().await);
                on_wait(format!("{cause}; retrying for {} s", self.timeout.as_secs()));
            }
            std::future::pending().await
        };
        let answer = tokio::select! {
            answer = self.gateway.call(call) => answer,
            never = notice => never,
        };
        self.has_told_of_wait.set(false);
        if matches!(answer, Answer::Failed(OperationError::NotPrimary { .. })) {
            return Err(CommandError::unavailable(&self.gateway.cluster().await));
        }
        Ok(answer)
    }

    /// Asks all nodes until their report `is_enough`, or the timeout ends. Returns the last report.
    pub async fn report_when(&self, is_enough: impl Fn(&ClusterReport) -> bool) -> ClusterReport {
        let begin = Instant::now();
        loop {
            let report = self.gateway.cluster().await;
            if is_enough(&report) || begin.elapsed() >= self.timeout {
                return report;
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// The URL of a gateway that is not missing. Waits a few seconds for a gateway that is just starting.
    pub async fn gateway_url(&self) -> Option<String> {
        let begin = Instant::now();
        loop {
            let report = self.gateway.cluster().await;
            let missing = report.missing_gateways();
            let seen = report.reports().flat_map(|report| &report.gateways);
            let live = seen.filter(|gateway| missing.iter().all(|missing| missing.name != gateway.name)).min();
            if live.is_some() || begin.elapsed() >= NODE_TIMEOUT.min(self.timeout) {
                return live.map(|gateway| gateway.url.trim_end_matches('/').to_owned());
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Notifies all data nodes that respond. Failures are ignored, because only `lockstep status` and the metrics are
    /// affected.
    pub async fn notify(&self, report: &ClusterReport, notice: &Notice) {
        let nodes = report.nodes.iter().filter(|node| node.voter.as_ref().is_none_or(|voter| voter.node().is_some()));
        join_all(nodes.map(|node| self.port.notify(&node.address, notice))).await;
    }
}

/// The nodes whose program is too old for its answer to be used.
pub fn old_programs(report: &ClusterReport) -> impl Iterator<Item = Address> {
    let old = report.nodes.iter().filter(|node| node.report.as_ref().is_err_and(|reason| reason.contains(TOO_OLD)));
    old.map(|node| node.address.clone())
}

impl CommandError {
    /// Explains why a cluster with this report does not serve.
    pub fn unavailable(report: &ClusterReport) -> Self {
        let states = report.nodes.iter().filter_map(|node| match &node.report {
            Err(reason) => Some(format!("{}: {reason}", node.address)),
            Ok(own) if report.view.is_none() || own.is_raising() => {
                Some(format!("{}: {}", node.address, own.status.waiting_for))
            }
            Ok(_) => None,
        });
        let states = states.collect::<Vec<_>>().join("; ");
        let outlook = report.view.as_deref().map(|view| {
            let (live, copies_min) = report.live_voters(view);
            FaultTolerance::new(view, &live, copies_min)
        });
        Self::new(safe(&match outlook {
            _ if report.reports().next().is_none() => {
                format!(
                    "no data node answers ({states}). Check that the nodes run, and the table [cluster] of the settings"
                )
            }
            None => format!("the cluster has not started yet ({states})"),
            Some(outlook) if !outlook.can_serve => format!("there is no primary; {} ({states})", outlook.text()),
            Some(_) => "there is no primary at the moment; it is safe to run the command again".to_owned(),
        }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_chat::ReadAccess;

    #[actix_rt::test]
    async fn calls_that_wait_together_print_one_notice() {
        let (folder, closed) =
            (tempfile::tempdir().expect("a folder"), tokio::net::TcpSocket::new_v4().expect("a socket"));
        closed.bind(([127, 0, 0, 1], 0).into()).expect("a port");
        let (config, secret, seed) =
            (folder.path().join("a.toml"), folder.path().join("secret"), closed.local_addr().expect("bound"));
        let settings = format!("[gateway]\nname = 'a'\n[cluster]\nseeds = ['{seed}']\nsecret_file = {secret:?}\n");
        std::fs::write(&config, settings).and_then(|()| std::fs::write(secret, "s".repeat(32))).expect("written");
        let operator = Operator::new(&config, Duration::from_secs(60)).expect("settings");
        let (on_wait, mut notices) = tokio::sync::mpsc::unbounded_channel();
        let call = |_| {
            operator
                .call_reporting(ClientRequest::Read(ReadAccess.into()), |notice| on_wait.send(notice).expect("heard"))
        };
        let first = async {
            assert!(notices.recv().await.is_some_and(|notice| notice.contains("no data node answers")));
            operator.gateway.cluster().await // The other requests would have asked for the cause before this.
        };
        tokio::select! {
            _ = join_all((0..5).map(call)) => panic!("no notice came"),
            _ = first => {}
        }
        assert!(notices.is_empty());
    }
}
