//! Patterns for the operations and reads that no simulated client sends. If one did, its answer would be a violation.

/// `chat/src/ops/draw.rs` gives the reasons.
macro_rules! operations {
    () => {
        Action::CreatePasswordLink(_)
            | Action::DisableUser(_)
            | Action::SetPassword(_)
            | Action::UsePasswordLink(_)
            | Action::CreateToken(_)
            | Action::RevokeToken(_)
            | Action::BeginImport(_)
            | Action::Import(_)
            | Action::ImportFile(_)
            | Action::AddThumbnail(_)
            | Action::RecordAct(_)
            | Action::RecordImport(_)
            | Action::ImportPeople(_)
            | Action::ImportConversation(_)
            | Action::UpdateImported(_)
            | Action::MarkImportRead(_)
            | Action::UndoImport(_)
            | Action::ReleaseImport(_)
            | Action::TakeLease(_)
            | Action::SaveProgress(_)
            | Action::AddDevice(_)
            | Action::RemoveDevice(_)
            | Action::ProposePushKey(_)
            | Action::ChangeEmail(_)
            | Action::MailInvitation(_)
            | Action::RequestReset(_)
            | Action::FinishLinkMail(_)
            | Action::SetPicture(_)
            | Action::ChangeTeam(_)
            | Action::RecordTokenUse(_)
    };
}

/// `draw_query` in `sim/client.rs` draws the others.
macro_rules! reads {
    () => {
        Query::Access(_)
            | Query::Token(_)
            | Query::Password(_)
            | Query::Accounts(_)
            | Query::Tokens(_)
            | Query::Audit(_)
            | Query::Thumbnail(_)
            | Query::Expired(_)
            | Query::Due(_)
            | Query::PrivateChannels(_)
            | Query::During(..)
            | Query::FindUsers(_)
            | Query::FindChannels(_)
            | Query::ChannelKey(_)
            | Query::Closings(_)
            | Query::Picture(_)
            | Query::Team(_)
            | Query::TeamName(_)
            | Query::Webhooks(_)
            | Query::Jobs(_)
            | Query::Waiting(_)
            | Query::Devices(_)
            | Query::PushKey(_)
            | Query::LinkMails(_)
            | Query::Audience(_)
            | Query::News(_)
            | Query::Writer(_)
            | Query::Marked(_)
            | Query::Threads(_)
            | Query::ThreadState(_)
            | Query::Imports(_)
            | Query::FindMessages(_)
            | Query::Memberships(_)
            | Query::JoinedPage(_)
    };
}

pub(super) use {operations, reads};
