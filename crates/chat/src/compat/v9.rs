//! Cluster version 9, of release 0.2.0.

use crate::accounts;
use crate::inbox::mentions::Mentions;
use crate::ops::Action;
use crate::table::failure::{Failure, require};
use crate::table::overlay::Overlay;
use crate::types::names::UserName;
use crate::types::refusal::Refusal;
use crate::types::slack;
use lockstep_text::MENTIONED_MAX;

impl Action {
    /// Only admins change a channel, and nobody adds another person to a public one.
    pub(crate) fn check_rules_of_version_9(&self, store: &Overlay<'_>, user: &UserName) -> Result<(), Failure> {
        if let Self::ChangeChannel(change) = self {
            require(change.needs_operator() || accounts::may_manage(store, user)?, Refusal::AdminNeeded)?;
        }
        if let Self::AddMember(add) = self {
            require(add.channel.is_private() || add.member == *user, Refusal::UserNotFound(add.member.clone()))?;
        }
        Ok(())
    }
}

impl Mentions {
    /// `@ada` counts anywhere but within a word.
    pub(crate) fn in_version_9(text: &str) -> Self {
        let mut users = Vec::new();
        for (at, sign) in text.match_indices('@') {
            users.extend(named(&text[..at], &text[at + sign.len()..]).filter(|user| !users.contains(user)));
            if users.len() == MENTIONED_MAX {
                break;
            }
        }

        Self { users, ..Self::default() }
    }
}

/// The user whom the sign `@` between these two texts mentions.
fn named(before: &str, after: &str) -> Option<UserName> {
    // An id has only letters and digits. A search for `>` would read the rest of the text again for each `<@`.
    let (id, rest) = after.split_at(after.bytes().take_while(u8::is_ascii_alphanumeric).count());
    if before.ends_with('<')
        && (rest.is_empty() || rest.starts_with(['>', '|']))
        && let Some(user) = slack::user_of(id)
    {
        return Some(user);
    }

    let is_of_name = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '_' | '-');
    let name = after.split(|c| !is_of_name(c)).next()?.trim_end_matches(['.', '-']);
    let is_within_word = before.ends_with(char::is_alphanumeric);
    if is_within_word { None } else { UserName::new(&name.to_ascii_lowercase()).ok() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn in_version_9_a_mention_is_a_handle_behind_a_sign_and_not_within_a_word() {
        let found = |text: &str| {
            Mentions::in_version_9(text).users.iter().map(|user| user.as_str().to_owned()).collect::<Vec<_>>()
        };
        assert_eq!(found("@ada, ask (@Bob.b) and @eve-1. @ada!"), ["ada", "bob.b", "eve-1"]);
        for plain in ["ada@example.org", "@", "@ ada", "a@b", "é@ada", "no sign"] {
            assert!(found(plain).is_empty(), "{plain}");
        }
        assert_eq!(found("<@UADAZ9Z9Z9> and <@UBOBZ0BZ9|Bob>, <@ada> <!here>"), ["ada", "bob-b"]);
        assert_eq!(found(&("<@U".repeat(13_000) + "<@UADAZ9Z9Z9>")), ["u", "ada"]);
        let crowd: String = (0..60).map(|n| format!("@u{n} ")).collect();
        assert_eq!(found(&crowd).len(), MENTIONED_MAX);
    }
}
