//! Cluster version 9, of release 0.2.0.

use super::Unsupported;
use super::{EmptyBefore, if_supported};
use crate::endpoint::Context;
use crate::error::{ApiError, ServiceError};
use crate::events::Shared;
use crate::service::ClientService;
use lockstep_chat::{
    AccountAttribute, AccountKind, By, Caller, ChannelKey, ChannelName, CheckWriter, FileId, ListedConversation,
    ReadAccess, ReadApps, ReadChannelKey, ReadClosings, ReadJoined, ReadJoinedPage, ReadMemberships, ReadReferences,
    ReadSignIn, ReadThumbnail, SetAccountAttribute, SignInState, UserName, Visibility,
};
use lockstep_protocol::ids::Index;
use lockstep_protocol::operation::Receipt;

impl EmptyBefore for ReadApps {}
impl EmptyBefore for ReadClosings {}
impl EmptyBefore for By<ReadReferences> {}

impl ClientService {
    /// Reads a page of a user's conversations. Version 9 must read all of them for it.
    pub async fn joined_page(
        &self,
        page: By<ReadJoinedPage>,
    ) -> Result<(Vec<ListedConversation>, Receipt), ServiceError> {
        if let Some(reading) = if_supported(self.fetch(page.clone()).await)? {
            return reading.with_receipt();
        }

        let all = By { caller: page.caller, read: ReadJoined { user: page.read.user.clone() } };
        self.fetch(all).await?.with_receipt().map(|(all, receipt)| (page.read.select(all), receipt))
    }

    /// Fails unless the caller may write. Version 9 can check only that the caller may read.
    pub(crate) async fn require_writer(&self, caller: &Caller) -> Result<(), ServiceError> {
        let read = CheckWriter { channel: ChannelName::accounts() };
        if if_supported(self.read(By { caller: caller.clone(), read }).await)?.is_none() {
            self.read(By { caller: caller.clone(), read: ReadAccess }).await?;
        }
        Ok(())
    }

    /// Version 9 has only passwords.
    pub async fn sign_in_state(&self, read: ReadSignIn) -> Result<SignInState, ServiceError> {
        Ok(*if_supported(self.read_as_operator(read).await)?.unwrap_or_default())
    }

    /// Checks no right, and does not check that the channel exists. In version 9, each name is its own key.
    pub async fn key_of(&self, name: &ChannelName) -> Result<ChannelKey, ServiceError> {
        let found = if_supported(self.read(ReadChannelKey { name: name.clone() }).await)?;
        Ok(found.unwrap_or_else(|| ChannelKey { key: name.clone(), since: None }))
    }

    /// Version 9 has no such mark. The first webhook after the upgrade sets it.
    pub(crate) async fn mark_as_bot(&self, admin: &Caller, user: UserName) -> Result<(), ApiError> {
        let attribute = AccountAttribute::Kind(Some(AccountKind::Bot)).into();
        if_supported(self.write_for(admin, SetAccountAttribute { user, attribute }).await).map(drop)
    }
}

impl Context<'_> {
    /// Empty if the file has none, as in version 9.
    pub async fn thumbnail(&self, id: FileId) -> Result<Vec<u8>, ApiError> {
        Ok(if_supported(self.read(ReadThumbnail { id }).await)?.map_or_else(Vec::new, |image| image.0))
    }
}

/// `None` if a name in a search stays as it is, because version 9 cannot find people and channels by their shown names.
pub(crate) fn resolved(found: Result<Vec<String>, ApiError>) -> Result<Option<Vec<String>>, ApiError> {
    if_supported(found)
}

impl Shared {
    /// Version 9 has no inbox, and lists memberships only with their whole conversations.
    pub(super) async fn memberships(
        &self,
        caller: Caller,
        entry: Index,
        needs_inbox: bool,
    ) -> Result<(Visibility, Index), ApiError> {
        let user = caller.user.clone();
        let read = By { caller: caller.clone(), read: ReadMemberships { user: user.clone() } };
        let (channels, as_of) = match self.ask(read, entry).await {
            Err(error) if error.is_upgrade_unfinished() && !needs_inbox => {
                let (all, as_of) = self.ask(By { caller, read: ReadJoined { user } }, entry).await?;
                (all.into_iter().map(|one| one.conversation.channel.name).collect(), as_of)
            }
            answered => answered?,
        };

        Ok((Visibility { channels, ..Visibility::default() }, as_of))
    }
}
