//! The inbox: reads what is new for the caller, and the caller's lists of saved and done messages.

mod additions;
mod choices;
mod marks;
mod summary;
mod threads;

pub(super) use summary::InboxSummary;

use super::paging::CursorState;
use actix_web::http::Method;
use lockstep_chat::{Annotated, Invalid, Mark, MessagePage, ReadInbox, ReadMarked, ReadMentions, ReadReacted, Reason};
use lockstep_gateway::endpoint::parameters::Value;
use lockstep_gateway::endpoint::values::{Cursor, Limit};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Route, Spec, parameters};
use lockstep_gateway::error::ApiError;
use lockstep_gateway::json::inbox::{REASONS, reason_name};
use lockstep_gateway::json::messages::MessageJson;
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use utoipa::ToSchema;
use utoipa::openapi::schema::{ObjectBuilder, Type};

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::of::<summary::GetSummary>(),
        Route::of::<Inbox>(),
        Route::of::<threads::SetThreadRead>(),
        Route::of::<threads::ListThreads>(),
        Route::of::<threads::ListUnreadThreads>(),
        Route::of::<threads::GetFollow>(),
        Route::of::<threads::Follow>(),
        Route::of::<threads::Unfollow>(),
        Route::of::<marks::AddDone>(),
        Route::of::<marks::RemoveDone>(),
        Route::of::<marks::AddManyDone>(),
        Route::of::<marks::AddSaved>(),
        Route::of::<marks::RemoveSaved>(),
        Route::of::<choices::Choose>(),
        Route::of::<additions::ListAdditions>(),
        Route::of::<additions::Dismiss>(),
    ]
}

/// One of the caller's lists. Cursors hold it, so add variants at the end.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum OwnList {
    New,
    Saved,
    Done,
    Threads,
    Mentions,
    Reactions,
}

impl OwnList {
    fn before(self, cursor: &Cursor) -> Result<Option<Timestamp>, Invalid> {
        cursor.decode(|text| match CursorState::decode(text)? {
            CursorState::Own { list, before } if list == self => Some(before),
            _ => None,
        })
    }

    fn cursor(self, before: Option<Timestamp>) -> Option<String> {
        CursorState::Own { list: self, before: before? }.encode()
    }
}

/// For a list that is not in the order of the ids. Its next page begins at the time of this page's last message.
fn ordered_by_time(page: MessagePage, time_of: impl Fn(Timestamp) -> Option<Timestamp>) -> MessagePage {
    MessagePage { stopped_at: page.stopped_at.or_else(|| time_of(page.messages.last()?)), ..page }
}

impl Value for OwnList {
    const DEFAULT: Option<Self> = Some(Self::New);

    fn parse(name: &str, text: &str) -> Result<Self, ApiError> {
        match text {
            "new" => Ok(Self::New),
            "saved" => Ok(Self::Saved),
            "done" => Ok(Self::Done),
            "mentions" => Ok(Self::Mentions),
            "reactions" => Ok(Self::Reactions),
            _ => Err(Invalid::new(name, "must be new, saved, done, mentions or reactions").into()),
        }
    }

    fn schema() -> ObjectBuilder {
        ObjectBuilder::new().schema_type(Type::String).enum_values(Some([
            "new",
            "saved",
            "done",
            "mentions",
            "reactions",
        ]))
    }
}

parameters! {
    /// Reads the messages that are new for the caller, newest first, in pages.
    ///
    /// A message is new for a user who may read it and did not write it. Imported messages are never new. A reaction is
    /// not an item, and notifies nobody.
    ///
    /// An item leaves the inbox when the user reads the conversation (which does not cover replies without `broadcast`)
    /// or the thread, marks it as done, unfollows the thread, or mutes the conversation (mentions stay). It also leaves
    /// after a deletion, retention, an edit that removes the mention, or lost access. Posting removes no item. Only
    /// "done" removes a reminder, a mention that an edit has added, and a streamed message that mentions the user or
    /// ends behind their read position.
    pub(super) struct Inbox {
        /// `saved` and `done` have the messages that the caller has marked so, sorted by id. `mentions` also has
        /// mentions that were read, and those by group or keyword, but not those that an edit has added. `reactions`
        /// has the caller's own messages to which others have reacted, the latest reaction first.
        list: OwnList,
        /// Only new messages with one of these reasons. Send it with each page.
        reason: Vec<Reason>,
        /// The maximum number of items on the page. A page of long messages has fewer.
        limit: Limit,
        /// The `next` of the previous page.
        cursor: Cursor,
    }
}

#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = InboxItem)]
pub struct ItemJson<'a> {
    /// Null outside the list `new`. Otherwise the first that applies: `reminder` (also for an own message), `mention`
    /// (also by a group, by an edit, or in a public channel that the user has not joined), `keyword` (in the user's
    /// channels), `direct`, `reply` (in a followed thread), `everyone` (`@channel`, `@here` or `@everyone`, if the user
    /// was a member by then), `channel` (at the level `all` or `all_with_replies`). The last two do not apply to
    /// replies without `broadcast`. An `@channel` that an edit adds reaches only members who have not read that far,
    /// and a group that an edit adds notifies nobody.
    pub reason: Option<&'a str>,
    pub message: MessageJson<'a>,
}

#[derive(Serialize, Deserialize, ToSchema)]
pub struct InboxPage<'a> {
    #[serde(borrow)]
    pub items: Vec<ItemJson<'a>>,
    /// The `cursor` of the next page, if there is one.
    pub next: Option<String>,
    /// It can be true although the page is short or empty.
    pub has_more: bool,
}

impl Inbox {
    async fn read(&self, context: &Context<'_>) -> Result<Annotated<MessagePage, Reason>, ApiError> {
        let user = context.me()?;
        let Limit(limit) = self.limit;
        let before = self.list.before(&self.cursor)?;
        let reasons = Vec::from_iter(REASONS.into_iter().filter(|reason| self.reason.contains(reason)));
        let page = match self.list {
            OwnList::New | OwnList::Threads => {
                return context.read_own(ReadInbox { user, reasons, limit, before }).await;
            }
            _ if !reasons.is_empty() => {
                return Err(Invalid::new("reason", "works only with the list `new`; leave one of the two out").into());
            }
            OwnList::Saved => context.read_own(ReadMarked { user, mark: Mark::Saved, limit, before }).await?,
            OwnList::Done => context.read_own(ReadMarked { user, mark: Mark::Done, limit, before }).await?,
            OwnList::Mentions => context.read_own(ReadMentions { user, limit, before }).await?,
            OwnList::Reactions => {
                let Annotated { page, by_id } = context.read_own(ReadReacted { user, limit, before }).await?;
                ordered_by_time(page, |id| by_id.get(&id).copied())
            }
        };
        Ok(Annotated { page, by_id: BTreeMap::new() })
    }
}

impl Endpoint for Inbox {
    const SPEC: Spec = Spec::new("inbox", Method::GET, "/v1/inbox", Rights::Read);
    type Body = ();
    type Answer<'a> = InboxPage<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let Annotated { page, by_id } = self.read(context).await?;
        let items = page.messages.iter().map(|message| ItemJson {
            reason: by_id.get(&message.id).copied().map(reason_name),
            message: MessageJson::new(message, page.notes_of(message.id)),
        });
        Reply::of(&InboxPage { items: items.collect(), next: self.list.cursor(page.next()), has_more: page.has_more })
    }
}
