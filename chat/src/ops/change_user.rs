//! Change the display name of a user, or make the user an admin.

use super::{Examined, Operation};
use crate::accounts::UserChange;
use crate::changes::encode;
use crate::{
    AccountChange, Change, Changes, ChannelName, Context, Failure, Outcome, Refusal, Result, Right, UserName, accounts,
    require,
};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ChangeUser {
    pub user: UserName,
    /// Boxed to keep `Action` small.
    pub change: Box<UserChange>,
}

impl Operation for ChangeUser {
    const NAME: &'static str = "change_user";
    const SINCE: u16 = 9;

    fn request(&self) -> Vec<u8> {
        [&b"e"[..], self.user.as_str().as_bytes(), b"\0", &encode(&self.change)].concat()
    }

    fn right(&self) -> Right<'_> {
        match *self.change {
            UserChange::DisplayName(_) => Right::Own(&self.user),
            UserChange::Admin(_) => Right::Admin,
        }
    }

    fn examine(&self, store: &Changes<'_>, _: &UserName) -> Examined {
        let ends_admin = *self.change == UserChange::Admin(false);
        // A disabled user can lose the admin role, because the account may be enabled again.
        let account = accounts::require_known(store, &self.user)?;
        require(ends_admin || !account.is_disabled, Refusal::UserNotFound(self.user.clone()))?;
        let is_admin = account.is_admin && !account.is_disabled;
        let is_last = ends_admin && is_admin && !accounts::has_other_admin(store, &self.user)?;
        if is_last { Err(Refusal::LastAdmin(self.user.clone()).into()) } else { Ok(ChannelName::accounts()) }
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        self.examine(context.store, context.user)?;
        let mut account = accounts::require_known(context.store, &self.user)?;
        let user = self.user.clone();
        match *self.change {
            UserChange::DisplayName(ref name) => {
                account.display_name.clone_from(name);
                context.emit(Change::UserChanged { user });
            }
            UserChange::Admin(is_admin) => {
                account.is_admin = is_admin;
                context.audited(AccountChange::RoleChanged { user, is_admin })?;
            }
        }
        accounts::put(context.store, &self.user, &account);
        Ok(Outcome::Done(context.at))
    }
}
