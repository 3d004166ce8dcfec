//! The settings as values: one struct for each table of `config/default.toml`, one field for each key.
//!
//! Not here: the range of a number (`bounds.rs`), the form of a text (`forms.rs`), and the default
//! (`config/default.toml`).

use serde::Deserialize;
use std::net::SocketAddr;
use std::path::PathBuf;

/// The `[node]` table.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NodeSettings {
    /// The node's id. Elections prefer higher ids. 0 means not set, and a data node refuses to start with it.
    pub id: u32,
    pub data_dir: PathBuf,
    /// The peer port.
    pub listen: SocketAddr,
    /// The address that peers connect to. If it is empty, [`Settings::node_address`] uses `listen`.
    pub address: String,
}

/// The `[cluster]` table.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ClusterSettings {
    /// The data nodes that a new cluster is made of, `host:port`. Processes also ask them for the view later.
    pub seeds: Vec<String>,
    pub secret_file: PathBuf,
    /// The certificate that this process shows its peers, in PEM; empty: no TLS between peers.
    pub tls_certificate: PathBuf,
    pub tls_key: PathBuf,
    /// The authority that has signed the certificates of all peers.
    pub tls_authority: PathBuf,
    /// Whether peers without TLS are refused.
    pub tls_required: bool,
    /// Whether a peer port without a certificate may listen on an address that other machines reach.
    pub allow_remote_without_tls: bool,
    /// The pause before a silent seed or primary is asked again. The back-off of a joiner is a multiple of it.
    pub seek_interval_ms: u64,
}

/// The `[heartbeat]` table. All processes of a cluster must agree on it.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct HeartbeatSettings {
    /// How often a node sends a heartbeat to the primary.
    pub interval_ms: u64,
    /// A node is suspected after this time of silence. At least two intervals.
    pub timeout_ms: u64,
}

/// The `[replication]` table. All processes of a cluster must agree on it.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ReplicationSettings {
    /// How long the primary waits for a vote or an acknowledgement. Timeouts of campaigns and joins derive from it.
    pub vote_timeout_ms: u64,
    /// The first wait before an unanswered message of a write, read or join is resent.
    /// A new primary also waits at least this long before it logs the statistics of its view change.
    pub resend_ms: u64,
    /// Voting attempts for one batch.
    pub attempts_max: u32,
    /// Writes are refused while there are fewer replicas.
    pub min_replicas: u32,
}

/// The `[slow_replica]` table. All processes of a cluster must agree on it.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SlowReplicaSettings {
    /// Shorter delays do not count.
    pub limit_ms: u64,
    /// The budget of delay of a data node.
    pub window_s: u64,
    /// The first clean period of a node that was set aside.
    pub probation_ms: u64,
}

/// The `[batch]` table. All processes of a cluster must agree on it.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BatchSettings {
    /// The most writes in one batch.
    pub max_ops: usize,
    /// The size limit of a batch. Each write counts its text, plus a fixed amount if its answer is a stored message
    /// (`Action::weight`). A single larger write forms a batch of its own.
    pub max_bytes: usize,
}

/// The `[queue]` table.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct QueueSettings {
    /// The most writes, and the most reads, that may wait at the primary. A gateway counts both together.
    pub max_ops: usize,
}

/// The `[lock]` table. All processes of a cluster must agree on it.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LockSettings {
    /// How long an operation may wait for locks.
    pub timeout_ms: u64,
}

/// The `[election]` table. All processes of a cluster must agree on it.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ElectionSettings {
    /// How long a candidate waits for an answer (`Alive`) from a node with a higher id.
    pub answer_timeout_ms: u64,
    /// How long the candidate then waits for that node to announce its win (`Victory`). At least twice
    /// `answer_timeout_ms`.
    pub victory_timeout_ms: u64,
    /// The longest random wait before the next election. The primary also retries a removal or drain after this time.
    pub retry_ms: u64,
    /// How long a replica with a higher id waits before it asks to become primary, after its join or its last request.
    pub takeover_backoff_ms: u64,
    /// How long a candidate with a quorum waits for the other voters. It resends after a third of this time.
    pub gather_timeout_ms: u64,
    /// How long a candidate waits for all other data nodes after a restart, to compare its log with theirs.
    pub restart_timeout_ms: u64,
}

/// The `[sync]` table.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SyncSettings {
    /// How long the source or the joiner may be silent during a join.
    pub timeout_ms: u64,
    pub chunk_bytes: usize,
    /// The primary slows its writes after this many rounds that brought the joiner no nearer to the log's end.
    pub rounds_max: u32,
}

/// The `[idempotency]` table. All processes of a cluster must agree on it.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct IdempotencySettings {
    /// How long idempotency keys are kept. The records of events expire with them.
    pub retention_hours: u64,
}

/// The `[log]` table: the replicated log.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LogSettings {
    /// The most applied entries that are kept. A running join may keep more.
    pub retain_entries: u64,
    /// The same limit, in bytes.
    pub retain_bytes: u64,
}

/// The `[disk]` table.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DiskSettings {
    /// The space that a data node keeps for deletions and starts.
    pub reserve_bytes: u64,
}

/// The `[memory]` table.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MemorySettings {
    /// 0 stands for the memory that the system reports.
    pub total_bytes: u64,
}

/// The `[search]` table.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SearchSettings {
    /// The budget for the dictionaries and columns of a data node's index. 0 stands for a share of the memory.
    pub memory_bytes: u64,
}

/// The `[channels]` table.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ChannelSettings {
    /// Whether a post or upload at this gateway creates an unknown public channel, in a cluster without accounts.
    pub create_on_post: bool,
    /// Whether this gateway allows edits and deletions by callers without a token, in a cluster without accounts.
    pub edit: bool,
}

/// The `[files]` table: attachments of messages.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FileSettings {
    /// The limit on the total size of all files in the cluster, for uploads at this gateway and for `lockstep import`.
    pub max_bytes: u64,
    /// The limit on the size of one file, in the same places.
    pub max_file_bytes: u32,
    /// Whether the file or a variable sets the value. Only then does it win over the team's.
    #[serde(skip)]
    pub has_own_max_bytes: bool,
    #[serde(skip)]
    pub has_own_max_file_bytes: bool,
}

/// The `[gateway]` table: the web tier.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct GatewaySettings {
    /// The name of the gateway and of its witness.
    pub name: String,
    /// The client port.
    pub listen: SocketAddr,
    /// The URL for browsers. If it is empty, [`Settings::gateway_url`] uses `listen`.
    pub url: String,
    /// The first label of the name that leads to this machine alone. May be empty.
    pub subdomain: String,
    /// The data nodes to ask for the view. If the list is empty, [`Settings::data_nodes`] uses the seeds.
    pub data_nodes: Vec<String>,
    /// How long a request is held and retried.
    pub request_timeout_ms: u64,
    /// How often the view is refreshed in the background.
    pub refresh_ms: u64,
    pub header_timeout_ms: u64,
    pub body_timeout_ms: u64,
    pub header_bytes_max: usize,
    pub body_bytes_max: usize,
    pub connections_max: usize,
    /// 0 means no limit.
    pub connections_per_address_max: usize,
    /// The limit for one token, one address, or one user of a sign-in proxy. 0 means 1,000 in a cluster with accounts,
    /// and no
    /// limit in an open one.
    pub requests_per_second_max: u32,
    /// How long the gateway keeps serving after it is told to stop, while `/readyz` says 503.
    pub stop_delay_ms: u64,
    /// The certificate of the client port, with its chain, in PEM; empty: plain HTTP.
    pub tls_certificate: PathBuf,
    pub tls_key: PathBuf,
    /// The origins whose pages may call the API from a browser, in addition to `url`.
    pub allowed_origins: Vec<String>,
    /// The addresses of proxies that sign users in. In a cluster with accounts, the gateway trusts their usernames.
    pub sign_in_proxies: Vec<String>,
    /// The addresses of proxies whose `X-Forwarded-For` is believed.
    pub forwarding_proxies: Vec<String>,
    /// Whether the gateway turns accounts on before it serves its first client.
    pub require_accounts: bool,
    /// Whether the gateway serves clients on other machines while the cluster has no accounts.
    pub allow_remote_without_accounts: bool,
}

/// The `[sessions]` table: when a gateway no longer accepts the session of a browser.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SessionSettings {
    /// The time since the session's last request.
    pub idle_hours: u64,
    /// The time since the sign-in.
    pub lifetime_hours: u64,
}

/// The `[mail]` table: the SMTP server of a gateway.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MailSettings {
    /// Empty turns mail off.
    pub host: String,
    /// 0 selects the usual port of `security`.
    pub port: u16,
    pub security: String,
    pub user: String,
    pub password_file: PathBuf,
    pub from: String,
    /// How long an item must be new before it is mailed.
    pub delay_s: u64,
    /// The shortest time between two mails about a user's missed messages.
    pub spacing_s: u64,
}

/// The `[outgoing]` table: a gateway's connections to other servers.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OutgoingSettings {
    /// These `host:port` may be private, and may use plain HTTP.
    pub allowed_hosts: Vec<String>,
    pub tls_authority: PathBuf,
    pub rehearsal: bool,
    pub preview_any_host: bool,
    /// The URL may have a password.
    pub proxy: lockstep_outgoing::Secret,
    pub proxy_password_file: PathBuf,
    pub proxy_exceptions: Vec<String>,
    pub proxy_resolves: bool,
}

/// The `[calls]` table: a gateway's port for calls.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CallSettings {
    /// [`Settings::calls_listen`] parses it.
    pub listen: String,
    pub addresses: Vec<String>,
    pub web_addresses: Vec<String>,
    pub turn_urls: Vec<String>,
    pub turn_secret_file: PathBuf,
}

/// The `[witness]` table: a gateway's vote.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct WitnessSettings {
    /// Where the vote is kept; empty: this gateway does not vote.
    pub data_dir: PathBuf,
    /// Its peer port.
    pub listen: SocketAddr,
    /// The address that peers connect to. If it is empty, [`Settings::witness_address`] uses `listen`.
    pub address: String,
}

/// The `[metrics]` table.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MetricsSettings {
    /// The metrics port, which [`Settings::metrics_listen`] parses. Empty means none.
    pub listen: String,
    /// Whether a gateway also serves metrics to its clients.
    pub at_client_port: bool,
}

/// The `[logger]` table: diagnostic output.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LoggerSettings {
    /// One of `off`, `error`, `warn`, `info`, `debug`, `trace`.
    pub level: String,
}

/// All settings, checked. One field for each table of `config/default.toml`.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Settings {
    pub node: NodeSettings,
    pub cluster: ClusterSettings,
    pub heartbeat: HeartbeatSettings,
    pub replication: ReplicationSettings,
    pub slow_replica: SlowReplicaSettings,
    pub batch: BatchSettings,
    pub queue: QueueSettings,
    pub lock: LockSettings,
    pub election: ElectionSettings,
    pub sync: SyncSettings,
    pub idempotency: IdempotencySettings,
    pub log: LogSettings,
    pub disk: DiskSettings,
    pub memory: MemorySettings,
    pub search: SearchSettings,
    pub channels: ChannelSettings,
    pub files: FileSettings,
    pub gateway: GatewaySettings,
    pub sessions: SessionSettings,
    pub mail: MailSettings,
    pub outgoing: OutgoingSettings,
    pub witness: WitnessSettings,
    pub acme: super::AcmeSettings,
    pub backup: super::BackupSettings,
    pub metrics: MetricsSettings,
    pub calls: CallSettings,
    pub logger: LoggerSettings,
    /// Problems that do not prevent the start. [`Settings::load`] prints them.
    #[serde(skip)]
    pub warnings: Vec<String>,
}
