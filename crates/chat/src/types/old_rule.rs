//! The rules that only old log entries follow. This list is frozen: `replay/mod.rs` says why.

/// A way in which a cluster version that is no longer served applies an operation differently.
///
/// Only the replay of an old log entry meets one. To learn what an operation does today, read each check of an
/// `OldRule` as false.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OldRule {
    /// Operations emit no events.
    NoEvents,
    /// The outcome of a post does not say whether it created its channel.
    NoFirstMessages,

    /// The rules of `replay/v9.rs` take the place of `Operation::check_limits`.
    NoStoreLimits,
    /// The audit log drops young entries beyond its usual length, and records neither retention nor admissions.
    ShortAuditLog,
    /// A password link outlasts the role of the admin who made it.
    NoLinkOwners,
    /// Neither a removal nor a new password link ends the ways in through email and single sign-on.
    NoAccountRecovery,
    /// Memberships have no time, and are not counted.
    NoMembershipCounts,
    /// Channels do not record when they got their names.
    NoNameTimes,
    /// A removed channel only gets a mark, and stays in the lists of its members.
    RemovedChannelStaysListed,
    /// The event of a changed channel does not say what has changed.
    NoChannelEdits,
    /// A file takes its whole space at once, and a user can have any number of unattached files.
    NoUploadLimits,
    /// Nothing reaches an inbox, and the record of a mention is empty.
    NoInbox,
    /// An edit of a message's text keeps the blocks that show the old text.
    EditKeepsBlocks,
    /// The events of an entry do not say how many entries with shared events came before.
    NoSharedEntryCount,
    /// The store does not record which messages an entry changed, so the search index cannot follow.
    NoSearchRevisions,

    /// The rule of `replay/v10.rs` takes the place of those in `ops/rules.rs`.
    NoAddedRules,
    /// A removed person keeps the role of an admin, the devices and the groups.
    RemovalKeepsRole,
    /// No group grants a role, or is mentioned.
    NoGroups,
    /// A token does not record who has made it.
    NoTokenMakers,
    /// The history of a default channel is unread for a new member.
    DefaultChannelsAreUnread,
    /// A bot keeps its other ways in when its app is renewed or removed.
    BotKeepsAccess,
    /// An account counts as seen as soon as single sign-on connects it.
    SignOnCountsAsSeen,
    /// An email address does not follow the provider of single sign-on.
    NoProviderAddress,

    /// A restored channel keeps its guests and its invited apps.
    RestoreKeepsGuests,
    /// The copy of a message of the program's own bot names that bot.
    ForwardNamesOwnBot,
    /// One user can take all custom emoji, streamed messages, names of reactions, and channels of another user.
    NoUserQuotas,
    /// The writes of a refused operation stay.
    RefusalKeepsWrites,
    /// A read position has no revision, and the store does not know the last mention of a group in a channel.
    NoReadRevisions,
    /// People who share an id of the company's directory have no index.
    NoSharedIds,
    /// A due reminder is not marked in the inbox, and one of a deleted message does not say so.
    NoDueReminders,
    /// The old program ignores the marks of `lockstep abort-write`.
    NoAbortMarks,

    /// An open alert does not ring again for an update, at a handover, or after a ring that no device has taken.
    AlertsRingOnce,
    /// The pages of all people have one limit.
    NoPageQuotas,
    /// A full timeline of an alert drops new entries instead of old ones.
    TimelineDropsNewEntries,
    /// The audit log does not record changes of on-call teams.
    NoOnCallAudit,
    /// A deactivation by SCIM destroys the role, the password and the tokens at once.
    NoWithheldAccess,
    /// Nobody is notified of a lost device, of a password link, or of its use.
    NoAccountNotices,
    /// The notice of a returned message waits until that message was due.
    NoticeWaitsForDueTime,
    /// A thread does not count its deleted replies.
    NoDeletedReplyCounts,
    /// The store does not record which files a recovery may have lost.
    NoRecoveryGaps,
}

impl OldRule {
    /// The last cluster version with this rule.
    pub const fn last_version(self) -> u16 {
        match self {
            Self::NoEvents | Self::NoFirstMessages => 8,
            Self::NoStoreLimits
            | Self::ShortAuditLog
            | Self::NoLinkOwners
            | Self::NoAccountRecovery
            | Self::NoMembershipCounts
            | Self::NoNameTimes
            | Self::RemovedChannelStaysListed
            | Self::NoChannelEdits
            | Self::NoUploadLimits
            | Self::NoInbox
            | Self::EditKeepsBlocks
            | Self::NoSharedEntryCount
            | Self::NoSearchRevisions => 9,
            Self::NoAddedRules
            | Self::RemovalKeepsRole
            | Self::NoGroups
            | Self::NoTokenMakers
            | Self::DefaultChannelsAreUnread
            | Self::BotKeepsAccess
            | Self::SignOnCountsAsSeen
            | Self::NoProviderAddress => 10,
            Self::RestoreKeepsGuests
            | Self::ForwardNamesOwnBot
            | Self::NoUserQuotas
            | Self::RefusalKeepsWrites
            | Self::NoReadRevisions
            | Self::NoSharedIds
            | Self::NoDueReminders
            | Self::NoAbortMarks => 11,
            Self::AlertsRingOnce
            | Self::NoPageQuotas
            | Self::TimelineDropsNewEntries
            | Self::NoOnCallAudit
            | Self::NoWithheldAccess
            | Self::NoAccountNotices
            | Self::NoticeWaitsForDueTime
            | Self::NoDeletedReplyCounts
            | Self::NoRecoveryGaps => 12,
        }
    }

    pub const fn holds_in(self, version: u16) -> bool {
        version <= self.last_version()
    }

    /// Whether an upgrade between these versions ends the rule.
    pub const fn ends_between(self, from: u16, to: u16) -> bool {
        self.holds_in(from) && !self.holds_in(to)
    }
}
