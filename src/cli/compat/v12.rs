//! Cluster version 12, of release 0.5.0.

use lockstep_protocol::operation::OperationError;

const LOST: &str =
    "purpose and bookmarks of a conversation: finish the upgrade with `lockstep upgrade`, and import again";

/// The reason for an import's report, if the write of a description has failed only for the cluster's version.
pub fn lost_description(error: &OperationError) -> Option<&'static str> {
    matches!(error, OperationError::UpgradeUnfinished).then_some(LOST)
}
