//! Tells the holder of a ring's token what it would acknowledge.

use super::{Sealed, open, without_reason};
use crate::rings::situation::{Asker, Situation, read_rings};
use crate::rings::words::{Words, shown_alert};
use actix_web::http::Method;
use lockstep_chat::{By, OnCallRefusal, ReadAlert};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::Instant;
use lockstep_gateway::json::alerts::{AlertLink, severity_name};
use lockstep_protocol::ids::Index;
use serde::Serialize;
use utoipa::ToSchema;

parameters! {
    /// Reads the title and the text of a ring, while it rings. It needs no sign-in, and acknowledges nothing.
    pub(super) struct Get {
        /// The token from the ring.
        token: Sealed,
    }
}

/// Plain texts. If the settings hide texts from this ring's service, they are fixed ones, and the rest is left out.
#[derive(Serialize, ToSchema)]
pub(super) struct RingPreview {
    title: String,
    text: String,
    /// The number of alerts that the token acknowledges.
    count: usize,
    /// The alert's path in the web app, which needs a sign-in.
    path: String,
    /// Such as the runbook.
    links: Vec<AlertLink>,
    #[serde(skip_serializing_if = "Option::is_none")]
    severity: Option<&'static str>,
    /// The key of the on-call team's group.
    #[serde(skip_serializing_if = "Option::is_none")]
    team: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    opened_at: Option<Instant>,
}

/// A token shows only alerts that still ring for its person and its device.
async fn preview(context: &Context<'_>, sealed: &str) -> Result<RingPreview, ApiError> {
    let token = open(context, sealed).await?;
    let (mut rings, _) = read_rings(context.api, &token.user, Index::default(), Asker::Person).await?;
    rings.ringing = token.covered(&rings).cloned().collect();
    let own = rings.ringing.iter().find(|ring| ring.alert == token.alert);
    let ring = own.or(rings.ringing.first()).cloned().ok_or(OnCallRefusal::AlertNotFound)?;

    // Only the newest rings come with their alerts.
    if !ring.is_test {
        rings.alerts = vec![context.read_raw(By::trusted(&token.user, ReadAlert { id: ring.alert })).await?.alert];
    }

    let situation = Situation::read(context.api, &token.user, rings).await?;
    if situation.has_lost(token.target) {
        return Err(OnCallRefusal::AlertNotFound.into());
    }

    let language = context.api.outgoing.languages.get(situation.language.as_ref());
    let Words { title, text, count, path, .. } = Words::of_ring(language, &situation, &ring, token.target);
    let alert = shown_alert(&situation, &ring, token.target);
    let links = alert.into_iter().flat_map(|alert| alert.card.links.clone());
    Ok(RingPreview {
        title,
        text,
        count,
        path,
        links: links.map(|(title, url)| AlertLink { title, url }).collect(),
        severity: alert.and_then(|alert| alert.severity).map(severity_name),
        team: alert.map(|alert| alert.group.to_string()),
        opened_at: alert.map(|alert| Instant(alert.opened_at)),
    })
}

impl Endpoint for Get {
    const SPEC: Spec =
        Spec::new("ring_preview", Method::GET, "/v1/rings/{token}", Rights::Everybody).errors(&[Code::AlertNotFound]);
    type Body = ();
    type Answer<'a> = RingPreview;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&preview(context, &self.token.0).await.map_err(without_reason)?)
    }
}
