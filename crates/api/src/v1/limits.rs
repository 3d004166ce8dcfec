//! The limits that a client must know before it sends. A browser may lose the refusal of a long body.

use actix_web::http::Method;
use lockstep_chat::{FILES_MAX, ReadThumbnail, SMALL_FILE_BYTES_MAX};
use lockstep_gateway::call::{Answered, Call, Context, Reply, Rights, Spec, parameters};
use lockstep_protocol::ids::Timestamp;
use serde::Serialize;
use std::time::Duration;
use utoipa::ToSchema;

/// The call does not wait for a failover.
const TIMEOUT: Duration = Duration::from_secs(1);

parameters! {
    /// Shows the limits of files at this gateway.
    pub(super) struct GetLimits {}
}

#[derive(Serialize, ToSchema)]
pub(super) struct Limits {
    /// The size of the largest file: the setting `files.max_file_bytes`, but at most 10 MiB before cluster version 10.
    file_bytes_max: u32,
    /// The most files of one message.
    files_max: usize,
}

impl Call for GetLimits {
    const SPEC: Spec = Spec::new("limits", Method::GET, "/v1/limits", Rights::Everybody).answer_bytes(0);
    type Body = ();
    type Answer<'a> = Limits;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        // Thumbnails and large files need the same cluster version, and the version is checked before rights and ids.
        let probe = context.api.service.fetch_if_supported(ReadThumbnail { id: Timestamp(0) });
        let is_old = matches!(tokio::time::timeout(TIMEOUT, probe).await, Ok(Ok(None)));
        let file_bytes_max = context.api.file_bytes_max.min(if is_old { SMALL_FILE_BYTES_MAX } else { u32::MAX });
        Reply::of(&Limits { file_bytes_max, files_max: FILES_MAX })
    }
}
