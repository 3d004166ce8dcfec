//! Prepares a change of a machine's address. A view names its voters' addresses, so the machine leaves it first.
//!
//! Not here: the move of the only voter (`lockstep_protocol::moving`).

use crate::cli::cluster::members::served;
use crate::cli::common::operator::Operator;
use crate::cli::common::{CommandError, block_on};
use crate::settings::Settings;
use lockstep_actors::gateway::{ClusterReport, GatewayHandle};
use lockstep_protocol::ids::NodeId;
use lockstep_setup::folder::Folder;
use lockstep_setup::plan::Plan;
use std::time::Duration;

/// Enough for the others to notice a stopped machine.
const TIMEOUT: Duration = Duration::from_secs(10);

/// Fails if the plan has a new address, and the cluster cannot do without the old one.
pub(super) fn leave_old_address(plan: &Plan) -> Result<(), CommandError> {
    if !plan.folder.has_server() {
        return Ok(());
    }
    let (old, _) = Settings::load_any(&plan.folder.settings())?;
    if old.node_address() == plan.settings()?.node_address() {
        return Ok(());
    }
    block_on(async { leave(&Operator::new(&plan.folder.settings(), TIMEOUT)?, &plan.folder, &old).await }).map_err(
        |cause| {
            CommandError::new(format!("the address stays {}, and nothing was changed: {cause}", old.node_address()))
        },
    )
}

async fn leave(operator: &Operator, folder: &Folder, old: &Settings) -> Result<(), CommandError> {
    let report = operator.gateway.cluster().await;
    let me = old.node_voter();
    let id = NodeId(old.node.id);
    if folder.is_single(old) && report.view.as_ref().is_none_or(|view| view.replicas.len() == 1) {
        return refuse_other_gateways(&report, old);
    }
    let drains = served(&report).is_some_and(|view| report.live_voters(&view).0.contains(&me));
    let left = async {
        if drains {
            operator.drain(id, true).await.map_err(|cause| {
                CommandError::new(format!("{cause}. Repeat the command when `lockstep status` says `healthy`"))
            })?;
        }
        let report = operator.report_when(|report| serves_without(report, old)).await;
        serves_without(&report, old).then_some(()).ok_or_else(|| {
            let cause = "the other machines do not serve without this one. Start all machines at their old addresses";
            CommandError::new(match id.0 {
                0 => cause.to_owned(),
                _ => format!("{cause}. Without systemd, run `lockstep drain {id}` before you stop this one. If an address is lost, see `lockstep recover`"),
            })
        })
    };
    let left = left.await;
    if drains && left.is_err() {
        let _ = operator.drain(id, false).await; // A restart also ends the drain.
    }
    left
}

fn serves_without(report: &ClusterReport, old: &Settings) -> bool {
    served(report).is_some_and(|view| {
        let (mut live, _) = report.live_voters(&view);
        live.retain(|voter| Some(voter) != old.witness_voter().as_ref());
        view.seat(&old.node_voter()).is_none() && view.is_quorum(&live)
    })
}

/// No second data node could tell them the new address.
fn refuse_other_gateways(report: &ClusterReport, old: &Settings) -> Result<(), CommandError> {
    let mut all = report.gateway_contacts();
    all.find(|one| one.name != old.gateway.name && !one.is_overdue).map_or(Ok(()), |other| {
        let next = "Add a second data node first, or stop that machine and let it join again afterwards";
        Err(CommandError::new(format!("{} would lose its only data node. {next}", other.name)))
    })
}
