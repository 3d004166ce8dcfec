//! Note that a token was used.

use super::{Examined, Operation};
use crate::changes::encode;
use crate::{
    Changes, ChannelName, Context, Failure, Outcome, Refusal, Result, Right, TokenHash, UserName, accounts, keys,
};
use serde::{Deserialize, Serialize};

/// Records the last use of a token and the last activity of its user. A gateway sends this at most once an hour for
/// each token.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct NoteUse {
    /// Boxed to keep `Action` small.
    pub token: Box<TokenHash>,
}

impl Operation for NoteUse {
    const NAME: &'static str = "note_use";
    const SINCE: u16 = 9;

    fn request(&self) -> Vec<u8> {
        [&b"y"[..], &self.token.0].concat()
    }

    fn right(&self) -> Right<'_> {
        Right::Token(&self.token)
    }

    fn examine(&self, store: &Changes<'_>, _: &UserName) -> Examined {
        let is_there = accounts::token(store, &self.token)?.is_some();
        if is_there { Ok(ChannelName::accounts()) } else { Err(Refusal::Unauthenticated.into()) }
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        let mut token = accounts::token(context.store, &self.token)?.ok_or(Refusal::Unauthenticated)?;
        token.used_at = Some(context.at);
        context.store.put(keys::token(&self.token), encode(&token));
        if let Some(mut account) = accounts::find(context.store, &token.user)? {
            account.seen_at = Some(context.at);
            accounts::put(context.store, &token.user, &account);
        }
        Ok(Outcome::Done(context.at))
    }
}
