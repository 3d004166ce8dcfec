//! Stars: adds and removes them, and lists starred messages.

use super::messages::WrittenJson;
use super::paging::{List, PageJson, Paging};
use actix_web::http::Method;
use lockstep_chat::{ChannelName, ReadStars, ReadStarsOf, Star, Unstar, UserName};
use lockstep_gateway::endpoint::spec::MESSAGE_BYTES;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::Code;
use lockstep_protocol::ids::Timestamp;

parameters! {
    /// Reads the starred messages of a channel, in pages. A page has at most 256 messages.
    pub(super) struct ChannelStars {
        /// The channel's name.
        channel: ChannelName,
        /// Only the messages that this user has starred.
        user: Option<UserName>,
        paging: Paging,
    }
}

impl Endpoint for ChannelStars {
    const SPEC: Spec =
        Spec::new("stars", Method::GET, "/v1/channels/{channel}/stars", Rights::Read).errors(&[Code::ChannelNotFound]);
    type Body = ();
    type Answer<'a> = PageJson<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let Self { channel, user, paging } = self;
        let list = List::Stars { channel: channel.clone(), user: user.clone() };
        paging.answer(context, list, |page| ReadStars { channel: channel.clone(), user: user.clone(), page }).await
    }
}

parameters! {
    /// Reads the messages that the caller has starred, in all channels. A page has at most 256 messages.
    pub(super) struct OwnStars {
        paging: Paging,
    }
}

impl Endpoint for OwnStars {
    const SPEC: Spec = Spec::new("own_stars", Method::GET, "/v1/stars", Rights::Read);
    type Body = ();
    type Answer<'a> = PageJson<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let user = context.me()?;
        self.paging
            .answer(context, List::StarsOf { user: user.clone() }, |page| ReadStarsOf { user: user.clone(), page })
            .await
    }
}

parameters! {
    /// Adds the caller's star to a message. Repeating the request is not an error. At most 1,000 different users can
    /// ever star one message. If two users race for the last star, one gets `aborted`.
    pub(super) struct AddStar {
        /// The message's id.
        id: Timestamp,
    }
}

impl Endpoint for AddStar {
    const SPEC: Spec = Spec::new("star", Method::PUT, "/v1/messages/{id}/star", Rights::All)
        .errors(&[Code::MessageNotFound, Code::TooManyStars])
        .answer_bytes(MESSAGE_BYTES)
        .for_any_site();
    type Body = ();
    type Answer<'a> = WrittenJson<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&WrittenJson::from(&context.write(Star { id: self.id }).await?))
    }
}

parameters! {
    /// Removes the caller's star from a message. Repeating the request is not an error.
    pub(super) struct RemoveStar {
        /// The message's id.
        id: Timestamp,
    }
}

impl Endpoint for RemoveStar {
    const SPEC: Spec = Spec::new("unstar", Method::DELETE, "/v1/messages/{id}/star", Rights::All)
        .errors(&[Code::MessageNotFound])
        .answer_bytes(MESSAGE_BYTES)
        .for_any_site();
    type Body = ();
    type Answer<'a> = WrittenJson<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&WrittenJson::from(&context.write(Unstar { id: self.id }).await?))
    }
}
