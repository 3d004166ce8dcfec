//! The changes that the audit log records. Gateways also get most of them as events.

use crate::types::caller::TokenKind;
use crate::types::ids::TokenId;
use crate::types::names::{ChannelName, Label, UserName};
use crate::types::on_call::OnCallAct;
use crate::types::people::PeopleAct;
use crate::types::sign_in::SignInAct;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// Stored on disk: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AccountChange {
    /// Callers must authenticate from now on.
    Closed,
    Added {
        user: UserName,
        is_admin: bool,
    },
    /// A password link was created.
    Linked {
        user: UserName,
    },
    /// Also revokes all tokens of the user.
    Disabled {
        user: UserName,
    },
    /// Also ends the user's browser sessions.
    PasswordSet {
        user: UserName,
    },
    /// A new browser token means a sign-in.
    TokenCreated {
        user: UserName,
        id: TokenId,
        kind: TokenKind,
    },
    TokenRevoked {
        user: UserName,
        id: TokenId,
    },
    RoleChanged {
        user: UserName,
        is_admin: bool,
    },
    /// An admin deleted a message that `user` wrote.
    MessageDeleted {
        user: UserName,
        id: Timestamp,
    },
    /// An operator let `user` into a conversation.
    Admitted {
        user: UserName,
        channel: ChannelName,
    },
    /// `None` keeps messages forever.
    RetentionSet {
        channel: ChannelName,
        retention_us: Option<u64>,
    },
    Reported(Act),
    EmailChanged {
        user: UserName,
    },
    /// Somebody asked for a mail with a password link.
    ResetRequested {
        user: UserName,
    },
    JoinLinkSet {
        is_on: bool,
    },
    /// A change of the team's rules has no `user`.
    SignIn {
        user: Option<UserName>,
        act: SignInAct,
    },
    AppAdded {
        user: UserName,
    },
    AppChanged {
        user: UserName,
    },
    AppRemoved {
        user: UserName,
    },
    /// For an act about a group, `user` is the group's key.
    People {
        user: UserName,
        act: PeopleAct,
    },
    /// An admin removed a file from the message `id`, which `user` wrote.
    FileRemoved {
        user: UserName,
        id: Timestamp,
    },
    WebhookSecretSet {
        user: UserName,
        id: TokenId,
        is_on: bool,
    },
    /// `team` is the key of its group. `name` is that of a source or a setting.
    OnCall {
        team: Option<UserName>,
        act: OnCallAct,
        name: Option<Label>,
    },
    Channel {
        channel: ChannelName,
        act: ChannelAct,
    },
}

/// Stored on disk: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ChannelAct {
    MadePrivate,
    Deleted,
    Restored,
    Erased,
    /// A thread with the messages of other people has left the channel.
    ThreadMoved,
}

impl ChannelAct {
    fn name(self) -> &'static str {
        match self {
            Self::MadePrivate => "channel_made_private",
            Self::Deleted => "channel_deleted",
            Self::Restored => "channel_restored",
            Self::Erased => "channel_erased",
            Self::ThreadMoved => "thread_moved",
        }
    }
}

/// An act outside of the log, which a command or a gateway reports. Stored on disk: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Act {
    Backup,
    Export {
        with_private: bool,
    },
    Import,
    ImportUndo,
    /// Also ends all browser sessions and password links, because some may have ended after the backup.
    Restore,
    /// The browser with the token `id` signed in from this network address.
    SignIn {
        user: UserName,
        id: TokenId,
        address: Label,
    },
    /// Wrong passwords from this network address began a pause. `user` is the handle that was tried, if it exists.
    SignInPause {
        user: Option<UserName>,
        address: Label,
    },
    /// Also makes each data node erase deleted data from its disk.
    Erase,
    /// An operator has changed a setting of the team, such as `mail`.
    SettingChange {
        name: Label,
    },
    JoinCode,
    /// A machine at this address has traded a code for the cluster's secret.
    JoinCodeUse {
        address: Label,
    },
    JoinCodesEnd,
    PersonExport {
        user: UserName,
    },
    PersonErase {
        user: UserName,
    },
    /// An operator has removed the data node or the gateway with this name.
    Removal {
        name: Label,
    },
    /// An admin has accepted the risk with this id, or has taken that back.
    RiskAcceptance {
        name: Label,
        is_accepted: bool,
    },
}

impl AccountChange {
    /// A stable name for programs.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Closed => "cluster_closed",
            Self::AppAdded { .. } => "app_added",
            Self::AppChanged { .. } => "app_changed",
            Self::AppRemoved { .. } => "app_removed",
            Self::Added { .. } => "user_added",
            Self::Linked { .. } => "link_created",
            Self::Disabled { .. } => "user_disabled",
            Self::SignIn { act, .. } => act.name(),
            Self::People { act, .. } => act.name(),
            Self::OnCall { act, .. } => act.name(),
            Self::Channel { act, .. } => act.name(),
            Self::PasswordSet { .. } => "password_set",
            Self::TokenCreated { kind: TokenKind::Browser, .. } => "signed_in",
            Self::TokenCreated { .. } => "token_created",
            Self::TokenRevoked { .. } => "token_revoked",
            Self::MessageDeleted { .. } => "message_deleted",
            Self::FileRemoved { .. } => "file_removed",
            Self::WebhookSecretSet { is_on: true, .. } => "webhook_secret_set",
            Self::WebhookSecretSet { is_on: false, .. } => "webhook_secret_removed",
            Self::RoleChanged { is_admin: true, .. } => "admin_made",
            Self::RoleChanged { is_admin: false, .. } => "admin_ended",
            Self::JoinLinkSet { is_on: true } => "join_link_created",
            Self::JoinLinkSet { is_on: false } => "join_link_ended",
            Self::Admitted { .. } => "member_admitted",
            Self::RetentionSet { .. } => "retention_set",
            Self::EmailChanged { .. } => "email_changed",
            Self::ResetRequested { .. } => "password_mail_requested",
            Self::Reported(Act::Backup) => "backup_started",
            Self::Reported(Act::Export { with_private: false }) => "export_started",
            Self::Reported(Act::Export { with_private: true }) => "private_export_started",
            Self::Reported(Act::Import) => "import_started",
            Self::Reported(Act::ImportUndo) => "import_undo_started",
            Self::Reported(Act::Restore) => "backup_restored",
            Self::Reported(Act::Erase) => "erase_started",
            Self::Reported(Act::SettingChange { .. }) => "setting_changed",
            Self::Reported(Act::Removal { .. }) => "process_removed",
            Self::Reported(Act::RiskAcceptance { is_accepted: true, .. }) => "risk_accepted",
            Self::Reported(Act::RiskAcceptance { is_accepted: false, .. }) => "risk_reopened",
            Self::Reported(Act::JoinCode) => "join_code_created",
            Self::Reported(Act::JoinCodeUse { .. }) => "join_code_used",
            Self::Reported(Act::JoinCodesEnd) => "join_codes_ended",
            Self::Reported(Act::PersonExport { .. }) => "user_export_started",
            Self::Reported(Act::PersonErase { .. }) => "user_erase_started",
            Self::Reported(Act::SignIn { .. }) => "signed_in",
            Self::Reported(Act::SignInPause { .. }) => "sign_in_paused",
        }
    }

    /// The affected user. `None` if the change affects all users.
    pub fn user(&self) -> Option<&UserName> {
        match self {
            Self::Closed
            | Self::JoinLinkSet { .. }
            | Self::RetentionSet { .. }
            | Self::Channel { .. }
            | Self::Reported(
                Act::Erase | Act::SettingChange { .. } | Act::Removal { .. } | Act::RiskAcceptance { .. },
            )
            | Self::Reported(Act::JoinCode | Act::JoinCodeUse { .. } | Act::JoinCodesEnd)
            | Self::Reported(Act::Backup | Act::Export { .. } | Act::Import | Act::ImportUndo | Act::Restore) => None,
            Self::Reported(Act::SignInPause { user, .. })
            | Self::SignIn { user, .. }
            | Self::OnCall { team: user, .. } => user.as_ref(),
            Self::Added { user, .. }
            | Self::Linked { user }
            | Self::AppAdded { user }
            | Self::AppChanged { user }
            | Self::AppRemoved { user }
            | Self::People { user, .. }
            | Self::EmailChanged { user }
            | Self::ResetRequested { user }
            | Self::Disabled { user }
            | Self::PasswordSet { user }
            | Self::TokenCreated { user, .. }
            | Self::TokenRevoked { user, .. }
            | Self::RoleChanged { user, .. }
            | Self::Admitted { user, .. }
            | Self::FileRemoved { user, .. }
            | Self::WebhookSecretSet { user, .. }
            | Self::Reported(Act::SignIn { user, .. } | Act::PersonExport { user } | Act::PersonErase { user })
            | Self::MessageDeleted { user, .. } => Some(user),
        }
    }
}
