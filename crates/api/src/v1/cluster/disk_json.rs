//! The JSON of a node's disk, and the warning about disks that fill up.

use lockstep_actors::gateway::{ClusterReport, DiskKinds, NodeReport};
use lockstep_gateway::maintenance::problems::{self, Problem};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use utoipa::ToSchema;

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = Disk)]
pub struct DiskJson {
    /// The size of the data directory.
    pub used_bytes: u64,
    pub free_bytes: u64,
    /// `enough`, `low`, `no_files` or `no_texts`.
    #[serde(rename = "room")]
    pub disk_level: Cow<'static, str>,
    /// None for a node of an earlier release.
    pub kinds: Option<KindsJson>,
}

/// The parts of a data directory. Deleted data counts until the node has freed its disk space.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = DiskKinds)]
pub struct KindsJson {
    pub files_bytes: u64,
    /// With accounts, channels and all other records.
    pub messages_bytes: u64,
    pub search_bytes: u64,
    /// The newest writes, which a node keeps a second time.
    pub log_bytes: u64,
    /// Kept free for deletions and starts.
    pub reserve_bytes: u64,
}

impl DiskJson {
    pub fn of(report: &NodeReport) -> Option<Self> {
        let disk = report.disk?;
        let kinds = |DiskKinds { files_bytes, messages_bytes, search_bytes, reserve_bytes }| {
            let others = [files_bytes, messages_bytes, search_bytes, reserve_bytes];
            let log_bytes = others.into_iter().fold(disk.used_bytes, u64::saturating_sub);
            KindsJson { files_bytes, messages_bytes, search_bytes, log_bytes, reserve_bytes }
        };
        let disk_level = report.status.disk_level.name().into();
        Some(Self {
            used_bytes: disk.used_bytes,
            free_bytes: disk.free_bytes,
            disk_level,
            kinds: disk.kinds.map(kinds),
        })
    }
}

/// Disks that fill up.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = DiskProblem)]
pub struct DiskProblemJson {
    /// For the whole cluster: `low`, `no_files` or `no_texts`.
    #[serde(rename = "room")]
    pub disk_level: Cow<'static, str>,
    /// Names the nodes, and the effect.
    pub text: String,
    pub remedy: String,
}

impl DiskProblemJson {
    pub fn of(report: &ClusterReport) -> Option<Self> {
        let (disk_level, Problem { cause, remedy, .. }) = problems::disks(report, &[], false)?;
        Some(Self { disk_level: disk_level.name().into(), text: cause, remedy })
    }
}
