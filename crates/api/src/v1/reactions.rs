//! Adds and removes reactions.

use super::messages::WrittenJson;
use crate::call::parameters::Value;
use crate::call::spec::MESSAGE_BYTES;
use crate::call::values::text;
use crate::call::{Answered, Call, Context, Reply, Rights, Spec, parameters};
use crate::error::{ApiError, Code};
use actix_web::http::Method;
use lockstep_chat::{Emoji, React};
use lockstep_protocol::ids::Timestamp;
use utoipa::openapi::schema::ObjectBuilder;

/// People may write `:tada:`.
impl Value for Emoji {
    fn parse(_: &str, text: &str) -> Result<Self, ApiError> {
        // In a query, a plus sign is a blank, unless the client encodes it.
        Ok(Self::new(&text.trim_matches(':').replace(' ', "+").to_ascii_lowercase())?)
    }

    fn schema() -> ObjectBuilder {
        text("tada").pattern(Some("^:?[A-Za-z0-9_+-]{1,80}:?$"))
    }
}

parameters! {
    /// Adds the caller's reaction to a message. Repeating this is no error.
    pub(super) struct AddReaction {
        /// The message's id.
        id: Timestamp,
        /// The reaction, such as `tada` or `+1`.
        name: Emoji,
    }
}

impl Call for AddReaction {
    const SPEC: Spec = Spec::new("react", Method::PUT, "/v1/messages/{id}/reactions", Rights::All)
        .errors(&[Code::MessageNotFound, Code::MessageDeleted, Code::TooManyReactions, Code::ChannelArchived])
        .answer_bytes(MESSAGE_BYTES)
        .for_any_site();
    type Body = ();
    type Answer<'a> = WrittenJson<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let react = React { id: self.id, name: self.name, on: true, refuse_if_unchanged: false };
        Reply::of(&WrittenJson::from(&context.write(react).await?))
    }
}

parameters! {
    /// Removes the caller's reaction from a message. Repeating this is no error.
    pub(super) struct RemoveReaction {
        /// The message's id.
        id: Timestamp,
        /// The reaction, such as `tada` or `+1`.
        name: Emoji,
    }
}

impl Call for RemoveReaction {
    const SPEC: Spec = Spec::new("unreact", Method::DELETE, "/v1/messages/{id}/reactions", Rights::All)
        .errors(&[Code::MessageNotFound, Code::MessageDeleted, Code::ChannelArchived])
        .answer_bytes(MESSAGE_BYTES)
        .for_any_site();
    type Body = ();
    type Answer<'a> = WrittenJson<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let react = React { id: self.id, name: self.name, on: false, refuse_if_unchanged: false };
        Reply::of(&WrittenJson::from(&context.write(react).await?))
    }
}
