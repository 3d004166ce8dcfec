//! The protections that were added after a backup. Without them, a password or an address alone would open a way in again.

use super::{AccessEnd, Comparison, Subject, end};
use crate::accounts::attributes::{AccountAttribute, Profile};
use crate::ops::{ChangeFactor, ReachChange, SetAccountAttribute, SetReach, SetWebhookSecret};
use crate::sign_in::factor::{self, FactorChange};
use crate::table::keys;
use crate::table::kv::Result;
use crate::types::ids::TokenId;
use crate::types::names::UserName;
use crate::types::people::Reach;

impl Comparison<'_> {
    pub(super) fn protections(&self, old: &Profile, new: &Profile) -> Result<Vec<AccessEnd>> {
        let user = &old.account.user;
        let mut ends = self.second_factor(user)?;

        if new.attributes.reach == Some(Reach::Invited) && old.attributes.reach != Some(Reach::Invited) {
            let limit = SetReach { user: user.clone(), change: ReachChange::Invited.into() };
            ends.push(end(user, "sees only the conversations that it is added to", limit).about(Subject::Reach));
        }
        if old.attributes.serves_guests() && !new.attributes.serves_guests() {
            let attribute = AccountAttribute::RefusesGuests(Some(true)).into();
            ends.push(end(user, "serves no guests", SetAccountAttribute { user: user.clone(), attribute }));
        }
        Ok(ends)
    }

    fn second_factor(&self, user: &UserName) -> Result<Vec<AccessEnd>> {
        let Some(new) = factor::find(&self.newer, user)? else { return Ok(Vec::new()) };
        let old = factor::find(&self.restored, user)?;
        // A recovery code that was used or replaced must not return either.
        if old.as_ref().is_some_and(|old| old.secret == new.secret && old.recovery == new.recovery) {
            return Ok(Vec::new());
        }

        let step = |what, change: FactorChange| {
            end(user, what, ChangeFactor { user: user.clone(), change: change.into() }).about(Subject::SecondFactor)
        };
        let mut ends = Vec::new();
        if old.is_some() {
            ends.push(step("loses the former second factor", FactorChange::Remove));
        }
        ends.push(step("keeps the newer second factor", FactorChange::Add { factor: new, kept: None }));
        Ok(ends)
    }

    pub(super) fn webhook_secret(&self, user: &UserName, id: TokenId) -> Result<Option<AccessEnd>> {
        let key = keys::webhook_secret(id);
        let secret = self.newer.read(&key)?;
        if secret.is_none() || secret == self.restored.read(&key)? {
            return Ok(None);
        }

        let set = SetWebhookSecret { user: user.clone().into(), id, secret };
        Ok(Some(end(user, "keeps the newer secret of a webhook", set).about(Subject::WebhookSecret(id))))
    }
}
