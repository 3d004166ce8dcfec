//! All operations, grouped by topic, and one list that names them.
//!
//! To add an operation, implement [`Operation`], and add a line at the end of the list. The position in the list is
//! the operation's number in the log, on the wire and in backups. So never move or remove a line.

#[path = "../channels/ops/channel.rs"]
mod channel;
#[cfg(feature = "sim")]
pub mod draw;
#[path = "../messages/ops/edit.rs"]
mod edit;
#[path = "../retention/ops.rs"]
mod expire;
#[path = "../imports/ops/import.rs"]
mod import;
#[path = "../imports/ops/import_file.rs"]
mod import_file;
#[path = "../unread/ops.rs"]
mod mark_read;
#[path = "../channels/ops/member.rs"]
mod member;
#[path = "../messages/ops/post.rs"]
mod post;
#[path = "../accounts/ops/record_act.rs"]
mod record_act;
#[path = "../imports/ops/reimport.rs"]
mod reimport;
#[path = "../messages/ops/rich_post.rs"]
mod rich_post;
#[path = "../stars/ops.rs"]
mod star;
#[path = "../access/ops.rs"]
mod token;
#[path = "../imports/ops/undo_import.rs"]
mod undo_import;
#[path = "../files/ops.rs"]
mod upload;
#[path = "../accounts/ops/user.rs"]
mod user;

pub use channel::{ChangeChannel, CreateChannel, OpenConversation, Opening, RemoveChannel};
pub use edit::{DeleteMessage, EditMessage, React};
pub use expire::{Expire, ExpireAt};
pub use import::{BeginImport, Import, ImportedDetail, ImportedMessage, Origin};
pub use import_file::{ImportFile, ImportedPart};
pub use mark_read::MarkRead;
pub use member::{AddMember, AddMemberAsOperator, RemoveMember};
pub use post::Post;
pub use record_act::RecordAct;
pub use reimport::{
    IMPORT_ITEMS_MAX, ImportConversation, ImportPeople, ImportReading, MarkImportRead, RecordImport, SourceChange,
    UpdateImported,
};
pub use rich_post::{PostPart, RichPost};
pub use star::{ChangeStar, Star, Unstar};
pub use token::{CreateToken, RecordTokenUse, RevokeToken};
pub use undo_import::{ReleaseImport, UndoImport};
pub use upload::{AddPart, BeginFile};
pub use user::{AddUser, ChangeUser, CloseCluster, CreatePasswordLink, DisableUser, SetPassword, UsePasswordLink};

use crate::{ChannelName, Context, Failure, Outcome, Overlay, Result, Right, UserName};
use serde::{Deserialize, Serialize};

/// The assumed batch weight, in bytes, of an operation whose answer is a stored message of unknown size.
const MESSAGE_WEIGHT: usize = 4 << 10;

/// The result of validation: the channel to lock, or the refusal.
type Validated = Result<ChannelName, Failure>;

/// One kind of write.
pub trait Operation {
    /// Whether the answer is a stored message. Its size is unknown, so it adds `MESSAGE_WEIGHT` to the batch.
    const RETURNS_STORED_MESSAGE: bool = false;

    /// The size of the texts or file contents that the operation carries.
    fn text_bytes(&self) -> usize {
        0
    }

    /// How many message ids the operation uses, at least one: its own timestamp and those directly before it.
    fn id_count(&self) -> u64 {
        1
    }

    /// Bytes that identify the client's request. Requests with the same idempotency key are compared by them, so they
    /// omit data that a gateway or the primary added. The first byte is a tag for the kind of operation: unique, and
    /// never changed. A `RichPost` without parts from the client has the identity of its `Post`.
    fn request_identity(&self) -> Vec<u8>;

    /// The permission that the caller needs.
    fn right(&self) -> Right<'_> {
        Right::Write
    }

    /// Validates the operation before it is logged, and returns the channel to lock. Only committed data counts,
    /// because other waiting operations may still be aborted.
    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated;

    /// Checks the limits of [`crate::GUARDS_SINCE`]. Runs after `validate`, and again before `apply`.
    fn check_limits(&self, _store: &Overlay<'_>, _user: &UserName) -> Result<(), Failure> {
        Ok(())
    }

    /// A refusal aborts the operation. Writes are not undone, so all checks must come before the first write.
    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure>;
}

macro_rules! operations {
    ($($operation:ident since $version:literal,)*) => {
        /// A write of any kind: one variant for each type that implements [`Operation`].
        #[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
        pub enum Action {
            $(#[doc = concat!("See [`", stringify!($operation), "`].")] $operation($operation),)*
        }

        impl Action {
            /// The lowest cluster version that knows this operation and the names in it.
            pub fn since(&self) -> u16 {
                let since = match self { $(Self::$operation(_) => $operation::SINCE),* };
                match self {
                    Self::Post(Post { channel, .. }) | Self::CreateChannel(CreateChannel { channel }) => {
                        since.max(channel.since())
                    }
                    Self::BeginFile(begun) => since.max(begun.info.name.since()),
                    Self::ImportFile(imported) => since.max(imported.part.info.name.since()),
                    _ => since, // No other operation with a channel is older than private conversations.
                }
            }

            pub fn text_bytes(&self) -> usize {
                match self { $(Self::$operation(operation) => operation.text_bytes()),* }
            }

            /// The bytes that count towards the size limit of a batch.
            pub fn weight(&self) -> usize {
                let returns_message = match self { $(Self::$operation(_) => $operation::RETURNS_STORED_MESSAGE),* };
                self.text_bytes() + if returns_message { MESSAGE_WEIGHT } else { 0 }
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

            pub fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
                match self { $(Self::$operation(operation) => operation.validate(store, user)),* }
            }

            pub fn check_limits(&self, store: &Overlay<'_>, user: &UserName) -> Result<(), Failure> {
                match self { $(Self::$operation(operation) => operation.check_limits(store, user)),* }
            }

            pub(crate) fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
                match self { $(Self::$operation(operation) => operation.apply(context)),* }
            }
        }

        $(impl From<$operation> for Action {
            fn from(operation: $operation) -> Self {
                Self::$operation(operation)
            }
        })*

        $(impl $operation {
            /// The cluster version that introduced the operation. The first release has version 8.
            pub const SINCE: u16 = $version;
        })*

        #[cfg(test)]
        const NAMES: &[&str] = &[$(stringify!($operation)),*];
    };
}

operations! {
    Post since 8,
    Star since 8,
    Unstar since 8,
    CreateChannel since 8,
    RemoveChannel since 9,
    RichPost since 9,
    CloseCluster since 9,
    AddUser since 9,
    CreatePasswordLink since 9,
    DisableUser since 9,
    SetPassword since 9,
    CreateToken since 9,
    RevokeToken since 9,
    OpenConversation since 9,
    AddMember since 9,
    RemoveMember since 9,
    ChangeChannel since 9,
    ChangeUser since 9,
    RecordTokenUse since 9,
    AddMemberAsOperator since 9,
    EditMessage since 9,
    DeleteMessage since 9,
    React since 9,
    MarkRead since 9,
    BeginFile since 9,
    AddPart since 9,
    Expire since 9,
    ChangeStar since 9,
    BeginImport since 9,
    Import since 9,
    ImportFile since 9,
    UsePasswordLink since 9,
    ExpireAt since 10,
    RecordAct since 10,
    RecordImport since 10,
    ImportPeople since 10,
    ImportConversation since 10,
    UpdateImported since 10,
    MarkImportRead since 10,
    UndoImport since 10,
    ReleaseImport since 10,
}

impl Action {
    /// Whether the operation may revoke the caller's own token. A retry must then still learn that it succeeded.
    pub fn may_revoke_own_token(&self) -> bool {
        matches!(self, Self::SetPassword(_) | Self::UsePasswordLink(_) | Self::RevokeToken(_) | Self::DisableUser(_))
    }

    /// Compares the clients' requests, and ignores data that a gateway or the primary added.
    pub fn is_same_request(&self, other: &Self) -> bool {
        self == other || self.request_identity() == other.request_identity()
    }
}

/// The bytes of a request about a channel.
fn channel_request(kind: &[u8], channel: &ChannelName, text: &str) -> Vec<u8> {
    [kind, channel.as_str().as_bytes(), b"\0", text.as_bytes()].concat()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::names::Text;
    use crate::time::Timestamp;

    fn channel() -> ChannelName {
        ChannelName::new("general").expect("a name")
    }

    fn post(text: &str, create_channel: bool) -> Action {
        Post { channel: channel(), text: Text::new(text).expect("a text"), create_channel }.into()
    }

    /// Existing logs contain these numbers, so a number is never reused.
    #[test]
    fn an_operation_keeps_its_number_for_ever() {
        let pinned = [
            (0, "Post"),
            (1, "Star"),
            (2, "Unstar"),
            (3, "CreateChannel"),
            (4, "RemoveChannel"),
            (5, "RichPost"),
            (6, "CloseCluster"),
            (7, "AddUser"),
            (8, "CreatePasswordLink"),
            (9, "DisableUser"),
            (10, "SetPassword"),
            (11, "CreateToken"),
            (12, "RevokeToken"),
            (13, "OpenConversation"),
            (14, "AddMember"),
            (15, "RemoveMember"),
            (16, "ChangeChannel"),
            (17, "ChangeUser"),
            (18, "RecordTokenUse"),
            (19, "AddMemberAsOperator"),
            (20, "EditMessage"),
            (21, "DeleteMessage"),
            (22, "React"),
            (23, "MarkRead"),
            (24, "BeginFile"),
            (25, "AddPart"),
            (26, "Expire"),
            (27, "ChangeStar"),
            (28, "BeginImport"),
            (29, "Import"),
            (30, "ImportFile"),
            (31, "UsePasswordLink"),
            (32, "ExpireAt"),
            (33, "RecordAct"),
            (34, "RecordImport"),
            (35, "ImportPeople"),
            (36, "ImportConversation"),
            (37, "UpdateImported"),
            (38, "MarkImportRead"),
            (39, "UndoImport"),
            (40, "ReleaseImport"),
        ];
        assert_eq!(Vec::from_iter(NAMES.iter().copied().enumerate()), pinned);
        let first_release = [post("hi", true), Star { id: Timestamp(1) }.into(), Unstar { id: Timestamp(1) }.into()];
        assert!(first_release.iter().all(|action| action.since() == 8), "nodes of the first release know them");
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
            assert_eq!(postcard::to_stdvec(&action).as_deref(), Ok(bytes), "{action:?}");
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
