//! Ends the access of a removed machine, which knows the cluster's secret and may have the key of its certificate authority.
//!
//! The machines of `serve` and `join` replace both by themselves. In other set-ups, Lockstep does not own these files, so
//! the operator gets the steps.
//!
//! Not here: the replacement (`lockstep_setup::rotation`).

use crate::cli::common::CommandError;
use crate::cli::common::operator::{Operator, POLL_INTERVAL};
use crate::cli::common::terminal::safe;
use lockstep_actors::gateway::GatewayHandle;
use lockstep_console::output::say;
use lockstep_gateway::maintenance::machines::{self, Machine, State};
use lockstep_gateway::maintenance::rotation::Rotation;
use lockstep_protocol::ids::{ClusterId, Voter};
use lockstep_setup::folder::Folder;
use std::collections::BTreeMap;
use std::path::Path;
use std::time::Instant;

const STEPS: &str = "The machine has access to all data until you replace the cluster's secret and certificate authority:
  1. Repeat the `lockstep init` command of this cluster with a new folder, such as `new-keys`.
  2. Run `lockstep prepare-stop`, and stop all processes.
  3. For each process that stays, copy `secret`, `authority.pem`, `certificate.pem` and `key.pem` from its folder in `new-keys` over its own.
  4. Start those processes. Clients that trust `authority-for-clients.pem` need the new one.
For processes that `init` did not write, see \"Replace the secret\" in docs/operate/separate-processes.md.";

const AFTER_UPGRADE: &str =
    "The machine has access to all data until `lockstep upgrade`, which replaces the cluster's secret.";
const REPLACED: &str = "The cluster has a new secret and a new certificate authority, so the machine has no access any more. \
                        Unused join codes have expired, and the team's join link has a new URL.";

pub(super) async fn lock_out(operator: &Operator, removed: &[Voter], config: &Path) -> Result<(), CommandError> {
    if Folder::of(config).is_none() {
        say(STEPS);
        return Ok(());
    }
    if operator.service().read_rotation().await?.is_none() {
        say(AFTER_UPGRADE);
        return Ok(());
    }

    let report = operator.report_when(|report| report.view.is_some()).await;
    let cluster = report.view.as_ref().ok_or_else(|| CommandError::unavailable(&report))?.cluster;
    let removed = Vec::from_iter(removed.iter().map(Voter::process_name));
    begin(operator, cluster, &removed).await?;
    say("The other machines are replacing the cluster's secret and certificate authority.");
    wait(operator, &removed).await
}

pub(super) async fn begin(operator: &Operator, cluster: ClusterId, removed: &[String]) -> Result<(), CommandError> {
    Ok(operator.service().change_metadata(|rotation: &mut Rotation| rotation.begin(cluster, removed)).await?)
}

/// The rotation goes on without this command, so there is no point in waiting for a machine that is away.
async fn wait(operator: &Operator, removed: &[String]) -> Result<(), CommandError> {
    const UNTIL_THEN: &str = "Until then, the removed machine has access to all data, and `lockstep status` says so";
    let begun = Instant::now();
    while !operator.service().read_metadata::<Rotation>().await?.is_idle() {
        let report = operator.gateway.cluster().await;
        let is_away = |machine: &Machine<'_>| {
            machine.state() == State::Down && machine.processes().iter().all(|process| !removed.contains(process))
        };
        if let Some(away) = machines::all(&report, &BTreeMap::new()).into_iter().find(is_away) {
            say(safe(&format!("They finish when {} is back, or is removed, too. {UNTIL_THEN}.", away.title())));
            return Ok(());
        }
        if begun.elapsed() > operator.timeout {
            say(format_args!("They have not finished yet, and go on by themselves. {UNTIL_THEN}."));
            return Ok(());
        }
        tokio::time::sleep(5 * POLL_INTERVAL).await;
    }

    say(REPLACED);
    Ok(())
}
