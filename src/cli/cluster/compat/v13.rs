//! Cluster version 13, of release 0.6.0.

use crate::cli::cluster::rotation;
use crate::cli::common::CommandError;
use crate::cli::common::operator::Operator;
use lockstep_actors::gateway::ClusterReport;
use lockstep_console::output::say;
use lockstep_gateway::maintenance::machines;
use lockstep_gateway::maintenance::rotation::Rotation;
use lockstep_setup::folder::Folder;
use lockstep_setup::join::last_number;
use std::collections::BTreeMap;
use std::path::Path;

/// Version 13 kept its secret when a machine was removed, so the upgrade replaces it if that may have happened.
/// A repeat of an interrupted upgrade does so, too, unless the secret was ever replaced.
pub async fn lock_out_removed_machines(
    operator: &Operator,
    before: &ClusterReport,
    config: &Path,
) -> Result<(), CommandError> {
    let Some(cluster) = before.primary().and_then(|primary| primary.cluster) else { return Ok(()) };
    if Folder::of(config).is_none() || operator.service().read_with_time::<Rotation>().await?.1.is_some() {
        return Ok(());
    }

    let joined = last_number(&operator.service(), cluster).await? as usize;
    let has_removed_member = before.members().is_some_and(|members| members.iter().any(|member| member.removed));
    // A gateway that has never voted leaves no trace among the members.
    let has_fewer_machines = machines::all(before, &BTreeMap::new()).len() < joined;
    if joined > 0 && (has_removed_member || has_fewer_machines) {
        rotation::begin(operator, cluster, &[]).await?;
        say(
            "The machines are replacing the cluster's secret and certificate authority, which a removed machine still knows.",
        );
    }
    Ok(())
}
