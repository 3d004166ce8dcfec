//! Cluster version 9, of release 0.2.0.

use crate::cli::common::CommandError;
use crate::cli::data::import::cluster::stopped;
use lockstep_protocol::operation::OperationError;

pub fn import_failure(error: OperationError) -> CommandError {
    match error {
        OperationError::UpgradeUnfinished => CommandError::new(
            "an import needs cluster version 10, and nothing was written. Upgrade every process, finish the upgrade \
             with `lockstep upgrade --config FILE`, and run this command again",
        ),
        error => stopped(error),
    }
}
