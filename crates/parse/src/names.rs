//! Names and ids as people write them: of channels, messages, people, emoji and time zones.

use lockstep_chat::{
    ChannelName, EmailAddress, Emoji, HANDLE_BYTES_MAX, Invalid, Label, ReadAccounts, Timestamp, USER_BYTES_MAX,
    UserName,
};

/// Makes a handle out of a name or an address. It leaves room for a number of four digits.
pub fn guess_handle(text: &str) -> Option<UserName> {
    let letters = lockstep_text::fold(text.split('@').next()?).replace([' ', '+'], ".");
    let kept = letters.chars().filter(|sign| sign.is_ascii_alphanumeric() || "._-".contains(*sign));
    UserName::handle(String::from_iter(kept.take(HANDLE_BYTES_MAX - 4)).trim_matches(['.', '_', '-'])).ok()
}

/// Joins the parts of a person's name. Chinese, Japanese and Korean names begin with the family name.
pub fn full_name(given: &str, family: &str) -> String {
    let is_han_or_hangul = |letter| matches!(letter, '\u{3400}'..='\u{9fff}' | '\u{ac00}'..='\u{d7a3}' | '\u{20000}'..);
    let is_family_first =
        family.trim().starts_with(is_han_or_hangul) && !given.contains(|letter: char| letter.is_ascii_alphabetic());
    let parts = if is_family_first { [family, given] } else { [given, family] };
    Vec::from_iter(parts.into_iter().flat_map(str::split_whitespace)).join(" ")
}

/// The channel that a path names. `#general` and `General` mean `general`, because no channel can have these names. The
/// generated names of private conversations keep their capitals.
pub fn channel(text: &str) -> Result<ChannelName, Invalid> {
    let text = text.strip_prefix('#').unwrap_or(text);
    if text.bytes().any(|byte| byte.is_ascii_uppercase()) && ChannelName::new(text).is_err() {
        return ChannelName::new(&text.to_ascii_lowercase());
    }
    ChannelName::new(text)
}

/// Refuses a list of more than `max` channels in this field.
pub fn check_channel_count(field: &str, channels: &[String], max: usize) -> Result<(), Invalid> {
    if channels.len() > max {
        return Err(Invalid::new(field, format!("has {max} channels at most; leave some out")));
    }
    Ok(())
}

pub fn id(text: &str) -> Result<Timestamp, Invalid> {
    Timestamp::parse(text).map_err(|reason| Invalid::new("id", reason))
}

/// Parses a handle from a request's body or a search. People may write `@ada`.
pub fn handle(text: &str) -> Result<UserName, Invalid> {
    let user = UserName::new(text.trim().trim_start_matches('@'));
    user.map_err(|invalid| Invalid::new("handle", invalid.reason))
}

/// Parses an e-mail address. The domain may be in any script.
pub fn email(text: &str) -> Result<EmailAddress, Invalid> {
    let (local, domain) = text.trim().rsplit_once('@').unwrap_or_default();
    let domain = Some(domain).filter(|domain| domain.len() < 1_000).and_then(|domain| url::Host::parse(domain).ok());
    EmailAddress::new(&format!("{local}@{}", domain.map(|domain| domain.to_string()).unwrap_or_default()))
}

/// Parses a title, a topic or a display name. Null or an empty text gives None, which removes the old value.
pub fn line<T>(field: &str, text: Option<&str>, new: fn(&str) -> Result<T, Invalid>) -> Result<Option<T>, Invalid> {
    let text = text.map(str::trim).filter(|text| !text.is_empty());
    text.map(new).transpose().map_err(|invalid| Invalid::new(field, invalid.reason))
}

/// A program's text on one line, cut to the length of a label. `None` if it is blank. Such a text must not fail its request.
pub fn status(text: &str) -> Option<Label> {
    const CHARS_MAX: usize = 80;
    let words = text.split(|sign: char| sign.is_whitespace() || lockstep_text::is_unsafe(sign));
    let signs = words.filter(|word| !word.is_empty()).flat_map(|word| " ".chars().chain(word.chars()));
    let mut line = Vec::from_iter(signs.skip(1).take(CHARS_MAX + 1));
    if line.len() > CHARS_MAX {
        line.splice(CHARS_MAX - 1.., ['…']);
    }
    Label::new(&String::from_iter(line)).ok()
}

/// A time zone, in the spelling of the IANA database.
pub fn time_zone(text: &str) -> Result<Label, Invalid> {
    let zone = jiff::tz::TimeZone::get(text.trim()).ok().and_then(|zone| Label::new(zone.iana_name()?).ok());
    zone.ok_or_else(|| Invalid::new("time_zone", "must be a name such as Europe/Berlin"))
}

fn wrong_emoji() -> Invalid {
    let rule = "an emoji's name is 1 to 80 bytes of letters of any script, digits, _, -, + and ', such as party-parrot";
    Invalid::new("name", rule)
}

/// The name of a reaction, with or without its colons. Each name from outside passes here, so that it has one spelling.
pub fn emoji(text: &str) -> Result<Emoji, Invalid> {
    let name = lockstep_text::normal_emoji_name(text.trim_matches(':'));
    name.and_then(|name| Emoji::new(&name).ok()).ok_or_else(wrong_emoji)
}

/// Like [`emoji`], without a skin tone.
pub fn custom_emoji(text: &str) -> Result<Emoji, Invalid> {
    let name = emoji(text.trim())?;
    if name.as_str().contains(':') { Err(wrong_emoji()) } else { Ok(name) }
}

/// The read of one account. If the user has none, the page holds the next account, or nothing.
pub fn page_of_account(user: &UserName) -> ReadAccounts {
    ReadAccounts { limit: 1, after: before(user) }
}

/// The greatest possible name that sorts before `user`. The page after this name begins with the user's account.
pub fn before(user: &UserName) -> Option<UserName> {
    let name = user.as_str();
    let (rest, last) = name.split_at(name.len() - 1);
    let last = last.as_bytes()[0];
    if last == b'!' {
        return UserName::new(rest).ok();
    }
    let name = format!("{rest}{}", char::from(last - 1));
    UserName::new(&format!("{name:~<USER_BYTES_MAX$}")).ok()
}

/// The name of a direct conversation. `members` must be sorted, without duplicates.
pub fn direct_name(members: &[UserName]) -> ChannelName {
    let names: Vec<_> = members.iter().map(UserName::as_str).collect();
    let hash = blake3::hash(names.join("\0").as_bytes());
    ChannelName::of_direct(std::array::from_fn(|place| hash.as_bytes()[place]))
}

pub fn group_handle(typed: &str) -> Result<UserName, Invalid> {
    UserName::handle(&typed.trim().trim_start_matches('@').to_ascii_lowercase())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_name_lies_between_a_user_and_the_name_before() {
        let name = |text: &str| UserName::new(text).expect("a name");
        let before = |text: &str| before(&name(text));
        assert_eq!(before("a!"), Some(name("a")));
        assert_eq!(before("!"), None);
        let last = before("ada").expect("a name");
        assert!(last < name("ada") && last > name("ad`~~~") && last.as_str().len() == USER_BYTES_MAX);
    }

    #[test]
    fn the_name_of_an_emoji_has_one_spelling_in_each_script() {
        for (typed, name) in [
            (":OK_確認中:", "ok_確認中"),
            ("ПРИВЕТ", "привет"),
            ("Gro\u{308}ße", "größe"),
            ("か\u{3099}", "が"),
            ("नमस्ते", "नमस्ते"),
            ("+1::skin-tone-3", "+1::skin-tone-3"),
        ] {
            assert_eq!(emoji(typed).expect("a name").as_str(), name);
        }

        for typed in ["", "a/b", "🎉", "1\u{fe0f}\u{20e3}", "tada\u{3164}", "a\u{202e}b", "a\u{3000}b"] {
            assert!(emoji(typed).is_err(), "{typed:?}");
        }
        assert_eq!([26, 27].map(|count| emoji(&"了".repeat(count)).is_ok()), [true, false]);
        assert!(custom_emoji("+1::skin-tone-3").is_err());
    }

    #[test]
    fn a_channel_is_found_by_the_name_that_people_write() {
        for text in ["general", "#general", "General", "#GENERAL"] {
            assert_eq!(channel(text).expect("a channel").as_str(), "general", "{text}");
        }
        for text in ["", "#", "##general", " general", "\u{c4}pfel", "Gen.eral"] {
            assert!(channel(text).is_err(), "{text}");
        }
    }

    #[test]
    fn the_key_of_a_private_conversation_is_never_folded() {
        for text in ["GABCDEFGHIJKLMNOPQRST", "D234567ABCDEFGHIJKLMN", "#GABCDEFGHIJKLMNOPQRST"] {
            let name = channel(text).expect("a private conversation");
            assert!(name.is_generated() && name.as_str() == text.trim_start_matches('#'), "{text}");
        }
        for text in ["GABCDEFGHIJKLMNOPQRS", "GABCDEFGHIJKLMNOPQRS1", "CABCDEFGHIJKLMNOPQRST", "GaBCDEFGHIJKLMNOPQRST"]
        {
            let name = channel(text).expect("a public channel");
            assert_eq!(name.as_str(), text.to_lowercase());
        }
    }
}
