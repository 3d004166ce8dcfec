//! Reads and moves threads. A reply is an ordinary post (`messages.rs`).

use super::paging::{List, PageJson, Paging};
use actix_web::http::Method;
use lockstep_chat::{MoveThread, ReadReplies};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::Code;
use lockstep_gateway::json::Id;
use lockstep_gateway::service::namesakes::TypedChannel;
use lockstep_parse::names;
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

parameters! {
    /// Reads the replies to a message, in pages.
    pub(super) struct Replies {
        /// The message's id.
        id: Timestamp,
        paging: Paging,
    }

    /// Moves a message with all its replies to another channel. The messages get new ids, and keep their authors and times.
    /// The author may do that until somebody else has replied. After that, it needs the channel's creator or an admin.
    ///
    /// The move is one transaction. Its limit is 1,000 replies, and about 4 MiB of texts, preview pictures, stars,
    /// votes and mentions. Both channels get `messages_moved`, and there is no `message_posted`. Earlier events of
    /// these messages that were not delivered yet are dropped. The messages are unread in the new channel, and inbox
    /// items that were done stay done. A program that acts only on new messages should skip those with `moved_from`.
    ///
    /// A former id keeps working, also in Slack's API, for those who may read the new channel. A reply must name the
    /// new channel. A thread's read position and a further move need the new id.
    ///
    /// Retention counts from `posted_at`. A repeated import does not update moved messages, and posts later replies in
    /// the original channel. Restoring an earlier backup puts the thread back.
    pub(super) struct Move {
        /// The id of the thread's first message.
        id: Timestamp,
    }
}

impl Endpoint for Replies {
    const SPEC: Spec =
        Spec::new("replies", Method::GET, "/v1/messages/{id}/replies", Rights::Read).errors(&[Code::MessageNotFound]);
    type Body = ();
    type Answer<'a> = PageJson<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let id = self.id;
        self.paging.answer(context, List::Replies { id }, |page| ReadReplies { id, page }).await
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct MoveTarget {
    /// The name of the channel to which the thread moves.
    channel: String,
    /// An admin must send `true` to move the messages of other people into or out of a private channel, or to further guests.
    #[serde(default)]
    confirm: bool,
}

impl JsonBody for MoveTarget {
    const EXAMPLE: &str = r#"{"channel": "design"}"#;
}

#[derive(Serialize, Deserialize, ToSchema)]
pub struct MovedThread {
    /// The new id of the first message.
    pub id: Id,
}

impl Endpoint for Move {
    const SPEC: Spec = Spec::new("move_thread", Method::POST, "/v1/messages/{id}/move", Rights::All)
        .errors(&[
            Code::MessageNotFound,
            Code::ChannelNotFound,
            Code::ChannelArchived,
            Code::ChannelReadOnly,
            Code::AdminNeeded,
            Code::ConfirmationNeeded,
            Code::CannotMove,
        ])
        .answer_bytes(0);
    type Body = MoveTarget;
    type Answer<'a> = MovedThread;

    async fn handle(self, context: &Context<'_>, target: MoveTarget) -> Answered<Self> {
        let typed = TypedChannel::new(&target.channel, names::channel(target.channel.trim())?);
        let channel = context.unambiguous(typed).await?;
        let moved = context.write(MoveThread { id: self.id, channel, is_confirmed: target.confirm }).await?;
        Reply::of(&MovedThread { id: Id(moved.at) })
    }
}
