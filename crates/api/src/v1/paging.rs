//! Pages of messages: their parameters, cursors and JSON.
//!
//! A cursor names a list and the position where a page ended. So the next page neither repeats nor skips messages while
//! others post. A cursor of another list is refused. A cursor replaces `before` and `after`. It also holds the order,
//! and a different `order` is refused.

use super::inbox::OwnList;
use data_encoding::HEXLOWER_PERMISSIVE as HEX;
use lockstep_chat::{
    ChannelName, DraftLocation, During, FindMessages, Invalid, MessagePage, Page, PageQuery, Period, TypedRead,
    UserName,
};
use lockstep_gateway::endpoint::parameters::Value;
use lockstep_gateway::endpoint::reply::ANSWER_BYTES;
use lockstep_gateway::endpoint::values::{Cursor, Limit};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, parameters};
use lockstep_gateway::error::ApiError;
use lockstep_gateway::json::messages::{self, MessageJson};
use lockstep_parse::instants;
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use utoipa::ToSchema;
use utoipa::openapi::schema::{ObjectBuilder, Type};

parameters! {
    /// The bounds and the order of a page.
    pub struct Paging {
        /// The maximum number of messages on the page. A page also ends after about 1 MiB of messages, or of the names
        /// of users who have starred them.
        limit: Limit,
        /// `desc` puts the newest first. The order is always that of the ids.
        order: Option<Order>,
        /// Only older messages: a message id, a time in RFC 3339, or seconds or milliseconds since 1970. A date selects
        /// by `posted_at`, and an id or a number by `id`.
        before: Bound,
        /// Only newer messages, in the forms of `before`.
        after: Bound,
        /// The `next` of the previous page.
        cursor: Cursor,
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Order {
    Ascending,
    Descending,
}

impl Value for Order {
    fn parse(name: &str, text: &str) -> Result<Self, ApiError> {
        match text {
            "asc" => Ok(Self::Ascending),
            "desc" => Ok(Self::Descending),
            _ => Err(Invalid::new(name, "must be asc or desc").into()),
        }
    }

    fn schema() -> ObjectBuilder {
        ObjectBuilder::new().schema_type(Type::String).enum_values(Some(["desc", "asc"]))
    }
}

/// A date selects by the time of posting. Every other form selects by id.
struct Bound {
    id: Option<Timestamp>,
    date: Option<Timestamp>,
}

impl Value for Bound {
    const DEFAULT: Option<Self> = Some(Self { id: None, date: None });

    fn parse(name: &str, text: &str) -> Result<Self, ApiError> {
        if let Some(date) = instants::rfc_3339(text) {
            return Ok(Self { id: None, date: Some(date) });
        }
        let id = instants::parse(text).ok_or_else(|| Invalid::new(name, instants::EXPECTED))?;
        Ok(Self { id: Some(id), date: None })
    }

    fn schema() -> ObjectBuilder {
        ObjectBuilder::new().schema_type(Type::String)
    }
}

/// The content of a cursor. Clients keep cursors across upgrades, so add variants at the end.
#[derive(Serialize, Deserialize)]
pub enum CursorState {
    Messages {
        list: List,
        ascending: bool,
        before: Option<Timestamp>,
        after: Option<Timestamp>,
    },
    Channels {
        after: ChannelName,
    },
    /// Like `Messages`, for a list that dates limit.
    Dated {
        list: List,
        ascending: bool,
        before: Option<Timestamp>,
        after: Option<Timestamp>,
        period: Period,
    },
    Own {
        list: OwnList,
        before: Timestamp,
    },
    Hits(FindMessages),
    Joined {
        after: ChannelName,
    },
    Scheduled {
        after: Timestamp,
    },
    Drafts {
        after: DraftLocation,
    },
    Relevant(Ranking),
}

/// A position among hits that are sorted by relevance.
#[derive(Serialize, Deserialize)]
pub struct Ranking {
    /// The remaining hits of the current window, the best first.
    pub rest: Vec<Timestamp>,
    /// Reads the next window, if `has_older` says that there is one.
    pub read: FindMessages,
    pub has_older: bool,
}

/// The list that a cursor belongs to. Add variants at the end.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum List {
    History { channel: ChannelName },
    Stars { channel: ChannelName, user: Option<UserName> },
    StarsOf { user: UserName },
    WithoutHiddenReplies { channel: ChannelName },
    Replies { id: Timestamp },
}

impl CursorState {
    pub fn encode(&self) -> Option<String> {
        postcard::to_vec(self).ok().map(|bytes| HEX.encode(&bytes))
    }

    pub fn decode(text: &str) -> Option<Self> {
        let bytes = HEX.decode(text.as_bytes()).ok()?;
        let (state, rest) = postcard::take_from_bytes(&bytes).ok()?;
        rest.is_empty().then_some(state)
    }
}

#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = MessagePage)]
pub struct PageJson<'a> {
    /// In the requested order.
    #[schema(value_type = Vec<MessageJson>)]
    #[serde(borrow)]
    pub messages: Listed<'a>,
    /// The `cursor` of the next page, if there is one.
    pub next: Option<String>,
    /// It can be true although the page is short or empty.
    pub has_more: bool,
    /// Only in a search with `words=loose`: the grammatical forms of its words that these messages have, in lower case and
    /// without accents.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub forms: Vec<String>,
}

impl<'a> PageJson<'a> {
    pub fn of(found: &'a MessagePage, next: Option<String>) -> Self {
        Self { messages: Listed::Stored(found), next, has_more: found.has_more, forms: Vec::new() }
    }

    pub fn with_forms(self, forms: Vec<String>) -> Self {
        Self { forms, ..self }
    }
}

/// The messages of a page. A gateway encodes them straight from the store's page, without a list in between.
pub enum Listed<'a> {
    Stored(&'a MessagePage),
    Decoded(Vec<MessageJson<'a>>),
}

fn encoded(page: &MessagePage) -> impl Iterator<Item = MessageJson<'_>> {
    page.messages.iter().map(|message| MessageJson::new(message, page.notes_of(message.id)))
}

impl<'a> Listed<'a> {
    pub fn into_vec(self) -> Vec<MessageJson<'a>> {
        match self {
            Self::Stored(page) => encoded(page).collect(),
            Self::Decoded(messages) => messages,
        }
    }
}

impl Serialize for Listed<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Stored(page) => serializer.collect_seq(encoded(page)),
            Self::Decoded(messages) => messages.serialize(serializer),
        }
    }
}

impl<'de: 'a, 'a> Deserialize<'de> for Listed<'a> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Vec::deserialize(deserializer).map(Self::Decoded)
    }
}

impl Paging {
    pub fn cursor(&self) -> &Cursor {
        &self.cursor
    }

    /// The page that the parameters name without the cursor.
    pub fn first(&self) -> (Page, Period) {
        let ascending = self.order == Some(Order::Ascending);
        let page = Page { limit: self.limit.0, before: self.before.id, after: self.after.id, ascending };
        (page, Period { before: self.before.date, after: self.after.date })
    }

    /// The page that the cursor names, or else the other parameters.
    fn bounds(&self, list: &List) -> Result<(Page, Period), ApiError> {
        let Limit(limit) = self.limit;
        let ascending = self.order.map(|order| order == Order::Ascending);
        let at_cursor = self.cursor.decode(|text| match CursorState::decode(text)? {
            CursorState::Messages { list: of, ascending, before, after } if of == *list => {
                Some((Page { limit, before, after, ascending }, Period::default()))
            }
            CursorState::Dated { list: of, ascending, before, after, period } if of == *list => {
                Some((Page { limit, before, after, ascending }, period))
            }
            _ => None,
        })?;
        let (page, period) = at_cursor.unwrap_or(self.first());
        if ascending.is_some_and(|ascending| ascending != page.ascending) {
            return Err(Invalid::new("order", "is not the order of the cursor").into());
        }
        Ok((page, period))
    }

    /// Answers with a page of `list`. `read` makes the read of that list.
    pub async fn answer<E, R>(&self, context: &Context<'_>, list: List, read: impl Fn(Page) -> R) -> Answered<E>
    where
        E: for<'a> Endpoint<Answer<'a> = PageJson<'a>>,
        R: TypedRead<Answer = MessagePage>,
    {
        let (page, period) = self.bounds(&list)?;
        let reply = |found: &MessagePage| reply(found, &list, page, period);
        let read = During { period, read: read(page) };
        match PageQuery::of(read.clone().into()) {
            Some(query) => context.read_kept(query, reply).await,
            None => context.read_shared(read, reply).await,
        }
    }
}

fn reply<E>(found: &MessagePage, list: &List, page: Page, period: Period) -> Answered<E>
where
    E: for<'a> Endpoint<Answer<'a> = PageJson<'a>>,
{
    let next = found.next().and_then(|last| {
        let Page { before, after, ascending, .. } = page.beyond(last);
        let list = list.clone();
        match period == Period::default() {
            true => CursorState::Messages { list, ascending, before, after }.encode(),
            false => CursorState::Dated { list, ascending, before, after, period }.encode(),
        }
    });
    let bytes = ANSWER_BYTES + found.messages.bytes() + found.messages.len() * messages::MESSAGE_BYTES;
    Reply::sized(&PageJson::of(found, next), bytes)
}
