//! The bookmarks of a conversation.

use actix_web::http::{Method, StatusCode};
use lockstep_chat::{
    BookmarkChange, BookmarkId, BookmarkUrl, ChangeBookmarks, ChannelName, Invalid, Label, ReadBookmarks,
};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Route, Spec, parameters};
use lockstep_gateway::error::Code;
use lockstep_gateway::json::Id;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

const ALL: &str = "/v1/channels/{channel}/bookmarks";
const ONE: &str = "/v1/channels/{channel}/bookmarks/{id}";
const OF_CHANGES: &[Code] =
    &[Code::ChannelNotFound, Code::ChannelArchived, Code::ChannelReadOnly, Code::BookmarkNotFound];

pub(super) fn routes() -> Vec<Route> {
    vec![Route::of::<List>(), Route::of::<Add>(), Route::of::<Edit>(), Route::of::<Remove>()]
}

fn title_of(text: &str) -> Result<Label, Invalid> {
    Label::new(text.trim()).map_err(|_| Invalid::new("title", "a title has 1 to 80 characters, and no line breaks"))
}

#[derive(Serialize, ToSchema)]
pub(super) struct ChangedBookmark {
    id: Id,
}

parameters! {
    /// Lists the bookmarks of a conversation, the oldest first.
    pub(super) struct List {
        /// The channel's name.
        channel: ChannelName,
    }
}

#[derive(Serialize, ToSchema)]
#[schema(as = Bookmark)]
struct BookmarkJson<'a> {
    id: Id,
    title: &'a str,
    url: &'a str,
}

#[derive(Serialize, ToSchema)]
pub(super) struct BookmarkList<'a> {
    bookmarks: Vec<BookmarkJson<'a>>,
}

impl Endpoint for List {
    const SPEC: Spec = Spec::new("bookmarks", Method::GET, ALL, Rights::Read).errors(&[Code::ChannelNotFound]);
    type Body = ();
    type Answer<'a> = BookmarkList<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let all = context.read(ReadBookmarks { channel: self.channel }).await?;
        let shown =
            all.iter().map(|one| BookmarkJson { id: Id(one.id.0), title: one.title.as_str(), url: one.url.as_str() });
        Reply::of(&BookmarkList { bookmarks: shown.collect() })
    }
}

parameters! {
    /// Adds a bookmark to a conversation, which can have 30. Everybody who may post there can change its bookmarks,
    /// except for guests. The server never fetches the URL. Assistants have no access to bookmarks.
    pub(super) struct Add {
        /// The channel's name.
        channel: ChannelName,
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewBookmark {
    /// 1 to 80 characters.
    title: String,
    /// It begins with `https://` or `http://`, and has at most 2,000 bytes.
    url: String,
}

impl JsonBody for NewBookmark {
    const EXAMPLE: &str = r#"{"title": "Launch plan", "url": "https://example.org/plan"}"#;
}

impl Endpoint for Add {
    const SPEC: Spec = Spec::new("add_bookmark", Method::POST, ALL, Rights::All)
        .statuses(&[StatusCode::CREATED])
        .errors(&[Code::ChannelNotFound, Code::ChannelArchived, Code::ChannelReadOnly, Code::TooManyKept])
        .answer_bytes(0);
    type Body = NewBookmark;
    type Answer<'a> = ChangedBookmark;

    async fn handle(self, context: &Context<'_>, new: NewBookmark) -> Answered<Self> {
        let change = BookmarkChange::Add { title: title_of(&new.title)?, url: BookmarkUrl::new(&new.url)? };
        let done = context.write(ChangeBookmarks { channel: self.channel, change: change.into() }).await?;
        Reply::of(&ChangedBookmark { id: Id(done.at) })
    }
}

parameters! {
    /// Changes the title or the URL of a bookmark.
    pub(super) struct Edit {
        /// The channel's name.
        channel: ChannelName,
        /// The bookmark's id.
        id: BookmarkId,
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct BookmarkPatch {
    title: Option<String>,
    url: Option<String>,
}

impl JsonBody for BookmarkPatch {
    const EXAMPLE: &str = r#"{"title": "Print proofs"}"#;
}

impl Endpoint for Edit {
    const SPEC: Spec = Spec::new("edit_bookmark", Method::PATCH, ONE, Rights::All).errors(OF_CHANGES).answer_bytes(0);
    type Body = BookmarkPatch;
    type Answer<'a> = ChangedBookmark;

    async fn handle(self, context: &Context<'_>, patch: BookmarkPatch) -> Answered<Self> {
        let title = patch.title.as_deref().map(title_of).transpose()?;
        let url = patch.url.as_deref().map(BookmarkUrl::new).transpose()?;
        let change = BookmarkChange::Edit { id: self.id, title, url }.into();

        context.write(ChangeBookmarks { channel: self.channel, change }).await?;
        Reply::of(&ChangedBookmark { id: Id(self.id.0) })
    }
}

parameters! {
    /// Removes a bookmark.
    pub(super) struct Remove {
        /// The channel's name.
        channel: ChannelName,
        /// The bookmark's id.
        id: BookmarkId,
    }
}

impl Endpoint for Remove {
    const SPEC: Spec =
        Spec::new("remove_bookmark", Method::DELETE, ONE, Rights::All).errors(OF_CHANGES).answer_bytes(0);
    type Body = ();
    type Answer<'a> = ChangedBookmark;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let change = BookmarkChange::Remove(self.id).into();
        context.write(ChangeBookmarks { channel: self.channel, change }).await?;
        Reply::of(&ChangedBookmark { id: Id(self.id.0) })
    }
}
