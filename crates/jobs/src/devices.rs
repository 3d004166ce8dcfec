//! Warns a device before its session ends, and removes it afterwards. The removal makes the bot notify its owner.
//!
//! Two gateways may send the same warning. The second one replaces the first, because both have one tag.

use crate::quiet::is_quiet;
use futures_util::{StreamExt, stream};
use lockstep_chat::{By, Caller, MetadataName, OwnedDevice, Proof, ReadAccess, ReadAllDevices, RemoveDevice, Token};
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::job::{Job, JobContext, JobError, Runner, Schedule};
use lockstep_gateway::outgoing::push::Notification;
use lockstep_gateway::service::metadata::ClusterMetadata;
use lockstep_gateway::state::ClientApi;
use lockstep_outgoing::Next;
use lockstep_parse::instants::DAY_US;
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::collections::BTreeSet;
use std::time::Duration;

/// Long enough to outlast quiet hours over a weekend.
const WARNING_US: u64 = 3 * DAY_US;
/// People with shorter sessions sign in all the time, and would get a message for each end.
const SESSION_MIN_US: u64 = 7 * DAY_US;
/// The web app's worker knows this tag.
const TAG: &str = "@session";
const PUSHES_AT_ONCE: usize = 16;

/// The id of each warned device, with the end that it was warned of.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
struct Warned(BTreeSet<(Timestamp, Timestamp)>);

impl ClusterMetadata for Warned {
    const NAME: MetadataName = MetadataName::WarnedDevices;
}

pub struct DevicesJob;

impl Job for DevicesJob {
    const NAME: &'static str = "devices";
    const RUNNER: Runner = Runner::EveryGateway;
    const SCHEDULE: Schedule = Schedule::Every(Duration::from_secs(300));

    async fn is_due(&mut self, api: &ClientApi) -> Result<bool, ServiceError> {
        let service = &api.service;
        Ok(!api.outgoing.policy.is_rehearsal()
            && !service.read_as_operator(ReadAllDevices { after: None }).await?.is_empty())
    }

    async fn run(&mut self, context: &JobContext<'_>) -> Result<(), JobError> {
        let now = context.team_clock().await?;
        Ok(review(context.api, now).await?)
    }
}

/// Looks at all devices once.
pub async fn review(api: &ClientApi, now: Timestamp) -> Result<(), ServiceError> {
    let Warned(warned) = api.service.read_metadata().await?;
    let mut due = Vec::new();
    let mut after = None;
    loop {
        let page = api.service.read_as_operator(ReadAllDevices { after }).await?;
        let Some(last) = page.last() else { break };
        after = Some(last.user.clone());

        for owned in page {
            let Some(end) = end_of(api, &owned) else { continue };
            if end <= now {
                remove(api, &owned).await?;
            } else if end.0 - now.0 <= WARNING_US && !warned.contains(&(owned.device.id.0, end)) {
                due.push((owned, end));
            }
        }
    }

    // The next round repeats a warning that has failed.
    let try_one = async |(owned, end): (OwnedDevice, Timestamp)| {
        warn(api, &owned, end, now).await.unwrap_or(false).then_some((owned.device.id.0, end))
    };
    let sent: Vec<_> = stream::iter(due).map(&try_one).buffer_unordered(PUSHES_AT_ONCE).collect().await;

    let record = |Warned(all): &mut Warned| {
        all.retain(|(_, end)| *end > now);
        all.extend(sent.iter().flatten());
    };
    api.service.change_metadata(record).await
}

/// When the device's session ends without another visit. `None` if it never does, or if sessions are short.
fn end_of(api: &ClientApi, OwnedDevice { device, token, .. }: &OwnedDevice) -> Option<Timestamp> {
    let Some(token) = token else { return device.subscribed.token.map(|_revoked| Timestamp(0)) };

    let tokens = &api.service.tokens;
    let length_us = tokens.ends_at(&Token { used_at: None, ..token.clone() })?.0.saturating_sub(token.id.0.0);
    if length_us < SESSION_MIN_US { None } else { tokens.ends_at(token) }
}

async fn remove(api: &ClientApi, OwnedDevice { user, device, .. }: &OwnedDevice) -> Result<(), ServiceError> {
    api.service.write_as_operator(RemoveDevice { user: user.clone(), id: device.id }).await.map(drop)
}

/// Returns whether the push service has taken the warning.
async fn warn(api: &ClientApi, owned: &OwnedDevice, end: Timestamp, now: Timestamp) -> Result<bool, ServiceError> {
    let caller = Caller { user: owned.user.clone(), proof: Proof::Operator };
    let profile = api.service.read(By { caller, read: ReadAccess }).await?.profile;
    let Some(profile) = profile.filter(|one| !is_quiet(&one.attributes, now)) else { return Ok(false) };

    let visited = owned.token.clone().map(|token| Token { used_at: Some(now), ..token });
    let helps_visit = visited.and_then(|token| api.service.tokens.ends_at(&token)) > Some(end);
    let language = api.outgoing.languages.get(profile.attributes.spoken());
    let title = &language.text("Notifications on this device end soon", &[]);
    let body = &if helps_visit {
        language.text("Open Lockstep here to keep them.", &[])
    } else {
        language.text("Sign out and in again here to keep them.", &[])
    };

    let warning = Notification { title, body, tag: TAG, path: "/settings/notifications", data: json!({}) };
    let pusher = api.outgoing.pusher(&api.service, &api.url).await?;
    let sent = warning.send(&pusher, &owned.device.subscribed, &api.url).await;
    if sent.as_ref().is_err_and(|fault| fault.next == Next::Forget) {
        remove(api, owned).await?;
    }
    Ok(sent.is_ok())
}
