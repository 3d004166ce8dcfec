//! The stored form of an event. It names the change and holds no text, so the record stays small.

use crate::types::audit::AccountChange;
use crate::types::names::{ChannelName, Emoji, UserName};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::sync::LazyLock;

/// The change that one operation made. A repeated star, reaction or membership has no event. `ChangeChannel` and
/// `ChangeUser` emit one even if the value is unchanged.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Event {
    /// The timestamp of the operation. For a post, this is the message id.
    pub at: Timestamp,
    /// The acting user.
    pub user: UserName,
    pub change: Change,
}

impl Event {
    /// The message that was posted or changed.
    pub fn message(&self) -> Option<Timestamp> {
        match self.change {
            Change::MessagePosted { .. } => Some(self.at),
            Change::MessageStarred { id, .. }
            | Change::MessageUnstarred { id, .. }
            | Change::MessageEdited { id, .. }
            | Change::MessageDeleted { id, .. }
            | Change::MessageReacted { id, .. }
            | Change::PreviewChanged { id, .. }
            | Change::MessageGrown { id, .. }
            | Change::MessageFinished { id, .. }
            | Change::AlertChanged { id, .. }
            | Change::PollChanged { id, .. }
            | Change::CallChanged { id, .. } => Some(id),
            _ => None,
        }
    }
}

/// Stored on disk: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Change {
    /// `is_first` means that the post created the channel.
    MessagePosted {
        channel: ChannelName,
        is_first: bool,
    },
    MessageStarred {
        channel: ChannelName,
        id: Timestamp,
    },
    MessageUnstarred {
        channel: ChannelName,
        id: Timestamp,
    },
    /// Not emitted if a post created the channel.
    ChannelCreated {
        channel: ChannelName,
    },
    ChannelRemoved {
        channel: ChannelName,
    },
    /// Gateways use it themselves, and do not pass it on to clients.
    Account(AccountChange),
    /// A private conversation began.
    ConversationOpened {
        channel: ChannelName,
        members: Vec<UserName>,
    },
    MemberAdded {
        channel: ChannelName,
        member: UserName,
    },
    MemberRemoved {
        channel: ChannelName,
        member: UserName,
    },
    /// A field of the channel's `Details`, or an attribute, changed.
    ChannelChanged {
        channel: ChannelName,
    },
    /// The display name or an attribute changed.
    UserChanged {
        user: UserName,
    },
    MessageEdited {
        channel: ChannelName,
        id: Timestamp,
    },
    MessageDeleted {
        channel: ChannelName,
        id: Timestamp,
    },
    /// A reaction was added (`on`) or removed.
    MessageReacted {
        channel: ChannelName,
        id: Timestamp,
        name: Emoji,
        on: bool,
    },
    /// `reader` has read the conversation up to message `id`. Sent only to this user.
    ConversationRead {
        channel: ChannelName,
        reader: UserName,
        id: Timestamp,
    },
    MessagesImported {
        channel: ChannelName,
    },
    /// `by` has closed or reopened a direct conversation. Sent only to this user.
    ConversationClosed {
        channel: ChannelName,
        by: UserName,
        is_closed: bool,
    },
    /// A setting of the team changed.
    TeamChanged,
    /// The user has read, followed, marked or muted something. Sent only to this user.
    InboxChanged {
        user: UserName,
    },
    /// A private attribute of the account changed. Sent only to this user.
    PreferencesChanged {
        user: UserName,
    },
    /// Replaces `ChannelChanged` where bots need to know the kind of change.
    ChannelEdited {
        channel: ChannelName,
        edit: ChannelEdit,
    },
    /// A group was added or removed, or its settings or members changed.
    GroupChanged {
        group: UserName,
    },
    /// Sent only to this user.
    ListChanged {
        user: UserName,
        list: PersonalList,
    },
    /// A reminder or a keyword has brought an item, which counts from `arrived_at`. Sent only to this user, and to jobs.
    ItemArrived {
        user: UserName,
        channel: ChannelName,
        arrived_at: Timestamp,
    },
    /// The message's link preview was added or removed.
    PreviewChanged {
        channel: ChannelName,
        id: Timestamp,
    },
    EmojiChanged,
    /// The call of this message has other people, rings or another server, or has ended.
    CallChanged {
        channel: ChannelName,
        id: Timestamp,
    },
    /// A streamed message has another piece or status.
    MessageGrown {
        channel: ChannelName,
        id: Timestamp,
    },
    /// A streamed message has ended. For apps and notifications, it arrives only now.
    MessageFinished {
        channel: ChannelName,
        id: Timestamp,
    },
    /// The alert of this message has another state, step, count or card.
    AlertChanged {
        channel: ChannelName,
        id: Timestamp,
    },
    /// An on-call team of this channel was added, changed or removed.
    OnCallChanged {
        channel: ChannelName,
    },
    /// The poll of this message has other votes, or has closed. The event's user is the poll's author.
    PollChanged {
        channel: ChannelName,
        id: Timestamp,
    },
    /// The channel was made private. Sent only to those who lose it.
    ChannelHidden {
        channel: ChannelName,
    },
    ChannelDeleted {
        channel: ChannelName,
    },
    /// A thread has left the channel, or has arrived. Each of the two channels has an event that says nothing of the other.
    MessagesMoved {
        channel: ChannelName,
        /// The id that its first message had, or has, in this channel.
        thread: Timestamp,
        has_arrived: bool,
    },
}

/// Stored on disk: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PersonalList {
    /// Reminders and scheduled messages.
    Later,
    Drafts,
    Sidebar,
    /// The alerts that ring the user, and the devices that they ring.
    Rings,
}

/// Stored on disk: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ChannelEdit {
    /// Also the title of a private channel.
    Name,
    Topic,
    Purpose,
    Archived(bool),
}

/// The pseudo-channel of account events.
pub static ACCOUNTS: LazyLock<ChannelName> = LazyLock::new(ChannelName::accounts);

impl Change {
    pub fn of_channel(channel: ChannelName, edit: Option<ChannelEdit>) -> Self {
        match edit {
            Some(edit) => Self::ChannelEdited { channel, edit },
            None => Self::ChannelChanged { channel },
        }
    }

    pub fn account(&self) -> Option<&AccountChange> {
        if let Self::Account(change) = self { Some(change) } else { None }
    }

    /// The only user who may get the event, if it is personal.
    pub fn only_for(&self) -> Option<&UserName> {
        match self {
            Self::ConversationRead { reader: user, .. }
            | Self::ConversationClosed { by: user, .. }
            | Self::InboxChanged { user }
            | Self::PreferencesChanged { user }
            | Self::ListChanged { user, .. }
            | Self::ItemArrived { user, .. } => Some(user),
            _ => None,
        }
    }

    /// Whether a public channel begins, or is restored with its former members.
    pub fn creates_channel(&self) -> bool {
        matches!(self, Self::ChannelCreated { .. } | Self::MessagePosted { is_first: true, .. })
    }

    /// Whether people lose a channel with its messages. That also concerns those who have not joined it.
    pub fn takes_channel_away(&self) -> bool {
        matches!(self, Self::ChannelHidden { .. } | Self::ChannelDeleted { .. })
    }

    /// A stable name for programs.
    pub fn name(&self) -> &'static str {
        match self {
            Self::MessagePosted { .. } => "message_posted",
            Self::MessageStarred { .. } => "message_starred",
            Self::MessageUnstarred { .. } => "message_unstarred",
            // Clients that know no streams must still learn the whole text.
            Self::MessageEdited { .. } | Self::MessageFinished { .. } => "message_edited",
            Self::MessageGrown { .. } => "message_grown",
            Self::MessageDeleted { .. } => "message_deleted",
            Self::MessageReacted { on: true, .. } => "reaction_added",
            Self::MessageReacted { on: false, .. } => "reaction_removed",
            Self::ChannelCreated { .. } => "channel_created",
            Self::ChannelRemoved { .. } | Self::ChannelHidden { .. } | Self::ChannelDeleted { .. } => "channel_removed",
            Self::Account(change) => change.name(),
            Self::ConversationOpened { .. } => "conversation_opened",
            Self::MemberAdded { .. } => "member_added",
            Self::MemberRemoved { .. } => "member_removed",
            Self::ChannelChanged { .. } | Self::ChannelEdited { .. } => "channel_changed",
            Self::UserChanged { .. } => "user_changed",
            Self::ConversationRead { .. } => "conversation_read",
            Self::MessagesImported { .. } => "messages_imported",
            Self::MessagesMoved { .. } => "messages_moved",
            Self::ConversationClosed { is_closed: true, .. } => "conversation_closed",
            Self::ConversationClosed { is_closed: false, .. } => "conversation_reopened",
            Self::TeamChanged => "team_changed",
            Self::GroupChanged { .. } => "group_changed",
            Self::InboxChanged { .. } => "inbox_changed",
            Self::PreferencesChanged { .. } => "preferences_changed",
            Self::ListChanged { list: PersonalList::Later, .. } => "later_changed",
            Self::ListChanged { list: PersonalList::Drafts, .. } => "drafts_changed",
            Self::ListChanged { list: PersonalList::Sidebar, .. } => "sidebar_changed",
            Self::ListChanged { list: PersonalList::Rings, .. } => "rings_changed",
            Self::ItemArrived { .. } => "inbox_item",
            Self::PreviewChanged { .. } => "message_preview_changed",
            Self::EmojiChanged => "emoji_changed",
            Self::CallChanged { .. } => "call_changed",
            Self::AlertChanged { .. } => "alert_changed",
            Self::OnCallChanged { .. } => "on_call_changed",
            Self::PollChanged { .. } => "poll_changed",
        }
    }

    pub fn channel(&self) -> &ChannelName {
        match self {
            Self::MessagePosted { channel, .. }
            | Self::MessageStarred { channel, .. }
            | Self::MessageUnstarred { channel, .. }
            | Self::MessageEdited { channel, .. }
            | Self::MessageDeleted { channel, .. }
            | Self::MessageReacted { channel, .. }
            | Self::PreviewChanged { channel, .. }
            | Self::CallChanged { channel, .. }
            | Self::AlertChanged { channel, .. }
            | Self::PollChanged { channel, .. }
            | Self::OnCallChanged { channel }
            | Self::MessageGrown { channel, .. }
            | Self::MessageFinished { channel, .. }
            | Self::ChannelCreated { channel }
            | Self::ChannelRemoved { channel }
            | Self::ChannelHidden { channel }
            | Self::ChannelDeleted { channel }
            | Self::ConversationOpened { channel, .. }
            | Self::MemberAdded { channel, .. }
            | Self::MemberRemoved { channel, .. }
            | Self::ChannelChanged { channel }
            | Self::ChannelEdited { channel, .. }
            | Self::MessagesImported { channel }
            | Self::MessagesMoved { channel, .. }
            | Self::ConversationClosed { channel, .. }
            | Self::ConversationRead { channel, .. } => channel,
            Self::Account(_)
            | Self::UserChanged { .. }
            | Self::TeamChanged
            | Self::GroupChanged { .. }
            | Self::InboxChanged { .. }
            | Self::PreferencesChanged { .. }
            | Self::ListChanged { .. }
            | Self::ItemArrived { .. }
            | Self::EmojiChanged => &ACCOUNTS,
        }
    }
}
