//! The endpoints that set on-call teams up. A request names a team by its group.

mod shifts;
mod sources;
mod teams;
pub(crate) mod test_alert;
mod updates;

pub use teams::OnCallJson;

use crate::shifts::named;
use lockstep_chat::{ReadOnCallTeams, TeamView, UserName};
use lockstep_gateway::endpoint::{Context, Route};
use lockstep_gateway::error::{ApiError, Code};

/// The errors of any change of a team.
pub(crate) const EDIT_ERRORS: &[Code] =
    &[Code::OnCallTeamNotFound, Code::NotInOnCallTeam, Code::CannotBeRung, Code::InvalidOnCall, Code::ClusterOpen];

pub(crate) fn routes() -> Vec<Route> {
    [teams::routes(), shifts::routes(), sources::routes(), test_alert::routes()].into_iter().flatten().collect()
}

/// A team whose channel the caller cannot see is missing, too.
pub(crate) async fn find_team(context: &Context<'_>, name: &UserName) -> Result<TeamView, ApiError> {
    named(context.read(ReadOnCallTeams { team: None }).await?, name)
}

/// Like `find_team`, but first refuses a caller who may not write. The operation checks the right to this team.
pub(crate) async fn team_to_change(context: &Context<'_>, name: &UserName) -> Result<TeamView, ApiError> {
    context.check_writer(None).await?;
    find_team(context, name).await
}
