//! The channels to which other people have added the caller.

use crate::v1::channels::ChangedChannel;
use actix_web::http::Method;
use lockstep_chat::{Addition, ChannelName, DismissAddition, ReadAdditions};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::Code;
use lockstep_gateway::json::Instant;
use serde::Serialize;
use utoipa::ToSchema;

parameters! {
    /// Lists the channels to which another person has added the caller, the newest first. Each stays until it is dismissed.
    ///
    /// Default channels, groups and operators cause no entry, and leaving the channel removes it. Read the list again
    /// after the events `member_added` and `conversation_opened`.
    pub(super) struct ListAdditions {}

    /// Dismisses the notice that the caller was added to a channel.
    pub(super) struct Dismiss {
        /// The channel's name.
        channel: ChannelName,
    }
}

#[derive(Serialize, ToSchema)]
#[schema(as = Addition)]
struct AdditionJson<'a> {
    channel: &'a str,
    /// The user who has added the caller.
    user: &'a str,
    at: Instant,
}

impl<'a> From<&'a Addition> for AdditionJson<'a> {
    fn from(Addition { channel, by, at }: &'a Addition) -> Self {
        Self { channel: channel.as_str(), user: by.as_str(), at: Instant(*at) }
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct AdditionList<'a> {
    additions: Vec<AdditionJson<'a>>,
}

impl Endpoint for ListAdditions {
    const SPEC: Spec = Spec::new("additions", Method::GET, "/v1/inbox/additions", Rights::Read);
    type Body = ();
    type Answer<'a> = AdditionList<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let user = context.me()?;
        let read = context.caller.asks_as(&user, ReadAdditions { user: user.clone() });
        let all = context.api.service.read_or_empty(read).await?;
        Reply::of(&AdditionList { additions: all.iter().map(AdditionJson::from).collect() })
    }
}

impl Endpoint for Dismiss {
    const SPEC: Spec = Spec::new("dismiss_addition", Method::DELETE, "/v1/inbox/additions/{channel}", Rights::All)
        .errors(&[Code::ChannelNotFound])
        .answer_bytes(0);
    type Body = ();
    type Answer<'a> = ChangedChannel<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.write(DismissAddition { channel: self.channel.clone() }).await?;
        Reply::of(&ChangedChannel { channel: self.channel.as_str() })
    }
}
