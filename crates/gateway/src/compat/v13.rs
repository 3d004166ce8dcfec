//! Cluster version 13, of release 0.6.0.

use super::EmptyBefore;
use crate::error::ServiceError;
use crate::maintenance::findings::KnownFindings;
use crate::maintenance::findings::record::OldProblems;
use crate::maintenance::risks::RiskFacts;
use crate::maintenance::rotation::Rotation;
use crate::service::ClientService;
use crate::service::audit::Filter;
use crate::service::metadata::ClusterMetadata;
use lockstep_chat::{
    Account, By, ChangePeople, Listing, PersonChange, ReadAccessDigest, ReadAdditions, ReadDeletedChannels,
    ReadLacksAccounts, ReadListings, ReadMemberWebhooks, ReadNamesakes, ReadPauses, ReadProviderUsers, ReadSuspensions,
    ReadUnreadThreads, ReadWithheld, SuspendedAccount, SuspensionReason, Suspensions, Timestamp, UnblockUser, UserName,
};
use lockstep_protocol::operation::OperationError;
use std::collections::BTreeSet;
use std::sync::atomic::Ordering;

/// Version 13 serves all clients without accounts.
impl EmptyBefore for ReadLacksAccounts {}
/// In version 13, a name always means the public channel.
impl EmptyBefore for By<ReadNamesakes> {}
/// Version 13 writes no access records.
impl EmptyBefore for By<ReadAccessDigest> {}
/// Version 13 does not ask the provider about its people.
impl EmptyBefore for By<ReadProviderUsers> {}
impl EmptyBefore for By<ReadPauses> {}
/// Version 13 deletes no channels.
impl EmptyBefore for By<ReadDeletedChannels> {}
/// In version 13, only admins create webhooks.
impl EmptyBefore for By<ReadMemberWebhooks> {}
/// In version 13, only the inbox has unread replies.
impl EmptyBefore for By<ReadUnreadThreads> {}
/// In version 13, the changes of a channel leave no trace.
impl EmptyBefore for By<ReadAdditions> {}

fn listed(account: Account, reason: SuspensionReason) -> SuspendedAccount {
    SuspendedAccount { account, is_app: false, reasons: vec![reason], until: None, is_inactive: false, waiting: None }
}

impl ClientService {
    /// It tries `ReadLacksAccounts`, which is as new as suspensions are, and costs next to nothing.
    pub async fn has_suspensions(&self) -> Result<bool, ServiceError> {
        match self.read(ReadLacksAccounts).await {
            Err(ServiceError::Operation(OperationError::UpgradeUnfinished)) => Ok(false),
            result => result.map(|_| true),
        }
    }

    /// The search of version 13 has no stemmer.
    pub(crate) async fn finds_word_forms(&self) -> Result<bool, ServiceError> {
        if !self.has_stemmer.load(Ordering::Relaxed) {
            self.has_stemmer.fetch_or(self.has_suspensions().await?, Ordering::Relaxed);
        }
        Ok(self.has_stemmer.load(Ordering::Relaxed))
    }

    /// Version 13 suspends nobody, but it withholds the access of the people whom SCIM has deactivated.
    pub async fn suspensions(&self) -> Result<Suspensions, ServiceError> {
        if self.has_suspensions().await? {
            return self.read_as_operator(ReadSuspensions).await;
        }

        let mut accounts = Vec::new();
        for withheld in self.read_as_operator(ReadWithheld).await? {
            let listing = self.listing_of(&withheld.user).await?;
            accounts.extend(self.account(&withheld.user).await?.map(|account| SuspendedAccount {
                until: Some(withheld.until),
                is_inactive: listing.is_some_and(|listing| !listing.person.is_active),
                ..listed(account, SuspensionReason::Directory)
            }));
        }
        Ok(Suspensions { accounts, ..Suspensions::default() })
    }

    /// The active accounts that a thief may hold. Version 13 cannot suspend them, so the admin must learn their names.
    pub(crate) async fn opened_in_version_13(
        &self,
        stolen: &UserName,
        since: Timestamp,
    ) -> Result<Option<Suspensions>, ServiceError> {
        if self.has_suspensions().await? {
            return Ok(None);
        }

        let types = ["user_added", "admin_made", "link_created"].map(str::to_owned).to_vec();
        let filter = Filter { user: Some(stolen.clone()), types, since: Some(since), until: None };
        let found = filter.find(None, usize::MAX, usize::MAX, async |page| self.read_as_operator(page).await).await?;

        let mut named = BTreeSet::from_iter(found.entries.iter().filter_map(|entry| entry.change.user()));
        named.remove(stolen); // The filter also admits the entries about this user, which others have made.
        named.remove(&UserName::webhook()); // The team's first webhook adds it.

        let mut accounts = Vec::new();
        for user in named {
            let active = self.account(user).await?.filter(|account| !account.is_disabled);
            accounts.extend(active.map(|account| listed(account, SuspensionReason::Theft(stolen.clone()))));
        }
        Ok(Some(Suspensions { accounts, ..Suspensions::default() }))
    }

    async fn listing_of(&self, user: &UserName) -> Result<Option<Listing>, ServiceError> {
        Ok(self.read_as_operator(ReadListings::OfUser(user.clone())).await?.pop())
    }

    async fn has_withheld(&self, user: &UserName) -> Result<bool, ServiceError> {
        Ok(self.read_as_operator(ReadWithheld).await?.iter().any(|withheld| withheld.user == *user))
    }

    /// Runs for an admin before `BringBack`, and returns whether that operation is still needed.
    ///
    /// In version 13 it only returns withheld access. There, the end of a block or a password link opens the account.
    pub async fn prepare_return_in_version_13(&self, user: &UserName) -> Result<bool, ServiceError> {
        if self.has_suspensions().await? || self.account(user).await?.is_none_or(|account| !account.is_disabled) {
            return Ok(true);
        }

        match self.listing_of(user).await? {
            Some(listing) if !listing.person.is_active => Ok(true),
            Some(_) => {
                self.write_as_operator(UnblockUser { user: user.clone() }).await?;
                self.has_withheld(user).await
            }
            None => Ok(false),
        }
    }

    /// Runs before a reactivation, which would open a used account in version 13. A block makes it wait for an admin.
    pub async fn hold_in_version_13(&self, listing: &Listing) -> Result<(), ServiceError> {
        if self.has_suspensions().await? {
            return Ok(());
        }

        let user = &listing.user;
        if self.account(user).await?.is_some_and(|account| account.was_used()) || self.has_withheld(user).await? {
            let changes = vec![PersonChange::Hold(listing.user.clone())];
            self.write_as_operator(ChangePeople { source: listing.source, changes }).await?;
        }
        Ok(())
    }

    /// `None` in version 13, which lacks the record.
    pub async fn read_metadata_since_14<T: ClusterMetadata>(&self) -> Result<Option<T>, ServiceError> {
        match self.read_metadata().await {
            Err(ServiceError::Operation(OperationError::UpgradeUnfinished)) => Ok(None),
            result => result.map(Some),
        }
    }

    /// `None` in version 13, whose programs cannot replace the cluster's secret.
    pub async fn read_rotation(&self) -> Result<Option<Rotation>, ServiceError> {
        self.read_metadata_since_14().await
    }

    /// Keeps problems and risks in the two records that the programs of version 13 read and write.
    pub(crate) async fn change_old_findings<R>(
        &self,
        change: impl Fn(&mut KnownFindings) -> R,
    ) -> Result<R, ServiceError> {
        let risks = self.read_metadata::<RiskFacts>().await?.known;
        let change_problems = |problems: &mut OldProblems| {
            let mut findings = KnownFindings::from_old(problems.clone(), &risks);
            let before = findings.clone().into_old().1;
            let result = change(&mut findings);
            let after;
            (*problems, after) = findings.into_old();
            (result, before, after)
        };
        let (result, before, after) = self.change_metadata(change_problems).await?;

        // Another gateway may have changed other risks in the meantime.
        let change_risks = |RiskFacts { known, .. }: &mut RiskFacts| {
            known.retain(|id, _| after.contains_key(id) || !before.contains_key(id));
            known.extend(after.clone().into_iter().filter(|(id, risk)| before.get(id) != Some(risk)));
        };
        self.change_metadata(change_risks).await?;
        Ok(result)
    }
}
