//! The reasons for which an operation or a read is refused.

use crate::types::agents::AgentRefusal;
use crate::types::calls::CallRefusal;
use crate::types::codes::Code;
use crate::types::ids::{BookmarkId, FileId, PictureId, ScheduledId, TokenId};
use crate::types::model::STARS_MAX;
use crate::types::moves::MoveRefusal;
use crate::types::names::{ChannelName, Emoji, Label, UserName};
use crate::types::nesting::wrapped;
use crate::types::on_call::OnCallRefusal;
use crate::types::people::PeopleRefusal;
use crate::types::polls::PollRefusal;
use crate::types::sign_in::SignInRefusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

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
    #[error("sign in, or send a valid token")]
    Unauthenticated,
    #[error("only an admin may do this")]
    AdminNeeded,
    /// The token may only read, or only post.
    #[error("the scope of this token does not allow this request; use another token")]
    TokenTooWeak,
    #[error("there is no user {0}")]
    UserNotFound(UserName),
    #[error("there is a user {0} already; choose another username")]
    UserExists(UserName),
    /// Without this user, nobody could manage accounts.
    #[error("{0} is the last admin; add another one first")]
    LastAdmin(UserName),
    #[error("this user has too many tokens; revoke one first")]
    TooManyTokens,
    #[error("channel {0} is archived; an admin can change that")]
    ChannelArchived(ChannelName),
    /// The cluster requires no authentication, so anybody could read private conversations.
    #[error("private conversations need a cluster with accounts; an operator turns them on with `lockstep auth on`")]
    ClusterOpen,
    #[error("the members of a direct conversation never change; start another one")]
    MembersFixed,
    #[error("there is no token {0}; it may be revoked already")]
    TokenNotFound(TokenId),
    #[error(
        "message {0} belongs to another user; only its author can edit it, and its author or an admin can delete it"
    )]
    NotAuthor(Timestamp),
    #[error("message {0} was deleted")]
    MessageDeleted(Timestamp),
    #[error("message {0} was edited meanwhile; read it again, and then edit it")]
    EditedMeanwhile(Timestamp),
    #[error("message {0} has as many reactions as a message can have: 50 names, 40 of one user, and 1,000 users")]
    TooManyReactions(Timestamp),
    #[error("message {0} is in another channel; post the reply to the channel of that message")]
    ThreadElsewhere(Timestamp),
    /// Also returned if the caller may not use or see the file.
    #[error("there is no file {0}; upload it to the channel of the message, and post the message within a day")]
    FileNotFound(FileId),
    #[error("file {0} is not complete; send the same upload again, with its idempotency key")]
    FileIncomplete(FileId),
    #[error("file {0} belongs to another message; upload it again for this one")]
    FileTaken(FileId),
    /// The parts of a file come in order.
    #[error(
        "the next part for {0} must begin at byte {1}; a part has at most 512 KiB and, unless it is the last, at \
         least 1% of the file"
    )]
    PartMisplaced(FileId, u32),
    #[error("the file storage is full; delete messages with files, or raise files.max_bytes with `lockstep set files`")]
    FilesFull,
    /// The channel has messages that do not come from the source of this import.
    #[error("channel {0} has other messages already; import into a channel with another name")]
    ChannelTaken(ChannelName),
    /// The write would have no effect. Only imports, code hosts, and Slack-style stars and reactions, are refused for this.
    #[error("message {0} already has the requested state")]
    NothingToChange(Timestamp),
    #[error(
        "{0} cannot be added: a user has at most 10,000 conversations, 1,000 public and 1,000 private channels by \
         others, and 1,000 group conversations that you began; use an existing conversation, or ask this user to \
         leave some"
    )]
    TooManyConversations(UserName),
    #[error("the username {0} stands for the command line in the audit log; choose another username")]
    HandleReserved(UserName),
    /// A gateway repeats the request with the key, so clients do not see this refusal.
    #[error("{name} is another name of the channel {key}; write {key}")]
    OtherName { name: ChannelName, key: ChannelName },
    #[error("another channel has or had the name {0}; choose another name")]
    NameTaken(ChannelName),
    #[error("{0} is a channel, and only a direct conversation can be closed; leave the channel instead")]
    NotDirect(ChannelName),
    #[error("there is no picture {0}; read the account again for its current picture")]
    PictureNotFound(PictureId),
    /// Only gateways see this refusal.
    #[error("another gateway has taken the lease")]
    LeaseLost,
    #[error("another account has this email address; remove it there, or choose another one")]
    EmailTaken,
    #[error("the account has requested another email address since this link was sent; use the newest email")]
    EmailNotRequested,
    #[error("{0} has no email address; pass the link on yourself")]
    NoEmail(UserName),
    #[error("{0} has signed in before, so only this user or an operator can set the email address")]
    AccountInUse(UserName),
    #[error("too many emails of this kind were requested recently; try again in 20 minutes")]
    TooManyMails,
    #[error("this join link has expired, was revoked, is used up, or is incomplete; ask an admin for a new one")]
    JoinLinkEnded,
    #[error("{0}")]
    SignIn(SignInRefusal),
    #[error("there is no app {0}; an admin may have removed it")]
    AppNotFound(UserName),
    #[error("there is an app {0} already; change that one, or choose another name")]
    AppExists(UserName),
    #[error("another app has the command {0}; remove it there, or choose another one")]
    CommandTaken(Label),
    #[error("a team has at most 100 apps; remove one first")]
    TooManyApps,
    #[error("this user has posted to 10,000 different channel names; send the id of the channel")]
    TooManyNames,
    #[error("a disk of the server is nearly full, so it accepts no files; ask an admin to free disk space")]
    NoRoomForFiles,
    #[error(
        "the disks of the server are full, so it accepts no messages; ask an admin to free disk space, and send this \
         again"
    )]
    NoRoomForTexts,
    /// A gateway sends the file to the other data nodes, and tries again. Clients see this only if that keeps failing.
    #[error("file {0} has not reached every data node; send the upload again")]
    FileNotCopied(FileId),
    #[error(
        "no reachable data node or bucket has an intact copy of file {0}; try again later, or see `lockstep status`"
    )]
    FileUnreadable(FileId),
    #[error("{0}")]
    People(PeopleRefusal),
    #[error("there is no scheduled message {0}; it may have been sent or deleted")]
    ScheduledNotFound(ScheduledId),
    #[error("{0}")]
    TooManyKept(Kept),
    #[error("another device has changed this meanwhile; read it again, and repeat your change")]
    ChangedMeanwhile,
    #[error("there is an emoji :{0}: already; choose another name, or remove that one first")]
    EmojiTaken(Emoji),
    #[error("there is no custom emoji :{0}:")]
    EmojiNotFound(Emoji),
    #[error("{0}")]
    Call(CallRefusal),
    #[error("{0}")]
    Agent(AgentRefusal),
    /// Only a gateway gets this, for `StorePositions`. Ascending by place.
    #[error("some readers may not move these read positions; send the other positions again")]
    Moves(Vec<RefusedMove>),
    #[error("{0}")]
    OnCall(OnCallRefusal),
    #[error("{0}")]
    Poll(PollRefusal),
    #[error("the conversation has no bookmark {0}; read its bookmarks again")]
    BookmarkNotFound(BookmarkId),
    #[error("the text of message {0} has changed; read it again before you forward it")]
    SourceChanged(Timestamp),
    #[error(
        "there is no public channel {name}, and your private channel with that title has the name {private}; \
         post to {private}, or create the public channel first"
    )]
    PrivateTitle { name: ChannelName, private: ChannelName },
    /// Also returned if the caller may not see the channel.
    #[error(
        "there is no channel {0}, and in a cluster with accounts a post creates none; check the name, or create the \
         channel with `lockstep channels --create {0}`"
    )]
    NotCreated(ChannelName),
    #[error(
        "the name {0} belongs to a deleted channel; an admin can restore that channel, and `lockstep erase` frees its \
         name"
    )]
    NameOfDeletedChannel(ChannelName),
    #[error("{0}")]
    ChannelInUse(ChannelUse),
    /// A gateway repeats most requests with the new id, so clients rarely see this refusal.
    #[error("message {id} has moved to another channel, and now has the id {to}")]
    MessageMoved { id: Timestamp, to: Timestamp },
    #[error("{0}")]
    Move(MoveRefusal),
}

/// The reason for which a channel cannot be made private or deleted. Sent between processes: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error, Serialize, Deserialize)]
pub enum ChannelUse {
    #[error("an on-call team gets its alerts in this channel; move that team to another channel first")]
    OnCall,
    #[error("this is a default channel of the team; an admin must take it off that list first")]
    TeamDefault,
    #[error("this is a default channel of the group @{0}; an admin must take it off that list first")]
    GroupDefault(UserName),
    #[error(
        "@{0} has a webhook for this channel, and only members can post to a private one; add @{0} to the channel, or \
         revoke the webhook"
    )]
    WebhookOfOutsider(UserName),
    #[error("a direct conversation cannot be deleted; close it instead")]
    Direct,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefusedMove {
    /// In `StorePositions::moves`.
    pub place: usize,
    #[serde(deserialize_with = "wrapped")]
    pub refusal: Box<Refusal>,
}

/// A list that is full. Sent between processes: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error, Serialize, Deserialize)]
pub enum Kept {
    #[error("a person has at most 500 scheduled messages; send or delete some first")]
    Scheduled,
    #[error("a person has at most 1,000 reminders; remove some first")]
    Reminders,
    #[error("a person has at most 200 drafts; send or delete some first")]
    Drafts,
    #[error("a team has at most 5,000 custom emoji; remove some first")]
    Emoji,
    #[error("a member can add at most 500 custom emoji; remove some of yours, or ask an admin to add this one")]
    OwnEmoji,
    #[error("an account can stream at most 1,000 messages at a time; finish some first")]
    Streams,
    #[error("a conversation has at most 30 bookmarks; remove one first")]
    Bookmarks,
    #[error("a poll has at most 10,000 voters; ask its author for a second poll")]
    Voters,
    #[error("a member can make at most 1,000 channels private; ask an admin to do it")]
    MadePrivate,
    #[error("at most 200 people can follow all threads of a channel; follow single threads instead")]
    ThreadFollowers,
}

impl From<PeopleRefusal> for Refusal {
    fn from(refusal: PeopleRefusal) -> Self {
        Self::People(refusal)
    }
}

impl From<MoveRefusal> for Refusal {
    fn from(refusal: MoveRefusal) -> Self {
        Self::Move(refusal)
    }
}

impl From<CallRefusal> for Refusal {
    fn from(refusal: CallRefusal) -> Self {
        Self::Call(refusal)
    }
}

impl From<AgentRefusal> for Refusal {
    fn from(refusal: AgentRefusal) -> Self {
        Self::Agent(refusal)
    }
}

impl From<OnCallRefusal> for Refusal {
    fn from(refusal: OnCallRefusal) -> Self {
        Self::OnCall(refusal)
    }
}

impl Refusal {
    pub fn code(&self) -> Code {
        match self {
            Self::ChannelNotFound(_) | Self::NotCreated(_) => Code::ChannelNotFound,
            Self::OtherName { .. } | Self::PrivateTitle { .. } => Code::ChannelNotFound,
            Self::MessageNotFound(_) | Self::MessageMoved { .. } => Code::MessageNotFound,
            Self::Move(refusal) => refusal.code(),
            Self::TooManyStars(_) => Code::TooManyStars,
            Self::ChannelNotEmpty(_) => Code::ChannelNotEmpty,
            Self::Unauthenticated => Code::Unauthenticated,
            Self::SignIn(refusal) => refusal.code(),
            Self::People(refusal) => refusal.code(),
            Self::Call(refusal) => refusal.code(),
            Self::Agent(refusal) => refusal.code(),
            Self::OnCall(refusal) => refusal.code(),
            Self::Poll(refusal) => refusal.code(),
            Self::BookmarkNotFound(_) => Code::BookmarkNotFound,
            Self::ScheduledNotFound(_) => Code::ScheduledNotFound,
            Self::TooManyKept(_) => Code::TooManyKept,
            Self::ChangedMeanwhile => Code::ChangedMeanwhile,
            Self::EmojiTaken(_) => Code::EmojiTaken,
            Self::EmojiNotFound(_) => Code::EmojiNotFound,
            Self::AdminNeeded => Code::AdminNeeded,
            Self::TokenTooWeak => Code::TokenTooWeak,
            Self::UserNotFound(_) => Code::UserNotFound,
            Self::UserExists(_) => Code::UserExists,
            Self::JoinLinkEnded => Code::DeadLink,
            Self::LastAdmin(_) => Code::LastAdmin,
            Self::TooManyTokens => Code::TooManyTokens,
            Self::TooManyNames | Self::Moves(_) => Code::InvalidArgument,
            Self::ChannelArchived(_) => Code::ChannelArchived,
            Self::ClusterOpen => Code::ClusterOpen,
            Self::MembersFixed => Code::MembersFixed,
            Self::TokenNotFound(_) => Code::TokenNotFound,
            Self::NotAuthor(_) => Code::NotAuthor,
            Self::MessageDeleted(_) => Code::MessageDeleted,
            Self::EditedMeanwhile(_) => Code::EditedMeanwhile,
            Self::SourceChanged(_) => Code::SourceChanged,
            Self::TooManyReactions(_) => Code::TooManyReactions,
            Self::ThreadElsewhere(_) => Code::ThreadElsewhere,
            Self::FileNotFound(_) => Code::FileNotFound,
            Self::FileIncomplete(_) => Code::FileIncomplete,
            Self::FileTaken(_) => Code::FileTaken,
            Self::PartMisplaced(..) => Code::PartMisplaced,
            Self::FilesFull | Self::NoRoomForFiles => Code::FilesFull,
            Self::NoRoomForTexts => Code::DiskFull,
            Self::FileNotCopied(_) | Self::FileUnreadable(_) => Code::TooFewReplicas,
            Self::ChannelTaken(_) => Code::ChannelTaken,
            Self::NothingToChange(_) => Code::NothingToChange,
            Self::TooManyConversations(_) => Code::TooManyConversations,
            Self::HandleReserved(_) => Code::HandleReserved,
            Self::NameTaken(_) | Self::NameOfDeletedChannel(_) => Code::NameTaken,
            Self::ChannelInUse(_) => Code::ChannelInUse,
            Self::NotDirect(_) => Code::NotDirect,
            Self::PictureNotFound(_) => Code::PictureNotFound,
            Self::LeaseLost => Code::Aborted,
            Self::EmailTaken => Code::EmailTaken,
            Self::EmailNotRequested => Code::DeadLink,
            Self::NoEmail(_) => Code::NoEmail,
            Self::AccountInUse(_) => Code::AccountInUse,
            Self::TooManyMails => Code::TooManyMails,
            Self::AppNotFound(_) => Code::AppNotFound,
            Self::AppExists(_) | Self::CommandTaken(_) | Self::TooManyApps => Code::AppConflict,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_refusal_for_a_message_of_another_user_also_explains_deletions() {
        assert!(Refusal::NotAuthor(Timestamp(1)).to_string().contains("an admin can delete it"));
    }
}
