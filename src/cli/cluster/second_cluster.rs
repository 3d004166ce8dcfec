//! Keeps `recover` and `restore --replace` from founding a second cluster beside one that still serves.

use crate::cli::common::CommandError;
use crate::cli::common::operator::{Operator, old_programs};
use lockstep_actors::gateway::ClusterReport;
use lockstep_protocol::ids::Address;
use std::path::Path;
use std::time::Duration;

/// Asks the other machines once. Settings that cannot reach them must not block a last resort.
pub async fn refuse_beside_others(config: &Path) -> Result<(), CommandError> {
    let Ok(operator) = Operator::new(config, Duration::from_secs(5)) else { return Ok(()) };
    let report = operator.report_when(|_| true).await;
    let Some(address) = sign_of_life(&report) else { return Ok(()) };

    Err(CommandError::new(format!(
        "the cluster still serves at {address}, so this would make a second chat. Nothing was changed. \
         Stop all its machines first, or start this one with an empty folder to let it join"
    )))
}

/// A node that leads, or may lead: the answer of a program before 0.6.0 is not read.
fn sign_of_life(report: &ClusterReport) -> Option<Address> {
    let primary = report.primary().or_else(|| report.reports().find(|node| node.is_raising()));
    primary.map(|node| node.me.address.clone()).or_else(|| old_programs(report).next())
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_actors::gateway::NodeAnswer;
    use lockstep_peer::versions::TOO_OLD;

    #[test]
    fn a_machine_with_an_old_program_counts_as_a_cluster_that_serves() {
        let address = Address::new("node-2:7101");
        let with = |reason: String| ClusterReport {
            nodes: vec![NodeAnswer { address: address.clone(), voter: None, report: Err(reason) }],
            ..ClusterReport::default()
        };

        assert_eq!(sign_of_life(&with(format!("refused: its program {TOO_OLD}"))), Some(address.clone()));
        assert_eq!(sign_of_life(&with("not reached".to_owned())), None);
    }
}
