//! The behaviours that depend on the cluster version, each with the first version that has it.
//!
//! Entries of an earlier version apply as they always did, mistakes included. So a change to `apply` needs a line here.
//! A whole new operation, read or attribute needs none: its list has the version.

/// A behaviour of the data nodes that begins with a cluster version.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Feature {
    /// Operations emit events for clients.
    Events,
    /// The answer to a post says whether it created its channel.
    FirstMessage,
    /// The primary adds parts to a post, such as its time. So ids may run far ahead of the clock.
    PostParts,
    /// The idempotency key `"k"` is the key `k`.
    UnquotedKeys,
    /// Operations obey `Operation::check_limits`, and no longer the rules of `compat/v9.rs`.
    StoreLimits,
    /// The audit trail keeps young entries beyond its usual length, and records retention and admissions.
    FullAudit,
    /// A password link ends with the role of the admin who made it.
    LinkOwners,
    /// A disabled account, or a new password link, ends the ways in through mail and single sign-on.
    AccountRecovery,
    /// Memberships have a time, and are counted for each user.
    MembershipCounts,
    /// Channels record when they got their names, and a removed one keeps its record.
    ChannelNames,
    /// The event of a changed channel says what has changed.
    ChannelEdits,
    /// A file takes its room part by part, and unattached files are limited for each user.
    UploadLimits,
    /// A file can belong to an account.
    Pictures,
    /// Mentions, direct messages and `@channel` reach the inbox.
    Inbox,
    /// An edit of a message's text removes the blocks that showed the old text.
    EditsReplaceBlocks,
    /// The events of an entry say how many entries with shared events came before.
    SharedEntryCount,
    /// The store records which messages an entry changed, so that the search index can follow.
    SearchRevisions,
    /// An address that came from the provider follows the provider at each sign-in.
    ProviderAddress,
    /// The bytes of a file lie beside the store.
    Manifests,
    /// An operator can make all data nodes erase deleted data.
    Erasing,
    /// The rules of `ops/rules.rs` hold, a removal ends a role and devices, and a token records who has made it.
    People,
    /// A post can forward a message, or send a scheduled one.
    Later,
    /// A post can begin a call.
    Calls,
    /// A post can have conditions, be streamed, or come from an assistant.
    Agents,
    /// The primary logs the time of each operation while ids are ahead of its clock.
    TrueTimes,
    /// Data nodes ping each other, and views hold the records of faults (section 14).
    Delays,
    /// Secondaries report full disks, and full disks refuse texts.
    FullDisks,
    /// A restored channel loses its guests and its invited apps.
    RestoreWithoutGuests,
    /// The copy of a message of the program's own bot names the user who forwards it.
    ForwardedReminders,
    /// Custom emoji are counted for each user, and a member has only a share of them.
    EmojiShares,
    /// Each user has a share of the streamed messages, of a message's reactions, and of another user's channels.
    Shares,
    /// All gateways know the error for a panic of a read or a validation.
    Walls,
    /// The writes of a refused operation are dropped.
    AllOrNothing,
    /// A read position has a revision, and the store knows the last mention of a group in each channel.
    ReadRevisions,
    /// All data nodes obey the marks of `lockstep abort-write`.
    AbortMarks,
    /// People who share an id of the company's directory have an index.
    SharedIds,
    /// A grant can cover all public channels.
    PublicGrants,
    /// The name of an emoji can have characters beyond ASCII.
    WideEmoji,
    /// A post can carry a poll.
    Polls,
    /// A search takes loose words, and filters for links, stars, threads, saved marks and addressees.
    SearchFilters,
    /// Reminders repeat and go to conversations. A due one stays in the inbox, and one of a deleted message says so.
    DueReminders,
    /// A forward can name the text that its source must have.
    CheckedForwards,
    /// All gateways know the refusal for the title of a private channel in the place of a name.
    PrivateTitles,
    /// An open alert rings again: for news, at a handover, and at the end of a silence. Only a taken ring counts.
    RingsAgain,
    /// The source of a join tells a node that the cluster lacks its committed entries.
    Salvage,
    /// The store records which files a recovery may have lost.
    RecoveryGaps,
    /// A deactivation by SCIM withholds the role, the password and the tokens for a week, before it destroys them.
    WithheldAccess,
    /// A person is told of a device that gets no more pushes, of a password link, and of its use.
    AccountNotices,
    /// A thread counts its deleted replies.
    DeletedReplies,
    /// A replica reports its log with each promise, so that an older disk cannot win an election.
    LogReports,
    /// An expired first message leaves a placeholder while its thread has replies, and expired replies are not counted.
    ExpiredThreads,
    /// With accounts, a post or an upload creates no channel.
    ExplicitChannels,
    /// A peer port without TLS listens only on a loopback address, unless a setting allows more.
    GuardedPeerPorts,
}

impl Feature {
    /// The first cluster version with this feature.
    pub const fn since(self) -> u16 {
        match self {
            Self::Events | Self::FirstMessage | Self::PostParts | Self::UnquotedKeys => 9,
            Self::StoreLimits
            | Self::FullAudit
            | Self::LinkOwners
            | Self::AccountRecovery
            | Self::MembershipCounts
            | Self::ChannelNames
            | Self::ChannelEdits
            | Self::UploadLimits
            | Self::Pictures
            | Self::Inbox
            | Self::EditsReplaceBlocks
            | Self::SharedEntryCount
            | Self::SearchRevisions => 10,
            Self::ProviderAddress | Self::Manifests | Self::Erasing | Self::People | Self::Later | Self::Calls => 11,
            Self::Agents | Self::TrueTimes | Self::Delays | Self::FullDisks => 11,
            Self::RestoreWithoutGuests | Self::ForwardedReminders | Self::EmojiShares | Self::Shares => 12,
            Self::ReadRevisions => 12,
            Self::PublicGrants => 12,
            Self::WideEmoji => 12,
            Self::Polls => 12,
            Self::SearchFilters => 12,
            Self::DueReminders | Self::CheckedForwards => 12,
            Self::SharedIds | Self::Walls | Self::AllOrNothing | Self::AbortMarks => 12,
            Self::PrivateTitles | Self::RingsAgain | Self::Salvage | Self::RecoveryGaps => 13,
            Self::WithheldAccess | Self::AccountNotices | Self::DeletedReplies => 13,
            Self::LogReports | Self::ExpiredThreads => 14,
            Self::ExplicitChannels | Self::GuardedPeerPorts => 14,
        }
    }

    /// For `content_since`.
    pub(crate) fn since_if(self, is_used: bool) -> u16 {
        if is_used { self.since() } else { 0 }
    }

    pub const fn is_in(self, version: u16) -> bool {
        version >= self.since()
    }

    /// Whether an upgrade between these versions turns the feature on.
    pub const fn begins_between(self, from: u16, to: u16) -> bool {
        !self.is_in(from) && self.is_in(to)
    }
}
