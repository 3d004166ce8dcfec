//! Values derived from the settings: limits of the protocol, voters, addresses and the secret.

use super::{ClusterSettings, GatewaySettings, Secret, Settings};
use lockstep_net::tls::TlsFiles;
use lockstep_protocol::ids::{Address, NodeId, Voter, WitnessName};
use lockstep_protocol::machine::{Limits, Timing};
use std::net::SocketAddr;

impl Settings {
    /// The time limits of the protocol.
    pub fn timing(&self) -> Timing {
        Timing {
            heartbeat_interval_ms: self.heartbeat.interval_ms,
            heartbeat_timeout_ms: self.heartbeat.timeout_ms,
            vote_timeout_ms: self.replication.vote_timeout_ms,
            slow_replica_limit_ms: self.slow_replica.limit_ms,
            slow_replica_window_ms: self.slow_replica.window_s * 1_000,
            probation_ms: self.slow_replica.probation_ms,
            resend_ms: self.replication.resend_ms,
            lock_timeout_ms: self.lock.timeout_ms,
            election_answer_timeout_ms: self.election.answer_timeout_ms,
            election_victory_timeout_ms: self.election.victory_timeout_ms,
            election_retry_ms: self.election.retry_ms,
            takeover_backoff_ms: self.election.takeover_backoff_ms,
            gather_timeout_ms: self.election.gather_timeout_ms,
            restart_timeout_ms: self.election.restart_timeout_ms,
            sync_timeout_ms: self.sync.timeout_ms,
            seek_interval_ms: self.cluster.seek_interval_ms,
        }
    }

    /// The other limits of the protocol.
    pub fn limits(&self) -> Limits {
        Limits {
            batch_ops_max: self.batch.max_ops,
            batch_bytes_max: self.batch.max_bytes,
            queue_ops_max: self.queue.max_ops,
            attempts_max: self.replication.attempts_max,
            replicas_min: self.replication.min_replicas,
            idempotency_retention_us: self.idempotency.retention_hours * 3_600 * 1_000_000,
            log_retain_entries: self.log.retain_entries,
            log_retain_bytes: self.log.retain_bytes,
            chunk_bytes: self.sync.chunk_bytes,
            sync_rounds_max: self.sync.rounds_max,
        }
    }

    pub fn node_voter(&self) -> Voter {
        Voter::Replica(NodeId(self.node.id))
    }

    /// How others reach the data node's peer port.
    pub fn node_address(&self) -> Address {
        address_or(&self.node.address, self.node.listen)
    }

    /// How browsers reach the gateway.
    pub fn gateway_url(&self) -> String {
        let GatewaySettings { url, listen, .. } = &self.gateway;
        let scheme = if self.gateway_tls().is_some() { "https" } else { "http" };
        if url.is_empty() { format!("{scheme}://{listen}") } else { url.clone() }
    }

    /// The certificate of the client port.
    pub fn gateway_tls(&self) -> Option<TlsFiles> {
        let GatewaySettings { tls_certificate, tls_key, .. } = &self.gateway;
        let files =
            TlsFiles { certificate: tls_certificate.clone(), key: tls_key.clone(), authority: None, host: None };
        Some(files).filter(|files| !files.certificate.as_os_str().is_empty())
    }

    /// The certificate that this process shows its peers.
    pub fn cluster_tls(&self) -> Option<TlsFiles> {
        let ClusterSettings { tls_certificate, tls_key, tls_authority, .. } = &self.cluster;
        let authority = Some(tls_authority.clone());
        let files = TlsFiles { certificate: tls_certificate.clone(), key: tls_key.clone(), authority, host: None };
        Some(files).filter(|files| !files.certificate.as_os_str().is_empty())
    }

    /// None if this gateway does not vote.
    pub fn witness_voter(&self) -> Option<Voter> {
        let votes = !self.witness.data_dir.as_os_str().is_empty();
        votes.then(|| Voter::Witness(WitnessName::new(&self.gateway.name)))
    }

    /// How others reach the witness's peer port.
    pub fn witness_address(&self) -> Address {
        address_or(&self.witness.address, self.witness.listen)
    }

    /// The seeds, sorted, each once: all nodes of a new cluster must have the same.
    pub fn seeds(&self) -> Vec<Address> {
        sorted(&self.cluster.seeds)
    }

    /// The data nodes that a gateway may ask, sorted: its own list, or the seeds.
    pub fn data_nodes(&self) -> Vec<Address> {
        let own = &self.gateway.data_nodes;
        if own.is_empty() { self.seeds() } else { sorted(own) }
    }

    /// Behind a proxy, the client port may be local although people come from far away.
    pub fn calls_listen(&self) -> SocketAddr {
        let is_public = lockstep_net::forms::public_name(&self.gateway.url).is_some();
        let ip = if is_public { std::net::Ipv6Addr::UNSPECIFIED.into() } else { self.gateway.listen.ip() };
        self.calls.listen.parse().unwrap_or(SocketAddr::new(ip, 8443))
    }

    pub fn metrics_listen(&self) -> Option<SocketAddr> {
        self.metrics.listen.parse().ok() // After validation, only an empty text fails to parse.
    }

    /// Reads the cluster's secret from its file, and again when the file changes.
    pub fn secrets(&self) -> Result<lockstep_net::Secrets, String> {
        Secret::follow(&self.cluster.secret_file)
    }
}

fn address_or(address: &str, listen: SocketAddr) -> Address {
    if address.is_empty() { Address::new(&listen.to_string()) } else { Address::new(address) }
}

fn sorted(addresses: &[String]) -> Vec<Address> {
    let mut all: Vec<Address> = addresses.iter().map(|text| Address::new(text)).collect();
    all.sort();
    all.dedup();
    all
}
