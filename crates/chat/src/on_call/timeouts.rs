//! The default time after which an acknowledged alert rings again, so that a forgotten acknowledgement ends.

use super::records::OnCallTeam;
use super::reviews::{Review, put_review, review};
use super::teams::{all_teams, put_team};
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::time::Timestamp;

pub(super) const ACKNOWLEDGED_DEFAULT_S: u32 = 4 * 3_600;

/// Gives the default to each team without a timeout, at the upgrade. A review then applies it to the team's open alerts.
pub(crate) fn set_default_timeouts(store: &mut Overlay<'_>) -> Result<()> {
    for team in all_teams(store)?.into_iter().filter(|team| team.acknowledged_s.is_none()) {
        let from_the_start = Review { after: None, ..review(store, team.id)?.unwrap_or_default() };
        put_review(store, team.id, from_the_start, Some(Timestamp(0)));
        put_team(store, &OnCallTeam { acknowledged_s: Some(ACKNOWLEDGED_DEFAULT_S), ..team });
    }
    Ok(())
}
