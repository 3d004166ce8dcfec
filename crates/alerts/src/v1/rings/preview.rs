//! Tells the holder of a ring's token which alert it would acknowledge.

use super::{Sealed, open, without_reason};
use crate::rings::situation::{Situation, read_rings};
use crate::rings::words::Words;
use actix_web::http::Method;
use lockstep_chat::{By, Caller, OnCallRefusal, Proof, ReadAlert};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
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

/// Plain texts. They are fixed ones if the settings hide texts from this ring's service.
#[derive(Serialize, ToSchema)]
pub(super) struct RingPreview {
    title: String,
    text: String,
}

async fn preview(context: &Context<'_>, sealed: &str) -> Result<RingPreview, ApiError> {
    let token = open(context, sealed).await?;
    let (mut rings, _) = read_rings(context.api, &token.user, Index::default()).await?;

    // Only the newest rings come with their alerts.
    if rings.ringing.iter().any(|ring| ring.alert == token.alert && !ring.is_test) {
        let caller = Caller { user: token.user.clone(), proof: Proof::Operator };
        rings.alerts = vec![context.read_raw(By { caller, read: ReadAlert { id: token.alert } }).await?.alert];
    }

    let situation = Situation::read(context.api, &token.user, rings).await?;
    let language = context.api.outgoing.languages.get(situation.language.as_ref());
    let words = Words::of_token(language, &situation, &token).ok_or(OnCallRefusal::AlertNotFound)?;
    Ok(RingPreview { title: words.title, text: words.text })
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
