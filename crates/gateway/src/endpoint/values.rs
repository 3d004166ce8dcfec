//! The types of parameters that several features use, or that another crate defines.

use super::parameters::Value;
use crate::error::ApiError;
use crate::json::inbox::{REASONS, reason_name};
use crate::service::namesakes::TypedChannel;
use crate::signals::ClientId;
use jiff::tz::TimeZone;
use lockstep_chat::{AlertList, ChannelName, Emoji, FileName, Invalid, PAGE_MAX, Reason, UserName};
use lockstep_parse::names;
use lockstep_protocol::feed::{ParsePositionError, Position};
use lockstep_protocol::ids::Timestamp;
use utoipa::openapi::schema::{ObjectBuilder, Type};

/// The schema of a text that is not empty.
pub fn text(example: &str) -> ObjectBuilder {
    ObjectBuilder::new().schema_type(Type::String).min_length(Some(1)).examples([example])
}

impl Value for ChannelName {
    fn parse(_: &str, text: &str) -> Result<Self, ApiError> {
        Ok(names::channel(text)?)
    }

    fn schema() -> ObjectBuilder {
        text("general").pattern(Some("^#?[A-Za-z0-9][A-Za-z0-9_-]{0,79}$"))
    }
}

impl Value for TypedChannel {
    fn parse(name: &str, text: &str) -> Result<Self, ApiError> {
        Ok(Self::new(text, <ChannelName as Value>::parse(name, text)?))
    }

    fn schema() -> ObjectBuilder {
        <ChannelName as Value>::schema()
    }
}

/// The id of a message, a file or a token.
impl Value for Timestamp {
    fn parse(_: &str, text: &str) -> Result<Self, ApiError> {
        Ok(names::id(text)?)
    }

    fn schema() -> ObjectBuilder {
        text("1700000000.000002").pattern(Some(r"^[0-9A-Za-z][0-9]{9}\.[0-9]{6}$"))
    }
}

macro_rules! ids {
    ($($id:ident),+) => {$(
        impl Value for lockstep_chat::$id {
            fn parse(name: &str, text: &str) -> Result<Self, ApiError> {
                <Timestamp as Value>::parse(name, text).map(Self)
            }

            fn schema() -> ObjectBuilder {
                <Timestamp as Value>::schema()
            }
        }
    )+};
}

ids!(AlertId, BookmarkId, FileId, PasskeyId, PictureId, PushDeviceId, RingDeviceId, ScheduledId, SourceId, TokenId);

impl Value for UserName {
    fn parse(_: &str, text: &str) -> Result<Self, ApiError> {
        Ok(Self::new(text)?)
    }

    fn schema() -> ObjectBuilder {
        text("grace").pattern(Some("^[!-~]{1,80}$"))
    }
}

impl Value for bool {
    fn parse(name: &str, text: &str) -> Result<Self, ApiError> {
        text.parse().map_err(|_| Invalid::new(name, "must be true or false").into())
    }

    fn schema() -> ObjectBuilder {
        ObjectBuilder::new().schema_type(Type::Boolean)
    }
}

/// The most items of a page.
#[derive(Clone, Copy)]
pub struct Limit(pub u32);

const LIMIT_DEFAULT: u32 = 100;

impl Value for Limit {
    const DEFAULT: Option<Self> = Some(Self(LIMIT_DEFAULT));

    fn parse(name: &str, text: &str) -> Result<Self, ApiError> {
        let limit = text.parse().ok().filter(|limit| (1..=PAGE_MAX).contains(limit));
        limit.map(Self).ok_or_else(|| Invalid::new(name, format!("must be a whole number from 1 to {PAGE_MAX}")).into())
    }

    fn schema() -> ObjectBuilder {
        let number = ObjectBuilder::new().schema_type(Type::Integer).minimum(Some(1)).maximum(Some(PAGE_MAX));
        number.default(Some(LIMIT_DEFAULT.into()))
    }
}

/// The `next` of the previous page, if there was one. Each list decodes its own cursors.
pub struct Cursor(Option<String>);

impl Cursor {
    /// Fails if `decode` does not know the text.
    pub fn decode<T>(&self, decode: impl FnOnce(&str) -> Option<T>) -> Result<Option<T>, Invalid> {
        let reason = "is not a cursor of this list; use `next` from the previous page, or leave it out";
        self.0.as_deref().map(|text| decode(text).ok_or_else(|| Invalid::new("cursor", reason))).transpose()
    }
}

impl Value for Cursor {
    const DEFAULT: Option<Self> = Some(Self(None));

    fn parse(_: &str, text: &str) -> Result<Self, ApiError> {
        Ok(Self(Some(text.to_owned())))
    }

    fn schema() -> ObjectBuilder {
        ObjectBuilder::new().schema_type(Type::String)
    }
}

impl Value for TimeZone {
    const DEFAULT: Option<Self> = Some(Self::UTC);

    fn parse(name: &str, text: &str) -> Result<Self, ApiError> {
        Self::get(text).map_err(|_| Invalid::new(name, "must name a time zone, such as Europe/Berlin").into())
    }

    fn schema() -> ObjectBuilder {
        text("Europe/Berlin")
    }
}

/// Without the directory that some programs send.
impl Value for FileName {
    fn parse(_: &str, text: &str) -> Result<Self, ApiError> {
        Ok(Self::without_direction_marks(text.rsplit(['/', '\\']).next().unwrap_or_default())?)
    }

    fn schema() -> ObjectBuilder {
        text("plan.pdf")
    }
}

impl Value for Position {
    fn parse(name: &str, text: &str) -> Result<Self, ApiError> {
        text.parse().map_err(|error: ParsePositionError| Invalid::new(name, error.to_string()).into())
    }

    fn schema() -> ObjectBuilder {
        ObjectBuilder::new().schema_type(Type::String).pattern(Some("^[0-9]+-[0-9]+(-[0-9]+)?$"))
    }
}

/// People may write `:tada:`.
impl Value for Emoji {
    fn parse(_: &str, text: &str) -> Result<Self, ApiError> {
        // In a query, a plus sign is a blank, unless the client encodes it.
        Ok(names::emoji(&text.replace(' ', "+"))?)
    }

    fn schema() -> ObjectBuilder {
        text("tada")
    }
}

impl Value for Reason {
    fn parse(name: &str, text: &str) -> Result<Self, ApiError> {
        let found = REASONS.into_iter().find(|reason| reason_name(*reason) == text);
        found.ok_or_else(|| {
            Invalid::new(name, "must be mention, direct, reply, everyone, channel, keyword or reminder").into()
        })
    }

    fn schema() -> ObjectBuilder {
        ObjectBuilder::new().schema_type(Type::String).enum_values(Some(REASONS.map(reason_name)))
    }
}

impl Value for AlertList {
    const DEFAULT: Option<Self> = Some(Self::Open);

    fn parse(name: &str, text: &str) -> Result<Self, ApiError> {
        match text {
            "open" => Ok(Self::Open),
            "resolved" => Ok(Self::Resolved),
            _ => Err(Invalid::new(name, "must be open or resolved").into()),
        }
    }

    fn schema() -> ObjectBuilder {
        ObjectBuilder::new().schema_type(Type::String).enum_values(Some(["open", "resolved"]))
    }
}

impl Value for ClientId {
    fn parse(name: &str, text: &str) -> Result<Self, ApiError> {
        let id = u64::from_str_radix(text, 16).map(Self);
        id.map_err(|_| Invalid::new(name, "must be 1 to 16 hexadecimal digits; choose them at random").into())
    }

    fn schema() -> ObjectBuilder {
        text("5f3a9c").pattern(Some("^[0-9a-fA-F]{1,16}$"))
    }
}
