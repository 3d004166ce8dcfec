//! The list of all reads. Each one is defined in the folder of its feature.
//!
//! The position in the list is the read's number on the wire. So add a line only at the end, and never move or remove
//! one. `crates/protocol/src/read.rs` ensures that a read sees the last committed state.
//!
//! A read that is new in this release has `since` and its cluster version, so that no older node meets it.

mod conditional;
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
pub use crate::files::seal::{ChunkLocation, ReadFileChunk};
pub use crate::files::usage::{FileSum, FileUsage, ReadFileBytes, ReadFileUsage};
pub use crate::groups::reads::*;
pub use crate::imports::reads::*;
pub use crate::inbox::additions::{Addition, ReadAdditions};
pub use crate::inbox::keywords::ReadKeywords;
pub use crate::inbox::past::ReadMentions;
pub use crate::inbox::reacted::ReadReacted;
pub use crate::inbox::reads::*;
pub use crate::inbox::reminders::{LaterMarks, ReadLaterMarks};
pub use crate::inbox::unread_threads::{ReadUnreadThreads, UnreadThread, UnreadThreads};
pub use crate::jobs::{ReadJobs, ReadWaiting};
pub use crate::later::reads::*;
pub use crate::leavers::loose_tokens::{LooseTokens, ReadLooseTokens};
pub use crate::leavers::reads::*;
pub use crate::lifecycle::reads::{DeletedChannel, ReadDeletedChannels, ReadRestrictions};
pub use crate::mail::addresses::{ReadAddressOwner, ReadAddresses};
pub use crate::mail::invitees::ReadInvitee;
pub use crate::mail::links::{ReadLanguage, ReadLinkMails};
pub use crate::messages::answers::{MessageList, MessagePage, NotedMessage};
pub use crate::messages::deleted_runs::{DeletedRun, ReadDeletedRun};
pub use crate::messages::reads::*;
pub use crate::metadata::ReadMetadata;
pub use crate::notifications::audience::{Audience, GROUPS_MAX, ReadAudience, RecipientGroup};
pub use crate::notifications::undelivered::{Excerpt, Missed, ReadUndelivered, Undelivered};
pub use crate::on_call::reads::*;
pub use crate::passkeys::ReadPasskeys;
pub use crate::polls::reads::*;
pub use crate::previews::{PostWork, ReadPostWork, ReadPreviewPicture};
pub use crate::provisioning::reads::*;
pub use crate::provisioning::withheld::{ReadWithheld, WithheldAccess};
pub use crate::push::{ReadAllDevices, ReadDevices, ReadPushKey};
pub use crate::request::read::{Annotated, Cost};
pub use crate::restoring::record::{AccessDigest, AccessPage, ReadAccessDigest, ReadAccessPage};
pub use crate::retention::reads::*;
pub use crate::search::ranked::{Hits, Resume};
pub use crate::search::reads::*;
pub use crate::sidebar::ReadSidebar;
pub use crate::sign_in::ReadSignIn;
pub use crate::stars::reads::*;
pub use crate::suspensions::pauses::{Pause, ProviderUser, ReadPauses, ReadProviderUsers};
pub use crate::suspensions::reads::{ReadSuspensions, SuspendedAccount, Suspensions, WaitingPerson};
pub use crate::system_messages::{ReadSystemMessages, SystemChange, SystemMessage, SystemMessagePage};
pub use crate::team::{ReadHasPreviews, ReadMailTextHidden, ReadMemberWebhooks, ReadTeam, ReadTeamName};
pub use crate::threads::reads::*;
pub use crate::timers::ReadTimers;
pub use crate::unread::reads::*;
pub use conditional::{CHANGED_PAGE_BYTES_MAX, ConditionalPage, PageHash, PageQuery, ReadPageUnlessKnown};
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
use crate::types::time::Timestamp;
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
        $($first:ident($first_read:ident) $(since $first_version:literal)? $(unsimulated $($first_mark:lifetime)?)?,)*
        [By]
        $($second:ident($second_read:ident) $(since $second_version:literal)? $(unsimulated $($second_mark:lifetime)?)?,)*
        [During]
        $($third:ident($third_read:ident) $(since $third_version:literal)? $(unsimulated $($third_mark:lifetime)?)?,)*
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
            $($first($first_read) $(since $first_version)? $(unsimulated $($first_mark)?)?,)*
            $($second($second_read) $(since $second_version)? $(unsimulated $($second_mark)?)?,)*
            $($third($third_read) $(since $third_version)? $(unsimulated $($third_mark)?)?,)*
        }
    };
}

/// `$mark` is always empty. It exists because a macro can repeat the word `unsimulated` only through a variable.
macro_rules! dispatch {
    ($($variant:ident($read:ident) $(since $version:literal)? $(unsimulated $($mark:lifetime)?)?,)*) => {
        /// A pattern for the reads that no simulated client sends.
        #[macro_export]
        macro_rules! unsimulated_reads {
            () => { $crate::Query::During(..) $($(| $crate::Query::$variant(_) $($mark)?)?)* };
        }

        impl Query {
            /// The cluster version that this query and its values need, or 0 if every served version knows them.
            pub fn since(&self) -> u16 {
                match self {
                    $(Self::$variant(read) => read.content_since()$(.max($version))?,)*
                    Self::By(_, query) | Self::During(_, query) => query.since(),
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

        #[cfg(test)]
        const VERSIONS: &[u16] = &[$(0 $(+ $version)?),*];
    };
}

reads! {
    History(ReadHistory),
    Stars(ReadStars),
    Message(ReadMessage),
    Channels(ReadChannels),
    Channel(ReadChannel),
    StarsOf(ReadStarsOf),
    [By]
    Access(ReadAccess) unsimulated,
    Token(ReadToken) unsimulated,
    Password(ReadPassword) unsimulated,
    Accounts(ReadAccounts) unsimulated,
    Joined(ReadJoined),
    Members(ReadMembers),
    Tokens(ReadTokens) unsimulated,
    Audit(ReadAudit) unsimulated,
    WithoutHiddenReplies(ReadWithoutHiddenReplies),
    Replies(ReadReplies),
    Search(ReadSearch),
    File(ReadFile),
    FilePart(ReadFilePart),
    Expired(ReadExpired) unsimulated,
    Due(ReadDue) unsimulated,
    [During]
    PrivateChannels(ReadPrivateChannels) unsimulated,
    Imports(ReadImports) unsimulated,
    FindUsers(FindUsers) unsimulated,
    FindChannels(FindChannels) unsimulated,
    ChannelKey(ReadChannelKey) unsimulated,
    Closings(ReadClosings) unsimulated,
    Picture(ReadPicture) unsimulated,
    Team(ReadTeam) unsimulated,
    TeamName(ReadTeamName) unsimulated,
    Webhooks(ReadWebhooks) unsimulated,
    Thumbnail(ReadThumbnail) unsimulated,
    Summary(ReadSummary),
    Inbox(ReadInbox),
    Marked(ReadMarked) unsimulated,
    Threads(ReadThreads) unsimulated,
    ThreadState(ReadThreadState) unsimulated,
    Jobs(ReadJobs) unsimulated,
    Waiting(ReadWaiting) unsimulated,
    Devices(ReadDevices) unsimulated,
    PushKey(ReadPushKey) unsimulated,
    LinkMails(ReadLinkMails) unsimulated,
    Audience(ReadAudience) unsimulated,
    News(ReadUndelivered) unsimulated,
    Writer(CheckWriter) unsimulated,
    FindMessages(FindMessages) unsimulated,
    Memberships(ReadMemberships) unsimulated,
    JoinedPage(ReadJoinedPage) unsimulated,
    JoinLink(ReadJoinLink) unsimulated,
    Invitee(ReadInvitee) unsimulated,
    Vault(ReadMetadata) unsimulated,
    SignIn(ReadSignIn) unsimulated,
    FilePlace(ReadFileLocation) unsimulated,
    References(ReadReferences) unsimulated,
    Apps(ReadApps) unsimulated,
    JoinTimes(ReadJoinTimes) unsimulated,
    Binding(ReadBinding) unsimulated,
    LateEvents(ReadLateEvents) unsimulated,
    FileUsage(ReadFileUsage) unsimulated,
    Piece(ReadFileChunk) unsimulated,
    Manifests(ReadManifests) unsimulated,
    SessionStart(ReadSessionStart) unsimulated,
    Groups(ReadGroups) unsimulated,
    GroupMembers(ReadGroupMembers) unsimulated,
    Visibility(ReadVisibility) unsimulated,
    KnownPeople(ReadKnownPeople) unsimulated,
    Timers(ReadTimers) unsimulated,
    Leaving(ReadLeaving) unsimulated,
    TokenMakers(ReadTokenMakers) unsimulated,
    Listings(ReadListings) unsimulated,
    PersonFacts(ReadPersonFacts) unsimulated,
    ChannelFacts(ReadChannelFacts) unsimulated,
    MailTextHidden(ReadMailTextHidden) unsimulated,
    AddressOwner(ReadAddressOwner) unsimulated,
    Addresses(ReadAddresses) unsimulated,
    ScheduledPage(ReadScheduledPage) unsimulated,
    Scheduled(ReadScheduled) unsimulated,
    LaterMarks(ReadLaterMarks) unsimulated,
    Drafts(ReadDrafts) unsimulated,
    Sidebar(ReadSidebar) unsimulated,
    Emoji(ReadEmoji) unsimulated,
    EmojiPicture(ReadEmojiPicture) unsimulated,
    Keywords(ReadKeywords) unsimulated,
    Mentions(ReadMentions) unsimulated,
    HasPreviews(ReadHasPreviews) unsimulated,
    PostWork(ReadPostWork) unsimulated,
    PreviewPicture(ReadPreviewPicture) unsimulated,
    Calls(ReadCalls) unsimulated,
    CallToJoin(ReadCallToJoin) unsimulated,
    Hosting(ReadHosting) unsimulated,
    Assistants(ReadAssistants) unsimulated,
    AssistantPolicy(ReadAssistantPolicy) unsimulated,
    Language(ReadLanguage) unsimulated,
    Changes(ReadChanges) unsimulated,
    OwnPage(ReadOwnPage) unsimulated,
    HasOnCall(ReadHasOnCall) unsimulated,
    OnCallTeams(ReadOnCallTeams) unsimulated,
    AlertSource(ReadAlertSource) unsimulated,
    Pagers(ReadPagers) unsimulated,
    OnCallSetup(ReadOnCallSetup) unsimulated,
    AlertTimers(ReadAlertTimers) unsimulated,
    Alerts(ReadAlerts) unsimulated,
    Alert(ReadAlert) unsimulated,
    Rings(ReadRings) unsimulated,
    Owed(ReadOwed) unsimulated,
    TestRound(ReadTestRound) unsimulated,
    Vote(ReadVote) unsimulated,
    Voters(ReadVoters) unsimulated,
    Bookmarks(ReadBookmarks) unsimulated,
    Passkeys(ReadPasskeys) unsimulated,
    WebhookSecrets(ReadWebhookSecrets) unsimulated,
    OpenAlerts(ReadOpenAlerts) unsimulated,
    HeldCard(ReadHeldCard) unsimulated,
    FileBytes(ReadFileBytes) unsimulated,
    RecoveryGap(ReadRecoveryGap) unsimulated,
    Withheld(ReadWithheld) unsimulated,
    LooseTokens(ReadLooseTokens) unsimulated,
    AllDevices(ReadAllDevices) unsimulated,
    Namesakes(ReadNamesakes) since 14 unsimulated,
    LacksAccounts(ReadLacksAccounts) since 14 unsimulated,
    AccessDigest(ReadAccessDigest) since 14 unsimulated,
    AccessPage(ReadAccessPage) since 14 unsimulated,
    Suspensions(ReadSuspensions) since 14 unsimulated,
    ProviderUsers(ReadProviderUsers) since 14 unsimulated,
    Pauses(ReadPauses) since 14 unsimulated,
    PageUnlessKnown(ReadPageUnlessKnown) since 14 unsimulated,
    ListingPage(ReadListingPage) since 14 unsimulated,
    ListingsWithAddress(ReadListingsWithAddress) since 14 unsimulated,
    UnreadThreads(ReadUnreadThreads) since 14 unsimulated,
    Restrictions(ReadRestrictions) since 14 unsimulated,
    DeletedChannels(ReadDeletedChannels) since 14 unsimulated,
    MemberWebhooks(ReadMemberWebhooks) since 14 unsimulated,
    Reacted(ReadReacted) since 14 unsimulated,
    MostActive(ReadMostActive) since 14 unsimulated,
    AuditOf(ReadAuditOf) since 14 unsimulated,
    SystemMessages(ReadSystemMessages) since 14 unsimulated,
    Additions(ReadAdditions) since 14 unsimulated,
    DeletedRun(ReadDeletedRun) since 14 unsimulated,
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
            | Self::DeletedRun(ReadDeletedRun { channel, .. })
            | Self::SystemMessages(ReadSystemMessages { channel, .. })
            | Self::Members(ReadMembers { channel, .. })
            | Self::CallToJoin(ReadCallToJoin { channel })
            | Self::FindUsers(FindUsers { channel: Some(channel), .. }) => vec![channel],
            Self::PageUnlessKnown(read) => vec![read.query.channel_mut()],
            Self::Search(ReadSearch { terms, .. }) | Self::FindMessages(FindMessages { terms, .. }) => {
                let terms = terms.iter_mut();
                terms.filter_map(|term| if let Term::In(channel) = term { Some(channel) } else { None }).collect()
            }
            _ => Vec::new(),
        }
    }

    /// The message that a client has named. A gateway replaces it after `Refusal::MessageMoved`.
    pub fn message_mut(&mut self) -> Option<&mut Timestamp> {
        match self {
            Self::By(_, query) | Self::During(_, query) => query.message_mut(),
            Self::Message(ReadMessage { id })
            | Self::Replies(ReadReplies { id, .. })
            | Self::ThreadState(ReadThreadState { thread: id, .. })
            | Self::PreviewPicture(ReadPreviewPicture { id })
            | Self::Vote(ReadVote { id, .. })
            | Self::Voters(ReadVoters { id, .. }) => Some(id),
            _ => None,
        }
    }

    /// Whether a grant allows the query. Each of these shows only what its `Reader` may see.
    fn is_for_assistants(&self) -> bool {
        matches!(self, Self::WithoutHiddenReplies(_) | Self::Replies(_) | Self::Message(_) | Self::FindMessages(_))
            || matches!(self, Self::Inbox(_) | Self::Joined(_) | Self::JoinedPage(_) | Self::MostActive(_))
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

    /// Whether a post or the start of a stream waits for this long query. Neither may wait behind sidebars.
    pub fn is_urgent(&self) -> bool {
        matches!(self.split().1, Self::Visibility(_) | Self::Namesakes(_))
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
    /// An unlimited period needs no wrapper, which would make the query a costly one.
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
        authorizer.check_reading(caller, query)?;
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
#[cfg(test)]
mod work_tests;
