//! Lists and saves the caller's drafts.

use crate::v1::paging::CursorState;
use actix_web::http::Method;
use lockstep_chat::{ChannelName, Draft, DraftLocation, DraftPage, ReadDrafts, SaveDraft, Text};
use lockstep_gateway::endpoint::values::Cursor;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Route, Spec, parameters};
use lockstep_gateway::error::Code;
use lockstep_gateway::json::{Id, Instant};
use lockstep_parse::names;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

pub(super) fn routes() -> Vec<Route> {
    vec![Route::of::<Save>(), Route::of::<List>()]
}

parameters! {
    /// Lists the caller's drafts. Only very long ones need a second page.
    struct List {
        /// The `next` of the previous page.
        cursor: Cursor,
    }

    /// Replaces the caller's draft of a conversation or a thread, unless another device has changed it.
    ///
    /// A user has one draft for each conversation and thread, and at most 200. After `changed_meanwhile`, read the
    /// draft again and merge the texts. Each save is a replicated write, so save after a pause in typing.
    struct Save {
        /// The channel's name.
        channel: ChannelName,
    }
}

#[derive(Serialize, ToSchema)]
#[schema(as = Draft)]
pub struct DraftJson<'a> {
    channel: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    thread: Option<Id>,
    text: &'a str,
    revision: Id,
    saved_at: Instant,
}

impl<'a> From<&'a Draft> for DraftJson<'a> {
    fn from(Draft { place, text, revision, saved_at }: &'a Draft) -> Self {
        Self {
            channel: place.channel.as_str(),
            thread: place.thread.map(Id),
            text: text.as_str(),
            revision: Id(*revision),
            saved_at: Instant(*saved_at),
        }
    }
}

#[derive(Serialize, ToSchema)]
pub(in crate::v1) struct DraftList<'a> {
    drafts: Vec<DraftJson<'a>>,
    /// The `cursor` of the next page, if there is one.
    next: Option<String>,
    has_more: bool,
}

impl<'a> From<&'a DraftPage> for DraftList<'a> {
    fn from(DraftPage { drafts, has_more }: &'a DraftPage) -> Self {
        let last = if *has_more { drafts.last() } else { None };
        let next = last.and_then(|last| CursorState::Drafts { after: last.place.clone() }.encode());
        Self { drafts: drafts.iter().map(DraftJson::from).collect(), next, has_more: *has_more }
    }
}

impl Endpoint for List {
    const SPEC: Spec = Spec::new("drafts", Method::GET, "/v1/drafts", Rights::Read);
    type Body = ();
    type Answer<'a> = DraftList<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let decode = |text: &str| {
            if let CursorState::Drafts { after } = CursorState::decode(text)? { Some(after) } else { None }
        };
        let read = ReadDrafts { user: context.me()?, after: self.cursor.decode(decode)? };
        let page = context.read_own(read).await?;
        Reply::of(&DraftList::from(&page))
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct NewDraft {
    /// An empty text removes the draft.
    #[schema(max_length = 40_000)]
    text: String,
    /// The first message of the thread.
    thread: Option<String>,
    /// The revision that this device has seen last. Null if it knows no draft here.
    revision: Option<String>,
}

impl JsonBody for NewDraft {
    const EXAMPLE: &str = r#"{"text": "Could you", "revision": null}"#;
}

#[derive(Serialize, ToSchema)]
struct SavedDraft {
    /// Null after a removal.
    revision: Option<Id>,
}

impl Endpoint for Save {
    const SPEC: Spec = Spec::new("save_draft", Method::PUT, "/v1/channels/{channel}/draft", Rights::All)
        .errors(&[Code::ChannelNotFound, Code::ChangedMeanwhile, Code::TooManyKept])
        .answer_bytes(0);
    type Body = NewDraft;
    type Answer<'a> = SavedDraft;

    async fn handle(self, context: &Context<'_>, new: NewDraft) -> Answered<Self> {
        let id = |text: &Option<String>| text.as_deref().map(names::id).transpose();
        let place = DraftLocation { channel: self.channel, thread: id(&new.thread)? }.into();
        let text = (!new.text.is_empty()).then(|| Text::new(&new.text)).transpose()?;
        let done = context.write(SaveDraft { place, text, replaces: id(&new.revision)? }).await?;
        Reply::of(&SavedDraft { revision: (!new.text.is_empty()).then_some(Id(done.at)) })
    }
}
