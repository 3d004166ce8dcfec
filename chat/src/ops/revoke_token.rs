//! Revoke a token.

use super::{Examined, Operation};
use crate::{
    AccountChange, Changes, ChannelName, Context, Failure, Outcome, Refusal, Result, Right, Timestamp, UserName,
    accounts, keys, require,
};
use serde::{Deserialize, Serialize};

/// Revokes a token: the next request with it is refused, at every gateway.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct RevokeToken {
    pub user: UserName,
    pub id: Timestamp,
}

impl Operation for RevokeToken {
    const NAME: &'static str = "revoke_token";
    const SINCE: u16 = 9;

    fn request(&self) -> Vec<u8> {
        [b"v", &self.id.0.to_be_bytes()[..], self.user.as_str().as_bytes()].concat()
    }

    fn right(&self) -> Right<'_> {
        Right::Own(&self.user)
    }

    fn examine(&self, store: &Changes<'_>, _: &UserName) -> Examined {
        let is_there = store.has(&keys::token_of(&self.user, self.id))?;
        if is_there { Ok(ChannelName::accounts()) } else { Err(Refusal::TokenNotFound(self.id).into()) }
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        require(accounts::revoke(context.store, &self.user, self.id)?, Refusal::TokenNotFound(self.id))?;
        context.audited(AccountChange::TokenRevoked { user: self.user.clone(), id: self.id })
    }
}
