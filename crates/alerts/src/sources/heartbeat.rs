//! A heartbeat is a source whose silence opens an alert. Each request moves its timer, whatever its body says.
//!
//! If the first ping does not come within an interval, the admins are notified. An alert that is resolved by hand fires
//! again after a further interval.
//!
//! Not here: the timer's expiry (`jobs::steps`).

use super::intake::Intake;
use super::notice::Notice;
use super::route;
use super::webhook::{answer, refuse};
use actix_web::http::Method;
use actix_web::web;
use futures_util::FutureExt;
use lockstep_chat::{Invalid, ReadOnCallTeams, SourceFormat};
use lockstep_gateway::endpoint::Route;
use lockstep_gateway::endpoint::route::{Foreign, ForeignRequest};
use lockstep_gateway::error::ApiError;
use lockstep_gateway::http::body::Parts;
use lockstep_gateway::state::ClientApi;

const SKIPPED_PART_BYTES: usize = 64 << 10;
/// Together 64 MiB.
const SKIPPED_PARTS_MAX: usize = 1 << 10;

pub(super) fn routes() -> Vec<Route> {
    const PING: Foreign = Foreign { serve: |sent| Box::pin(receive(sent).map(answer)), refuse };
    let mut post = route("heartbeat_post", Method::POST, "/heartbeats/{secret}", PING);
    post.spec.takes_file = true;
    vec![route("heartbeat", Method::GET, "/heartbeats/{secret}", PING), post]
}

/// Many jobs post their output, and fail if the response comes before its end. No part of it stays in memory.
pub(super) async fn skip_body(api: &ClientApi, payload: web::Payload) {
    let mut parts = Parts::new(payload, SKIPPED_PART_BYTES, &api.limits);
    for _ in 0..SKIPPED_PARTS_MAX {
        if !matches!(parts.next().await, Ok(Some(_))) {
            break;
        }
    }
}

async fn receive(ForeignRequest { api, variables, request, payload }: ForeignRequest<'_>) -> Result<(), ApiError> {
    let secret = variables.get("secret").unwrap_or_default();
    let intake = Intake::admit(api, request, &secret, &[SourceFormat::Heartbeat]).await?;
    intake.take(Ok(Notice::ping())).await?;

    skip_body(api, payload).await;
    Ok(())
}

/// Pings a heartbeat in the team of another source.
pub(super) async fn ping_by_name(other: Intake<'_>, name: &str) -> Result<(), ApiError> {
    let views = other.api.service.read_as_operator(ReadOnCallTeams { team: Some(other.team.id) }).await?;
    let mut sources = views.into_iter().flat_map(|view| view.sources);
    let found = sources.find(|source| source.format == SourceFormat::Heartbeat && source.name.as_str() == name);
    let Some(source) = found else {
        let reason = "the on-call team has no heartbeat with the name in the URL; add one with exactly that name";
        return Err(other.noted(Invalid::new("name", reason).into()).await);
    };

    let heartbeat = Intake { source, ..other };
    heartbeat.report(Notice::ping()).await.map(drop)
}
