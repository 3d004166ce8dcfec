//! The answer to a read as it crosses the wire, and its conversions from and to the typed answers.
//!
//! A released variant never gains a field. So later data comes in wrappers, which only this file needs to know.

use crate::access::reads::Access;
use crate::accounts::attributes::{AccountAttributes, Profile};
use crate::accounts::audit::AuditEntry;
use crate::accounts::grants::AssistantPolicy;
use crate::accounts::join_link::JoinLink;
use crate::accounts::pictures::Picture;
use crate::accounts::reads::{AccountPage, AuditPage};
use crate::accounts::{Account, Token};
use crate::alerts::reads::{AlertPage, AlertStory, OpenAlerts, Rings, TestResults};
use crate::apps::StoredApp;
use crate::apps::late::LateEvent;
use crate::assistants::reads::Assistant;
use crate::bookmarks::Bookmark;
use crate::calls::reads::{Calls, Hosting};
use crate::changes::{OwnChanges, OwnPage};
use crate::channels::attributes::ChannelAttributes;
use crate::channels::closing::Closings;
use crate::channels::conversations::{Conversation, Details};
use crate::channels::reads::{ChannelPage, DescribedChannel, ListedConversation, MemberPage};
use crate::channels::renames::ChannelKey;
use crate::channels::titles::Namesakes;
use crate::directory::{ChannelFacts, FoundChannel, FoundUser, Matches, PersonFacts, References};
use crate::drafts::DraftPage;
use crate::emoji::CustomEmoji;
use crate::files::reads::{FileLocation, FileState};
use crate::files::recovery::RecoveryGap;
use crate::files::seal::ChunkLocation;
use crate::files::usage::FileUsage;
use crate::groups::reads::{FoundGroup, Visibility};
use crate::imports::reads::ImportAnswer;
use crate::inbox::additions::Addition;
use crate::inbox::reads::{Summary, ThreadState};
use crate::inbox::reminders::LaterMarks;
use crate::inbox::rules::Reason;
use crate::inbox::unread_threads::UnreadThreads;
use crate::jobs::{Job, JobName, Receiver, Waiting};
use crate::later::Scheduled;
use crate::later::reads::ScheduledPage;
use crate::leavers::loose_tokens::LooseTokens;
use crate::leavers::reads::Leaving;
use crate::lifecycle::reads::DeletedChannel;
use crate::mail::invitees::Invitee;
use crate::mail::links::LinkMail;
use crate::messages::answers::{MessageList, MessagePage, NotedMessage};
use crate::messages::deleted_runs::DeletedRun;
use crate::messages::{forwards, history};
use crate::metadata::MetadataRecord;
use crate::notifications::audience::Audience;
use crate::notifications::undelivered::Undelivered;
use crate::on_call::reads::{OnCallSetup, TeamView};
use crate::on_call::{AlertSource, AlertTimer, OnCallTeam, Pager};
use crate::passkeys::PasskeyState;
use crate::polls::reads::VoterPage;
use crate::previews::PostWork;
use crate::provisioning::Listing;
use crate::provisioning::reads::ListingPage;
use crate::provisioning::withheld::WithheldAccess;
use crate::push::{Device, OwnedDevice, PushKey};
use crate::request::read::{Annotated, Reader, Selection};
use crate::request::restrictions::Restrictions;
use crate::restoring::record::{AccessDigest, AccessPage};
use crate::search::ranked::{Hits, Ranked, Resume};
use crate::sidebar::Sidebar;
use crate::sign_in::{Concealed, SignInState};
use crate::suspensions::pauses::{Pause, ProviderUser};
use crate::suspensions::reads::Suspensions;
use crate::system_messages::SystemMessagePage;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::team::Team;
use crate::timers::Timer;
use crate::types::alerts::AlertCard;
use crate::types::manifest::Manifest;
use crate::types::model::{Channel, Message};
use crate::types::names::{ChannelName, EmailAddress, Label, Password, UserName, WebhookSecret};
use crate::types::notes::{File, Notes};
use crate::types::packed::Packed;
use crate::types::page::Messages;
use crate::types::polls::PollVote;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Declares `Found`. A variant with `as` also gets its conversions from and to a typed answer:
///
/// - `plain`: the answer is the variant's content.
/// - `unboxed(Answer)`: only `Found` keeps this large answer in a box.
/// - `fields(Answer)`: the answer is a struct with the variant's fields.
macro_rules! found {
    ($($(#[$note:meta])* $variant:ident $content:tt $(as $form:ident $(($answer:ty))?)?,)*) => {
        /// The answer to a read.
        #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
        pub enum Found {
            $($(#[$note])* $variant $content,)*
        }

        $($(conversions!($form $variant $content $($answer)?);)?)*
    };
}

macro_rules! conversions {
    (plain $variant:ident ($answer:ty)) => {
        conversions!($answer, answer => Found::$variant(answer), Found::$variant(answer) => answer);
    };
    (unboxed $variant:ident $content:tt $answer:ty) => {
        conversions!($answer, answer => Found::$variant(Box::new(answer)), Found::$variant(answer) => *answer);
    };
    (fields $variant:ident { $($field:ident: $type:ty),* } $answer:ty) => {
        conversions!(
            $answer,
            answer => Found::$variant { $($field: answer.$field),* },
            Found::$variant { $($field),* } => Self { $($field),* }
        );
    };
    ($answer:ty, $typed:pat => $encoded:expr, $found:pat => $decoded:expr) => {
        impl From<$answer> for Found {
            fn from($typed: $answer) -> Self {
                $encoded
            }
        }

        impl WireAnswer for $answer {
            fn decode(found: Found) -> Option<Self> {
                if let $found = found { Some($decoded) } else { None }
            }
        }
    };
}

// Sent between processes: add new variants at the end.
found! {
    /// Messages of one channel, in the requested order.
    Messages { messages: Messages, has_more: bool },
    /// Sorted by name.
    Channels { channels: Vec<Channel>, has_more: bool },
    Message(Message),
    Channel(Channel),
    /// Wraps a result with the notes of its messages.
    WithNotes(Box<Self>, Notes),
    /// Messages of several channels, in the requested order.
    MessagesAcrossChannels { messages: Vec<Message>, has_more: bool },
    /// Whether callers must authenticate, and the caller's account.
    Access { has_accounts: bool, account: Option<Account> },
    Token(Token) as plain,
    Password(Option<Password>) as plain,
    /// Sorted by name.
    Accounts { accounts: Vec<Account>, has_more: bool },
    Conversations(Vec<Conversation>),
    /// Sorted by name.
    Members { members: Vec<UserName>, has_more: bool } as fields(MemberPage),
    /// Newest first.
    Tokens(Vec<Token>) as plain,
    /// Newest first.
    Audit { entries: Vec<AuditEntry>, has_more: bool } as fields(AuditPage),
    /// Wraps a result with the details of its channels.
    WithDetails(Box<Self>, BTreeMap<ChannelName, Details>),
    /// A page whose scan stopped early, at this message. The next page continues from there.
    ScanStoppedAt(Box<Self>, Timestamp),
    /// `received` is the number of bytes stored so far.
    File { file: File, received: u32 } as fields(FileState),
    FilePart(Packed) as plain,
    /// Also any other list of conversations. Pinned records of release 2 have this name.
    ChannelsToExpire(Vec<ChannelName>) as plain,
    Imports(Box<ImportAnswer>) as unboxed(ImportAnswer),
    /// Wraps a result with the attributes of its accounts and conversations.
    WithAttributes(Box<Self>, Box<AttributeLists>),
    FoundUsers(Matches<FoundUser>) as plain,
    FoundChannels(Matches<FoundChannel>) as plain,
    ChannelName(ChannelName) as plain,
    Closings(Closings) as plain,
    Picture(Picture) as plain,
    Team(Team) as plain,
    TeamName(Option<Label>) as plain,
    Summary(Summary) as plain,
    /// Wraps a page with the reason of each message.
    Inbox(Box<Self>, BTreeMap<Timestamp, Reason>),
    /// Wraps a page with the state of each thread.
    Threads(Box<Self>, BTreeMap<Timestamp, ThreadState>),
    ThreadState(ThreadState) as plain,
    Jobs(BTreeMap<JobName, Job>) as plain,
    Waiting(Vec<(Receiver, Waiting)>) as plain,
    Devices(Vec<Device>) as plain,
    PushKey(Option<PushKey>) as plain,
    LinkMails(Vec<(LinkMail, bool)>) as plain,
    Audience(Vec<Audience>) as plain,
    News(Option<Box<Undelivered>>) as plain,
    ChannelKey(ChannelKey) as plain,
    /// Wraps a page with the beginning of the next one.
    Hits(Box<Self>, Option<Resume>),
    JoinLink(Option<JoinLink>) as plain,
    Invitee(Invitee) as plain,
    Vault(Option<MetadataRecord>) as plain,
    SignIn(Box<SignInState>) as plain,
    FilePlace(Box<FileLocation>) as plain,
    References(Box<References>) as plain,
    Apps(Vec<StoredApp>) as plain,
    JoinTimes(BTreeMap<ChannelName, Timestamp>) as plain,
    Binding(Option<ChannelName>) as plain,
    LateEvents(Vec<LateEvent>) as plain,
    FileUsage(Box<FileUsage>) as plain,
    Piece(ChunkLocation) as plain,
    Manifests(Vec<Manifest>) as plain,
    SessionStart(Timestamp) as plain,
    Groups(Vec<FoundGroup>) as plain,
    Visibility(Box<Visibility>),
    KnownPeople(Option<BTreeSet<UserName>>) as plain,
    Timers(Vec<Timer>) as plain,
    Leaving(Box<Leaving>) as plain,
    TokenMakers(Vec<Option<UserName>>) as plain,
    Listings(Vec<Listing>) as plain,
    PersonFacts(Vec<PersonFacts>) as plain,
    ChannelFacts(Vec<ChannelFacts>) as plain,
    Flag(bool) as plain,
    User(Option<UserName>) as plain,
    Addresses(Vec<(UserName, EmailAddress)>) as plain,
    ScheduledPage(ScheduledPage) as plain,
    Scheduled(Box<Scheduled>) as plain,
    LaterMarks(LaterMarks) as plain,
    Drafts(DraftPage) as plain,
    Sidebar(Sidebar) as plain,
    Emoji(Vec<CustomEmoji>) as plain,
    Keywords(Vec<(UserName, Vec<Label>)>) as plain,
    PostWork(PostWork) as plain,
    Calls(Calls) as plain,
    Hosting(Box<Hosting>) as plain,
    Assistants(Vec<Assistant>) as plain,
    AssistantPolicy(AssistantPolicy) as plain,
    Changes(Box<OwnChanges>) as plain,
    OwnPage(OwnPage) as plain,
    OnCallTeams(Vec<TeamView>) as plain,
    AlertSources(Vec<(AlertSource, OnCallTeam)>) as plain,
    Pagers(Vec<(UserName, Pager)>) as plain,
    AlertTimers(Vec<AlertTimer>) as plain,
    Alerts(AlertPage) as plain,
    Users(Vec<UserName>) as plain,
    OnCallSetup(Box<OnCallSetup>) as unboxed(OnCallSetup),
    Alert(Box<AlertStory>) as unboxed(AlertStory),
    Rings(Box<Rings>) as unboxed(Rings),
    TestResults(Box<TestResults>) as unboxed(TestResults),
    Vote(PollVote) as plain,
    Voters(VoterPage) as plain,
    Bookmarks(Vec<Bookmark>) as plain,
    WebhookSecrets(Vec<Option<Concealed<WebhookSecret>>>) as plain,
    Passkeys(Box<PasskeyState>) as plain,
    OpenAlerts(Box<OpenAlerts>) as unboxed(OpenAlerts),
    HeldCard(Box<Option<AlertCard>>) as unboxed(Option<AlertCard>),
    Bytes(u64) as plain,
    RecoveryGap(Option<RecoveryGap>) as plain,
    Withheld(Vec<WithheldAccess>) as plain,
    LooseTokens(LooseTokens) as plain,
    OwnedDevices(Vec<OwnedDevice>) as plain,
    Namesakes(Namesakes) as plain,
    AccessDigest(Option<AccessDigest>) as plain,
    AccessPage(AccessPage) as plain,
    Suspensions(Suspensions) as plain,
    ProviderUsers(Vec<ProviderUser>) as plain,
    Pauses(Vec<Pause>) as plain,
    /// The caller has this page already.
    Unchanged(),
    /// The page is not the caller's, and exceeds `CHANGED_PAGE_BYTES_MAX`.
    TooLarge(),
    ListingPage(ListingPage) as plain,
    UnreadThreads(UnreadThreads) as plain,
    Restrictions(Option<Restrictions>) as plain,
    DeletedChannels(Vec<DeletedChannel>) as plain,
    /// With the time of the last change of a restriction.
    VisibilityWithRestrictions(Box<Visibility>, Timestamp),
    Reacted(Box<Self>, BTreeMap<Timestamp, Timestamp>),
    SystemMessages(SystemMessagePage) as plain,
    Additions(Vec<Addition>) as plain,
    DeletedRun(DeletedRun) as plain,
}

impl From<Box<Visibility>> for Found {
    fn from(mut visibility: Box<Visibility>) -> Self {
        match visibility.restrictions_changed_at.take() {
            Some(changed_at) => Self::VisibilityWithRestrictions(visibility, changed_at),
            None => Self::Visibility(visibility),
        }
    }
}

impl WireAnswer for Box<Visibility> {
    fn decode(found: Found) -> Option<Self> {
        match found {
            Found::Visibility(visibility) => Some(visibility),
            Found::VisibilityWithRestrictions(mut visibility, changed_at) => {
                visibility.restrictions_changed_at = Some(changed_at);
                Some(visibility)
            }
            _ => None,
        }
    }
}

impl Found {
    /// Unwraps `WithNotes`.
    pub fn split(self) -> (Self, Notes) {
        match self {
            Self::WithNotes(found, notes) => (*found, notes),
            found => (found, Notes::new()),
        }
    }

    /// Applies `forwards::hide_source` to each message. A new wrapper of a page needs a place here.
    pub(super) fn hide_sources(&mut self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<()> {
        if let Self::ScanStoppedAt(page, _) | Self::Inbox(page, _) | Self::Threads(page, _) | Self::Hits(page, _) = self
        {
            return page.hide_sources(store, reader);
        }

        if let Self::WithNotes(_, all) = self {
            for notes in all.values_mut() {
                forwards::hide_source(store, reader, notes)?;
            }
        }
        Ok(())
    }

    fn with_notes(self, notes: Notes) -> Self {
        if notes.is_empty() { self } else { Self::WithNotes(Box::new(self), notes) }
    }

    fn wrap(self, Wrapped { details, attributes }: Wrapped) -> Self {
        let found = if details.is_empty() { self } else { Self::WithDetails(Box::new(self), details) };
        if attributes == AttributeLists::default() {
            found
        } else {
            Self::WithAttributes(found.into(), attributes.into())
        }
    }

    fn unwrapped(self) -> (Self, Wrapped) {
        let (found, attributes) = match self {
            Self::WithAttributes(found, attributes) => (*found, *attributes),
            found => (found, AttributeLists::default()),
        };
        match found {
            Self::WithDetails(found, details) => (*found, Wrapped { details, attributes }),
            found => (found, Wrapped { details: BTreeMap::new(), attributes }),
        }
    }
}

/// The attributes in an answer. Accounts and conversations without attributes have no entry.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AttributeLists {
    pub accounts: BTreeMap<UserName, AccountAttributes>,
    pub channels: BTreeMap<ChannelName, ChannelAttributes>,
}

/// The parts of accounts and conversations that travel in wrappers.
#[derive(Default)]
struct Wrapped {
    details: BTreeMap<ChannelName, Details>,
    attributes: AttributeLists,
}

impl Wrapped {
    fn split_profile(&mut self, Profile { account, attributes }: Profile) -> Account {
        self.attributes.accounts.extend((!attributes.is_empty()).then(|| (account.user.clone(), attributes)));
        account
    }

    fn profile(&mut self, account: Account) -> Profile {
        Profile { attributes: self.attributes.accounts.remove(&account.user).unwrap_or_default(), account }
    }

    fn put_attributes(&mut self, channel: &Channel, attributes: ChannelAttributes) {
        self.attributes.channels.extend((!attributes.is_empty()).then(|| (channel.name.clone(), attributes)));
    }

    fn take_attributes(&mut self, channel: &Channel) -> ChannelAttributes {
        self.attributes.channels.remove(&channel.name).unwrap_or_default()
    }

    fn split_channel(&mut self, DescribedChannel { channel, details, attributes }: DescribedChannel) -> Channel {
        self.details.extend(details.map(|details| (channel.name.clone(), details)));
        self.put_attributes(&channel, attributes);
        channel
    }

    fn channel(&mut self, channel: Channel) -> DescribedChannel {
        DescribedChannel {
            details: self.details.remove(&channel.name),
            attributes: self.take_attributes(&channel),
            channel,
        }
    }
}

/// An answer that has a form on the wire.
pub trait WireAnswer: Into<Found> {
    fn decode(found: Found) -> Option<Self>;
}

/// A result that `Read::answer` may return.
pub trait Complete {
    /// The result as the caller gets it.
    type Answer: WireAnswer;

    fn complete(self, store: &Overlay<'_>) -> Result<Self::Answer>;
}

impl<A: WireAnswer> Complete for A {
    type Answer = Self;

    fn complete(self, _: &Overlay<'_>) -> Result<Self> {
        Ok(self)
    }
}

impl Complete for Selection {
    type Answer = MessagePage;

    fn complete(self, store: &Overlay<'_>) -> Result<MessagePage> {
        history::selected(store, self)
    }
}

/// Implements [`WireAnswer`] and [`Complete`] for pages whose messages have one more value.
macro_rules! annotated_answers {
    ($($variant:ident($value:ty),)*) => {$(
        impl From<Annotated<MessagePage, $value>> for Found {
            fn from(Annotated { page, by_id }: Annotated<MessagePage, $value>) -> Self {
                Self::$variant(Box::new(page.into()), by_id)
            }
        }

        impl WireAnswer for Annotated<MessagePage, $value> {
            fn decode(found: Found) -> Option<Self> {
                let Found::$variant(page, by_id) = found else { return None };
                Some(Self { page: MessagePage::decode(*page)?, by_id })
            }
        }

        impl Complete for Annotated<Selection, $value> {
            type Answer = Annotated<MessagePage, $value>;

            fn complete(self, store: &Overlay<'_>) -> Result<Self::Answer> {
                Ok(Annotated { page: self.page.complete(store)?, by_id: self.by_id })
            }
        }
    )*};
}

annotated_answers! {
    Inbox(Reason),
    Threads(ThreadState),
    Reacted(Timestamp),
}

impl From<Hits<MessagePage>> for Found {
    fn from(Hits { page, next }: Hits<MessagePage>) -> Self {
        Self::Hits(Box::new(page.into()), next)
    }
}

impl WireAnswer for Hits<MessagePage> {
    fn decode(found: Found) -> Option<Self> {
        let Found::Hits(page, next) = found else { return None };
        Some(Self { page: MessagePage::decode(*page)?, next })
    }
}

impl Complete for Hits<Ranked> {
    type Answer = Hits<MessagePage>;

    fn complete(self, store: &Overlay<'_>) -> Result<Self::Answer> {
        let (ranks, messages): (Vec<_>, Vec<_>) = self.page.into_iter().unzip();
        let page = history::of_messages(store, messages, self.next.is_some())?;
        let is_cut = page.messages.len() < ranks.len();
        let cut_at = if is_cut { ranks[..page.messages.len()].last() } else { None };
        Ok(Hits { page, next: cut_at.copied().map(Resume::below).or(self.next) })
    }
}

impl From<MessagePage> for Found {
    fn from(MessagePage { messages, notes, has_more, stopped_at }: MessagePage) -> Self {
        let found = match messages {
            MessageList::OfChannel(messages) => Self::Messages { messages, has_more },
            MessageList::AcrossChannels(messages) => Self::MessagesAcrossChannels { messages, has_more },
        };
        let found = found.with_notes(notes);
        if let Some(last) = stopped_at { Self::ScanStoppedAt(found.into(), last) } else { found }
    }
}

impl WireAnswer for MessagePage {
    fn decode(found: Found) -> Option<Self> {
        let ((found, notes), stopped_at) = match found {
            Found::ScanStoppedAt(found, last) => (found.split(), Some(last)),
            found => (found.split(), None),
        };
        let (messages, has_more) = match found {
            Found::Messages { messages, has_more } => (MessageList::OfChannel(messages), has_more),
            Found::MessagesAcrossChannels { messages, has_more } => (MessageList::AcrossChannels(messages), has_more),
            _ => return None,
        };
        Some(Self { messages, notes, has_more, stopped_at })
    }
}

impl From<NotedMessage> for Found {
    fn from(NotedMessage { message, notes }: NotedMessage) -> Self {
        let notes = Notes::from_iter((!notes.is_empty()).then_some((message.id, notes)));
        Self::Message(message).with_notes(notes)
    }
}

impl WireAnswer for NotedMessage {
    fn decode(found: Found) -> Option<Self> {
        let (Found::Message(message), mut notes) = found.split() else { return None };
        Some(Self { notes: notes.remove(&message.id).unwrap_or_default(), message })
    }
}

impl From<DescribedChannel> for Found {
    fn from(channel: DescribedChannel) -> Self {
        let mut wrapped = Wrapped::default();
        Self::Channel(wrapped.split_channel(channel)).wrap(wrapped)
    }
}

impl WireAnswer for DescribedChannel {
    fn decode(found: Found) -> Option<Self> {
        let (Found::Channel(channel), mut wrapped) = found.unwrapped() else { return None };
        Some(wrapped.channel(channel))
    }
}

impl From<ChannelPage> for Found {
    fn from(ChannelPage { channels, has_more }: ChannelPage) -> Self {
        let mut wrapped = Wrapped::default();
        let channels = channels.into_iter().map(|channel| wrapped.split_channel(channel)).collect();
        Self::Channels { channels, has_more }.wrap(wrapped)
    }
}

impl WireAnswer for ChannelPage {
    fn decode(found: Found) -> Option<Self> {
        let (Found::Channels { channels, has_more }, mut wrapped) = found.unwrapped() else { return None };
        Some(Self { channels: channels.into_iter().map(|channel| wrapped.channel(channel)).collect(), has_more })
    }
}

impl From<Vec<ListedConversation>> for Found {
    fn from(listed: Vec<ListedConversation>) -> Self {
        let mut wrapped = Wrapped::default();
        let conversations = listed.into_iter().map(|ListedConversation { conversation, attributes }| {
            wrapped.put_attributes(&conversation.channel, attributes);
            conversation
        });
        Self::Conversations(conversations.collect()).wrap(wrapped)
    }
}

impl WireAnswer for Vec<ListedConversation> {
    fn decode(found: Found) -> Option<Self> {
        let (Found::Conversations(conversations), mut wrapped) = found.unwrapped() else { return None };
        let listed = conversations.into_iter().map(|conversation| ListedConversation {
            attributes: wrapped.take_attributes(&conversation.channel),
            conversation,
        });
        Some(listed.collect())
    }
}

impl From<Access> for Found {
    fn from(Access { has_accounts, profile }: Access) -> Self {
        let mut wrapped = Wrapped::default();
        Self::Access { has_accounts, account: profile.map(|profile| wrapped.split_profile(profile)) }.wrap(wrapped)
    }
}

impl WireAnswer for Access {
    fn decode(found: Found) -> Option<Self> {
        let (Found::Access { has_accounts, account }, mut wrapped) = found.unwrapped() else { return None };
        Some(Self { has_accounts, profile: account.map(|account| wrapped.profile(account)) })
    }
}

impl From<AccountPage> for Found {
    fn from(AccountPage { profiles, has_more }: AccountPage) -> Self {
        let mut wrapped = Wrapped::default();
        let accounts = profiles.into_iter().map(|profile| wrapped.split_profile(profile)).collect();
        Self::Accounts { accounts, has_more }.wrap(wrapped)
    }
}

impl WireAnswer for AccountPage {
    fn decode(found: Found) -> Option<Self> {
        let (Found::Accounts { accounts, has_more }, mut wrapped) = found.unwrapped() else { return None };
        Some(Self { profiles: accounts.into_iter().map(|account| wrapped.profile(account)).collect(), has_more })
    }
}
