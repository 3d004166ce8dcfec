//! Set the caller's password.

use super::{Examined, Operation};
use crate::{
    AccountChange, Changes, ChannelName, Context, Failure, Outcome, Password, Result, Right, TokenKind, UserName,
    accounts,
};
use serde::{Deserialize, Serialize};

/// Also revokes the caller's password links and browser sessions. Tokens of programs stay valid.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SetPassword {
    /// Hashed by the gateway.
    pub password: Password,
}

impl Operation for SetPassword {
    const NAME: &'static str = "set_password";
    const SINCE: u16 = 9;

    fn request(&self) -> Vec<u8> {
        b"w".to_vec()
    }

    fn right(&self) -> Right<'_> {
        Right::Password
    }

    fn examine(&self, store: &Changes<'_>, user: &UserName) -> Examined {
        accounts::require_active(store, user)?;
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        let mut account = accounts::require_active(context.store, context.user)?;
        account.password = Some(self.password.clone());
        accounts::put(context.store, context.user, &account);
        accounts::revoke_all(context.store, context.user, |kind| matches!(kind, TokenKind::Link | TokenKind::Browser))?;
        context.audited(AccountChange::PasswordSet { user: context.user.clone() })
    }
}
