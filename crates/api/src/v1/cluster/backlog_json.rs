//! The JSON of the work that data nodes owe beside their logs: lacking and lost files, and erasing.

use lockstep_actors::gateway::{ClusterReport, NodeReport};
use lockstep_protocol::ids::NodeId;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = Backlog)]
pub struct BacklogJson {
    pub node: u32,
    /// The files that the node is fetching from others.
    pub lacking_files: u64,
    /// The files that no replica has intact.
    pub lost_files: u64,
    /// The ids of the ten oldest of these.
    pub lost_ids: Vec<String>,
    /// Whether a `lockstep erase` is still pending on the node.
    pub must_erase: bool,
    /// Why the node's last try to erase deleted data has failed.
    pub erase_failure: Option<String>,
    /// Why the node could not store its last file.
    pub file_failure: Option<String>,
}

impl BacklogJson {
    pub fn all(report: &ClusterReport) -> Vec<Self> {
        let mut all = Vec::from_iter(report.reports().filter_map(Self::of));
        all.sort_by_key(|backlog| backlog.node);
        all
    }

    fn of(report: &NodeReport) -> Option<Self> {
        let NodeId(node) = report.me.voter.node()?;
        let maintenance = report.maintenance.as_ref()?;
        let backlog = maintenance.backlog.as_ref()?;
        let json = Self {
            node,
            lacking_files: backlog.lacking_files,
            lost_files: backlog.lost_files,
            lost_ids: backlog.lost_ids.iter().map(ToString::to_string).collect(),
            must_erase: backlog.must_erase(),
            erase_failure: maintenance.erase_failure.as_ref().map(|failure| failure.reason.clone()),
            file_failure: maintenance.file_failure.clone(),
        };
        let has_failed = json.erase_failure.is_some() || json.file_failure.is_some();
        (json.lacking_files + json.lost_files > 0 || json.must_erase || has_failed).then_some(json)
    }
}
