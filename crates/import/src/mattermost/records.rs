//! The fields of an export that the import uses. Times are milliseconds, and 0 means never.
//!
//! A parsed list or text takes many times its bytes in the line. So each has a limit, which acts while it is read.

use lockstep_chat::{DECIMAL_TIMESTAMP_MAX, Timestamp};
use lockstep_parse::surrogates;
use serde::de::{DeserializeOwned, Error as _, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;
use std::fmt;
use std::ops::Range;

/// The years 2001 to 2286 in seconds. As milliseconds, they all lie in 1970.
const SECONDS: Range<u64> = 1_000_000_000..10_000_000_000;
/// A float holds each whole number below this one.
const EXACT_MAX: f64 = 9e15;
/// A line of 32 MiB holds about as many of the shortest real replies.
pub(super) const ITEMS_MAX: usize = 200_000;
pub(super) const TOO_MANY: &str = "a list has more than 200,000 items";
/// Far more than a message can have here. So the report names each text that is cut.
const TEXT_BYTES_MAX: usize = 512 << 10;

/// Scripts also write `"7"`, `7.0` and `7e0`. A fraction is dropped.
pub(super) fn whole_number(json: &str) -> Result<u64, String> {
    let digits = json.trim_matches('"').trim();
    let float = || digits.parse::<f64>().ok().filter(|number| (0.0..EXACT_MAX).contains(number));
    let number = digits.parse::<u64>().ok().or_else(|| float().map(|number| number as u64));
    number.ok_or_else(|| format!("expected a number from 0 up, but found {json:.40}"))
}

trait Field: Default + DeserializeOwned {
    fn read<'de, D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        Ok(Option::<Self>::deserialize(from)?.unwrap_or_default())
    }
}

impl Field for bool {}
impl Field for Option<Box<RawValue>> {}

impl Field for String {
    fn read<'de, D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let text = Option::<Self>::deserialize(from)?.unwrap_or_default();
        Ok(if text.len() > TEXT_BYTES_MAX { text[..text.floor_char_boundary(TEXT_BYTES_MAX)].to_owned() } else { text })
    }
}

impl<T: DeserializeOwned> Field for Vec<T> {
    fn read<'de, D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        from.deserialize_any(Items(Self::new()))
    }
}

struct Items<T>(Vec<T>);

impl<'de, T: Deserialize<'de>> Visitor<'de> for Items<T> {
    type Value = Vec<T>;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a list")
    }

    fn visit_unit<E>(self) -> Result<Vec<T>, E> {
        Ok(self.0)
    }

    fn visit_seq<A: SeqAccess<'de>>(mut self, mut items: A) -> Result<Vec<T>, A::Error> {
        while let Some(item) = items.next_element()? {
            if self.0.len() == ITEMS_MAX {
                return Err(A::Error::custom(TOO_MANY));
            }
            self.0.push(item);
        }
        Ok(self.0)
    }
}

impl Field for Option<u64> {
    fn read<'de, D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        match <&RawValue>::deserialize(from)?.get() {
            "null" | "\"\"" => Ok(None),
            json => whole_number(json).map(Some).map_err(serde::de::Error::custom),
        }
    }
}

impl Field for u64 {
    fn read<'de, D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        Ok(<Option<Self> as Field>::read(from)?.unwrap_or_default())
    }
}

/// Any field may be absent or null.
macro_rules! records {
    ($($(#[$doc:meta])* $name:ident { $($(#[$about:meta])* $field:ident: $kind:ty,)+ })+) => {$(
        $(#[$doc])*
        #[derive(Deserialize)]
        pub(super) struct $name {
            $($(#[$about])* #[serde(default, deserialize_with = "Field::read")] pub $field: $kind,)+
        }
    )+};
}

records! {
    Info {
        created: String,
    }
    Team {
        name: String,
        display_name: String,
        /// Whether every user of the server may join.
        allow_open_invite: bool,
    }
    Channel {
        team: String,
        name: String,
        display_name: String,
        #[serde(rename = "type")]
        kind: String,
        header: String,
        purpose: String,
        deleted_at: u64,
    }
    /// Also a bot.
    User {
        username: String,
        email: String,
        first_name: String,
        last_name: String,
        nickname: String,
        display_name: String,
        position: String,
        roles: String,
        delete_at: u64,
        profile_image: String,
        /// Each is an `InTeam`. They are parsed one by one, because their lists share one limit.
        teams: Vec<Box<RawValue>>,
    }
    InTeam {
        name: String,
        roles: String,
        channels: Vec<InChannel>,
    }
    InChannel {
        name: String,
        /// Old releases lack it.
        last_viewed_at: Option<u64>,
    }
    DirectChannel {
        participants: Vec<Participant>,
        /// The form of old releases.
        members: Vec<String>,
        header: String,
    }
    Participant {
        username: String,
        last_viewed_at: u64,
    }
    CustomEmoji {
        name: String,
        image: String,
    }
    /// Also a direct post, and a reply.
    Post {
        team: String,
        channel: String,
        channel_members: Vec<String>,
        user: String,
        #[serde(rename = "type")]
        kind: String,
        message: String,
        /// Programs can put anything here.
        props: Option<Box<RawValue>>,
        create_at: u64,
        edit_at: u64,
        is_pinned: bool,
        flagged_by: Vec<String>,
        reactions: Vec<Reaction>,
        attachments: Vec<Attachment>,
        replies: Vec<Box<RawValue>>,
    }
    Reaction {
        user: String,
        emoji_name: String,
    }
    Attachment {
        path: String,
    }
}

/// A line has its record under the name of its kind. Other keys take no memory.
#[derive(Deserialize)]
pub(super) struct Line<'a> {
    #[serde(borrow, rename = "type")]
    pub kind: Option<&'a RawValue>,
    pub info: Option<&'a RawValue>,
    pub version: Option<&'a RawValue>,
    pub team: Option<&'a RawValue>,
    pub channel: Option<&'a RawValue>,
    pub user: Option<&'a RawValue>,
    pub bot: Option<&'a RawValue>,
    pub direct_channel: Option<&'a RawValue>,
    pub post: Option<&'a RawValue>,
    pub direct_post: Option<&'a RawValue>,
    pub emoji: Option<&'a RawValue>,
}

pub(super) fn has_role(roles: &str, role: &str) -> bool {
    roles.split_whitespace().any(|one| one == role)
}

impl Channel {
    /// Whether the members of its team may read it. An unknown type counts as private.
    pub(super) fn is_open(&self) -> bool {
        self.kind == "O"
    }
}

impl Post {
    /// The time identifies a post. So one with a guessed time would come again with the mended export.
    pub(super) fn check_time(&self) -> Result<(), String> {
        if SECONDS.contains(&self.create_at) {
            return Err("`create_at` is in seconds; convert all times to milliseconds".to_owned());
        }
        instant(self.create_at)
            .map(drop)
            .ok_or_else(|| "`create_at` is missing, or is not a time in milliseconds".to_owned())
    }

    /// Such as a join. One with replies stays as the first message of its thread.
    pub(super) fn is_notice(&self) -> bool {
        self.kind.starts_with("system_") && self.replies.is_empty()
    }
}

/// None for "never", and for a time that no message can have.
pub(super) fn instant(at_ms: u64) -> Option<Timestamp> {
    Some(Timestamp(at_ms.checked_mul(1_000)?)).filter(|at| at_ms > 0 && *at <= DECIMAL_TIMESTAMP_MAX)
}

/// The cause without its position, which counts from the record and not from the file.
pub(super) fn cause(error: &serde_json::Error) -> String {
    let text = error.to_string();
    format!("{:.120}", text.rsplit_once(" at line ").map_or(text.as_str(), |(cause, _)| cause))
}

pub(super) fn parse<T: DeserializeOwned>(json: &str) -> Result<T, String> {
    serde_json::from_str(json)
        .or_else(|_| serde_json::from_str(&surrogates::mended(json)))
        .map_err(|error| cause(&error))
}
