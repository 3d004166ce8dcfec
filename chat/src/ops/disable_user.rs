//! Disable a user's account.

use super::{Examined, Operation};
use crate::{
    AccountChange, Changes, ChannelName, Context, Failure, Outcome, Refusal, Result, Right, UserName, accounts,
};
use serde::{Deserialize, Serialize};

/// Removes the user's password and all tokens. Messages and stars stay. A new password link enables the account again.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct DisableUser {
    pub user: UserName,
}

impl Operation for DisableUser {
    const NAME: &'static str = "disable_user";
    const SINCE: u16 = 9;

    fn request(&self) -> Vec<u8> {
        [b"d", self.user.as_str().as_bytes()].concat()
    }

    fn right(&self) -> Right<'_> {
        Right::Admin
    }

    fn examine(&self, store: &Changes<'_>, _: &UserName) -> Examined {
        let account = accounts::require_known(store, &self.user)?;
        let is_last = account.is_admin && !accounts::has_other_admin(store, &self.user)?;
        if is_last { Err(Refusal::LastAdmin(self.user.clone()).into()) } else { Ok(ChannelName::accounts()) }
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        // An operation before this one may have disabled the other admins.
        self.examine(context.store, context.user)?;
        let mut account = accounts::require_known(context.store, &self.user)?;
        (account.is_disabled, account.password) = (true, None);
        accounts::put(context.store, &self.user, &account);
        accounts::revoke_all(context.store, &self.user, |_| true)?;
        context.audited(AccountChange::Disabled { user: self.user.clone() })
    }
}
