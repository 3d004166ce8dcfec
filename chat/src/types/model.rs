//! The data that clients see: messages, channels, pages, and the outcome of a write.
//!
//! These types are sent between processes. Never add, remove or reorder a field. For new data, add a variant at the end
//! of an enum.

use crate::files::File;
use crate::imports::query::{ImportAnswer, ImportQuery};
use crate::packed::Packed;
use crate::page::Messages;
use crate::{
    Account, AuditEntry, Caller, ChannelName, Conversation, Details, Note, Notes, Password, Period, Term, Text,
    Timestamp, Token, TokenHash, UserName,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The limit of distinct users for a message's stars, and for its reactions. A removed star still counts.
pub const STARS_MAX: usize = 1_000;
/// The maximum number of items on a page.
pub const PAGE_MAX: u32 = 1_000;

/// A page ends once its texts, or the user names of its stars, reach this size. One message always fits.
pub const PAGE_BYTES_MAX: usize = 1 << 20;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Message {
    /// Also the time of posting, unless the message's metadata (its *notes*, `notes.rs`) has a `Note::PostedAt`.
    pub id: Timestamp,
    pub channel: ChannelName,
    pub user: UserName,
    pub text: Text,
    /// Sorted by name.
    pub starred_by: Vec<UserName>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Channel {
    pub name: ChannelName,
    pub created_at: Timestamp,
    pub created_by: UserName,
}

/// The result of a write.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    /// The message after the write.
    Message(Message),
    /// `created` is false if the channel existed already. For an import, it says whether the import is new.
    Channel { channel: Channel, created: bool },
    /// The write had no effect, and never will.
    Aborted,
    /// A post that created its channel. Before cluster version 9, such a post returns `Message`.
    FirstMessage(Message),
    /// Wraps an outcome with the metadata of its message.
    WithNotes(Box<Self>, Vec<Note>),
    /// The timestamp of the write. If the write created something, this is its id. A repeated request gets the id of
    /// its message here if the message has expired, or if the user may no longer see it.
    Done(Timestamp),
    /// The number of newly imported messages. The others existed already.
    Imported(u32),
}

impl Outcome {
    pub fn message(&self) -> Option<&Message> {
        match self {
            Self::Message(message) | Self::FirstMessage(message) => Some(message),
            Self::WithNotes(outcome, _) => outcome.message(),
            Self::Channel { .. } | Self::Aborted | Self::Done(_) | Self::Imported(_) => None,
        }
    }

    /// Unwraps `WithNotes`.
    pub fn split(self) -> (Self, Vec<Note>) {
        match self {
            Self::WithNotes(outcome, notes) => (*outcome, notes),
            outcome => (outcome, Vec::new()),
        }
    }
}

/// Why the current state does not allow an operation or a query. Sent between processes: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error, Serialize, Deserialize)]
pub enum Refusal {
    #[error("there is no channel {0}")]
    ChannelNotFound(ChannelName),
    #[error("there is no message {0}")]
    MessageNotFound(Timestamp),
    /// [`STARS_MAX`] other users have starred the message.
    #[error("message {0} was starred by {STARS_MAX} users, and no other can star it")]
    TooManyStars(Timestamp),
    #[error("channel {0} has messages, and only an empty channel can be removed")]
    ChannelNotEmpty(ChannelName),
    #[error("sign in, or send a token that is valid")]
    Unauthenticated,
    #[error("only an admin may do this")]
    AdminNeeded,
    /// The token may only read, or only post.
    #[error("this token does not allow it; use another one")]
    TokenTooWeak,
    #[error("there is no user {0}")]
    UserNotFound(UserName),
    #[error("there is a user {0} already; choose another handle, or make a new link for this user")]
    UserExists(UserName),
    /// Without this user, nobody could manage accounts.
    #[error("{0} is the last admin; add another one first")]
    LastAdmin(UserName),
    #[error("this user has too many tokens; revoke one first")]
    TooManyTokens,
    #[error("channel {0} is archived; an admin can change that")]
    ChannelArchived(ChannelName),
    /// The cluster requires no authentication, so anybody could read private conversations.
    #[error("private conversations need a closed cluster; an operator closes it with `lockstep auth on`")]
    ClusterOpen,
    #[error("the members of a direct conversation never change; begin another one")]
    MembersFixed,
    #[error("there is no token {0}; it may be revoked already")]
    TokenNotFound(Timestamp),
    #[error(
        "message {0} belongs to another user; only its author can edit it, and its author or an admin can delete it"
    )]
    NotAuthor(Timestamp),
    #[error("message {0} was deleted")]
    MessageDeleted(Timestamp),
    #[error("message {0} was edited meanwhile; read it again, and then edit it")]
    EditedMeanwhile(Timestamp),
    #[error("message {0} has as many reactions as a message can have: 50 names, and 1,000 users")]
    TooManyReactions(Timestamp),
    #[error("message {0} is in another channel; post the reply to the channel of that message")]
    ThreadElsewhere(Timestamp),
    /// Also returned if the caller may not use or see the file.
    #[error("there is no file {0}; upload it to the channel of the message, and post the message within a day")]
    FileNotFound(Timestamp),
    #[error("file {0} is not complete; send the same upload again, with its idempotency key")]
    FileIncomplete(Timestamp),
    #[error("file {0} belongs to another message; upload it again for this one")]
    FileTaken(Timestamp),
    /// The parts of a file come in order.
    #[error(
        "the next part for {0} must begin at byte {1}; a part has at most 512 KiB and, unless it is the last, at \
         least 1% of the file"
    )]
    PartMisplaced(Timestamp, u32),
    #[error("the file storage is full; delete messages with files, or raise the setting files.max_bytes")]
    FilesFull,
    /// The channel has messages that do not come from the source of this import.
    #[error("channel {0} has other messages already; import into a channel with another name")]
    ChannelTaken(ChannelName),
    /// The write would have no effect. Only imports, and Slack-style stars and reactions, are refused for this.
    #[error("message {0} already has the requested state")]
    NothingToChange(Timestamp),
    #[error(
        "{0} cannot be added: a user has at most 10,000 conversations, 1,000 private channels by others, and 1,000 group \
         conversations that you began; use an existing conversation, or ask this user to leave some"
    )]
    TooManyConversations(UserName),
    #[error("the handle {0} stands for the command line in the audit trail; choose another handle")]
    HandleReserved(UserName),
}

impl Refusal {
    /// A stable name for programs.
    pub fn code(&self) -> &'static str {
        match self {
            Self::ChannelNotFound(_) => "channel_not_found",
            Self::MessageNotFound(_) => "message_not_found",
            Self::TooManyStars(_) => "too_many_stars",
            Self::ChannelNotEmpty(_) => "channel_not_empty",
            Self::Unauthenticated => "unauthenticated",
            Self::AdminNeeded => "admin_needed",
            Self::TokenTooWeak => "token_too_weak",
            Self::UserNotFound(_) => "user_not_found",
            Self::UserExists(_) => "user_exists",
            Self::LastAdmin(_) => "last_admin",
            Self::TooManyTokens => "too_many_tokens",
            Self::ChannelArchived(_) => "channel_archived",
            Self::ClusterOpen => "cluster_open",
            Self::MembersFixed => "members_fixed",
            Self::TokenNotFound(_) => "token_not_found",
            Self::NotAuthor(_) => "not_author",
            Self::MessageDeleted(_) => "message_deleted",
            Self::EditedMeanwhile(_) => "edited_meanwhile",
            Self::TooManyReactions(_) => "too_many_reactions",
            Self::ThreadElsewhere(_) => "thread_elsewhere",
            Self::FileNotFound(_) => "file_not_found",
            Self::FileIncomplete(_) => "file_incomplete",
            Self::FileTaken(_) => "file_taken",
            Self::PartMisplaced(..) => "part_misplaced",
            Self::FilesFull => "files_full",
            Self::ChannelTaken(_) => "channel_taken",
            Self::NothingToChange(_) => "nothing_to_change",
            Self::TooManyConversations(_) => "too_many_conversations",
            Self::HandleReserved(_) => "handle_reserved",
        }
    }
}

/// A request for one page of messages: its bounds and its order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Page {
    /// 1 to [`PAGE_MAX`].
    pub limit: u32,
    /// Only messages older than this one.
    pub before: Option<Timestamp>,
    /// Only messages newer than this one.
    pub after: Option<Timestamp>,
    /// Oldest first, instead of newest first.
    pub ascending: bool,
}

impl Page {
    /// The rest of the page after message `id`, in the page's order.
    #[must_use]
    pub fn beyond(self, id: Timestamp) -> Self {
        if self.ascending { Self { after: Some(id), ..self } } else { Self { before: Some(id), ..self } }
    }
}

/// A read request. Each `limit` is 1 to [`PAGE_MAX`]. The bounds `before` and `after` are exclusive.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Query {
    /// The messages of a channel.
    History { channel: ChannelName, page: Page },
    /// The starred messages of a channel. With `user`, only this user's stars count.
    Stars { channel: ChannelName, user: Option<UserName>, page: Page },
    /// One message with its stars. The store finds its channel.
    Message { id: Timestamp },
    /// The public channels, by name.
    Channels { limit: u32, after: Option<ChannelName> },
    /// One channel with its `Details`, if it has any.
    Channel { channel: ChannelName },
    /// A user's starred messages in all channels. The first release knows only the queries above this one.
    StarsOf { user: UserName, page: Page },
    /// Wraps a query with its caller.
    By(Caller, Box<Self>),
    /// Whether callers must authenticate. If the query has a caller, the caller is checked as for any other read.
    Access,
    /// The token with this hash. For gateways.
    Token(TokenHash),
    /// The stored password of a user. For gateways.
    Password(UserName),
    /// The accounts, by name.
    Accounts { limit: u32, after: Option<UserName> },
    /// The conversations that a user is in.
    Joined(UserName),
    /// The members of a channel, by name.
    Members { channel: ChannelName, limit: u32, after: Option<UserName> },
    /// A user's tokens, without their secrets.
    Tokens(UserName),
    /// The audit trail, newest first. `before` is an entry number.
    Audit { limit: u32, before: Option<u64> },
    /// The messages of a channel, without the replies that only their threads show.
    WithoutHiddenReplies { channel: ChannelName, page: Page },
    /// The replies in the thread that begins with message `id`.
    Replies { id: Timestamp, page: Page },
    /// The messages of all channels that match all terms, always newest first.
    Search { terms: Vec<Term>, page: Page },
    /// The properties of a file.
    File(Timestamp),
    /// The part of a file that begins at this byte.
    FilePart(Timestamp, u32),
    /// Like `Due`, for the operation `Expire` of cluster version 9.
    Expired(Timestamp),
    /// The channels that need the cleanup operation `ExpireAt` at this time. Messages are stored in groups, called
    /// blocks (`keys.rs`). A channel is listed if all messages in its oldest block have expired. If uploads are
    /// abandoned, the channel of one such upload is listed, too.
    Due(Timestamp),
    /// Wraps a query for a page of messages, and keeps only those that were posted in this period.
    During(Period, Box<Self>),
    /// The private channels after this one, by name. For operators.
    PrivateChannels { after: Option<ChannelName> },
    /// The records of earlier imports. For operators.
    Imports(Box<ImportQuery>),
}

impl Query {
    /// Unwraps `By`.
    pub fn split(&self) -> (Option<&Caller>, &Self) {
        match self {
            Self::By(caller, query) => (Some(caller), query.split().1),
            query => (None, query),
        }
    }

    /// The one channel that the query reads, if the query names it.
    pub fn channel(&self) -> Option<&ChannelName> {
        match self {
            Self::History { channel, .. }
            | Self::WithoutHiddenReplies { channel, .. }
            | Self::Stars { channel, .. }
            | Self::Members { channel, .. }
            | Self::Channel { channel } => Some(channel),
            Self::By(_, query) | Self::During(_, query) => query.channel(),
            Self::Message { .. }
            | Self::Replies { .. }
            | Self::StarsOf { .. }
            | Self::Search { .. }
            | Self::Channels { .. }
            | Self::Access
            | Self::Token(_)
            | Self::Password(_)
            | Self::Accounts { .. }
            | Self::Tokens(_)
            | Self::Joined(_)
            | Self::File(_)
            | Self::FilePart(..)
            | Self::Expired(_)
            | Self::Due(_)
            | Self::PrivateChannels { .. }
            | Self::Imports(_)
            | Self::Audit { .. } => None,
        }
    }

    /// The cluster version that introduced this query.
    pub fn since(&self) -> u16 {
        match self {
            Self::History { channel, .. } | Self::Stars { channel, .. } | Self::Channel { channel } => channel.since(),
            Self::Message { .. } | Self::Channels { .. } => 8,
            Self::StarsOf { .. }
            | Self::Access
            | Self::Token(_)
            | Self::Password(_)
            | Self::Accounts { .. }
            | Self::Tokens(_)
            | Self::Joined(_)
            | Self::Members { .. }
            | Self::Audit { .. }
            | Self::WithoutHiddenReplies { .. }
            | Self::Replies { .. }
            | Self::Search { .. }
            | Self::File(_)
            | Self::FilePart(..)
            | Self::Expired(_) => 9,
            Self::By(_, query) => query.since().max(9),
            Self::Due(_) | Self::During(..) | Self::PrivateChannels { .. } | Self::Imports(_) => 10,
        }
    }

    /// Whether the query may read far more than it returns, such as all channels. It must not delay writes.
    pub fn is_long(&self) -> bool {
        matches!(
            self.split().1,
            Self::StarsOf { .. } | Self::Search { .. } | Self::During(..) | Self::PrivateChannels { .. }
        )
    }

    /// The bounds of a query for a page of messages.
    pub fn page_mut(&mut self) -> Option<&mut Page> {
        match self {
            Self::History { page, .. }
            | Self::WithoutHiddenReplies { page, .. }
            | Self::Replies { page, .. }
            | Self::Stars { page, .. }
            | Self::StarsOf { page, .. }
            | Self::Search { page, .. } => Some(page),
            _ => None,
        }
    }

    /// Whether the answer is a list or a part of a file. Its size can then be several times [`PAGE_BYTES_MAX`], because
    /// texts, stars and notes have separate budgets.
    pub fn is_page(&self) -> bool {
        match self.split().1 {
            Self::History { .. }
            | Self::Stars { .. }
            | Self::StarsOf { .. }
            | Self::Channels { .. }
            | Self::Accounts { .. }
            | Self::Tokens(_)
            | Self::Joined(_)
            | Self::Members { .. }
            | Self::Audit { .. }
            | Self::WithoutHiddenReplies { .. }
            | Self::Replies { .. }
            | Self::Search { .. }
            | Self::FilePart(..)
            | Self::Due(_)
            | Self::During(..)
            | Self::PrivateChannels { .. }
            | Self::Imports(_)
            | Self::Expired(_) => true,
            Self::Message { .. }
            | Self::Channel { .. }
            | Self::Access
            | Self::Token(_)
            | Self::Password(_)
            | Self::File(_)
            | Self::By(..) => false,
        }
    }
}

/// The result of a query. `has_more` says whether another page follows.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Found {
    /// Messages of one channel, in the requested order.
    Messages {
        messages: Messages,
        has_more: bool,
    },
    /// Sorted by name.
    Channels {
        channels: Vec<Channel>,
        has_more: bool,
    },
    Message(Message),
    Channel(Channel),
    /// Wraps a result with the notes of its messages.
    WithNotes(Box<Self>, Notes),
    /// Messages of several channels, in the requested order.
    MessagesAcrossChannels {
        messages: Vec<Message>,
        has_more: bool,
    },
    /// Whether callers must authenticate, and the caller's account.
    Access {
        is_closed: bool,
        account: Option<Account>,
    },
    Token(Token),
    Password(Option<Password>),
    /// Sorted by name.
    Accounts {
        accounts: Vec<Account>,
        has_more: bool,
    },
    Conversations(Vec<Conversation>),
    /// Sorted by name.
    Members {
        members: Vec<UserName>,
        has_more: bool,
    },
    /// Newest first.
    Tokens(Vec<Token>),
    /// Newest first.
    Audit {
        entries: Vec<AuditEntry>,
        has_more: bool,
    },
    /// Wraps a result with the details of its channels.
    WithDetails(Box<Self>, BTreeMap<ChannelName, Details>),
    /// A page whose scan stopped early, at this message. The next page continues from there.
    ScanStoppedAt(Box<Self>, Timestamp),
    /// `received` is the number of bytes stored so far.
    File {
        file: File,
        received: u32,
    },
    FilePart(Packed),
    ChannelsToExpire(Vec<ChannelName>),
    Imports(Box<ImportAnswer>),
}

impl Found {
    /// Unwraps `WithNotes`.
    pub fn split(self) -> (Self, Notes) {
        match self {
            Self::WithNotes(found, notes) => (*found, notes),
            found => (found, Notes::new()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_queries_for_lists_are_pages() {
        let channel = || ChannelName::new("general").expect("a name");
        let page = Page { limit: 1, before: None, after: None, ascending: false };
        let queries = [
            (Query::History { channel: channel(), page }, true),
            (Query::Stars { channel: channel(), user: None, page }, true),
            (Query::StarsOf { user: UserName::new("ada").expect("a name"), page }, true),
            (Query::Channels { limit: 1, after: None }, true),
            (Query::Message { id: Timestamp(1) }, false),
            (Query::Channel { channel: channel() }, false),
        ];
        for (query, is_page) in queries {
            assert_eq!(query.is_page(), is_page, "{query:?}");
        }
    }

    #[test]
    fn the_refusal_for_a_message_of_another_user_also_explains_deletions() {
        assert!(Refusal::NotAuthor(Timestamp(1)).to_string().contains("an admin can delete it"));
    }
}
