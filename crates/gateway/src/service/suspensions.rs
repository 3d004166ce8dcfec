//! The steps around a suspension that the API and the commands share. `lockstep_chat::suspensions` has the rule.

use super::{ClientService, operator};
use crate::error::ServiceError;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{
    AccountKind, By, Caller, Pause, Proof, ProviderUser, ReadAccess, ReadListings, ReadPauses, ReadProviderUsers,
    ReadSignIn, ReadSuspensions, Source, SuspensionReason, Suspensions, Timestamp, TokenCause, UserName,
};
use lockstep_parse::instants::DAY_US;

/// A theft may go unnoticed for this long.
const THEFT_DAYS: u64 = 30;

/// The time from which the acts of a stolen account count as the thief's. `None` for a time in the future, with which
/// a typing error would leave the thief's accounts open.
pub fn start_of_theft(given: Option<Timestamp>) -> Option<Timestamp> {
    let now = now();
    let start = given.unwrap_or(Timestamp(now.0.saturating_sub(THEFT_DAYS * DAY_US)));
    (start <= now).then_some(start)
}

impl ClientService {
    pub async fn pauses(&self) -> Result<Vec<Pause>, ServiceError> {
        self.read_or_empty(By { caller: operator::caller(), read: ReadPauses }).await
    }

    pub async fn provider_users(&self) -> Result<Vec<ProviderUser>, ServiceError> {
        let mut all = Vec::<ProviderUser>::new();
        loop {
            let read = ReadProviderUsers { after: all.last().map(|last| last.user.clone()) };
            let page = self.read_or_empty(By { caller: operator::caller(), read }).await?;
            if page.is_empty() {
                return Ok(all);
            }
            all.extend(page);
        }
    }

    /// All that the thief of this account may hold. It is suspended if the cluster has suspensions.
    pub async fn held_by_thief(&self, stolen: &UserName, since: Timestamp) -> Result<Suspensions, ServiceError> {
        if let Some(opened) = self.opened_in_version_13(stolen, since).await? {
            return Ok(opened);
        }

        let mut all = self.read_as_operator(ReadSuspensions).await?;
        let reason = SuspensionReason::Theft(stolen.clone());
        all.accounts.retain(|one| one.account.user != *stolen && one.reasons.contains(&reason));
        all.tokens.retain(|(one, _)| matches!(&one.cause, TokenCause::Theft(user) if user == stolen));
        Ok(all)
    }

    /// Whether this resumed person has no way to sign in, as after a theft or a removal.
    pub async fn needs_link(&self, user: &UserName) -> Result<bool, ServiceError> {
        let caller = Caller { user: user.clone(), proof: Proof::Operator };
        let Some(profile) = self.read(By { caller, read: ReadAccess }).await?.profile else { return Ok(false) };
        if profile.account.is_disabled {
            return Ok(true); // In cluster version 13, only the link opens a removed account.
        }
        if profile.account.has_password || profile.attributes.kind == Some(AccountKind::Bot) || user.is_reserved() {
            return Ok(false);
        }

        let state = self.read_as_operator(ReadSignIn::User(user.clone())).await?;
        let listing = self.read_as_operator(ReadListings::OfUser(user.clone())).await?.pop();
        // SCIM checks no password, but it gives the account the email address by which single sign-on finds it.
        let is_found = listing.is_some_and(|listing| listing.source == Source::Ldap || state.rules.provider.is_some());
        Ok(!state.is_connected && !is_found)
    }
}
