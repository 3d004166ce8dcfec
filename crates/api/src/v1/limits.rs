//! The limits that a client must know before it sends. A browser may lose the refusal of a long body.

use actix_web::http::Method;
use lockstep_chat::FILES_MAX;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Spec, parameters};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

parameters! {
    /// Shows the limits of files at this gateway.
    pub(super) struct GetLimits {}
}

#[derive(Serialize, Deserialize, ToSchema)]
pub struct Limits {
    /// The size of the largest file: the setting `files.max_file_bytes`.
    pub file_bytes_max: u32,
    /// The maximum number of files of one message.
    pub files_max: usize,
}

impl Endpoint for GetLimits {
    const SPEC: Spec = Spec::new("limits", Method::GET, "/v1/limits", Rights::Everybody).answer_bytes(0);
    type Body = ();
    type Answer<'a> = Limits;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let file_bytes_max = context.api.file_limits.get().max_file_bytes;
        Reply::of(&Limits { file_bytes_max, files_max: FILES_MAX })
    }
}
