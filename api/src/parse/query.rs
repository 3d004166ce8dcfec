//! Parses query strings, including the paging parameters `limit`, `before`, `after`, `order` and `cursor`.
//!
//! A cursor of messages names a list and the place where a page ended. So the next page neither repeats nor skips
//! messages while others post. A cursor of another list is refused. A cursor replaces `before` and `after`. It also
//! holds the order, and a different `order` is refused.

use crate::error::ApiError;
use crate::parse::hex;
use crate::parse::instants;
use crate::parse::names;
use crate::parse::search_terms;
use actix_web::web;
use lockstep_protocol::feed::{ParsePositionError, Position};
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::{
    ChannelName, Emoji, FileName, Found, Invalid, PAGE_MAX, Page, Period, Query, ReadAccounts, ReadAudit, ReadChannels,
    ReadHistory, ReadMembers, ReadReplies, ReadSearch, ReadStars, ReadStarsOf, ReadWithoutHiddenReplies, Term,
    UserName,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// How many items a page has without a `limit`.
const PAGE_DEFAULT: u32 = 100;

/// The content of a cursor. Its text is opaque to clients.
#[derive(Debug, Serialize, Deserialize)]
enum Cursor {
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
}

/// The list that a cursor belongs to.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
enum List {
    History { channel: ChannelName },
    Stars { channel: ChannelName, user: Option<UserName> },
    StarsOf { user: UserName },
    WithoutHiddenReplies { channel: ChannelName },
    Replies { id: Timestamp },
    Search { terms: Vec<Term> },
}

/// The events that a client subscribes to.
#[derive(Debug, PartialEq, Eq)]
pub struct EventFilter {
    /// None starts at the current position.
    pub after: Option<Position>,
    /// Only these channels. Empty for all.
    pub channels: BTreeSet<ChannelName>,
    /// Whether a socket carries events at all.
    pub has_events: bool,
}

/// The parameters of a request, in their order. `get` refuses a repeated one. `ignored.rs` handles unknown ones.
struct Parameters(Vec<(String, String)>);

impl Parameters {
    fn of(query: &str) -> Result<Self, ApiError> {
        let pairs = web::Query::<Vec<(String, String)>>::from_query(query);
        let pairs = pairs.map_err(|_| ApiError::Malformed("the query cannot be read".to_owned()))?;
        Ok(Self(pairs.into_inner()))
    }

    fn get(&self, name: &str) -> Result<Option<&str>, Invalid> {
        let mut values = self.0.iter().filter(|(known, _)| known == name).map(|(_, value)| value.as_str());
        let first = values.next();
        if values.next().is_some() { Err(Invalid::new(name, "is given twice")) } else { Ok(first) }
    }

    fn limit(&self) -> Result<u32, Invalid> {
        let Some(text) = self.get("limit")? else { return Ok(PAGE_DEFAULT) };
        let limit = text.parse().ok().filter(|limit| (1..=PAGE_MAX).contains(limit));
        limit.ok_or_else(|| Invalid::new("limit", format!("must be a whole number from 1 to {PAGE_MAX}")))
    }

    /// A bound of a list: either for ids, or for times of posting.
    fn bound(&self, name: &str) -> Result<(Option<Timestamp>, Option<Timestamp>), Invalid> {
        let Some(text) = self.get(name)? else { return Ok((None, None)) };
        if let Some(date) = instants::rfc_3339(text) {
            return Ok((None, Some(date)));
        }
        instants::parse(text).map(|id| (Some(id), None)).ok_or_else(|| Invalid::new(name, instants::EXPECTED))
    }

    fn ascending(&self) -> Result<Option<bool>, Invalid> {
        match self.get("order")? {
            None => Ok(None),
            Some("asc") => Ok(Some(true)),
            Some("desc") => Ok(Some(false)),
            Some(_) => Err(Invalid::new("order", "must be asc or desc")),
        }
    }

    fn flag(&self, name: &str) -> Result<Option<bool>, Invalid> {
        match self.get(name)? {
            None => Ok(None),
            Some("true") => Ok(Some(true)),
            Some("false") => Ok(Some(false)),
            Some(_) => Err(Invalid::new(name, "must be true or false")),
        }
    }

    fn user(&self) -> Result<Option<UserName>, Invalid> {
        self.get("user")?.map(UserName::new).transpose()
    }

    fn cursor(&self) -> Result<Option<Cursor>, Invalid> {
        let Some(text) = self.get("cursor")? else { return Ok(None) };
        decode(text).map(Some).ok_or_else(not_ours)
    }

    /// The query for the page that the cursor names, or else the other parameters.
    fn messages(&self, list: List) -> Result<Query, ApiError> {
        let (limit, order) = (self.limit()?, self.ascending()?);
        let ((before, posted_before), (after, posted_after)) = (self.bound("before")?, self.bound("after")?);
        let (page, period) = match self.cursor()? {
            None => {
                let period = Period { before: posted_before, after: posted_after };
                (Page { limit, before, after, ascending: order.unwrap_or(false) }, period)
            }
            Some(Cursor::Messages { list: of, ascending, before, after }) if of == list => {
                (Page { limit, before, after, ascending }, Period::default())
            }
            Some(Cursor::Dated { list: of, ascending, before, after, period }) if of == list => {
                (Page { limit, before, after, ascending }, period)
            }
            Some(Cursor::Messages { .. } | Cursor::Dated { .. } | Cursor::Channels { .. }) => {
                return Err(not_ours().into());
            }
        };
        if order.is_some_and(|order| order != page.ascending) {
            return Err(Invalid::new("order", "is not the order of the cursor").into());
        }
        if page.ascending && matches!(list, List::Search { .. }) {
            return Err(Invalid::new("order", "must be desc: a search shows the newest messages first").into());
        }
        let query = list.query(page);
        Ok(if period == Period::default() { query } else { Query::During(period, query.into()) })
    }
}

impl List {
    fn query(self, page: Page) -> Query {
        match self {
            Self::History { channel } => Query::History(ReadHistory { channel, page }),
            Self::Stars { channel, user } => Query::Stars(ReadStars { channel, user, page }),
            Self::StarsOf { user } => Query::StarsOf(ReadStarsOf { user, page }),
            Self::WithoutHiddenReplies { channel } => {
                Query::WithoutHiddenReplies(ReadWithoutHiddenReplies { channel, page })
            }
            Self::Replies { id } => Query::Replies(ReadReplies { id, page }),
            Self::Search { terms } => Query::Search(ReadSearch { terms, page }),
        }
    }

    /// The reverse of `query`. `None` if the query is not for a page of messages.
    fn of(query: &Query) -> Option<(Self, Page)> {
        Some(match query.clone() {
            Query::History(ReadHistory { channel, page }) => (Self::History { channel }, page),
            Query::Stars(ReadStars { channel, user, page }) => (Self::Stars { channel, user }, page),
            Query::StarsOf(ReadStarsOf { user, page }) => (Self::StarsOf { user }, page),
            Query::WithoutHiddenReplies(ReadWithoutHiddenReplies { channel, page }) => {
                (Self::WithoutHiddenReplies { channel }, page)
            }
            Query::Replies(ReadReplies { id, page }) => (Self::Replies { id }, page),
            Query::Search(ReadSearch { terms, page }) => (Self::Search { terms }, page),
            _ => return None,
        })
    }
}

/// The query that selects by ids instead of dates. Cluster versions below 10 can do only that.
pub fn dates_as_ids(query: &Query) -> Option<Query> {
    let Query::During(period, query) = query else { return None };
    let (list, page) = List::of(query)?;
    let before = page.before.into_iter().chain(period.before).min();
    Some(list.query(Page { before, after: page.after.max(period.after), ..page }))
}

fn not_ours() -> Invalid {
    Invalid::new("cursor", "is no cursor of this list; take `next` of the page before, or leave it out")
}

/// `GET /v1/channels/{channel}/messages`.
/// `replies=false` leaves out the hidden replies, which were posted to a thread without `broadcast`.
pub fn history(query: &str, channel: ChannelName) -> Result<Query, ApiError> {
    let parameters = Parameters::of(query)?;
    let has_replies = parameters.flag("replies")? != Some(false);
    parameters.messages(if has_replies { List::History { channel } } else { List::WithoutHiddenReplies { channel } })
}

/// `GET /v1/messages/{id}/replies`.
pub fn replies(query: &str, id: Timestamp) -> Result<Query, ApiError> {
    Parameters::of(query)?.messages(List::Replies { id })
}

/// The name of a file, without the directory that some programs send.
pub fn file_name(query: &str) -> Result<FileName, ApiError> {
    let parameters = Parameters::of(query)?;
    let name = parameters.get("name")?.unwrap_or_default();
    Ok(FileName::without_direction_marks(name.rsplit(['/', '\\']).next().unwrap_or_default())?)
}

/// `GET /v1/search`.
pub fn search(query: &str) -> Result<Query, ApiError> {
    let parameters = Parameters::of(query)?;
    let terms = search_terms::terms(parameters.get("q")?.unwrap_or_default())?;
    parameters.messages(List::Search { terms })
}

/// `GET /v1/channels/{channel}/stars`.
pub fn stars(query: &str, channel: ChannelName) -> Result<Query, ApiError> {
    let parameters = Parameters::of(query)?;
    parameters.messages(List::Stars { channel, user: parameters.user()? })
}

/// `GET /v1/stars`.
pub fn own_stars(query: &str, user: UserName) -> Result<Query, ApiError> {
    Parameters::of(query)?.messages(List::StarsOf { user })
}

/// `GET /v1/channels`.
pub fn channels(query: &str) -> Result<Query, ApiError> {
    let parameters = Parameters::of(query)?;
    let limit = parameters.limit()?;
    let after = match parameters.cursor()? {
        None => None,
        Some(Cursor::Channels { after }) => Some(after),
        Some(Cursor::Messages { .. } | Cursor::Dated { .. }) => return Err(not_ours().into()),
    };
    Ok(Query::Channels(ReadChannels { limit, after }))
}

/// `GET /v1/users`. The cursor is the last handle of the previous page.
pub fn users(query: &str) -> Result<Query, ApiError> {
    let parameters = Parameters::of(query)?;
    let after = parameters.get("cursor")?.map(UserName::new).transpose().map_err(|_| not_ours())?;
    Ok(Query::Accounts(ReadAccounts { limit: parameters.limit()?, after }))
}

/// `GET /v1/channels/{channel}/members`. The cursor is the last name of the previous page.
pub fn members(query: &str, channel: ChannelName) -> Result<Query, ApiError> {
    let parameters = Parameters::of(query)?;
    let after = parameters.get("cursor")?.map(UserName::new).transpose().map_err(|_| not_ours())?;
    Ok(Query::Members(ReadMembers { channel, limit: parameters.limit()?, after }))
}

/// `DELETE /v1/channels/{channel}/members`.
pub fn member(query: &str) -> Result<UserName, ApiError> {
    Ok(Parameters::of(query)?.user()?.ok_or_else(|| Invalid::new("user", "is missing: the member to remove"))?)
}

/// `PUT /v1/channels/{channel}/read`.
pub fn last_read(query: &str) -> Result<Timestamp, ApiError> {
    let parameters = Parameters::of(query)?;
    let id = parameters.get("id")?;
    names::id(id.ok_or_else(|| Invalid::new("id", "is missing: the last message that you have read"))?)
}

/// `PUT` and `DELETE /v1/messages/{id}/reactions`. People may write `:tada:`.
pub fn reaction(query: &str) -> Result<Emoji, ApiError> {
    let parameters = Parameters::of(query)?;
    let name = parameters.get("name")?.ok_or_else(|| Invalid::new("name", "is missing: a reaction such as tada"))?;
    // In a query, a plus sign is a blank, unless the client encodes it.
    let name = name.trim_matches(':').replace(' ', "+").to_ascii_lowercase();
    Ok(Emoji::new(&name)?)
}

/// `GET /v1/audit`. The cursor is the number of the last entry of the previous page.
pub fn audit(query: &str) -> Result<Query, ApiError> {
    let parameters = Parameters::of(query)?;
    let before = parameters.get("cursor")?.map(str::parse).transpose().map_err(|_| not_ours())?;
    Ok(Query::Audit(ReadAudit { limit: parameters.limit()?, before }))
}

/// `GET /v1/events` and `GET /v1/socket`. `last` is the position that a browser sends when it reconnects. It overrides
/// `after`, which still has its old value in the URL.
pub fn events(query: &str, last: Option<&str>) -> Result<EventFilter, ApiError> {
    let parameters = Parameters::of(query)?;
    let position = |name: &str, text: &str| {
        text.parse().map_err(|error: ParsePositionError| Invalid::new(name, error.to_string()))
    };
    let after = match last {
        Some(last) => Some(position("Last-Event-ID", last)?),
        None => parameters.get("after")?.map(|after| position("after", after)).transpose()?,
    };
    let channels = parameters.0.iter().filter(|(name, _)| name == "channel").map(|(_, name)| names::channel(name));
    let has_events = parameters.flag("events")?.unwrap_or(true);
    Ok(EventFilter { after, channels: channels.collect::<Result<_, _>>()?, has_events })
}

/// `GET /v1/cluster/changes`.
pub fn limit(query: &str) -> Result<usize, ApiError> {
    Ok(Parameters::of(query)?.limit()? as usize)
}

/// The cursor of the next page, if there is one. If the page ended early, `last` is where its scan stopped.
pub fn next(query: &Query, found: &Found, last: Option<Timestamp>) -> Option<String> {
    let last = match found {
        Found::Messages { messages, has_more: true } => last.or(messages.last()),
        Found::MessagesAcrossChannels { messages, has_more: true } => last.or(messages.last().map(|last| last.id)),
        Found::Channels { channels, has_more: true } => {
            return encode(&Cursor::Channels { after: channels.last()?.name.clone() });
        }
        _ => None,
    }?;
    let (period, query) =
        if let Query::During(period, query) = query { (Some(*period), &**query) } else { (None, query) };
    let (list, page) = List::of(query)?;
    let Page { before, after, ascending, .. } = page.beyond(last);
    encode(&match period {
        Some(period) => Cursor::Dated { list, ascending, before, after, period },
        None => Cursor::Messages { list, ascending, before, after },
    })
}

fn encode(cursor: &Cursor) -> Option<String> {
    postcard::to_stdvec(cursor).ok().map(|bytes| hex::encode(&bytes))
}

fn decode(text: &str) -> Option<Cursor> {
    let bytes = hex::decode(text)?;
    let (cursor, rest) = postcard::take_from_bytes(&bytes).ok()?;
    rest.is_empty().then_some(cursor)
}
