//! Keeps the facts for operators that are not part of the protocol: the time of the last backup, and the last probe of
//! each gateway.
//!
//! Each data node keeps its own record, and `lockstep status` merges them.

use super::versions::{header_text, parse_header, sender, url};
use actix_web::http::header::HeaderMap;
use lockstep_actors::gateway::{GatewayContact, Maintenance, ProcessFacts};
use lockstep_actors::metrics::StorageMetrics;
use lockstep_actors::runtime::heard::{COMMANDS, GATEWAY_TIMEOUT, NAMES_MAX};
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// In a gateway's probes: its `gateway.refresh_ms`.
pub const REFRESH_HEADER: &str = "lockstep-refresh-ms";
/// In a gateway's probes: present if it has a peer certificate, but not `cluster.tls_required`.
pub const TLS_OPTIONAL_HEADER: &str = "lockstep-tls-optional";

/// In a gateway's probes: the URL that leads to its machine alone, if it has one.
pub const MACHINE_URL_HEADER: &str = "lockstep-machine-url";
/// In a gateway's probes: how many people are connected to it.
pub const PEOPLE_HEADER: &str = "lockstep-people";
/// In a gateway's probes: present if a panic boundary has caught a panic lately.
pub const PANICKED_HEADER: &str = "lockstep-panicked";
/// In a gateway's probes: present if other machines may reach it, and it serves them only with accounts.
pub const NEEDS_ACCOUNTS_HEADER: &str = "lockstep-needs-accounts";

/// The interval of a gateway that does not announce its own.
const REFRESH_MS: u32 = 1_000;
/// A gateway is overdue after two intervals and this time.
const GRACE: Duration = Duration::from_secs(1);
/// The file in the data directory with the time of the last backup, in microseconds since 1970.
const BACKUP_FILE: &str = "LAST_BACKUP";

/// A fact that an operator's command reports to the data nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Notice {
    /// A backup of this moment is whole and on its disk.
    BackupMade(Timestamp),
    /// This gateway was stopped for good.
    GatewayGone(String),
    /// The snapshot with this ticket is no longer needed.
    SnapshotRead(u64),
}

struct Probe {
    at: Instant,
    refresh: Duration,
    url: Option<String>,
    machine_url: Option<String>,
    is_tls_optional: bool,
    people: Option<u32>,
    has_panicked: bool,
    needs_accounts: bool,
}

/// The record of one node.
pub struct MaintenanceRecord {
    backup_file: PathBuf,
    /// 0 if no backup is known.
    backup_at_us: AtomicU64,
    probes: Mutex<BTreeMap<String, Probe>>,
    started_at: Instant,
    /// As in [`Maintenance`].
    pub needs_tls: AtomicBool,
}

impl MaintenanceRecord {
    /// A missing or damaged file means that no backup is known, which errs towards a problem.
    pub fn read(data_dir: &Path) -> Self {
        let backup_file = data_dir.join(BACKUP_FILE);
        let backup_at_us = std::fs::read_to_string(&backup_file).ok().and_then(|text| text.trim().parse().ok());
        Self {
            backup_file,
            backup_at_us: AtomicU64::new(backup_at_us.unwrap_or(0)),
            probes: Mutex::default(),
            started_at: Instant::now(),
            needs_tls: AtomicBool::default(),
        }
    }

    pub fn backup_at(&self) -> Option<Timestamp> {
        Some(Timestamp(self.backup_at_us.load(Ordering::Relaxed))).filter(|at| at.0 > 0)
    }

    /// Blocks while it writes the file.
    pub fn record_backup(&self, at: Timestamp) -> io::Result<()> {
        self.backup_at_us.store(at.0, Ordering::Relaxed);
        std::fs::write(&self.backup_file, format!("{}\n", at.0))
    }

    /// Records a `leading` request, unless a command has sent it.
    pub fn hear_probe(&self, headers: &HeaderMap) {
        let Some(name) = sender(headers).filter(|name| !COMMANDS.contains(name)) else { return };
        let refresh_ms = parse_header(headers, REFRESH_HEADER);
        let probe = Probe {
            at: Instant::now(),
            refresh: Duration::from_millis(refresh_ms.unwrap_or(REFRESH_MS).into()),
            url: url(headers).map(str::to_owned),
            machine_url: header_text(headers, MACHINE_URL_HEADER).map(str::to_owned),
            is_tls_optional: headers.contains_key(TLS_OPTIONAL_HEADER),
            people: parse_header(headers, PEOPLE_HEADER),
            has_panicked: headers.contains_key(PANICKED_HEADER),
            needs_accounts: headers.contains_key(NEEDS_ACCOUNTS_HEADER),
        };
        let mut probes = self.recent_probes();
        if probes.len() < NAMES_MAX || probes.contains_key(name) {
            probes.insert(name.to_owned(), probe);
        }
    }

    pub fn forget(&self, gateway: &str) {
        self.recent_probes().remove(gateway);
    }

    /// `is_tls_optional` is about this process.
    pub fn report(&self, is_tls_optional: bool) -> Maintenance {
        let contact = |(name, probe): (&String, &Probe)| GatewayContact {
            name: name.clone(),
            url: probe.url.clone(),
            machine_url: probe.machine_url.clone(),
            silent_ms: u64::try_from(probe.at.elapsed().as_millis()).unwrap_or(u64::MAX),
            is_overdue: probe.at.elapsed() > 2 * probe.refresh + GRACE,
            is_tls_optional: probe.is_tls_optional,
            people: probe.people,
            has_panicked: probe.has_panicked,
            needs_accounts: probe.needs_accounts,
        };
        let gateways = self.recent_probes().iter().map(contact).collect();
        let needs_tls = self.needs_tls.load(Ordering::Relaxed);
        Maintenance { backup_at: self.backup_at(), is_tls_optional, needs_tls, gateways, ..Maintenance::default() }
    }

    pub fn process(&self, storage: &StorageMetrics) -> ProcessFacts {
        ProcessFacts {
            host_name: nix::sys::utsname::uname().map(|all| all.nodename().display().to_string()).unwrap_or_default(),
            running_s: self.started_at.elapsed().as_secs(),
            flush_us: storage.recent_flush_us.load(Ordering::Relaxed),
            wall_clock: Some(lockstep_actors::wall_clock::now()),
            has_panicked: lockstep_actors::panics::is_recent(),
        }
    }

    fn recent_probes(&self) -> MutexGuard<'_, BTreeMap<String, Probe>> {
        let mut probes = self.probes.lock().unwrap_or_else(PoisonError::into_inner);
        probes.retain(|_, probe| probe.at.elapsed() < GATEWAY_TIMEOUT);
        probes
    }
}
