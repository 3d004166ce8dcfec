//! `erase --delete-earlier-backups`: replaces the backups of `lockstep set backups` with new ones.
//!
//! Only the holder of a backup's claim may delete objects. So the command waits for one whole backup, drops the earlier
//! ones from the catalog, and waits for a second backup, which collects their objects as garbage.

use crate::cli::common::CommandError;
use crate::cli::common::operator::Operator;
use crate::cli::common::terminal::counted;
use crate::cli::data::backup::nightly;
use lockstep_console::output::complain;
use lockstep_gateway::maintenance::backups::Backups;
use lockstep_gateway::maintenance::settings::TeamSettings;

/// `None` without a place for backups, which `delete_earlier` reports.
pub(super) async fn effect(operator: &Operator) -> Result<Option<String>, CommandError> {
    let service = operator.service();
    let Some(plan) = service.read_metadata::<TeamSettings>().await?.backups else { return Ok(None) };
    let count = counted(service.read_metadata::<Backups>().await?.made(&plan).len(), "backup");
    Ok(Some(format!("this deletes all earlier nightly backups of this cluster for good: {count} at {}", plan.place)))
}

pub(super) async fn delete_earlier(operator: &Operator) -> Result<(), CommandError> {
    let (plan, request) = nightly::request(operator, true).await?;
    complain(format_args!("lockstep: a backup to {} begins, which reads all its parts back", plan.place));
    let kept = nightly::wait(operator, &plan, request).await?;

    let request = operator.service().change_metadata(|backups: &mut Backups| backups.drop_before(&kept)).await?;
    let request =
        request.ok_or_else(|| CommandError::new("the new backup is damaged or gone. Run this command again"))?;
    complain("lockstep: it is intact. A second backup now deletes the earlier ones, even if you press Ctrl-C");

    let unfinished = "the second backup has not succeeded, so the next one deletes them. See `lockstep status`";
    nightly::wait(operator, &plan, request).await.map(drop).map_err(|_| CommandError::new(unfinished))
}
