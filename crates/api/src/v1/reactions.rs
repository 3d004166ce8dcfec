//! Adds and removes reactions.

use super::messages::WrittenJson;
use actix_web::http::Method;
use lockstep_chat::{Emoji, React};
use lockstep_gateway::endpoint::spec::MESSAGE_BYTES;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::Code;
use lockstep_protocol::ids::Timestamp;

parameters! {
    /// Adds the caller's reaction to a message. Repeating the request is not an error.
    ///
    /// A name has up to 80 bytes of letters in any script, digits and `_+-`, and is stored in lower case and NFC.
    /// `:tada:` means `tada`, and the emoji character itself is refused. Write `+1` as `%2B1`.
    pub(super) struct AddReaction {
        /// The message's id.
        id: Timestamp,
        /// The reaction, such as `tada` or `+1`.
        name: Emoji,
    }
}

impl Endpoint for AddReaction {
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
    /// Removes the caller's reaction from a message. Repeating the request is not an error.
    pub(super) struct RemoveReaction {
        /// The message's id.
        id: Timestamp,
        /// The reaction, such as `tada` or `+1`.
        name: Emoji,
    }
}

impl Endpoint for RemoveReaction {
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
