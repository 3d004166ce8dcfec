//! Asks the provider of single sign-on about each person daily, so that a leaver loses their access without a directory.
//!
//! A person is paused if the provider refuses their refresh token, or has not confirmed them for a week although its
//! sign-in works. So an outage or an expired client secret pauses nobody.

use lockstep_chat::{
    Concealed, Confirmation, ProviderUser, ProviderVerdict, ReadSignIn, RecordProviderVerdict, UserName,
};
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::job::{Job, JobError, Runner, Schedule, Turn, until_stored};
use lockstep_gateway::service::single_sign_on::{CALLBACK, discover};
use lockstep_gateway::state::ClientApi;
use lockstep_gateway::upkeep::directory::Directory;
use lockstep_gateway::upkeep::machines::team_clock;
use lockstep_outgoing::OutgoingError;
use lockstep_outgoing::openid::{OpenId, Refreshed};
use lockstep_parse::instants::DAY_US;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::OperationError;
use std::time::Duration;

/// Leaves some hours of the promised day for a provider that is down.
const CHECK_INTERVAL_US: u64 = DAY_US / 24 * 20;
const UNCONFIRMED_US_MAX: u64 = 7 * DAY_US;

pub struct SingleSignOnJob;

impl Job for SingleSignOnJob {
    const NAME: &'static str = "single_sign_on";
    /// A provider that rotates its refresh tokens accepts each of them only once.
    const RUNNER: Runner = Runner::FirstGateway;
    const SCHEDULE: Schedule = Schedule::Every(Duration::from_secs(300));

    /// A rehearsal would use up the refresh tokens of the real team.
    async fn is_due(&mut self, api: &ClientApi) -> Result<bool, ServiceError> {
        Ok(!api.outgoing.policy.is_rehearsal()
            && api.service.read_as_operator(ReadSignIn::Rules).await?.rules.provider.is_some())
    }

    async fn run(&mut self, turn: &Turn<'_>) -> Result<(), JobError> {
        // One wrong clock must not pause everybody.
        let Some(now) = team_clock(&turn.api.service.cluster().await) else { return Ok(()) };
        review(turn.api, now).await
    }
}

/// Checks each person who is due. A failure for one of them does not stop the others.
pub async fn review(api: &ClientApi, now: Timestamp) -> Result<(), JobError> {
    let Some(provider) = api.service.read_as_operator(ReadSignIn::Rules).await?.rules.provider else { return Ok(()) };
    let due = due_people(api, now).await?;
    if due.is_empty() {
        return Ok(());
    }
    let client =
        discover(&api.outgoing.policy, &provider).await.map_err(|fault| JobError::Failed(fault.to_string()))?;

    let mut failure = None;
    for (user, last) in due {
        match ask(api, &client, &last, now).await {
            Ok(verdict) => record(api, user, verdict).await,
            Err(fault) => failure = Some(JobError::Failed(format!("the provider did not confirm {user}: {fault}"))),
        }
    }
    failure.map_or(Ok(()), Err)
}

fn age_us(last: &Confirmation, now: Timestamp) -> u64 {
    now.0.saturating_sub(last.at.0)
}

/// Also begins the week of the people who have no confirmation yet, as after the upgrade.
async fn due_people(api: &ClientApi, now: Timestamp) -> Result<Vec<(UserName, Confirmation)>, ServiceError> {
    let Directory { scim, ldap, .. } = api.service.read_vault().await?;
    let has_directory = scim.is_some() || ldap.is_some();

    let mut due = Vec::new();
    for ProviderUser { user, is_listed, confirmation, paused_at } in api.service.provider_users().await? {
        if paused_at.is_some() || (is_listed && has_directory) {
            continue;
        }
        let Some(last) = confirmation else {
            record(api, user, ProviderVerdict::Confirmed { follows: None, refresh_token: None }).await;
            continue;
        };
        if age_us(&last, now) >= if last.refresh_token.is_some() { CHECK_INTERVAL_US } else { UNCONFIRMED_US_MAX } {
            due.push((user, last));
        }
    }
    Ok(due)
}

async fn ask(
    api: &ClientApi,
    client: &OpenId,
    last: &Confirmation,
    now: Timestamp,
) -> Result<ProviderVerdict, OutgoingError> {
    if let Some(token) = &last.refresh_token {
        match client.refresh(&token.0).await {
            Ok(Refreshed::Accepted(next)) => {
                return Ok(ProviderVerdict::Confirmed { follows: Some(last.at), refresh_token: next.map(Concealed) });
            }
            Ok(Refreshed::Refused) => return Ok(ProviderVerdict::Refused { follows: last.at }),
            Err(fault) if age_us(last, now) < UNCONFIRMED_US_MAX => return Err(fault),
            Err(_) => {}
        }
    }

    client.require_working(format!("{}{CALLBACK}", api.url)).await?;
    Ok(ProviderVerdict::Refused { follows: last.at })
}

/// Outlasts a failover, because a rotated token exists only here. The cluster refuses a verdict that is outdated.
async fn record(api: &ClientApi, user: UserName, verdict: ProviderVerdict) {
    let write = RecordProviderVerdict { user, verdict: verdict.into() };
    let once = async || match api.service.write_as_operator(write.clone()).await {
        Ok(_) | Err(ServiceError::Operation(OperationError::Refused(_))) => Ok(()),
        Err(failure) => Err(failure),
    };
    until_stored(&api.service, SingleSignOnJob::NAME, once).await;
}
