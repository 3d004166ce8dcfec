//! The list of all operations. Each one is defined in the folder of its feature.
//!
//! The position in the list is the operation's number in the log, on the wire and in backups. So add a line only at
//! the end, and never move or remove one.
//!
//! An operation that is new in this release has `since` and its cluster version, so that no older node meets it.
//! A line can name a `rule` and an `effect` that other features add to the operation (`rules.rs`, `effects.rs`).

pub(crate) mod apply;
mod effects;
mod enrich;
mod fire;
mod growth;
mod moved;
pub(crate) mod outcome;
mod reading;
mod rules;
mod timed;

pub use crate::access::ops::*;
pub use crate::accounts::join_link::{SetJoinLink, UseJoinLink};
pub use crate::accounts::ops::*;
pub use crate::accounts::own_bot::PrepareOwnBot;
pub use crate::accounts::pictures::SetPicture;
pub use crate::alerts::ops::*;
pub use crate::apps::late::SaveLateEvents;
pub use crate::apps::ops::*;
pub use crate::assistants::ops::*;
pub use crate::bookmarks::{BookmarkChange, ChangeBookmarks};
pub use crate::calls::ops::*;
pub use crate::channels::bindings::BindName;
pub use crate::channels::closing::SetClosed;
pub use crate::channels::ops::*;
pub use crate::code_hosts::PostFromHost;
pub use crate::code_hosts::secrets::SetWebhookSecret;
pub use crate::drafts::SaveDraft;
pub use crate::emoji::{ChangeEmoji, EmojiChange};
pub use crate::erasure::{EraseProfile, EraseTraces, TRACES_MAX, Traces};
pub use crate::files::bucket::MoveFile;
pub use crate::files::grow::GrowFile;
pub use crate::files::ops::*;
pub use crate::files::seal::SealFile;
pub use crate::files::text::AddFileText;
pub use crate::groups::ops::*;
pub use crate::guests::{AddGuest, GUEST_CHANNELS_MAX, GuestAccess, LimitApp, ReachChange, SetReach};
pub use crate::imports::ops::*;
pub use crate::inbox::additions::DismissAddition;
pub use crate::inbox::keywords::NoteKeywords;
pub use crate::inbox::ops::*;
pub use crate::inbox::reminders::SetReminder;
pub use crate::jobs::{SaveProgress, TakeLease};
pub use crate::later::ops::*;
pub use crate::leavers::DisableUser;
pub use crate::leavers::first_account::DeleteFirstAccount;
pub use crate::leavers::stolen::ResetStolen;
pub use crate::lifecycle::{DeleteChannel, EraseChannel, MakePrivate, RestoreChannel};
pub use crate::mail::addresses::ChangeEmail;
pub use crate::mail::links::{FinishLinkMail, MailInvitation, RequestReset};
pub use crate::messages::ops::*;
pub use crate::messages::streams::{AddPiece, FinalText, FinishMessage, StopMessage, TextPiece};
pub use crate::metadata::WriteMetadata;
pub use crate::moves::MoveThread;
pub use crate::on_call::ops::*;
pub use crate::passkeys::ops::{ChangePasskeys, PasskeyChange};
pub use crate::passkeys::session::{PasskeyAssertion, UsePasskey};
pub use crate::polls::ops::*;
pub use crate::previews::{AddPreview, FetchedPreview, RemovePreview};
pub use crate::provisioning::ops::*;
pub use crate::push::{AddDevice, ProposePushKey, RemoveDevice};
pub use crate::reactions::ops::*;
pub use crate::request::operation::Done;
pub use crate::retention::ops::*;
pub use crate::sidebar::SaveSidebar;
pub use crate::sign_in::factor::ChangeFactor;
pub use crate::sign_in::identity::SignOn;
pub use crate::sign_in::rules::ChangeSignIn;
pub use crate::sign_in::waiting::AwaitConfirmation;
pub use crate::stars::ops::*;
pub use crate::suspensions::ops::{BringBack, ConfirmPerson};
pub use crate::suspensions::pauses::RecordProviderVerdict;
pub use crate::suspensions::theft::ResetStolenSince;
pub use crate::team::ChangeTeam;
pub use crate::unread::ops::*;
pub use fire::FireTimer;
pub use growth::Growth;
pub use outcome::{Outcome, WrittenMessage};
pub use timed::Timed;

use crate::ops::outcome::Output;
use crate::request::context::Context;
use crate::request::operation::{Operation, Validated};
use crate::request::policy::NewChannel;
use crate::request::reach::Reader;
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::hints::Hints;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::ids::FileId;
use crate::types::names::{ChannelName, UserName};
use crate::types::old_rule::OldRule;
use crate::types::refusal::Refusal;
use serde::{Deserialize, Serialize};
use std::fmt::Debug;

/// An operation, as its caller sees it.
pub trait TypedWrite: Into<Action> {
    type Answer: Clone + Debug + Send + Sync + 'static;

    /// `None` for `Outcome::Aborted`, and if a faulty peer sent the outcome of another kind of operation.
    fn decode(outcome: Outcome) -> Option<Self::Answer>;
}

macro_rules! operations {
    ($($(#[$attribute:meta])* $operation:ident $(since $version:literal)? $(rule $rule:ident)? $(effect $effect:ident)?,)*) => {
        /// An operation without its arguments. The simulator draws each one.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum OperationKind {
            $($operation,)*
        }

        impl OperationKind {
            pub const ALL: &[Self] = &[$(Self::$operation),*];
        }

        /// A write of any kind: one variant for each type that implements [`Operation`].
        #[derive(Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
        pub enum Action {
            $(#[doc = concat!("See [`", stringify!($operation), "`].")] $(#[$attribute])* $operation($operation),)*
        }

        // A derived `clone` is inline, so each crate would compile it again, with all operations.
        impl Clone for Action {
            fn clone(&self) -> Self {
                match self { $(Self::$operation(operation) => Self::$operation(Clone::clone(operation))),* }
            }
        }

        impl Action {
            pub fn kind(&self) -> OperationKind {
                match self { $(Self::$operation(_) => OperationKind::$operation),* }
            }

            /// The cluster version that this operation and its content need, or 0 if every served version knows them.
            pub fn since(&self) -> u16 {
                match self { $(Self::$operation(operation) => operation.content_since()$(.max($version))?),* }
            }

            pub fn text_bytes(&self) -> usize {
                match self { $(Self::$operation(operation) => operation.text_bytes()),* }
            }

            /// The bytes that count towards the size limit of a batch.
            pub fn weight(&self) -> usize {
                self.text_bytes() + match self { $(Self::$operation(_) => <$operation as Operation>::Output::WEIGHT),* }
            }

            /// Whether the caller gets a message that was stored before.
            fn returns_stored_message(&self) -> bool {
                match self { $(Self::$operation(_) => <$operation as Operation>::Output::WEIGHT > 0),* }
            }

            /// Whether the operation may revoke the caller's own token.
            pub fn may_revoke_own_token(&self) -> bool {
                match self { $(Self::$operation(_) => $operation::MAY_REVOKE_OWN_TOKEN),* }
            }

            /// Whether the outcome has the type that this operation returns. For mocks of a cluster.
            pub fn accepts(&self, outcome: &Outcome) -> bool {
                match self { $(Self::$operation(_) => $operation::decode(outcome.clone()).is_some()),* }
            }

            pub fn id_count(&self) -> u64 {
                match self { $(Self::$operation(operation) => operation.id_count()),* }
            }

            pub fn request_identity(&self) -> Vec<u8> {
                match self { $(Self::$operation(operation) => operation.request_identity()),* }
            }

            pub fn right(&self) -> Right<'_> {
                match self { $(Self::$operation(operation) => operation.right()),* }
            }

            /// May encode the whole operation.
            pub fn growth(&self) -> Growth {
                match self { $(Self::$operation(operation) => Growth::of(operation, self)),* }
            }

            /// The channel that a client has named. A gateway replaces it after `Refusal::OtherName`.
            pub fn channel_mut(&mut self) -> Option<&mut ChannelName> {
                match self { $(Self::$operation(operation) => $operation::CHANNEL.of(operation)),* }
            }

            fn check_reach(&self, store: &Overlay<'_>, user: &UserName) -> Result<(), Failure> {
                match self { $(Self::$operation(operation) => $operation::GUESTS.check(operation, store, user)),* }
            }

            fn check_grant(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<(), Failure> {
                match self { $(Self::$operation(operation) => $operation::ASSISTANTS.check(operation, store, reader)),* }
            }

            fn check_rule(&self, store: &Overlay<'_>, user: &UserName) -> Result<(), Failure> {
                match self { $(Self::$operation(_operation) => { $(rules::$rule(_operation, store, user)?;)? })* }
                Ok(())
            }

            fn follow_effect(&self, context: &mut Context<'_, '_, '_>) -> Result<(), Failure> {
                match self { $(Self::$operation(_operation) => { $(effects::$effect(_operation, context)?;)? })* }
                Ok(())
            }

            pub fn may_create_channel(&self) -> bool {
                match self { $(Self::$operation(_) => $operation::NEW_CHANNEL == NewChannel::Possible),* }
            }

            /// Validates the operation before it is logged, and returns the channel to lock.
            pub fn validate(&self, store: &Overlay<'_>, user: &UserName, version: u16) -> Validated {
                rules::check(self, store, user, version)?;
                let channel = match self { $(Self::$operation(operation) => operation.validate_in(store, user, version)),* }?;
                self.require_real_channel(&channel)?;
                self.check_limits(store, user, version).map(|()| channel)
            }

            pub(crate) fn check_limits(&self, store: &Overlay<'_>, user: &UserName, version: u16) -> Result<(), Failure> {
                if OldRule::NoStoreLimits.holds_in(version) {
                    return self.check_rules_of_version_9(store, user);
                }
                match self { $(Self::$operation(operation) => operation.check_limits(store, user, version)),* }
            }

            pub(crate) fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
                let outcome = match self { $(Self::$operation(operation) => operation.apply(context)?.into_outcome(context.store)),* }?;
                Ok(outcome.shown_to(context.store, context.user)?)
            }
        }

        $(impl From<$operation> for Action {
            fn from(operation: $operation) -> Self {
                Self::$operation(operation)
            }
        })*

        $(impl TypedWrite for $operation {
            type Answer = <<Self as Operation>::Output as Output>::Answer;

            fn decode(outcome: Outcome) -> Option<Self::Answer> {
                <Self as Operation>::Output::decode(outcome)
            }
        })*

        $($(impl $operation {
            /// The cluster version that introduced the operation.
            pub const SINCE: u16 = $version;
        })?)*

        #[cfg(test)]
        const VERSIONS: &[u16] = &[$(0 $(+ $version)?),*];
    };
}

operations! {
    Post effect fill_inboxes,
    Star,
    Unstar,
    CreateChannel,
    RemoveChannel rule keep_on_call_channel,
    RichPost effect follow_rich_post,
    CloseCluster,
    AddUser rule free_handle_of_user effect welcome_user,
    CreatePasswordLink rule link_needs_access effect begin_recovery,
    DisableUser effect block_in_directory,
    SetPassword effect follow_own_devices,
    CreateToken rule unpaused_owner effect end_pause_by_session,
    RevokeToken effect end_devices_of_session,
    OpenConversation effect notify_added_members,
    AddMember effect notify_added_members,
    RemoveMember,
    ChangeChannel rule keep_on_call_channel_open,
    ChangeUser rule changeable_user effect own_admin_role,
    RecordTokenUse,
    AddMemberAsOperator,
    EditMessage rule no_edit_of_open_alert,
    DeleteMessage rule keep_open_alert,
    React effect list_reaction,
    MarkRead,
    BeginFile,
    AddPart,
    Expire,
    ChangeStar,
    BeginImport,
    Import,
    ImportFile,
    UsePasswordLink rule link_of_admin_if_paused effect end_passkeys_and_devices,
    ExpireAt,
    RecordAct,
    RecordImport,
    ImportPeople,
    ImportConversation,
    UpdateImported,
    MarkImportRead,
    UndoImport,
    ReleaseImport,
    SetAccountAttribute rule no_guest_as_bot effect index_keywords,
    SetChannelAttribute,
    SetPicture,
    SetClosed,
    ChangeTeam,
    AddThumbnail,
    RichEdit rule no_rich_edit_of_open_alert,
    MarkThreadRead,
    FollowThread,
    SetLevel,
    MarkItems,
    TakeLease,
    SaveProgress,
    AddDevice rule caller_is_person,
    RemoveDevice,
    ProposePushKey,
    ChangeEmail rule changeable_address,
    MailInvitation,
    RequestReset rule no_reset_past_directory,
    FinishLinkMail,
    SetJoinLink,
    UseJoinLink rule free_handle_of_caller effect welcome_caller,
    #[serde(rename = "WriteVault")] // The fixtures of the releases know it by this name.
    WriteMetadata,
    ChangeSignIn,
    ChangeFactor effect end_devices_at_reset,
    SignOn rule account_of_visitor effect follow_sign_on,
    PlaceFile,
    ChangeApp rule free_handle_of_app effect follow_app,
    SaveAppProgress,
    BindName,
    SaveLateEvents,
    SealFile,
    PrepareOwnBot,
    EraseTraces,
    EraseProfile effect erase_person,
    MoveFile,
    Timed,
    SetReach effect settle_admin,
    AddGuest rule free_handle_of_guest,
    LimitApp rule free_handle_of_limited_app,
    FireTimer,
    AddGroup,
    ChangeGroup,
    FollowClaim,
    ChangePeople,
    UnblockUser,
    ImportGuests,
    ScheduleMessage,
    ChangeScheduled,
    ReturnScheduled,
    SetReminder,
    SaveDraft,
    SaveSidebar,
    ChangeEmoji,
    NoteKeywords,
    AddPreview,
    RemovePreview,
    MarkThreadUnread,
    SteerCall,
    SetRing,
    AddPiece,
    FinishMessage,
    StopMessage,
    CreateGrant,
    ChangeGrant,
    RecordActivity,
    StorePositions,
    AddOnCallTeam,
    ChangeOnCallTeam rule keep_team_of_open_alerts effect end_tests,
    ChangePager effect follow_devices_of_pager,
    ChangeOnCallSettings,
    NoteOnCall effect record_delivery,
    ReportAlert,
    PageTeam,
    ActOnAlert,
    FireAlertTimer,
    SendTestAlert,
    SettleRings,
    SilenceAlerts,
    RemoveFile effect keep_file_from_imports,
    Vote,
    ClosePoll,
    ChangeBookmarks,
    ChangePasskeys effect follow_devices_of_passkeys,
    UsePasskey rule unpaused_caller effect end_own_pause,
    ImportMarks,
    PostFromHost,
    SetWebhookSecret,
    ReportAlertFrom,
    AnswerAlerts,
    SetPasswordKeepingDevices,
    PagePerson,
    BringBack,
    ResetStolen rule own_password effect follow_stolen_reset,
    ImportDescription,
    GrowFile since 14,
    DeleteFirstAccount since 14,
    ResetStolenSince since 14 rule own_password_if_active effect follow_theft,
    AwaitConfirmation since 14,
    ConfirmPerson since 14,
    RecordProviderVerdict since 14,
    MakePrivate since 14,
    DeleteChannel since 14,
    RestoreChannel since 14,
    EraseChannel since 14,
    AddFileText since 14,
    MoveThread since 14,
    DismissAddition since 14,
}

impl Action {
    /// No gateway asks to create the pseudo-channel, but the wire can name it. Its records would halt every replica.
    fn require_real_channel(&self, locked: &ChannelName) -> Result<(), Failure> {
        if self.may_create_channel() && *locked == ChannelName::accounts() {
            return Err(Refusal::ChannelNotFound(locked.clone()).into());
        }
        Ok(())
    }

    /// The file that this operation seals, if the data node with this incarnation has not flushed its bytes.
    pub fn file_not_held_by(&self, incarnation: u64) -> Option<FileId> {
        let Self::SealFile(seal) = self else { return None };
        (!seal.holders.contains(&incarnation)).then_some(seal.manifest.id)
    }

    /// The channel of an action that the hints know to be valid. `None` means unknown.
    pub fn known_valid(&self, hints: &Hints, user: &UserName) -> Option<&ChannelName> {
        let Self::Post(post) = self else { return None };
        hints.allows_post(&post.channel, user).then_some(&post.channel)
    }

    /// Compares the clients' requests, and ignores data that a gateway or the primary added.
    pub fn is_same_request(&self, other: &Self) -> bool {
        self == other || self.request_identity() == other.request_identity()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::types::names::Text;
    use crate::types::time::Timestamp;

    fn channel() -> ChannelName {
        ChannelName::new("general").expect("a name")
    }

    fn post(text: &str, create_channel: bool) -> Action {
        Post { channel: channel(), text: Text::new(text).expect("a text"), create_channel }.into()
    }

    /// `actors/tests/releases.rs` pins the numbers of each release.
    #[test]
    fn operations_are_listed_in_the_order_of_their_versions() {
        assert!(VERSIONS.is_sorted(), "an operation of a later version must not change the number of an earlier one");
    }

    #[test]
    fn an_operation_is_encoded_as_its_number_and_its_fields() {
        let id = Timestamp(5);
        let encodings: [(Action, &[u8]); 4] = [
            (post("hi", true), b"\x00\x07general\x02hi\x01"),
            (Star { id }.into(), b"\x01\x05"),
            (Unstar { id }.into(), b"\x02\x05"),
            (CreateChannel { channel: channel() }.into(), b"\x03\x07general"),
        ];
        for (action, bytes) in encodings {
            assert_eq!(postcard::to_vec(&action).as_deref(), Ok(bytes), "{action:?}");
            assert_eq!(postcard::from_bytes(bytes), Ok(action));
        }
        assert!(postcard::from_bytes::<Action>(b"\x7f\x05").is_err(), "no such operation");
    }

    #[test]
    fn requests_are_compared_without_the_data_that_gateways_add() {
        let (star, unstar) = (|id| Star { id: Timestamp(id) }.into(), Unstar { id: Timestamp(1) }.into());
        let create = CreateChannel { channel: channel() }.into();
        assert!(post("hi", true).is_same_request(&post("hi", false)), "gateways differ in that, not clients");
        let others: [Action; 6] = [post("hi", true), post("ho", true), star(1), star(2), unstar, create];
        for (n, one) in others.iter().enumerate() {
            for (m, other) in others.iter().enumerate() {
                assert_eq!(one.is_same_request(other), n == m, "{one:?} {other:?}");
            }
        }
    }
}
