//! Validated names and texts. A value of these types needs no further check.
//!
//! Limits that end in `_CHARS_MAX` count Unicode scalar values.

use serde::de::Visitor;
use serde::{Deserialize, Serialize};
use smol_str::SmolStr;
use std::fmt;

pub const CHANNEL_BYTES_MAX: usize = 80;
pub const USER_BYTES_MAX: usize = 80;
pub const TEXT_CHARS_MAX: usize = 40_000;

/// A validation error in external input.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error, Serialize, Deserialize)]
#[error("{field}: {reason}")]
pub struct Invalid {
    /// The field as the caller knows it.
    pub field: String,
    /// States the problem and the allowed values.
    pub reason: String,
}

impl Invalid {
    pub fn new(field: &str, reason: impl Into<String>) -> Self {
        Self { field: field.to_owned(), reason: reason.into() }
    }
}

/// Defines a string type that its function `new` validates. With `valid` and `error`, also defines `new`.
///
/// The type is serialized as a plain string. Deserializing validates it again, with `new` or with the given function.
/// The text is kept in an `Arc<str>`, or in the given type.
#[macro_export]
macro_rules! checked_text {
    ($(#[$doc:meta])* $name:ident, valid: $is_valid:expr, error: ($field:literal, $reason:literal),) => {
        $crate::checked_text! { $(#[$doc])* $name }

        impl $name {
            pub fn new(text: &str) -> Result<Self, $crate::types::names::Invalid> {
                let is_valid: fn(&str) -> bool = $is_valid;
                if is_valid(text) { Ok(Self(text.into())) } else { Err($crate::types::names::Invalid::new($field, $reason)) }
            }
        }
    };
    ($(#[$doc:meta])* $name:ident) => { $crate::checked_text! { $(#[$doc])* $name, new } };
    ($(#[$doc:meta])* $name:ident, $check:ident) => {
        $crate::checked_text! { $(#[$doc])* $name(std::sync::Arc<str>), $check }
    };
    ($(#[$doc:meta])* $name:ident($text:ty), $check:ident) => {
        $(#[$doc])*
        #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub struct $name($text);

        impl $name {
            pub fn as_str(&self) -> &str {
                &self.0
            }
        }

        impl std::fmt::Display for $name {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                self.as_str().fmt(f)
            }
        }

        impl serde::Serialize for $name {
            fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.serialize_str(&self.0)
            }
        }

        impl<'de> serde::Deserialize<'de> for $name {
            fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                deserializer.deserialize_str($crate::types::names::Checked(Self::$check))
            }
        }
    };
}

/// The validating serde visitor of [`checked_text`].
#[derive(Debug)]
pub struct Checked<T>(pub fn(&str) -> Result<T, Invalid>);

impl<T> Visitor<'_> for Checked<T> {
    type Value = T;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("text")
    }

    fn visit_str<E: serde::de::Error>(self, text: &str) -> Result<T, E> {
        (self.0)(text).map_err(E::custom)
    }
}

// Each write carries these two names through every process. `SmolStr` keeps up to 23 bytes without an allocation.
checked_text! {
    /// The name of a conversation.
    ///
    /// - Public channel: `[a-z0-9_-]{1,80}`, beginning with a letter or digit.
    /// - Private channel: `G[A-Z2-7]{20}`.
    /// - Direct conversation: `D[A-Z2-7]{20}`.
    ChannelName(SmolStr), parse_stored
}
checked_text! {
    /// The name of a user: 1 to 80 bytes of visible ASCII.
    UserName(SmolStr), new
}
checked_text! {
    /// A message text: 1 to 40,000 Unicode scalar values, stored unchanged. A deleted message has an empty text.
    Text, stored
}

checked_text! {
    /// A reaction name in Slack's form: `tada`, `+1`, `clap::skin-tone-3`. It need not be a known emoji.
    ///
    /// Decoding checks it, so its rule needs no table of Unicode, which releases change. The gateway has a narrower rule.
    Emoji,
    valid: |text| text.len() <= EMOJI_BYTES_MAX && text.splitn(2, "::").all(is_emoji_part),
    error: ("name", "a reaction is a name such as tada or +1: at most 80 bytes of small letters, digits, _, - and +"),
}

checked_text! {
    /// A name that a user chooses, for example for a token: 1 to 80 characters, no control characters.
    Label,
    valid: |text| is_line_in_chars(text, LABEL_CHARS_MAX),
    error: ("name", "a name has 1 to 80 characters, and no line breaks"),
}
checked_text! {
    /// The topic of a channel: 1 to 250 characters, none of them a control character.
    Topic,
    valid: |text| is_line_in_chars(text, TOPIC_CHARS_MAX),
    error: ("topic", "a topic has 1 to 250 characters, and no line breaks"),
}
checked_text! {
    /// The purpose of a conversation: 1 to 250 characters, none of them a control character.
    Purpose,
    valid: |text| is_line_in_chars(text, PURPOSE_CHARS_MAX),
    error: ("purpose", "a purpose has 1 to 250 characters, and no line breaks"),
}

/// The text of a file passes through the log, where posts wait behind it.
pub const FILE_TEXT_BYTES_MAX: usize = 128 << 10;

checked_text! {
    /// 1 byte to 128 KiB of text. It has no NUL character, which marks a binary file.
    FileText,
    valid: |text| (1..=FILE_TEXT_BYTES_MAX).contains(&text.len()) && !text.contains('\0'),
    error: ("text", "must have 1 byte to 128 KiB, and no NUL character"),
}

impl FileText {
    /// The beginning of a decoded file. `None` if the file is binary or empty.
    pub fn beginning_of(decoded: &str) -> Option<Self> {
        Self::new(&decoded[..decoded.floor_char_boundary(FILE_TEXT_BYTES_MAX)]).ok()
    }
}

checked_text! {
    /// The argon2 hash of a password in the PHC format, which is visible ASCII.
    Password,
    valid: |text| text.starts_with("$argon2") && is_visible_ascii(text, 255),
    error: ("password", "must be an argon2 hash in the PHC format"),
}

checked_text! {
    /// Data that a program attaches to a message: a JSON object on one line, at most 32 KiB. The gateway checks the
    /// syntax.
    Extras,
    valid: |text| text.starts_with('{') && text.ends_with('}') && is_line_in_bytes(text, EXTRAS_BYTES_MAX),
    error: ("extras", "must be one JSON object, at most 32 KiB long"),
}
checked_text! {
    /// The name of a file, without a folder: 1 to 255 characters, none of them a control character.
    FileName,
    valid: |text| is_line_in_chars(text, FILE_NAME_CHARS_MAX)
        && !matches!(text, "." | "..") && !text.contains(['/', '\\']),
    error: ("name", "must be the name of a file, such as plan.pdf: 1 to 255 characters, without a folder"),
}
checked_text! {
    /// The type of a file, such as `image/png`: 1 to 100 bytes of visible ASCII.
    MimeType,
    valid: |text| is_visible_ascii(text, MIME_TYPE_BYTES_MAX),
    error: ("type", "must be a type such as image/png"),
}

checked_text! {
    /// An e-mail address in ASCII, without quotes and comments. So every server takes it, and it is safe in a header.
    EmailAddress,
    valid: |text| text.len() <= 254 && text.split_once('@').is_some_and(|(local, domain)| {
        local.len() <= 64 && is_dotted(local, b"!#$%&'*+-/=?^_`{|}~") && is_dotted(domain, b"-")
    }),
    error: ("email", "must be an address such as ada@example.org, without a name and without accents before the @"),
}

checked_text! {
    /// The address at which a push service takes the pushes for one device.
    PushUrl,
    valid: |text| is_visible_ascii(text, 2_048),
    error: ("endpoint", "must be the address from the browser's subscription, at most 2,048 characters long"),
}

checked_text! {
    /// The text that the admin has also given to the code host.
    WebhookSecret,
    valid: |text| (1..=256).contains(&text.len()) && !text.contains(char::is_control),
    error: ("secret", "must be one line of 1 to 256 bytes"),
}

pub const EXTRAS_BYTES_MAX: usize = 32 << 10;
pub const FILE_NAME_CHARS_MAX: usize = 255;
pub const MIME_TYPE_BYTES_MAX: usize = 100;
pub const EMOJI_BYTES_MAX: usize = 80;
pub const LABEL_CHARS_MAX: usize = 80;
pub const TOPIC_CHARS_MAX: usize = 250;
pub const PURPOSE_CHARS_MAX: usize = 250;
pub const HANDLE_BYTES_MAX: usize = 40;

/// Whether a text consists of a-z, 0-9 and `punctuation`, and begins with a letter or digit.
fn is_slug(text: &str, bytes_max: usize, punctuation: &[u8]) -> bool {
    let is_plain = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit();
    text.len() <= bytes_max
        && text.bytes().next().is_some_and(is_plain)
        && text.bytes().all(|b| is_plain(b) || punctuation.contains(&b))
}

/// Whether a text consists of ASCII letters, digits and `signs`, with single dots between them.
fn is_dotted(text: &str, signs: &[u8]) -> bool {
    text.split('.')
        .all(|part| !part.is_empty() && part.bytes().all(|b| b.is_ascii_alphanumeric() || signs.contains(&b)))
}

fn is_line_in_chars(text: &str, chars_max: usize) -> bool {
    (1..=chars_max).contains(&text.chars().count()) && !text.chars().any(char::is_control)
}

fn is_line_in_bytes(text: &str, bytes_max: usize) -> bool {
    (1..=bytes_max).contains(&text.len()) && !text.contains(char::is_control)
}

fn is_emoji_part(part: &str) -> bool {
    !part.is_empty() && part.chars().all(|c| matches!(c, 'a'..='z' | '0'..='9' | '_' | '-' | '+' | '\'' | '\u{a1}'..))
}

/// Whether a text has 1 to `bytes_max` bytes, all of them visible ASCII.
pub fn is_visible_ascii(text: &str, bytes_max: usize) -> bool {
    (1..=bytes_max).contains(&text.len()) && text.bytes().all(|b| b.is_ascii_graphic())
}

/// How many characters follow the first one in the name of a private conversation.
pub const PRIVATE_ID_DIGITS: usize = 20;
const BASE_32: &[u8; 32] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

/// Whether the text has the form of a private conversation's name.
pub fn is_private_id(text: &str) -> bool {
    let digits = text.strip_prefix(['G', 'D']).unwrap_or_default();
    digits.len() == PRIVATE_ID_DIGITS && digits.bytes().all(|byte| matches!(byte, b'A'..=b'Z' | b'2'..=b'7'))
}

/// No real channel can have this name.
const ACCOUNTS: &str = "@accounts";

impl ChannelName {
    /// The pseudo-channel for the locks and the events of all account operations. `MarkRead` also uses this lock.
    pub fn accounts() -> Self {
        Self(ACCOUNTS.into())
    }

    /// Whether this is the key of a direct conversation, or of a channel that began as a private one.
    ///
    /// A channel with a chosen name can become private later, so this does not say who may read a conversation.
    pub fn is_generated(&self) -> bool {
        self.0.starts_with(['G', 'D'])
    }

    pub fn is_direct(&self) -> bool {
        self.0.starts_with('D')
    }

    /// The name of a private channel, from random bytes.
    pub fn of_private(random: [u8; PRIVATE_ID_DIGITS]) -> Self {
        Self::private('G', random)
    }

    /// The name of a direct conversation. `hash` is a hash of the members' sorted names.
    pub fn of_direct(hash: [u8; PRIVATE_ID_DIGITS]) -> Self {
        Self::private('D', hash)
    }

    fn private(kind: char, bytes: [u8; PRIVATE_ID_DIGITS]) -> Self {
        let digits = bytes.iter().map(|byte| char::from(BASE_32[usize::from(byte % 32)]));
        Self(std::iter::once(kind).chain(digits).collect::<String>().into())
    }

    /// Like `new`, but also accepts the pseudo-channel of accounts.
    fn parse_stored(text: &str) -> Result<Self, Invalid> {
        if text == ACCOUNTS { Ok(Self::accounts()) } else { Self::new(text) }
    }

    pub fn new(text: &str) -> Result<Self, Invalid> {
        let fits = is_slug(text, CHANNEL_BYTES_MAX, b"_-") || is_private_id(text);
        let reason = "a channel's name is 1 to 80 of a-z, 0-9, _ and -, and begins with a letter or digit";
        fits.then(|| Self(text.into())).ok_or_else(|| Invalid::new("channel", reason))
    }
}

impl FileName {
    /// Like `new`, but drops the marks that change the direction of text. They can make `a.exe` look like `a.pdf`.
    pub fn without_direction_marks(text: &str) -> Result<Self, Invalid> {
        let is_mark =
            |c| matches!(c, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
        Self::new(text.replace(is_mark, "").trim())
    }
}

impl UserName {
    pub fn new(text: &str) -> Result<Self, Invalid> {
        Self::check(text).map(|()| Self(text.into()))
    }

    /// The caller of a request without a name.
    pub fn anonymous() -> Self {
        Self("anonymous".into())
    }

    /// The caller of an operator's commands.
    pub fn operator() -> Self {
        Self("operator".into())
    }

    /// The account that a new server makes for its founder, unless an operator names another one.
    pub fn first_account() -> Self {
        Self("admin".into())
    }

    /// The account under which webhooks post, unless an operator names another one.
    pub fn webhook() -> Self {
        Self("webhook".into())
    }

    /// The account under which the program itself writes to admins. No handle has this form.
    pub fn own_bot() -> Self {
        Self("lockstep:bot".into())
    }

    /// Validates the user name (handle) of a new account. Names without an account follow the looser rule of `new`.
    pub fn handle(text: &str) -> Result<Self, Invalid> {
        let fits = is_slug(text, HANDLE_BYTES_MAX, b"._-");
        let reason = "a handle is 1 to 40 of a-z, 0-9, dot, _ and -, and begins with a letter or digit";
        fits.then(|| Self(text.into())).ok_or_else(|| Invalid::new("handle", reason))
    }

    /// People cannot choose these names.
    pub fn is_reserved(&self) -> bool {
        self.is_keyword() || *self == Self::webhook() || *self == Self::own_bot()
    }

    /// These words have another meaning in the audit log or after an `@`. Log entries depend on this list.
    pub(crate) fn is_keyword(&self) -> bool {
        ["operator", "anonymous", "channel", "here", "everyone"].contains(&self.as_str())
    }

    pub(crate) fn check(text: &str) -> Result<(), Invalid> {
        let reason = "a user's name is 1 to 80 visible ASCII characters without spaces";
        is_visible_ascii(text, USER_BYTES_MAX).then_some(()).ok_or_else(|| Invalid::new("user", reason))
    }
}

impl Text {
    pub fn new(text: &str) -> Result<Self, Invalid> {
        Self::check(text).map(|()| Self(text.into()))
    }

    pub fn deleted() -> Self {
        Self("".into())
    }

    /// Like `new`, but drops the end of a text that is too long.
    pub fn cut(text: &str) -> Result<Self, Invalid> {
        Self::new(&String::from_iter(text.chars().take(TEXT_CHARS_MAX)))
    }

    /// Like `new`, but also accepts the empty text of a deleted message. For texts from the disk or another process.
    pub(crate) fn stored(text: &str) -> Result<Self, Invalid> {
        if text.is_empty() { Ok(Self::deleted()) } else { Self::new(text) }
    }

    pub(crate) fn check(text: &str) -> Result<(), Invalid> {
        // No text has more characters than bytes, and most are far from the limit.
        let chars =
            if text.len() <= TEXT_CHARS_MAX { text.len() } else { text.chars().take(TEXT_CHARS_MAX + 1).count() };
        match chars {
            0 => Err(Invalid::new("text", "must not be empty: 1 to 40000 characters")),
            1..=TEXT_CHARS_MAX => Ok(()),
            _ => Err(Invalid::new("text", "is too long: at most 40000 characters")),
        }
    }
}

pub(crate) const BOOKMARK_BYTES_MAX: usize = 2_000;

checked_text! {
    /// An address that is safe as the target of a link.
    BookmarkUrl,
    valid: is_bookmark_url,
    error: ("url", "an address begins with https:// or http://, and has at most 2,000 bytes and no spaces"),
}

/// `None` for any other scheme, such as `javascript:`.
pub(super) fn strip_web_scheme(url: &str) -> Option<&str> {
    url.strip_prefix("https://").or_else(|| url.strip_prefix("http://"))
}

fn is_bookmark_url(text: &str) -> bool {
    let has_host = strip_web_scheme(text).is_some_and(|rest| !rest.is_empty() && !rest.starts_with(['/', '?', '#']));
    has_host && text.len() <= BOOKMARK_BYTES_MAX && !text.chars().any(|letter| letter == ' ' || letter.is_control())
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde::de::IntoDeserializer;
    use serde::de::value::{Error, U64Deserializer};

    #[test]
    fn a_private_id_has_exactly_the_digits_of_base_32() {
        for byte in 0..=u8::MAX {
            let id = format!("G{}{}", "A".repeat(PRIVATE_ID_DIGITS - 1), char::from(byte));
            assert_eq!(is_private_id(&id), BASE_32.contains(&byte), "{id}");
        }
    }

    #[test]
    fn a_text_is_measured_in_characters() {
        let fits = |character: &str, count: usize| Text::new(&character.repeat(count)).is_ok();
        for character in ["x", "\u{e9}", "\u{1f600}"] {
            assert!(fits(character, 1) && fits(character, TEXT_CHARS_MAX), "{character}");
            assert!(!fits(character, 0) && !fits(character, TEXT_CHARS_MAX + 1), "{character}");
        }
        let error = |count| Text::new(&"x".repeat(count)).expect_err("refused").reason;
        assert_ne!(error(0), error(TEXT_CHARS_MAX + 1), "one says what is too short, the other what is too long");
    }

    #[test]
    fn a_value_that_is_no_text_is_refused_with_the_expected_type() {
        let number = || -> U64Deserializer<Error> { 7_u64.into_deserializer() };
        let refusals = [
            ChannelName::deserialize(number()).err(),
            UserName::deserialize(number()).err(),
            Text::deserialize(number()).err(),
        ];
        for refusal in refusals {
            let error = refusal.expect("refused").to_string();
            assert!(error.ends_with("expected text"), "{error}");
        }
    }
}
