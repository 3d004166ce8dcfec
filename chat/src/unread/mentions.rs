//! Finds the users whom a text mentions, stores these mentions, and counts the unread ones.

use crate::accounts;
use crate::channels::conversations;
use crate::request::context::{Context, GUARDS_SINCE};
use crate::table::kv::{ReadKv, Result};
use crate::table::overlay::{Overlay, encode};
use crate::table::{blocks, keys, notes, scan};
use crate::types::model::{MessageKey, Page};
use crate::types::names::{ChannelName, UserName};
use crate::types::slack;
use crate::types::time::Timestamp;
use lockstep_text::{MENTIONED_MAX, has_markup, parse};

/// The cap on a conversation's mention count.
const COUNTED_MAX: usize = 100;

/// The users whom a text mentions.
pub fn mentioned(text: &str) -> Vec<UserName> {
    if !has_markup(text) {
        return Vec::new();
    }
    parse(text).mentions().into_iter().filter_map(|handle| UserName::new(handle).ok()).collect()
}

/// The mentions that the primary logs with a post. Before version 10, `@ada` counts anywhere but within a word.
pub fn mentioned_in_version(version: u16, text: &str) -> Vec<UserName> {
    if version >= GUARDS_SINCE {
        return mentioned(text);
    }
    let mut found = Vec::new();
    for (at, sign) in text.match_indices('@') {
        found.extend(named(&text[..at], &text[at + sign.len()..]).filter(|user| !found.contains(user)));
        if found.len() == MENTIONED_MAX {
            break;
        }
    }
    found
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
    UserName::new(&name.to_ascii_lowercase()).ok().filter(|_| !is_within_word)
}

/// Stores a mention for each of the users who can read the new message.
pub(crate) fn put(context: &mut Context<'_, '_, '_>, channel: &ChannelName, users: &[UserName]) -> Result<()> {
    let (is_open, mut stored) = (!accounts::is_closed(context.store)?, Vec::new());
    for user in users.iter().filter(|user| *user != context.user) {
        let is_there = is_open || accounts::find_active(context.store, user)?.is_some();
        if is_there && conversations::may_see(context.store, channel, user)? {
            context.store.put(keys::mention(user, channel, context.at), Vec::new());
            stored.push(user);
        }
    }
    if context.has_guards() && !stored.is_empty() {
        context.store.put(keys::mentioned_by(channel, context.at), encode(&stored));
    }
    Ok(())
}

/// Removes the mentions of a message. Those from before `GUARDS_SINCE` cannot be found, and stay.
pub(crate) fn remove(store: &mut Overlay<'_>, (channel, id): MessageKey<'_>) -> Result<()> {
    let key = keys::mentioned_by(channel, id);
    if let Some(users) = store.read::<Vec<UserName>>(&key)? {
        users.iter().for_each(|user| store.delete(keys::mention(user, channel, id)));
        store.delete(key);
    }
    Ok(())
}

/// How many messages after this one mention a user.
pub(crate) fn count_unread(
    kv: &dyn ReadKv,
    user: &UserName,
    channel: &ChannelName,
    after: Option<Timestamp>,
) -> Result<u32> {
    // The record of a mention from before `GUARDS_SINCE` stays when its message is deleted, or expires.
    let Some(oldest) = blocks::oldest(kv, channel)? else { return Ok(0) };
    let after = after.max(oldest.0.checked_sub(1).map(Timestamp));
    // The limit of this page is not used.
    let (mut count, mut page) = (0, Page { limit: 0, before: None, after, ascending: false });
    loop {
        let (range, wanted) = (keys::mentions(user, channel, &page), COUNTED_MAX - count as usize);
        let mut found = scan::take(kv, &range, (wanted, keys::direction(&page)), |key, _| keys::id_of(key))?;
        for id in &found {
            count += u32::from(!notes::is_deleted(&notes::of(&Overlay::new(kv), channel, *id)?));
        }
        if found.len() < wanted || count as usize == COUNTED_MAX {
            return Ok(count);
        }
        page.before = found.pop();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn in_version_9_a_mention_is_a_handle_behind_a_sign_and_not_within_a_word() {
        let found =
            |text: &str| mentioned_in_version(9, text).iter().map(|user| user.as_str().to_owned()).collect::<Vec<_>>();
        assert_eq!(found("@ada, ask (@Bob.b) and @eve-1. @ada!"), ["ada", "bob.b", "eve-1"]);
        for plain in ["ada@example.org", "@", "@ ada", "a@b", "é@ada", "no sign"] {
            assert!(found(plain).is_empty(), "{plain}");
        }
        assert_eq!(found("<@UADAZ9Z9Z9> and <@UBOBZ0BZ9|Bob>, <@ada> <!here>"), ["ada", "bob-b"]);
        assert_eq!(found(&("<@U".repeat(13_000) + "<@UADAZ9Z9Z9>")), ["u", "ada"]);
        let crowd: String = (0..60).map(|n| format!("@u{n} ")).collect();
        assert_eq!(found(&crowd).len(), MENTIONED_MAX);
    }

    #[test]
    fn from_version_10_on_the_parts_of_a_text_decide() {
        let found = |version| mentioned_in_version(version, "`@ada` 请@bob看");
        let users = |name| vec![UserName::new(name).expect("a name")];
        assert_eq!([found(9), found(10)], [users("ada"), users("bob")]);
    }
}
