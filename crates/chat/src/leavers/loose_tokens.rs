//! Finds the tokens that outlast a person who leaves. The list of risks shows them.

use super::reads::KnownSecret;
use crate::accounts::{self, Token};
use crate::apps;
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::sign_in::{identity, rules};
use crate::table::failure::Failure;
use crate::table::keys;
use crate::table::kv::{Direction, Table};
use crate::table::overlay::{Overlay, decode};
use crate::types::names::UserName;
use serde::{Deserialize, Serialize};
use std::ops::ControlFlow;

/// Only tokens of programs and webhooks, because they never end.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LooseTokens {
    /// Each removed person, with a token of another account that this person has made.
    pub known_to_leavers: Vec<(UserName, KnownSecret)>,
    /// The tokens of the people who sign in at the provider. `None` without single sign-on.
    /// Only the programs of release 0.6.0 read them.
    pub of_provider: Option<Vec<Token>>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadLooseTokens;

impl Read for ReadLooseTokens {
    type Output = LooseTokens;

    const COST: Cost = Cost::Search;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<LooseTokens, Failure> {
        let mut lasting = Vec::new();
        store.kv().scan(Table::Store, &keys::all_tokens(), Direction::Forward, &mut |key, value| {
            let token: Token = decode(key, value)?;
            if token.kind.is_lasting() {
                lasting.push(token);
            }
            Ok(ControlFlow::Continue(()))
        })?;
        lasting.sort_by_key(|token| token.id);

        let rules = rules::stored(store)?;
        let mut found = LooseTokens { of_provider: rules.provider.is_some().then(Vec::new), ..LooseTokens::default() };
        for token in lasting {
            if let Some(maker) = store.read::<UserName>(&keys::token_maker(&token.user, token.id))?
                && accounts::find(store, &maker)?.is_some_and(|account| account.is_disabled)
            {
                let is_of_app = apps::exists(store, &token.user)?;
                found.known_to_leavers.push((maker, KnownSecret { token: token.clone(), is_of_app, is_certain: true }));
            }
            if let Some(tokens) = &mut found.of_provider
                && identity::is_connected(store, &rules, &token.user)?
            {
                tokens.push(token);
            }
        }
        Ok(found)
    }
}
