//! Shows an admin what a removal would end, and which secrets of other accounts the person has seen.

use crate::accounts::{self, Token, attributes};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::keys;
use crate::table::kv::{Direction, Result, Table};
use crate::table::overlay::{Overlay, decode};
use crate::table::scan::stop_if;
use crate::types::ids::TokenId;
use crate::types::model::PAGE_MAX;
use crate::types::names::{Label, UserName};
use crate::{apps, later, push, request::reach};
use serde::{Deserialize, Serialize};

/// A token of another account. It outlasts the removal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KnownSecret {
    pub token: Token,
    /// The token's account is the bot of an app.
    pub is_of_app: bool,
    /// False for a token from before cluster version 11, which any admin may have made.
    pub is_certain: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Leaving {
    pub is_admin: bool,
    /// The user's own sessions, links, webhooks and tokens of programs.
    pub tokens: Vec<Token>,
    /// The names of the devices that get pushes.
    pub devices: Vec<Label>,
    pub gets_mail: bool,
    /// The users whose open password links this user has made.
    pub invited: Vec<UserName>,
    pub ends_join_link: bool,
    /// The number of scheduled messages and reminders with a text.
    pub scheduled: u32,
    /// At most `PAGE_MAX`.
    pub secrets: Vec<KnownSecret>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadLeaving {
    pub user: UserName,
}

impl ReadLeaving {
    fn invited(&self, store: &Overlay<'_>) -> Result<Vec<UserName>> {
        let mut users = Vec::new();
        for (key, id) in store.pairs(&keys::links_by(&self.user))? {
            let user = keys::name_of(&key, 1, UserName::new)?;
            // Nobody signs in with the link of a bot's new account.
            if store.has(&keys::token_of(&user, decode(&key, &id)?))? && !attributes::is_bot(store, &user)? {
                users.push(user);
            }
        }
        Ok(users)
    }

    fn secrets(&self, store: &Overlay<'_>, is_admin: bool) -> Result<Vec<KnownSecret>> {
        let mut secrets = Vec::new();
        store.kv().scan(Table::Store, &keys::all_tokens(), Direction::Forward, &mut |key, value| {
            let token: Token = decode(key, value)?;
            if token.kind.is_lasting() && token.user != self.user {
                let maker = store.read::<UserName>(&keys::token_maker(&token.user, token.id))?;
                let is_certain = maker.as_ref() == Some(&self.user);
                if is_certain || (maker.is_none() && is_admin && attributes::is_bot(store, &token.user)?) {
                    secrets.push(KnownSecret { is_of_app: apps::exists(store, &token.user)?, is_certain, token });
                }
            }
            Ok(stop_if(secrets.len() >= PAGE_MAX as usize))
        })?;
        secrets.sort_by_key(|secret| secret.token.id);
        Ok(secrets)
    }
}

impl Read for ReadLeaving {
    type Output = Box<Leaving>;

    const COST: Cost = Cost::Search;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Admin)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Self::Output, Failure> {
        let is_admin = accounts::require_known(store, &self.user)?.is_admin;
        Ok(Box::new(Leaving {
            is_admin,
            tokens: accounts::tokens(store, &self.user)?,
            devices: push::devices(store, &self.user)?.into_iter().map(|device| device.subscribed.name).collect(),
            gets_mail: attributes::of(store, &self.user)?.email.is_some(),
            invited: self.invited(store)?,
            ends_join_link: store.has(keys::JOIN_LINK)? && !reach::is_guest(store, &self.user)?,
            scheduled: later::count(&self.user).get(store)?,
            secrets: self.secrets(store, is_admin)?,
        }))
    }
}

/// For each token, given by its account and its id: the user who has made it, if that is known.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadTokenMakers {
    pub tokens: Vec<(UserName, TokenId)>,
}

impl Read for ReadTokenMakers {
    type Output = Vec<Option<UserName>>;

    const COST: Cost = Cost::Page;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Admin)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Self::Output, Failure> {
        let tokens = self.tokens.iter().take(PAGE_MAX as usize);
        tokens.map(|(user, id)| Ok(store.read(&keys::token_maker(user, *id))?)).collect()
    }
}
