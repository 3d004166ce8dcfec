//! Names the processes that the checks of exposure would stop, before `lockstep upgrade` turns those checks on.

use crate::cli::common::CommandError;
use crate::cli::common::operator::Operator;
use crate::cli::common::terminal::safe;
use lockstep_actors::gateway::ClusterReport;
use lockstep_gateway::error::ApiError;
use lockstep_peer::exposure::REMEDY;
use std::collections::BTreeSet;

/// One sentence for each affected process, with the ways out.
pub async fn effects(operator: &Operator, report: &ClusterReport) -> Result<Vec<String>, CommandError> {
    let mut effects = Vec::new();
    for node in
        report.reports().filter(|node| node.maintenance.as_ref().is_some_and(|maintenance| maintenance.needs_tls))
    {
        let name = safe(&node.me.voter.process_name());
        effects.push(format!(
            "{name} will not start again, because other machines reach its peer port without TLS. {REMEDY}"
        ));
    }

    let gateways = report.gateway_contacts().filter(|gateway| gateway.needs_accounts && !gateway.is_overdue);
    let gateways = BTreeSet::from_iter(gateways.map(|gateway| safe(&gateway.name)));
    if !gateways.is_empty() && !operator.has_accounts().await? {
        let reason = ApiError::AccountsNeeded.detail();
        effects.extend(gateways.iter().map(|name| format!("{name} will refuse clients on other machines: {reason}")));
    }
    Ok(effects)
}
