//! Copies a file for a forward, and removes a file from its message.
//!
//! A copy is an upload whose bytes the gateway reads with the caller's rights. So it shares nothing with its source.

use super::downloads::complete_file;
use super::messages::WrittenJson;
use super::uploads::{self, Rest, UploadedFile};
use actix_web::http::{Method, StatusCode};
use lockstep_chat::{AddThumbnail, ChannelName, File, FileId, ReadThumbnail, Refusal, RemoveFile};
use lockstep_gateway::actions::messages::may_edit;
use lockstep_gateway::endpoint::spec::MESSAGE_BYTES;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Http, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::messages::FileJson;
use lockstep_parse::names;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::packed::Packed;
use serde::Deserialize;
use utoipa::ToSchema;

parameters! {
    /// Copies a file with its thumbnail, for a later message. The copy counts as your upload, and outlasts its source.
    pub(super) struct CopyFile {
        /// The file's id.
        id: FileId,
    }

    /// Removes one file from a message permanently, which counts as an edit. Only the author and admins may do this.
    pub(super) struct Remove {
        /// The message's id.
        id: Timestamp,
        /// The file's id.
        file: FileId,
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewFileCopy {
    /// The conversation of the later message.
    channel: String,
}

impl JsonBody for NewFileCopy {
    const EXAMPLE: &str = r#"{"channel": "general"}"#;
}

async fn copy_bytes(context: &Context<'_>, id: FileId, channel: ChannelName) -> Result<File, ApiError> {
    let info = complete_file(context, id).await?;
    uploads::check_size(context, info.bytes)?;

    let source = context.api.service.file(context.caller.if_authenticated()?, id);
    let _turn = source.turn_to_copy().await;
    let mut rest = Rest::Stored(Box::new(source), 0..info.bytes);
    let first = rest.next().await?.ok_or(Refusal::FileUnreadable(id))?;
    uploads::store(context, channel, info, first, rest).await
}

async fn copy_thumbnail(context: &Context<'_>, source: FileId, id: FileId) -> Result<(), ApiError> {
    let image = context.read(ReadThumbnail { id: source }).await?.0;
    if !image.is_empty() {
        let bytes_max = context.api.file_limits.get().max_bytes;
        context.write_with_fresh_key(AddThumbnail { id, image: Packed(image).into(), bytes_max }).await?;
    }
    Ok(())
}

impl Endpoint for CopyFile {
    const SPEC: Spec = Spec::new("copy_file", Method::POST, "/v1/files/{id}/copies", Rights::All)
        .statuses(&[StatusCode::CREATED])
        .errors(&[
            Code::ChannelNotFound,
            Code::ChannelArchived,
            Code::FilesFull,
            Code::FileNotFound,
            Code::FileIncomplete,
        ]);
    /// A copy can take as long as an upload, so no socket carries it.
    type Body = Http<NewFileCopy>;
    type Answer<'a> = UploadedFile<'a>;

    async fn handle(self, context: &Context<'_>, Http { body, .. }: Self::Body) -> Answered<Self> {
        context.check_writer(None).await?;
        let file = copy_bytes(context, self.id, names::channel(&body.channel)?).await?;

        let _ = copy_thumbnail(context, self.id, file.id).await; // Without it, readers get the whole image.
        Reply::of(&UploadedFile { file: FileJson::from(&file) })
    }
}

impl Endpoint for Remove {
    const SPEC: Spec = Spec::new("remove_file", Method::DELETE, "/v1/messages/{id}/files/{file}", Rights::All)
        .errors(&[Code::MessageNotFound, Code::FileNotFound, Code::NotAuthor, Code::EditsOff, Code::StillStreaming])
        .answer_bytes(MESSAGE_BYTES);
    type Body = ();
    type Answer<'a> = WrittenJson<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        may_edit(context.api, context.caller.proof).await?;
        Reply::of(&WrittenJson::from(&context.write(RemoveFile { id: self.id, file: self.file }).await?))
    }
}
