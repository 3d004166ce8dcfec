//! The risk that a removed person knows a secret that still works.

use super::Risk;
use super::causes::{Facts, listed, risk, token_name};
use lockstep_chat::{KnownSecret, UserName};
use std::collections::BTreeMap;

pub(super) fn all(facts: &Facts<'_>) -> Vec<Risk> {
    let mut by_leaver = BTreeMap::<&UserName, Vec<&KnownSecret>>::new();
    for (leaver, secret) in &facts.survey.loose_tokens.known_to_leavers {
        by_leaver.entry(leaver).or_default().push(secret);
    }

    let name = |KnownSecret { token, is_of_app, .. }: &KnownSecret| {
        if *is_of_app { format!("the app {}", token.user) } else { token_name(token) }
    };
    let command = |KnownSecret { token, is_of_app, .. }: &KnownSecret| {
        if *is_of_app {
            format!("`lockstep app renew {}`", token.user)
        } else {
            format!("`lockstep token revoke {} {}`", token.user, token.id)
        }
    };

    let mut all = Vec::new();
    for (leaver, secrets) in by_leaver {
        let cause = format!(
            "{leaver} has left, and knows secrets that still work: {}",
            listed(secrets.iter().copied().map(name))
        );
        let remedy = format!("Replace them: {}", listed(secrets.iter().copied().map(command)));
        all.push(risk(&format!("secrets-{:.12}", blake3::hash(leaver.as_str().as_bytes()).to_hex()), &cause, &remedy));
    }
    all
}
