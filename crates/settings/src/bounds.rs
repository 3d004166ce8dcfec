//! Checks the range of every number, the relations between numbers, and the keys that each process needs.
//!
//! With a number out of range, a process would start and fail later, far from the typing error.

use super::layers::Layers;
use super::{Role, SettingsError};
use lockstep_outgoing::mail::{Security, is_sender};
use std::net::IpAddr;

/// The inclusive range of one number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Bound {
    /// Its dotted key.
    pub key: &'static str,
    pub min: i64,
    pub max: i64,
    /// Shown in errors.
    pub unit: &'static str,
}

impl Bound {
    /// The range, for errors.
    pub fn allowed(&self) -> String {
        format!("a whole number from {} to {} ({})", self.min, self.max, self.unit)
    }
}

const fn bound(key: &'static str, min: i64, max: i64, unit: &'static str) -> Bound {
    Bound { key, min, max, unit }
}

const MS: &str = "milliseconds";
const BYTES: &str = "bytes";
const MINUTE_MS: i64 = 60_000;
const HOUR_MS: i64 = 60 * MINUTE_MS;
const MIB: i64 = 1 << 20;

/// The range of every number in the settings.
pub const BOUNDS: &[Bound] = &[
    bound("node.id", 0, u32::MAX as i64, "an id; 0 stands for not set"),
    bound("cluster.seek_interval_ms", 10, MINUTE_MS, MS),
    bound("heartbeat.interval_ms", 10, MINUTE_MS, MS),
    bound("heartbeat.timeout_ms", 20, 10 * MINUTE_MS, MS),
    bound("replication.vote_timeout_ms", 10, 10 * MINUTE_MS, MS),
    bound("replication.resend_ms", 10, MINUTE_MS, MS),
    bound("replication.attempts_max", 1, 100, "attempts"),
    bound("replication.min_replicas", 1, 1_000, "data nodes"),
    bound("slow_replica.limit_ms", 1, 10 * MINUTE_MS, MS),
    bound("slow_replica.window_s", 1, 3_600, "seconds"),
    bound("slow_replica.probation_ms", 0, 60 * MINUTE_MS, MS),
    bound("batch.max_ops", 1, 100_000, "writes"),
    bound("batch.max_bytes", 1_024, 64 * MIB, BYTES),
    bound("queue.max_ops", 1, 1_000_000, "requests"),
    bound("lock.timeout_ms", 10, 10 * MINUTE_MS, MS),
    bound("election.answer_timeout_ms", 10, MINUTE_MS, MS),
    bound("election.victory_timeout_ms", 20, 10 * MINUTE_MS, MS),
    bound("election.retry_ms", 10, 10 * MINUTE_MS, MS),
    bound("election.takeover_backoff_ms", 0, 24 * HOUR_MS, MS),
    bound("election.gather_timeout_ms", 10, MINUTE_MS, MS),
    bound("election.restart_timeout_ms", 10, 10 * MINUTE_MS, MS),
    bound("sync.timeout_ms", 100, HOUR_MS, MS),
    bound("sync.chunk_bytes", 1_024, 16 * MIB, BYTES),
    bound("sync.rounds_max", 1, 10_000, "rounds"),
    bound("idempotency.retention_hours", 1, 24 * 365, "hours"),
    bound("log.retain_entries", 1, 10_000_000, "entries"),
    bound("log.retain_bytes", 1 << 20, 1 << 40, "bytes"),
    bound("disk.reserve_bytes", 0, 1 << 40, "bytes"),
    bound("memory.total_bytes", 0, 1 << 50, "bytes; 0 stands for the machine's memory"),
    bound("search.memory_bytes", 0, 1 << 40, "bytes; 0 stands for a share of the memory"),
    bound("acme.http_port", 1, 65_535, "a port"),
    bound("backup.hour", 0, 23, "an hour in UTC"),
    bound("backup.keep", 1, 10_000, "files"),
    bound("files.max_bytes", 0, 1 << 50, "bytes; 0 for no files"),
    bound("files.max_file_bytes", 1_024, 2_048 * MIB, BYTES),
    bound("gateway.request_timeout_ms", 100, HOUR_MS, MS),
    bound("gateway.refresh_ms", 10, 10 * MINUTE_MS, MS),
    bound("gateway.header_timeout_ms", 100, HOUR_MS, MS),
    bound("gateway.body_timeout_ms", 100, HOUR_MS, MS),
    bound("gateway.header_bytes_max", 1_024, 128 * 1_024, BYTES),
    bound("gateway.body_bytes_max", 1_024, 64 * MIB, BYTES),
    bound("gateway.connections_max", 1, 1_000_000, "connections"),
    bound("gateway.connections_per_address_max", 0, 1_000_000, "connections; 0 for no limit"),
    bound("gateway.requests_per_second_max", 0, 1_000_000, "requests; 0 for the usual limit"),
    bound("gateway.stop_delay_ms", 0, 10 * MINUTE_MS, MS),
    // The last use of a session is recorded only about once an hour.
    bound("sessions.idle_hours", 2, 100 * 365 * 24, "hours"),
    bound("sessions.lifetime_hours", 1, 100 * 365 * 24, "hours"),
    bound("mail.port", 0, 65_535, "a port; 0 for the usual one"),
    bound("mail.delay_s", 1, 86_400, "seconds"),
    bound("mail.spacing_s", 1, 7 * 86_400, "seconds"),
];

/// The longest name of a gateway.
const NAME_BYTES_MAX: usize = 40;

/// Checks all numbers and the cluster's TLS keys, and then the keys that this role needs.
pub(super) fn check(layers: &Layers, role: Role) -> Result<(), SettingsError> {
    for bound in BOUNDS {
        let fits = (bound.min..=bound.max).contains(&layers.number(bound.key));
        refuse_unless(fits, layers, bound.key, &bound.allowed())?;
    }
    check_relations(layers)?;
    all_or_none(layers, &["cluster.tls_certificate", "cluster.tls_key", "cluster.tls_authority"])?;
    if layers.is_true("cluster.tls_required") {
        must_be_set(layers, "cluster.tls_certificate", "a PEM file, because `cluster.tls_required` is set")?;
    }
    match role {
        Role::Node => check_node(layers),
        Role::Gateway => check_gateway(layers),
    }
}

/// Checks the relations between two numbers. The error names the origin of the one that the user set.
fn check_relations(layers: &Layers) -> Result<(), SettingsError> {
    let least = |key: &str, times: i64, of: &str| {
        let min = times * layers.number(of);
        let blamed = if layers.is_default(key) { of } else { key };
        let allowed = format!("at least {min}, which is {times} x `{of}`");
        if layers.number(key) >= min { Ok(()) } else { Err(layers.refused(key, blamed, &allowed)) }
    };
    least("heartbeat.timeout_ms", 2, "heartbeat.interval_ms")?;
    least("election.victory_timeout_ms", 2, "election.answer_timeout_ms")?;
    least("replication.vote_timeout_ms", 2, "replication.resend_ms")?;
    least("replication.vote_timeout_ms", 1, "election.gather_timeout_ms")?;
    least("sync.timeout_ms", 8, "replication.resend_ms")?;
    least("gateway.request_timeout_ms", 1, "lock.timeout_ms")
}

fn check_node(layers: &Layers) -> Result<(), SettingsError> {
    refuse_unless(layers.number("node.id") > 0, layers, "node.id", "a number from 1, different on each data node")?;
    must_be_set(layers, "node.data_dir", "the directory for this node's data")?;
    let seeds = "the peer addresses of the cluster's first data nodes, such as [\"10.0.0.1:7101\", \"10.0.0.2:7101\"]";
    must_be_set(layers, "cluster.seeds", seeds)?;
    must_be_set(layers, "cluster.secret_file", "a file with the cluster's secret")
}

fn check_gateway(layers: &Layers) -> Result<(), SettingsError> {
    let name = layers.text("gateway.name");
    let fits = (1..=NAME_BYTES_MAX).contains(&name.len())
        && name.bytes().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-' || b == b'_');
    refuse_unless(fits, layers, "gateway.name", "1 to 40 characters of a-z, 0-9, _ and -")?;
    // A number is a data node's id: `lockstep remove 1` must not have two meanings.
    let is_number = name.bytes().all(|b| b.is_ascii_digit());
    refuse_unless(
        !is_number,
        layers,
        "gateway.name",
        "a name that is not only digits: a number is the id of a data node",
    )?;
    super::serving::check(layers)?;
    all_or_none(layers, &["gateway.tls_certificate", "gateway.tls_key"])?;
    check_mail(layers)?;
    check_calls(layers)?;
    if layers.is_empty("gateway.data_nodes") {
        must_be_set(layers, "cluster.seeds", "the peer addresses of data nodes, or set `gateway.data_nodes`")?;
    }
    must_be_set(layers, "cluster.secret_file", "a file with the cluster's secret")
}

fn check_mail(layers: &Layers) -> Result<(), SettingsError> {
    let is_known = Security::named(layers.text("mail.security")).is_some();
    refuse_unless(is_known, layers, "mail.security", "one of starttls, tls, none")?;
    if layers.is_empty("mail.host") {
        return Ok(());
    }
    let host = layers.text("mail.host");
    let is_host =
        host.parse::<IpAddr>().is_ok() || host.bytes().all(|b| b.is_ascii_alphanumeric() || b"-._".contains(&b));
    refuse_unless(
        is_host,
        layers,
        "mail.host",
        "a host such as \"smtp.example.org\"; its port belongs in `mail.port`",
    )?;
    let sender = "the sender of the emails, such as \"Acme chat <chat@example.org>\"";
    refuse_unless(is_sender(layers.text("mail.from")), layers, "mail.from", sender)?;
    match (layers.is_empty("mail.user"), layers.is_empty("mail.password_file")) {
        (false, true) => must_be_set(layers, "mail.password_file", "a file with the password of `mail.user`"),
        (true, false) => must_be_set(layers, "mail.user", "the user for the password in `mail.password_file`"),
        (true, true) | (false, false) => Ok(()),
    }
}

fn check_calls(layers: &Layers) -> Result<(), SettingsError> {
    for (key, count_max) in [("calls.web_addresses", 8), ("calls.turn_urls", 4)] {
        refuse_unless(layers.count(key) <= count_max, layers, key, &format!("a list of at most {count_max}"))?;
    }

    match (layers.is_empty("calls.turn_urls"), layers.is_empty("calls.turn_secret_file")) {
        (false, true) => must_be_set(layers, "calls.turn_secret_file", "a file with the TURN server's shared secret"),
        (true, false) => must_be_set(layers, "calls.turn_urls", "the URLs of the TURN server, or remove its secret"),
        (true, true) | (false, false) => Ok(()),
    }
}

/// TLS needs all of its files.
fn all_or_none(layers: &Layers, keys: &[&str]) -> Result<(), SettingsError> {
    let (missing, set): (Vec<&str>, Vec<&str>) = keys.iter().partition(|key| layers.is_empty(key));
    match (missing.first(), set.first()) {
        (Some(missing), Some(set)) => must_be_set(layers, missing, &format!("a PEM file, because `{set}` is set")),
        _ => Ok(()),
    }
}

fn must_be_set(layers: &Layers, key: &str, allowed: &str) -> Result<(), SettingsError> {
    refuse_unless(!layers.is_empty(key), layers, key, allowed)
}

fn refuse_unless(fits: bool, layers: &Layers, key: &str, allowed: &str) -> Result<(), SettingsError> {
    if fits { Ok(()) } else { Err(layers.refused(key, key, allowed)) }
}
