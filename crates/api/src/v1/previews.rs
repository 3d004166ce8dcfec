//! Serves the picture of a link preview, and removes a preview. `lockstep_jobs::posts` makes them.

use super::messages::WrittenJson;
use super::pictures::{self, PictureBytes, Version};
use actix_web::http::Method;
use lockstep_chat::{ReadPreviewPicture, RemovePreview};
use lockstep_gateway::endpoint::spec::MESSAGE_BYTES;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::Code;
use lockstep_protocol::ids::Timestamp;

parameters! {
    /// Reads the picture of a message's link preview.
    pub(super) struct GetPicture {
        /// The message's id.
        id: Timestamp,
        /// It changes with the picture, so that clients may keep the response.
        v: Option<Version>,
    }

    /// Removes the link preview of a message permanently. Only the author and admins may do this.
    pub(super) struct Remove {
        /// The message's id.
        id: Timestamp,
    }
}

impl Endpoint for GetPicture {
    const SPEC: Spec = Spec::new("preview_picture", Method::GET, "/v1/messages/{id}/preview/picture", Rights::Read)
        .errors(&[Code::MessageNotFound]);
    type Body = ();
    type Answer<'a> = PictureBytes;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let Self { id, v: _version } = self;
        Ok(Reply::raw(pictures::response(context.read(ReadPreviewPicture { id }).await?)))
    }
}

impl Endpoint for Remove {
    const SPEC: Spec = Spec::new("remove_preview", Method::DELETE, "/v1/messages/{id}/preview", Rights::All)
        .errors(&[Code::MessageNotFound, Code::NotAuthor])
        .answer_bytes(MESSAGE_BYTES);
    type Body = ();
    type Answer<'a> = WrittenJson<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&WrittenJson::from(&context.write(RemovePreview { id: self.id }).await?))
    }
}
