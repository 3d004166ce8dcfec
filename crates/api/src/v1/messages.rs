//! Reads, posts, edits and deletes messages.

mod bodies;

use super::paging::{List, PageJson, Paging};
use actix_web::http::{Method, StatusCode};
use bodies::{MessageEdit, NewMessage};
use lockstep_chat::{
    ChannelName, DeleteMessage, EditMessage, Post, ReadHistory, ReadMessage, ReadWithoutHiddenReplies, RichPost,
    WrittenMessage, thread_of,
};
use lockstep_gateway::actions::messages::{may_edit, missed_replies};
use lockstep_gateway::endpoint::spec::MESSAGE_BYTES;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::messages::MessageJson;
use lockstep_gateway::json::{Id, plain_json};
use lockstep_gateway::service::namesakes::TypedChannel;
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use std::ops::Not;
use utoipa::ToSchema;

parameters! {
    /// Reads the messages of a channel, in pages.
    pub(super) struct History {
        /// The channel's name.
        channel: ChannelName,
        /// `false` leaves out the replies that were posted without `broadcast`.
        replies: Option<bool>,
        paging: Paging,
    }
}

impl Endpoint for History {
    const SPEC: Spec = Spec::new("history", Method::GET, "/v1/channels/{channel}/messages", Rights::Read)
        .errors(&[Code::ChannelNotFound]);
    type Body = ();
    type Answer<'a> = PageJson<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let channel = || self.channel.clone();
        if self.replies == Some(false) {
            let list = List::WithoutHiddenReplies { channel: channel() };
            return self
                .paging
                .answer(context, list, |page| ReadWithoutHiddenReplies { channel: channel(), page })
                .await;
        }
        self.paging
            .answer(context, List::History { channel: channel() }, |page| ReadHistory { channel: channel(), page })
            .await
    }
}

parameters! {
    /// Reads one message.
    pub(super) struct GetMessage {
        /// The message's id.
        id: Timestamp,
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct OneMessage<'a> {
    message: MessageJson<'a>,
}

impl Endpoint for GetMessage {
    const SPEC: Spec = Spec::new("message", Method::GET, "/v1/messages/{id}", Rights::Read)
        .errors(&[Code::MessageNotFound])
        .answer_bytes(MESSAGE_BYTES);
    type Body = ();
    type Answer<'a> = OneMessage<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let found = context.read(ReadMessage { id: self.id }).await?;
        Reply::of(&OneMessage { message: MessageJson::of(&found.message, &found.notes) })
    }
}

/// A message after a write.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = WrittenMessage)]
pub struct WrittenJson<'a> {
    #[serde(skip_serializing_if = "Option::is_none")]
    #[serde(borrow)]
    pub message: Option<MessageJson<'a>>,
    /// True if a post created the channel.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub channel_created: bool,
    /// Replaces `message` if a repeated request finds the message expired, or no longer visible.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub id: Option<Id>,
}

impl<'a> From<&'a WrittenMessage> for WrittenJson<'a> {
    fn from(written: &'a WrittenMessage) -> Self {
        let message = written.message.as_ref().map(|noted| MessageJson::of(&noted.message, &noted.notes));
        Self { id: message.is_none().then_some(Id(written.id)), message, channel_created: written.created_channel }
    }
}

parameters! {
    /// Posts a message. The body may also be a form, or plain text. Only a cluster without accounts creates an unknown
    /// channel, unless `channels.create_on_post` is false.
    ///
    /// The body is read as UTF-8, unless a byte order mark or the `charset` of `Content-Type` names another encoding. A
    /// form may be multipart.
    ///
    /// `#name`, written `%23name`, always means the public channel. Replies are never ambiguous, because their thread
    /// identifies the channel. A post to the title of one of the caller's private channels gets `channel_not_found`,
    /// and `detail` has the name to use. Case, accents and punctuation are ignored in that comparison.
    pub(super) struct PostMessage {
        /// The channel's name. Without `#`, it is refused if it also fits an older private channel of the caller.
        channel: TypedChannel,
    }
}

impl Endpoint for PostMessage {
    const SPEC: Spec = Spec::new("post", Method::POST, "/v1/channels/{channel}/messages", Rights::Post)
        .statuses(&[StatusCode::CREATED])
        .errors(&[
            Code::ChannelNotFound,
            Code::ChannelArchived,
            Code::ChannelReadOnly,
            Code::TooManyKept,
            Code::MessageNotFound,
            Code::MessageDeleted,
            Code::ThreadElsewhere,
            Code::FileNotFound,
            Code::FileIncomplete,
            Code::FileTaken,
            Code::ThreadMoved,
            Code::SourceChanged,
            Code::ItemDone,
            Code::ClusterOpen,
        ])
        .answer_bytes(0)
        .for_any_site();
    type Body = NewMessage;
    type Answer<'a> = WrittenJson<'a>;

    async fn handle(self, context: &Context<'_>, NewMessage { text, parts }: NewMessage) -> Answered<Self> {
        let channel = context.unambiguous(self.channel.with_parts(&parts)).await?;
        let post = Post { channel, text, create_channel: context.api.rules.creates };
        let written = match parts.is_empty() {
            true => context.write(post).await?,
            false => rich_post(context, RichPost { post: post.into(), with: parts }).await?,
        };
        // Only a reply ends an agent's status here, so that a plain post takes no lock.
        if let Some(noted) = &written.message
            && thread_of(&noted.notes).is_some()
        {
            context.api.signals.has_replied(noted);
        }
        Reply::of(&WrittenJson::from(&written))
    }
}

async fn rich_post(context: &Context<'_>, post: RichPost) -> Result<WrittenMessage, ApiError> {
    if post.is_streamed() {
        may_edit(context.api, context.caller.proof).await?;
    }
    if post.last_seen().is_none() && post.item().is_none() && post.source_text().is_none() {
        return context.write(post).await;
    }
    let refused = match Box::pin(context.write_past_aborts(post)).await {
        Err(refused) => refused,
        written => return written,
    };
    let Some(page) = Box::pin(missed_replies(context, &refused)).await else { return Err(refused) };
    let replies = page.messages.iter().map(|reply| MessageJson::new(reply, page.notes_of(reply.id)));
    let replies = plain_json::write(&Vec::from_iter(replies), 0).ok().and_then(|json| String::from_utf8(json).ok());
    let replies = replies.ok_or(refused)?;
    Err(ApiError::ThreadMoved { replies, has_more: page.has_more })
}

parameters! {
    /// Changes the text of one of the caller's messages. The body may also be a form, or plain text. Without accounts,
    /// an edit or a deletion needs a token, unless `channels.edit` is true, as in the demo.
    pub(super) struct Edit {
        /// The message's id.
        id: Timestamp,
    }
}

impl Endpoint for Edit {
    const SPEC: Spec = Spec::new("edit_message", Method::PATCH, "/v1/messages/{id}", Rights::All)
        .errors(&[
            Code::MessageNotFound,
            Code::NotAuthor,
            Code::EditsOff,
            Code::EditedMeanwhile,
            Code::StillStreaming,
            Code::PollHasVotes,
            Code::MessageDeleted,
            Code::ChannelArchived,
            Code::ChannelReadOnly,
        ])
        .answer_bytes(MESSAGE_BYTES)
        .for_any_site();
    type Body = MessageEdit;
    type Answer<'a> = WrittenJson<'a>;

    async fn handle(self, context: &Context<'_>, edit: MessageEdit) -> Answered<Self> {
        may_edit(context.api, context.caller.proof).await?;
        let MessageEdit { text, known_edit, extras } = edit;
        let edit = EditMessage { id: self.id, text: text.into(), known_edit, extras: extras.into() };
        Reply::of(&WrittenJson::from(&context.write(edit).await?))
    }
}

parameters! {
    /// Deletes a message. Authors delete their own messages, and admins any that they may read. Repeating the request
    /// is not an error.
    ///
    /// The message keeps its place and its stars, loses its text and files, and gets `deleted_at`. The data nodes erase
    /// the text within 24 hours. Deleting a call's message ends the call.
    pub(super) struct Delete {
        /// The message's id.
        id: Timestamp,
    }
}

impl Endpoint for Delete {
    const SPEC: Spec = Spec::new("delete_message", Method::DELETE, "/v1/messages/{id}", Rights::All)
        .errors(&[Code::MessageNotFound, Code::NotAuthor, Code::EditsOff, Code::ChannelArchived])
        .answer_bytes(MESSAGE_BYTES)
        .for_any_site();
    type Body = ();
    type Answer<'a> = WrittenJson<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        may_edit(context.api, context.caller.proof).await?;
        Reply::of(&WrittenJson::from(&context.write(DeleteMessage { id: self.id }).await?))
    }
}
