//! Reads the caller's conversations, inbox and small lists in one request, or only their changes since an earlier one.

use super::calls::RunningCalls;
use super::conversations::ConversationJson;
use super::directory::Names;
use super::groups::GroupJson;
use super::inbox::InboxSummary;
use super::later::{DraftList, Later, ScheduledList};
use super::paging::CursorState;
use super::sidebar::SidebarJson;
use actix_web::http::Method;
use data_encoding::BASE64URL_NOPAD as BASE64;
use lockstep_chat::{
    ChannelName, Extent, Invalid, OwnChanges, OwnConversation, OwnPage, ReadChanges, ReadOwnPage, Since, SmallLists,
    Unread, UserName,
};
use lockstep_gateway::endpoint::parameters::Value;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::ApiError;
use lockstep_gateway::json::Id;
use serde::Serialize;
use utoipa::ToSchema;
use utoipa::openapi::schema::{ObjectBuilder, Type};

const TEXT_BYTES_MAX: usize = 128;

/// An unusable text counts as none, because a client may have kept it from another release.
struct Earlier(Option<Since>);

impl Earlier {
    fn encode(since: &Since) -> String {
        BASE64.encode(&postcard::to_vec(since).unwrap_or_default())
    }

    fn decode(text: &str) -> Option<Since> {
        if text.len() > TEXT_BYTES_MAX {
            return None;
        }
        postcard::from_bytes(&BASE64.decode(text.as_bytes()).ok()?).ok()
    }
}

impl Value for Earlier {
    const DEFAULT: Option<Self> = Some(Self(None));

    fn parse(_: &str, text: &str) -> Result<Self, ApiError> {
        Ok(Self(Self::decode(text)))
    }

    fn schema() -> ObjectBuilder {
        ObjectBuilder::new().schema_type(Type::String)
    }
}

struct After(ChannelName);

impl Value for After {
    fn parse(name: &str, text: &str) -> Result<Self, ApiError> {
        let Some(CursorState::Joined { after }) = CursorState::decode(text) else {
            return Err(Invalid::new(name, "is no cursor of this list; take `next` of the page before").into());
        };
        Ok(Self(after))
    }

    fn schema() -> ObjectBuilder {
        ObjectBuilder::new().schema_type(Type::String)
    }
}

parameters! {
    /// Reads the caller's conversations and the inbox's summary, or only their changes since an earlier response.
    ///
    /// The response has the full state after a failover, a restart of the primary or a restore, and after a change of
    /// the user's memberships, groups or closed conversations. Only a full response has further pages, and its inbox
    /// covers all of them. Without `lists=true`, a busy gateway may hold the request for 100 ms.
    pub(super) struct GetChanges {
        /// The `since` of the last response that you have merged. It has at most 128 characters of `A-Za-z0-9_-`, and
        /// is valid for this user at every gateway. If it is absent or invalid, the response has the full state.
        since: Earlier,
        /// `true` adds `lists`.
        lists: Option<bool>,
        /// The profiles that the client has kept: up to 100 usernames, separated by commas.
        people: Option<Names>,
        /// The `since` of a response that came before the client read these profiles.
        people_since: Earlier,
        /// The `next` of the previous page. The other parameters then have no effect.
        after: Option<After>,
    }
}

impl GetChanges {
    fn read(&self, user: UserName) -> ReadChanges {
        ReadChanges {
            has_lists: self.lists == Some(true),
            people: self.people.as_ref().map(Names::users).unwrap_or_default(),
            people_since: self.people_since.0.map(Box::new),
            ..ReadChanges::of(user, self.since.0)
        }
    }
}

#[derive(Serialize, ToSchema)]
struct ChangedConversation<'a> {
    #[serde(flatten)]
    conversation: ConversationJson<'a>,
    /// Of two read positions, the one with the higher revision is the later one. Null is the lowest.
    read_revision: Option<Id>,
}

impl<'a> From<&'a OwnConversation> for ChangedConversation<'a> {
    fn from(own: &'a OwnConversation) -> Self {
        Self {
            conversation: ConversationJson::of(&own.listed, own.is_closed),
            read_revision: own.read_revision.map(Id),
        }
    }
}

#[derive(Serialize, ToSchema)]
struct ChangedInbox<'a> {
    /// If false, it has only the items of `conversations` and of channels that the caller has not joined, and no levels.
    whole: bool,
    #[serde(flatten)]
    summary: InboxSummary<'a>,
}

/// Each list as its own endpoint returns it. A list is null if it has a further page or exceeds about 64 KiB. Read it
/// from its endpoint then.
#[derive(Serialize, ToSchema)]
#[schema(as = SmallLists)]
struct ListsJson<'a> {
    sidebar: Option<SidebarJson>,
    later: Option<Later>,
    scheduled: Option<ScheduledList<'a>>,
    drafts: Option<DraftList<'a>>,
    calls: Option<RunningCalls<'a>>,
}

impl<'a> From<&'a SmallLists> for ListsJson<'a> {
    fn from(lists: &'a SmallLists) -> Self {
        Self {
            sidebar: lists.sidebar.clone().map(SidebarJson::from),
            later: lists.later.clone().map(Later::from),
            scheduled: lists.scheduled.as_ref().map(ScheduledList::from),
            drafts: lists.drafts.as_ref().map(DraftList::from),
            calls: lists.calls.as_ref().map(RunningCalls::from),
        }
    }
}

/// With `after`, it has only `conversations` and `next`.
#[derive(Default, Serialize, ToSchema)]
#[schema(as = OwnChanges)]
pub(super) struct ChangesJson<'a> {
    /// For the next request.
    #[serde(skip_serializing_if = "Option::is_none")]
    since: Option<String>,
    /// Whether `conversations` and its further pages have all of the caller's conversations.
    #[serde(skip_serializing_if = "Option::is_none")]
    whole: Option<bool>,
    /// Sorted by key, at most 1,000. The list may include an unchanged conversation.
    conversations: Vec<ChangedConversation<'a>>,
    /// The `after` of the next page, if there is one.
    next: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    inbox: Option<ChangedInbox<'a>>,
    /// All groups. Absent if they are unchanged.
    #[serde(skip_serializing_if = "Option::is_none")]
    groups: Option<Vec<GroupJson>>,
    /// With `people`: those whose profile may have changed, so read them again from the directory. The others are
    /// unchanged, except for `invitation_expires_at` and `seen_at`. All are stale for a guest, and without a valid
    /// `people_since`.
    #[serde(skip_serializing_if = "Option::is_none")]
    stale_people: Option<Vec<&'a str>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    lists: Option<ListsJson<'a>>,
}

impl<'a> ChangesJson<'a> {
    fn of_page(page: &'a OwnPage) -> Self {
        Self {
            conversations: page.conversations.iter().map(ChangedConversation::from).collect(),
            next: page.next.clone().and_then(|after| CursorState::Joined { after }.encode()),
            ..Self::default()
        }
    }

    fn of(changes: &'a OwnChanges, has_people: bool) -> Self {
        let Unread { since, extent, page, inbox } = &changes.unread;
        Self {
            since: Some(Earlier::encode(since)),
            whole: Some(*extent == Extent::Whole),
            inbox: Some(ChangedInbox { whole: *extent != Extent::Difference, summary: inbox.into() }),
            groups: changes.groups.as_ref().map(|all| all.iter().cloned().map(GroupJson::from).collect()),
            stale_people: has_people.then(|| changes.stale_people.iter().map(UserName::as_str).collect()),
            lists: changes.lists.as_ref().map(ListsJson::from),
            ..Self::of_page(page)
        }
    }
}

impl Endpoint for GetChanges {
    const SPEC: Spec = Spec::new("my_changes", Method::GET, "/v1/me/changes", Rights::Read);
    type Body = ();
    type Answer<'a> = ChangesJson<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let user = context.me()?;
        if let Some(After(after)) = self.after {
            let page = context.read_own(ReadOwnPage { user, after }).await?;
            return Reply::of(&ChangesJson::of_page(&page));
        }

        // The web app asks for the lists when it opens, and a person waits for that.
        if self.lists != Some(true) {
            context.api.service.batcher.wait(&user).await;
        }
        let changes = context.read_own(self.read(user)).await?;
        Reply::of(&ChangesJson::of(&changes, self.people.is_some()))
    }
}
