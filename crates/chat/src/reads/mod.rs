//! The list of all reads. Each one is defined in the folder of its feature.
//!
//! The position in the list is the read's number on the wire. So add a line only at the end, and never move or remove
//! one. `crates/protocol/src/read.rs` ensures that a read sees the last committed state.

pub(crate) mod found;
mod period;

pub use crate::access::reads::*;
pub use crate::accounts::join_link::ReadJoinLink;
pub use crate::accounts::pictures::ReadPicture;
pub use crate::accounts::reads::*;
pub use crate::alerts::reads::*;
pub use crate::apps::ReadApps;
pub use crate::apps::late::ReadLateEvents;
pub use crate::assistants::reads::*;
pub use crate::bookmarks::ReadBookmarks;
pub use crate::calls::reads::*;
pub use crate::changes::{
    Extent, OwnChanges, OwnConversation, OwnPage, ReadChanges, ReadOwnPage, Since, SmallLists, Unread,
};
pub use crate::channels::bindings::{ReadBinding, TypedName};
pub use crate::channels::closing::{Closings, ReadClosings};
pub use crate::channels::reads::*;
pub use crate::channels::renames::{ChannelKey, ReadChannelKey};
pub use crate::channels::titles::{Namesakes, ReadNamesakes};
pub use crate::code_hosts::secrets::ReadWebhookSecrets;
pub use crate::directory::*;
pub use crate::drafts::{DraftPage, ReadDrafts};
pub use crate::emoji::{ReadEmoji, ReadEmojiPicture};
pub use crate::files::bucket::ReadManifests;
pub use crate::files::reads::*;
pub use crate::files::recovery::{ReadRecoveryGap, RecoveryGap};
pub use crate::files::seal::{PiecePlace, ReadPiece};
pub use crate::files::usage::{FileSum, FileUsage, ReadFileBytes, ReadFileUsage};
pub use crate::groups::reads::*;
pub use crate::imports::reads::*;
pub use crate::inbox::keywords::ReadKeywords;
pub use crate::inbox::past::ReadMentions;
pub use crate::inbox::reads::*;
pub use crate::inbox::reminders::{LaterMarks, ReadLaterMarks};
pub use crate::jobs::{ReadJobs, ReadWaiting};
pub use crate::later::reads::*;
pub use crate::leavers::loose_tokens::{LooseTokens, ReadLooseTokens};
pub use crate::leavers::reads::*;
pub use crate::mail::addresses::{ReadAddressOwner, ReadAddresses};
pub use crate::mail::invitees::ReadInvitee;
pub use crate::mail::links::{ReadLanguage, ReadLinkMails};
pub use crate::messages::answers::{MessageList, MessagePage, NotedMessage};
pub use crate::messages::reads::*;
pub use crate::notifications::audience::{Audience, GROUPS_MAX, ReadAudience, RecipientGroup};
pub use crate::notifications::news::{Excerpt, Missed, News, ReadNews};
pub use crate::on_call::reads::*;
pub use crate::passkeys::ReadPasskeys;
pub use crate::polls::reads::*;
pub use crate::previews::{PostWork, ReadPostWork, ReadPreviewPicture};
pub use crate::provisioning::reads::*;
pub use crate::provisioning::withheld::{ReadWithheld, WithheldAccess};
pub use crate::push::{ReadAllDevices, ReadDevices, ReadPushKey};
pub use crate::request::read::{Annotated, Cost};
pub use crate::retention::reads::*;
pub use crate::search::ranked::{Hits, Resume};
pub use crate::search::reads::*;
pub use crate::sidebar::ReadSidebar;
pub use crate::sign_in::ReadSignIn;
pub use crate::stars::reads::*;
pub use crate::team::{ReadHasPreviews, ReadMailTextHidden, ReadTeam, ReadTeamName};
pub use crate::threads::reads::*;
pub use crate::timers::ReadTimers;
pub use crate::unread::reads::*;
pub use crate::vault::ReadVault;
pub use found::{AttributeLists, Found};

use crate::access::Authorizer;
use crate::reads::found::{Complete, WireAnswer};
use crate::request::read::{Read, Reader};
use crate::request::right::Right;
use crate::search::Term;
use crate::table::failure::{Failure, require};
use crate::table::kv::{Direction, KeyRange, ReadKv, Result, Table, Visit};
use crate::table::overlay::Overlay;
use crate::types::caller::{Caller, Proof};
use crate::types::model::{Page, Period};
use crate::types::names::{ChannelName, UserName};
use crate::types::nesting::wrapped;
use crate::types::refusal::Refusal;
use serde::{Deserialize, Serialize};
use std::fmt::Debug;

/// A read, as its caller sees it.
pub trait TypedRead: Into<Query> + Clone {
    type Answer: Clone + Debug + Send + Sync + 'static;

    /// `None` if a faulty peer sent the answer to another kind of read.
    fn decode(found: Found) -> Option<Self::Answer>;
}

/// The two wrappers stand between the reads, because their positions are their numbers.
macro_rules! reads {
    (
        $($first:ident($first_read:ident) since $first_version:literal $($first_mark:ident)?,)*
        [By]
        $($second:ident($second_read:ident) since $second_version:literal $($second_mark:ident)?,)*
        [During]
        $($third:ident($third_read:ident) since $third_version:literal $($third_mark:ident)?,)*
    ) => {
        /// A read of any kind. Each `limit` is 1 to `PAGE_MAX`. The bounds `before` and `after` are exclusive.
        #[derive(Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
        pub enum Query {
            $($first($first_read),)*
            /// Wraps a query with its caller.
            By(Caller, #[serde(deserialize_with = "wrapped")] Box<Self>),
            $($second($second_read),)*
            /// Wraps a query for a page of messages, and keeps only those that were posted in this period.
            During(Period, #[serde(deserialize_with = "wrapped")] Box<Self>),
            $($third($third_read),)*
        }

        // A derived `clone` is inline, so each crate would compile it again, with all reads.
        impl Clone for Query {
            fn clone(&self) -> Self {
                match self {
                    $(Self::$first(read) => Self::$first(Clone::clone(read)),)*
                    Self::By(caller, query) => Self::By(caller.clone(), query.clone()),
                    $(Self::$second(read) => Self::$second(Clone::clone(read)),)*
                    Self::During(period, query) => Self::During(*period, query.clone()),
                    $(Self::$third(read) => Self::$third(Clone::clone(read)),)*
                }
            }
        }

        dispatch! {
            $($first($first_read) since $first_version $($first_mark)?,)*
            $($second($second_read) since $second_version $($second_mark)?,)*
            $($third($third_read) since $third_version $($third_mark)?,)*
        }
    };
}

macro_rules! dispatch {
    ($($variant:ident($read:ident) since $version:literal $($mark:ident)?,)*) => {
        /// A pattern for the reads that no simulated client sends.
        #[macro_export]
        macro_rules! unsimulated_reads {
            () => { $crate::Query::During(..) $($(| $crate::marked_variant!($mark Query $variant))?)* };
        }

        impl Query {
            /// The lowest cluster version that knows this query and the values in it.
            pub fn since(&self) -> u16 {
                match self {
                    $(Self::$variant(read) => read.content_since().max($version),)*
                    Self::By(_, query) => query.since().max(9),
                    Self::During(_, query) => query.since().max(10),
                }
            }

            /// The one channel that the query reads, if the query names it.
            pub fn channel(&self) -> Option<&ChannelName> {
                match self {
                    $(Self::$variant(read) => read.channel(),)*
                    Self::By(_, query) | Self::During(_, query) => query.channel(),
                }
            }

            /// The bounds of a query for a page of messages, if it has no wrapper.
            pub fn page_mut(&mut self) -> Option<&mut Page> {
                match self {
                    $(Self::$variant(read) => read.page_mut(),)*
                    Self::By(..) | Self::During(..) => None,
                }
            }

            /// The permission that this caller needs. `None` if the query is public, or if only gateways send it.
            pub fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
                match self {
                    $(Self::$variant(read) => read.right(caller),)*
                    Self::By(_, query) | Self::During(_, query) => query.right(caller),
                }
            }

            pub fn cost(&self) -> Cost {
                match self {
                    $(Self::$variant(read) => read.cost(),)*
                    Self::By(_, query) => query.cost(),
                    Self::During(..) => Cost::Search,
                }
            }

            /// Answers without checking the caller's permission. `reader` still limits the visible channels.
            pub(crate) fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Found, Failure> {
                match self {
                    $(Self::$variant(read) => Ok(complete(read, store, reader)?.into()),)*
                    Self::By(_, query) => query.answer(store, reader),
                    Self::During(period, query) => period::find(store, reader, *period, query),
                }
            }
        }

        $(impl From<$read> for Query {
            fn from(read: $read) -> Self {
                Self::$variant(read)
            }
        })*

        $(impl TypedRead for $read {
            type Answer = <<Self as Read>::Output as Complete>::Answer;

            fn decode(found: Found) -> Option<Self::Answer> {
                WireAnswer::decode(found)
            }
        })*
    };
}

reads! {
    History(ReadHistory) since 8,
    Stars(ReadStars) since 8,
    Message(ReadMessage) since 8,
    Channels(ReadChannels) since 8,
    Channel(ReadChannel) since 8,
    StarsOf(ReadStarsOf) since 9,
    [By]
    Access(ReadAccess) since 9 unsimulated,
    Token(ReadToken) since 9 unsimulated,
    Password(ReadPassword) since 9 unsimulated,
    Accounts(ReadAccounts) since 9 unsimulated,
    Joined(ReadJoined) since 9,
    Members(ReadMembers) since 9,
    Tokens(ReadTokens) since 9 unsimulated,
    Audit(ReadAudit) since 9 unsimulated,
    WithoutHiddenReplies(ReadWithoutHiddenReplies) since 9,
    Replies(ReadReplies) since 9,
    Search(ReadSearch) since 9,
    File(ReadFile) since 9,
    FilePart(ReadFilePart) since 9,
    Expired(ReadExpired) since 9 unsimulated,
    Due(ReadDue) since 10 unsimulated,
    [During]
    PrivateChannels(ReadPrivateChannels) since 10 unsimulated,
    Imports(ReadImports) since 10 unsimulated,
    FindUsers(FindUsers) since 10 unsimulated,
    FindChannels(FindChannels) since 10 unsimulated,
    ChannelKey(ReadChannelKey) since 10 unsimulated,
    Closings(ReadClosings) since 10 unsimulated,
    Picture(ReadPicture) since 10 unsimulated,
    Team(ReadTeam) since 10 unsimulated,
    TeamName(ReadTeamName) since 10 unsimulated,
    Webhooks(ReadWebhooks) since 10 unsimulated,
    Thumbnail(ReadThumbnail) since 10 unsimulated,
    Summary(ReadSummary) since 10,
    Inbox(ReadInbox) since 10,
    Marked(ReadMarked) since 10 unsimulated,
    Threads(ReadThreads) since 10 unsimulated,
    ThreadState(ReadThreadState) since 10 unsimulated,
    Jobs(ReadJobs) since 10 unsimulated,
    Waiting(ReadWaiting) since 10 unsimulated,
    Devices(ReadDevices) since 10 unsimulated,
    PushKey(ReadPushKey) since 10 unsimulated,
    LinkMails(ReadLinkMails) since 10 unsimulated,
    Audience(ReadAudience) since 10 unsimulated,
    News(ReadNews) since 10 unsimulated,
    Writer(CheckWriter) since 10 unsimulated,
    FindMessages(FindMessages) since 10 unsimulated,
    Memberships(ReadMemberships) since 10 unsimulated,
    JoinedPage(ReadJoinedPage) since 10 unsimulated,
    JoinLink(ReadJoinLink) since 10 unsimulated,
    Invitee(ReadInvitee) since 10 unsimulated,
    Vault(ReadVault) since 10 unsimulated,
    SignIn(ReadSignIn) since 10 unsimulated,
    FilePlace(ReadFilePlace) since 10 unsimulated,
    References(ReadReferences) since 10 unsimulated,
    Apps(ReadApps) since 10 unsimulated,
    JoinTimes(ReadJoinTimes) since 10 unsimulated,
    Binding(ReadBinding) since 11 unsimulated,
    LateEvents(ReadLateEvents) since 11 unsimulated,
    FileUsage(ReadFileUsage) since 11 unsimulated,
    Piece(ReadPiece) since 11 unsimulated,
    Manifests(ReadManifests) since 11 unsimulated,
    SessionStart(ReadSessionStart) since 11 unsimulated,
    Groups(ReadGroups) since 11 unsimulated,
    GroupMembers(ReadGroupMembers) since 11 unsimulated,
    Visibility(ReadVisibility) since 11 unsimulated,
    KnownPeople(ReadKnownPeople) since 11 unsimulated,
    Timers(ReadTimers) since 11 unsimulated,
    Leaving(ReadLeaving) since 11 unsimulated,
    TokenMakers(ReadTokenMakers) since 11 unsimulated,
    Listings(ReadListings) since 11 unsimulated,
    PersonFacts(ReadPersonFacts) since 11 unsimulated,
    ChannelFacts(ReadChannelFacts) since 11 unsimulated,
    MailTextHidden(ReadMailTextHidden) since 11 unsimulated,
    AddressOwner(ReadAddressOwner) since 11 unsimulated,
    Addresses(ReadAddresses) since 11 unsimulated,
    ScheduledPage(ReadScheduledPage) since 11 unsimulated,
    Scheduled(ReadScheduled) since 11 unsimulated,
    LaterMarks(ReadLaterMarks) since 11 unsimulated,
    Drafts(ReadDrafts) since 11 unsimulated,
    Sidebar(ReadSidebar) since 11 unsimulated,
    Emoji(ReadEmoji) since 11 unsimulated,
    EmojiPicture(ReadEmojiPicture) since 11 unsimulated,
    Keywords(ReadKeywords) since 11 unsimulated,
    Mentions(ReadMentions) since 11 unsimulated,
    HasPreviews(ReadHasPreviews) since 11 unsimulated,
    PostWork(ReadPostWork) since 11 unsimulated,
    PreviewPicture(ReadPreviewPicture) since 11 unsimulated,
    Calls(ReadCalls) since 11 unsimulated,
    CallToJoin(ReadCallToJoin) since 11 unsimulated,
    Hosting(ReadHosting) since 11 unsimulated,
    Assistants(ReadAssistants) since 11 unsimulated,
    AssistantPolicy(ReadAssistantPolicy) since 11 unsimulated,
    Language(ReadLanguage) since 11 unsimulated,
    Changes(ReadChanges) since 12 unsimulated,
    OwnPage(ReadOwnPage) since 12 unsimulated,
    HasOnCall(ReadHasOnCall) since 12 unsimulated,
    OnCallTeams(ReadOnCallTeams) since 12 unsimulated,
    AlertSource(ReadAlertSource) since 12 unsimulated,
    Pagers(ReadPagers) since 12 unsimulated,
    OnCallSetup(ReadOnCallSetup) since 12 unsimulated,
    AlertTimers(ReadAlertTimers) since 12 unsimulated,
    Alerts(ReadAlerts) since 12 unsimulated,
    Alert(ReadAlert) since 12 unsimulated,
    Rings(ReadRings) since 12 unsimulated,
    Owed(ReadOwed) since 12 unsimulated,
    TestRound(ReadTestRound) since 12 unsimulated,
    Vote(ReadVote) since 12 unsimulated,
    Voters(ReadVoters) since 12 unsimulated,
    Bookmarks(ReadBookmarks) since 12 unsimulated,
    Passkeys(ReadPasskeys) since 12 unsimulated,
    WebhookSecrets(ReadWebhookSecrets) since 12 unsimulated,
    OpenAlerts(ReadOpenAlerts) since 13 unsimulated,
    HeldCard(ReadHeldCard) since 13 unsimulated,
    FileBytes(ReadFileBytes) since 13 unsimulated,
    RecoveryGap(ReadRecoveryGap) since 13 unsimulated,
    Withheld(ReadWithheld) since 13 unsimulated,
    LooseTokens(ReadLooseTokens) since 13 unsimulated,
    AllDevices(ReadAllDevices) since 13 unsimulated,
    Namesakes(ReadNamesakes) since 14 unsimulated,
    LacksAccounts(ReadLacksAccounts) since 14 unsimulated,
}

impl Query {
    /// The channels that a client has named. A gateway replaces one after `Refusal::OtherName`.
    pub fn channels_mut(&mut self) -> Vec<&mut ChannelName> {
        match self {
            Self::By(_, query) | Self::During(_, query) => query.channels_mut(),
            Self::History(ReadHistory { channel, .. })
            | Self::WithoutHiddenReplies(ReadWithoutHiddenReplies { channel, .. })
            | Self::Stars(ReadStars { channel, .. })
            | Self::Channel(ReadChannel { channel })
            | Self::Bookmarks(ReadBookmarks { channel })
            | Self::Members(ReadMembers { channel, .. })
            | Self::CallToJoin(ReadCallToJoin { channel })
            | Self::FindUsers(FindUsers { channel: Some(channel), .. }) => vec![channel],
            Self::Search(ReadSearch { terms, .. }) | Self::FindMessages(FindMessages { terms, .. }) => {
                let terms = terms.iter_mut();
                terms.filter_map(|term| if let Term::In(channel) = term { Some(channel) } else { None }).collect()
            }
            _ => Vec::new(),
        }
    }

    /// Whether a grant allows the query. Each of these shows only what its `Reader` may see.
    fn is_for_assistants(&self) -> bool {
        matches!(self, Self::WithoutHiddenReplies(_) | Self::Replies(_) | Self::Message(_) | Self::FindMessages(_))
            || matches!(self, Self::Inbox(_) | Self::Joined(_) | Self::JoinedPage(_))
            || matches!(self, Self::FindChannels(_) | Self::FindUsers(_) | Self::Namesakes(_))
            || matches!(self, Self::File(_) | Self::FilePart(_) | Self::Piece(_) | Self::AssistantPolicy(_))
            || matches!(self, Self::HasOnCall(_) | Self::OnCallTeams(_) | Self::Alerts(_) | Self::Alert(_))
    }

    /// Wraps the query with its caller.
    #[must_use]
    pub fn by(self, caller: Caller) -> Self {
        Self::By(caller, Box::new(self))
    }

    /// Unwraps `By`.
    pub fn split(&self) -> (Option<&Caller>, &Self) {
        match self {
            Self::By(caller, query) => (Some(caller), query.split().1),
            query => (None, query),
        }
    }

    /// Whether the answer is a list or a part of a file.
    pub fn is_page(&self) -> bool {
        self.cost() >= Cost::Page
    }

    /// Whether the query may read far more than it returns.
    pub fn is_long(&self) -> bool {
        self.cost() >= Cost::Scan
    }
}

/// A read with its caller.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct By<R> {
    pub caller: Caller,
    pub read: R,
}

impl<R> By<R> {
    /// With the rights of a user whose token is not checked.
    pub fn trusted(user: &UserName, read: R) -> Self {
        Self { caller: Caller { user: user.clone(), proof: Proof::Gateway }, read }
    }
}

impl<R: Into<Query>> From<By<R>> for Query {
    fn from(By { caller, read }: By<R>) -> Self {
        read.into().by(caller)
    }
}

impl<R: TypedRead> TypedRead for By<R> {
    type Answer = R::Answer;

    fn decode(found: Found) -> Option<Self::Answer> {
        R::decode(found)
    }
}

/// A read for a page of messages that keeps only those posted in a period. Wrap it in [`By`], never the reverse.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct During<R> {
    pub period: Period,
    pub read: R,
}

impl<R: Into<Query>> From<During<R>> for Query {
    /// An unlimited period needs no wrapper, so the query also works before cluster version 10.
    fn from(During { period, read }: During<R>) -> Self {
        if period == Period::default() { read.into() } else { Self::During(period, Box::new(read.into())) }
    }
}

impl<R: TypedRead<Answer = MessagePage>> TypedRead for During<R> {
    type Answer = MessagePage;

    fn decode(found: Found) -> Option<MessagePage> {
        R::decode(found)
    }
}

/// Checks the caller's permission, and answers the query.
pub fn query(kv: &dyn ReadKv, query: &Query) -> Result<Found, Failure> {
    let (caller, query) = query.split();
    let store = Overlay::new(kv);
    let mut authorizer = Authorizer::of(&store);
    if let Some(right) = query.right(caller.map(|caller| &caller.user)) {
        let anybody = UserName::anonymous();
        let caller = caller.map_or((&anybody, Proof::Claimed), |caller| (&caller.user, caller.proof));
        authorizer.check(caller, right)?;
    }

    let answer = |reader: Reader<'_>| -> Result<Found, Failure> {
        let mut found = query.answer(&store, reader)?;
        found.hide_sources(&store, reader)?;
        Ok(found)
    };
    if let Some(Caller { user, proof }) = caller
        && let Some(terms) = authorizer.terms(*proof)?
    {
        require(query.is_for_assistants(), Refusal::TokenTooWeak)?;
        return answer(Reader::Assistant(user, &terms.channels));
    }
    let proven = caller.filter(|caller| caller.proof != Proof::Claimed);
    answer(Reader::User(proven.map(|caller| &caller.user)))
}

/// Answers a read without checking the caller's permission.
pub(crate) fn complete<R: Read<Output: Complete>>(
    read: &R,
    store: &Overlay<'_>,
    reader: Reader<'_>,
) -> Result<<R::Output as Complete>::Answer, Failure> {
    Ok(read.answer(store, reader)?.complete(store)?)
}

/// The answer of an empty store, without a permission check. A joiner's storage gives it while it installs a
/// snapshot. No client sees this answer: `crates/protocol/src/read.rs` drops it, because the node does not serve.
pub fn query_empty(query: &Query) -> Result<Found, Refusal> {
    Failure::separate_fatal(query.answer(&Overlay::new(&Empty), Reader::Unrestricted))
        .expect("an empty table has no engine and no damaged record")
}

struct Empty;

impl ReadKv for Empty {
    fn get(&self, _: Table, _: &[u8]) -> Result<Option<Vec<u8>>> {
        Ok(None)
    }

    fn scan(&self, _: Table, _: &KeyRange, _: Direction, _: Visit<'_>) -> Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests;
