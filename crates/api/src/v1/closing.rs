//! Closes and reopens a direct conversation for the caller. `GET /v1/me` shows the result (`conversations.rs`).

use actix_web::http::Method;
use lockstep_chat::{ChannelName, SetClosed};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::Code;
use serde::Serialize;
use utoipa::ToSchema;

const PATH: &str = "/v1/channels/{channel}/closed";
const ERRORS: &[Code] = &[Code::ChannelNotFound, Code::NotDirect];

parameters! {
    /// Closes a direct conversation for the caller, until it has a new message. A reply without `broadcast` does not
    /// reopen it. A new message reopens it without the event `conversation_reopened`.
    pub(super) struct Close {
        /// The conversation's name.
        channel: ChannelName,
    }

    /// Reopens a direct conversation that the caller has closed.
    pub(super) struct Reopen {
        /// The conversation's name.
        channel: ChannelName,
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct ClosedState<'a> {
    channel: &'a str,
    closed: bool,
}

impl Endpoint for Close {
    const SPEC: Spec = Spec::new("close_conversation", Method::PUT, PATH, Rights::All).errors(ERRORS).answer_bytes(0);
    type Body = ();
    type Answer<'a> = ClosedState<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.write(SetClosed { channel: self.channel.clone(), is_closed: true }).await?;
        Reply::of(&ClosedState { channel: self.channel.as_str(), closed: true })
    }
}

impl Endpoint for Reopen {
    const SPEC: Spec =
        Spec::new("reopen_conversation", Method::DELETE, PATH, Rights::All).errors(ERRORS).answer_bytes(0);
    type Body = ();
    type Answer<'a> = ClosedState<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.write(SetClosed { channel: self.channel.clone(), is_closed: false }).await?;
        Reply::of(&ClosedState { channel: self.channel.as_str(), closed: false })
    }
}
