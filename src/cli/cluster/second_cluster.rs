//! Keeps `recover` and `restore --replace` from founding a second cluster beside one that still serves.

use crate::cli::common::CommandError;
use crate::cli::common::operator::Operator;
use std::path::Path;
use std::time::Duration;

/// Asks the other machines once. Settings that cannot reach them must not block a last resort.
pub async fn refuse_beside_others(config: &Path) -> Result<(), CommandError> {
    let Ok(operator) = Operator::new(config, Duration::from_secs(5)) else { return Ok(()) };
    let report = operator.report_when(|_| true).await;
    let Some(primary) = report.primary() else { return Ok(()) };

    Err(CommandError::new(format!(
        "the cluster still serves, with {} at {}, so this would make a second chat. Nothing was changed. \
         Stop all its machines first, or start this one with an empty folder to let it join",
        primary.me.voter, primary.me.address
    )))
}
