//! Cluster version 10, of release 0.3.0.

use super::v9::import_failure;
use crate::cli::common::CommandError;
use crate::cli::data::import::cluster::Cluster;
use lockstep_actors::gateway::{ClientRequest, NodeReport};
use lockstep_chat::{Feature, ReadAddresses};
use lockstep_protocol::operation::OperationError;
use lockstep_protocol::operator::OperatorRequest;

pub fn can_prepare_shutdown(node: &NodeReport) -> bool {
    node.cluster_version >= ClientRequest::Operator(OperatorRequest::PrepareShutdown { on: true }).since()
}

/// Version 10 keeps all files in its store.
pub fn has_manifests(version: u16) -> bool {
    Feature::Manifests.is_in(version)
}

impl Cluster {
    /// Version 10 also lacks groups, and the read of addresses.
    pub async fn has_guests_and_manifests(&self) -> Result<bool, CommandError> {
        match self.try_read(ReadAddresses { users: Vec::new() }).await? {
            Ok(_) => Ok(true),
            Err(OperationError::UpgradeUnfinished) => Ok(false),
            Err(error) => Err(import_failure(error)),
        }
    }
}
