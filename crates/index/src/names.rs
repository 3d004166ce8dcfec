//! Finds users by the words of their display names. A search looks their mentions up, so a new name rewrites no message.

use crate::fields;
use lockstep_chat::{Label, UserName};
use lockstep_text::{Token, fold, tokens};
use std::collections::BTreeSet;

/// A token that fits more users stands for any mention.
const USERS_MAX: usize = 64;

/// Each token with its user, sorted.
#[derive(Default)]
pub struct Names(Vec<(Box<str>, UserName)>);

impl Names {
    /// A copy with these display names.
    pub fn with(&self, changed: &[(UserName, Option<Label>)]) -> Self {
        let users = BTreeSet::from_iter(changed.iter().map(|(user, _)| user));
        let mut all = Vec::from_iter(self.0.iter().filter(|(_, user)| !users.contains(user)).cloned());
        for (user, name) in changed {
            let name = fold(name.as_ref().map_or("", Label::as_str));
            all.extend(tokens(&name).map(|token| (token.text.into(), user.clone())));
        }
        all.sort();
        Self(all)
    }

    fn users(&self, Token { text, is_open }: Token<'_>) -> impl Iterator<Item = &UserName> {
        let rest = self.0[self.0.partition_point(|(own, _)| **own < *text)..].iter();
        rest.take_while(move |(own, _)| if is_open { own.starts_with(text) } else { **own == *text })
            .map(|(_, user)| user)
    }

    /// The terms of the mentions that can supply this token.
    pub fn mentions(&self, token: Token<'_>, renamed: &[UserName]) -> BTreeSet<String> {
        // The text behind a mention can continue the name.
        let beginnings = token.text.char_indices().map(|(end, _)| Token { text: &token.text[..end], is_open: false });
        let users = beginnings.chain([token]).flat_map(|token| self.users(token)).chain(renamed);
        let terms = Vec::from_iter(users.take(USERS_MAX + 1).map(|user| fields::mention(user.as_str())));
        if terms.len() > USERS_MAX { [fields::ANY_MENTION.to_owned()].into() } else { terms.into_iter().collect() }
    }
}
