//! The behaviours that depend on the cluster version, each with the first version that has it.
//!
//! Entries of an earlier version apply as they always did, mistakes included. So a change to `apply` needs a line here.
//! A whole new operation, read or attribute needs none: its list has the version.
//!
//! Once every served version has a feature, its line goes. If old entries apply differently without it, the difference
//! becomes a line in `old_rule.rs`.

/// A behaviour of the data nodes that begins with a cluster version.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Feature {
    /// A replica reports its log with each promise, so that an older disk cannot win an election.
    LogReports,
    /// An expired first message leaves a placeholder while its thread has replies, and expired replies are not counted.
    ExpiredThreads,
    /// With accounts, a post or an upload creates no channel.
    ExplicitChannels,
    /// A peer port without TLS listens only on a loopback address, unless a setting allows more.
    GuardedPeerPorts,
    /// Each on-call team has an acknowledgement timeout, unless it turns that off.
    AcknowledgementTimeouts,
    /// A report that an alert still fires starts its ended policy again.
    RestartedPolicies,
    /// A sender's end holds for the members that it has listed last, whatever their times and cohorts are.
    OwnEnds,
    /// An on-call team reviews its alerts when somebody leaves its private channel.
    ReviewsOfMembers,
    /// A keyword in a reply lets its user follow the thread, as a mention does.
    KeywordsInReplies,
    /// A directory suspends an account instead of removing it, and only an admin opens a closed or unconfirmed account.
    Suspensions,
    /// The creator of a public channel removes its members, as that of a private one does.
    CreatorsRemove,
    /// A reaction puts its message on a list of the author.
    ReactionLists,
    /// Changes of a channel leave system messages, and an added member gets an item in the inbox.
    ChannelTraces,
    /// A post under a name of its own notifies the person whose account it uses.
    NamedSenders,
}

impl Feature {
    /// The first cluster version with this feature.
    pub const fn since(self) -> u16 {
        match self {
            Self::LogReports | Self::ExpiredThreads | Self::ExplicitChannels | Self::GuardedPeerPorts => 14,
            Self::AcknowledgementTimeouts | Self::RestartedPolicies | Self::OwnEnds | Self::KeywordsInReplies => 14,
            Self::Suspensions | Self::ReviewsOfMembers | Self::CreatorsRemove | Self::ReactionLists => 14,
            Self::ChannelTraces | Self::NamedSenders => 14,
        }
    }

    pub const fn is_in(self, version: u16) -> bool {
        version >= self.since()
    }

    /// Whether an upgrade between these versions turns the feature on.
    pub const fn begins_between(self, from: u16, to: u16) -> bool {
        !self.is_in(from) && self.is_in(to)
    }
}
