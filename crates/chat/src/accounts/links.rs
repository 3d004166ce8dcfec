//! Remembers which admin made a password link, because the link must end with that admin's role.
//!
//! A link opens another user's account. Links from before cluster version 10 end only by their age.

use crate::accounts::{self, Token, join_link};
use crate::request::context::Context;
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::{decode, encode};
use crate::types::caller::{TokenHash, TokenKind};
use crate::types::ids::TokenId;
use crate::types::names::UserName;
use crate::types::old_rule::OldRule;

/// Stores a link for `user`, made by the caller.
pub(crate) fn put(context: &mut Context<'_, '_, '_>, user: &UserName, link: TokenHash) {
    accounts::put_token(context.store, link, &Token::new(user.clone(), TokenId(context.at), TokenKind::Link));
    if !context.replays(OldRule::NoLinkOwners) && *context.user != UserName::operator() {
        context.store.put(keys::link_by(context.user, user), encode(&context.at));
    }
}

/// Revokes the links that an admin made, as far as they are still open, and the join link.
pub(crate) fn revoke_made_by(context: &mut Context<'_, '_, '_>, admin: &UserName) -> Result<()> {
    for (key, id) in context.store.pairs(&keys::links_by(admin))? {
        accounts::revoke(context.store, &keys::name_of(&key, 1, UserName::new)?, decode(&key, &id)?)?;
        context.store.delete(key);
    }
    join_link::end(context)
}
