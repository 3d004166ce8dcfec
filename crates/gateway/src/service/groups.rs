//! Changes a group of any size in small steps, so that other writes pass between them.
//!
//! Each step can be repeated. So after a failure, the same request finishes the work.

use super::ClientService;
use crate::error::ServiceError;
use crate::headers::fresh_key;
use lockstep_chat::{
    By, Caller, ChangeGroup, GROUP_STEP_MAX, GroupChange, PAGE_MAX, PeopleRefusal, ReadGroupMembers, Refusal, Source,
    TypedWrite, UserName,
};
use lockstep_protocol::operation::{OperationError, ScopedKey};
use std::collections::BTreeSet;
use std::time::Instant;

/// After each step of a long change, the gateway rests this many times as long.
const REST_FACTOR: u32 = 2;

/// One group, and the caller who changes it.
pub struct GroupEditor<'a> {
    pub service: &'a ClientService,
    pub caller: Caller,
    pub source: Source,
    pub group: UserName,
}

impl ClientService {
    /// Writes as the caller, with a key of its own.
    pub async fn write_by<W: TypedWrite>(&self, caller: &Caller, write: W) -> Result<W::Answer, ServiceError> {
        let owner = ScopedKey::new(caller.user.as_str(), &fresh_key())
            .map_err(|_| ServiceError::Internal("a key is invalid"))?;
        Ok(self.write(owner, caller.proof, write).await?.0)
    }

    /// For one of many writes that nobody waits for. The rest after it keeps the chat fast.
    ///
    /// An aborted write had no effect, and is sent again. If the same write of another sync came first, the refusal then says so.
    pub async fn write_slowly<W: TypedWrite + Clone>(
        &self,
        caller: &Caller,
        write: W,
    ) -> Result<W::Answer, ServiceError> {
        let begun = Instant::now();
        let answer = match self.write_by(caller, write.clone()).await {
            Err(ServiceError::Operation(OperationError::Aborted)) => self.write_by(caller, write).await?,
            answer => answer?,
        };
        tokio::time::sleep(REST_FACTOR * begun.elapsed()).await;
        Ok(answer)
    }
}

impl GroupEditor<'_> {
    fn operation(&self, change: GroupChange) -> ChangeGroup {
        ChangeGroup { group: self.group.clone(), source: self.source, change: change.into() }
    }

    pub async fn members(&self) -> Result<Vec<UserName>, ServiceError> {
        let mut all = Vec::new();
        loop {
            let read = ReadGroupMembers { group: self.group.clone(), limit: PAGE_MAX, after: all.last().cloned() };
            let page = self.service.read(By { caller: self.caller.clone(), read }).await?;
            all.extend(page.members);
            if !page.has_more {
                return Ok(all);
            }
        }
    }

    pub async fn has_member(&self, user: &UserName) -> Result<bool, ServiceError> {
        let read = ReadGroupMembers { group: self.group.clone(), limit: 1, after: lockstep_parse::names::before(user) };
        Ok(self.service.read(By { caller: self.caller.clone(), read }).await?.members.contains(user))
    }

    /// A new role or new channels also reach the present members.
    pub async fn change(&self, change: GroupChange) -> Result<(), ServiceError> {
        match change {
            GroupChange::Join(users) => self.in_steps(&users, GroupChange::Join).await,
            GroupChange::Leave(users) => self.in_steps(&users, GroupChange::Leave).await,
            GroupChange::Role(_) | GroupChange::Channels(_) => {
                let changed = self.service.write_by(&self.caller, self.operation(change)).await?;
                self.in_steps(&self.members().await?, GroupChange::Renew).await?;
                self.write(GroupChange::Renewed(changed.at)).await
            }
            GroupChange::Remove => {
                match self.in_steps(&self.members().await?, GroupChange::Leave).await {
                    // An admin may remove a group of the provider, but not change its members.
                    Ok(())
                    | Err(ServiceError::Operation(OperationError::Refused(Refusal::People(PeopleRefusal::Managed(
                        _,
                    ))))) => {}
                    Err(failure) => return Err(failure),
                }
                self.write(change).await
            }
            GroupChange::Handle(_)
            | GroupChange::Describe(..)
            | GroupChange::Renew(_)
            | GroupChange::Renewed(_)
            | GroupChange::Release => self.write(change).await,
        }
    }

    pub async fn set_members(&self, present: &[UserName], wanted: &BTreeSet<UserName>) -> Result<(), ServiceError> {
        let present = BTreeSet::from_iter(present.iter().cloned());
        self.in_steps(&Vec::from_iter(&present - wanted), GroupChange::Leave).await?;
        self.in_steps(&Vec::from_iter(wanted - &present), GroupChange::Join).await
    }

    async fn write(&self, change: GroupChange) -> Result<(), ServiceError> {
        self.service.write_by(&self.caller, self.operation(change)).await.map(drop)
    }

    async fn in_steps(&self, users: &[UserName], change: fn(Vec<UserName>) -> GroupChange) -> Result<(), ServiceError> {
        for step in users.chunks(GROUP_STEP_MAX) {
            self.service.write_slowly(&self.caller, self.operation(change(step.to_vec()))).await?;
        }
        Ok(())
    }
}
