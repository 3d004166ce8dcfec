//! Asks the single sign-on provider about each person daily, so that people who leave lose their access even without a
//! directory.
//!
//! A person is paused if the provider refuses their refresh token, shows them outside the allowed domains and groups,
//! or has not confirmed them for a week although signing in there works. The last rule covers providers that issue no
//! refresh tokens, or that report a disabled person with an error other than `invalid_grant`. If the provider refuses
//! the scope `offline_access`, the sign-in continues without it.
//!
//! An outage or an expired client secret pauses nobody, and is reported as a failure of this job. The admins get a
//! message if a paused person is on call, and after two weeks a risk names those who are still paused.

use lockstep_chat::{
    Concealed, Confirmation, Provider, ProviderUser, ProviderVerdict, ReadSignIn, RecordProviderVerdict, UserName,
};
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::job::{Job, JobContext, JobError, Runner, Schedule, until_stored};
use lockstep_gateway::maintenance::directory::{Directory, SignOnOptions};
use lockstep_gateway::single_sign_on::{CALLBACK, ClaimRules, discover};
use lockstep_gateway::state::ClientApi;
use lockstep_outgoing::OutgoingError;
use lockstep_outgoing::openid::{Claims, OpenId, Refreshed};
use lockstep_parse::instants::DAY_US;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::OperationError;
use std::time::Duration;
use tokio::sync::OnceCell;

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
        Ok(!api.outgoing.policy.is_rehearsal() && provider(api).await?.is_some())
    }

    async fn run(&mut self, context: &JobContext<'_>) -> Result<(), JobError> {
        let now = context.team_clock().await?;
        review(context.api, now).await
    }
}

async fn provider(api: &ClientApi) -> Result<Option<Provider>, ServiceError> {
    Ok(api.service.read_as_operator(ReadSignIn::Rules).await?.rules.provider)
}

/// Checks each person who is due. A failure for one of them does not stop the others.
pub async fn review(api: &ClientApi, now: Timestamp) -> Result<(), JobError> {
    let Some(provider) = provider(api).await? else { return Ok(()) };
    let directory: Directory = api.service.read_metadata().await?;
    let due = due_people(api, &directory, now).await?;
    if due.is_empty() {
        return Ok(());
    }

    let client =
        discover(&api.outgoing.policy, &provider).await.map_err(|fault| JobError::Failed(fault.to_string()))?;
    let redirect = format!("{}{CALLBACK}", api.url);
    let check = Check { client, provider, options: directory.sign_on, redirect, works: OnceCell::new(), now };
    let mut failure = None;
    for person in due {
        match check.ask(&person).await {
            Ok(verdict) => record(api, person.user, verdict).await,
            Err(fault) => failure = Some(format!("the provider did not confirm {}: {fault}", person.user)),
        }
    }
    failure.map(JobError::Failed).map_or(Ok(()), Err)
}

struct DuePerson {
    user: UserName,
    is_exempt: bool,
    last: Confirmation,
}

fn age_us(last: &Confirmation, now: Timestamp) -> u64 {
    now.0.saturating_sub(last.at.0)
}

/// Also begins the week of the people who have no confirmation yet, as after the upgrade.
async fn due_people(api: &ClientApi, directory: &Directory, now: Timestamp) -> Result<Vec<DuePerson>, ServiceError> {
    let has_directory = directory.scim.is_some() || directory.ldap.is_some();

    let mut due = Vec::new();
    for ProviderUser { user, is_listed, is_exempt, confirmation, is_paused } in api.service.provider_users().await? {
        if is_paused || (is_listed && has_directory) {
            continue;
        }
        let Some(last) = confirmation else {
            record(api, user, ProviderVerdict::Confirmed { follows: None, refresh_token: None }).await;
            continue;
        };
        if age_us(&last, now) >= if last.refresh_token.is_some() { CHECK_INTERVAL_US } else { UNCONFIRMED_US_MAX } {
            due.push(DuePerson { user, is_exempt, last });
        }
    }
    Ok(due)
}

/// One round of questions to the provider.
struct Check {
    client: OpenId,
    provider: Provider,
    options: SignOnOptions,
    redirect: String,
    /// Set once the provider has shown in this round that its sign-in works.
    works: OnceCell<()>,
    now: Timestamp,
}

impl Check {
    fn rules<'a>(&'a self, claims: &'a Claims) -> ClaimRules<'a> {
        ClaimRules { provider: &self.provider, options: &self.options, claims }
    }

    async fn ask(&self, DuePerson { is_exempt, last, .. }: &DuePerson) -> Result<ProviderVerdict, OutgoingError> {
        let refused = ProviderVerdict::Refused { follows: last.at };
        if let Some(token) = &last.refresh_token {
            match self.client.refresh(&token.0, |claims| self.rules(claims).is_complete()).await {
                Ok(Refreshed::Accepted { claims: Some(claims), .. })
                    if !is_exempt && self.rules(&claims).is_outside() =>
                {
                    return Ok(refused);
                }
                Ok(Refreshed::Accepted { refresh_token, .. }) => {
                    let refresh_token = refresh_token.map(Concealed);
                    return Ok(ProviderVerdict::Confirmed { follows: Some(last.at), refresh_token });
                }
                Ok(Refreshed::Refused) => return Ok(refused),
                Err(fault) if age_us(last, self.now) < UNCONFIRMED_US_MAX => return Err(fault),
                Err(_) => {}
            }
        }

        self.works.get_or_try_init(|| self.client.require_working(self.redirect.clone())).await.map(|()| refused)
    }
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
