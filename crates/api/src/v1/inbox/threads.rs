//! The threads that the caller follows or has not read, and how far the caller has read them.

use super::{OwnList, ordered_by_time};
use actix_web::http::Method;
use lockstep_chat::{
    Annotated, FollowThread, MarkThreadRead, MarkThreadUnread, ReadThreadState, ReadThreads, ReadUnreadThreads,
};
use lockstep_gateway::endpoint::values::{Cursor, Limit};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::Code;
use lockstep_gateway::json::Id;
use lockstep_gateway::json::messages::MessageJson;
use lockstep_protocol::ids::Timestamp;
use serde::Serialize;
use utoipa::ToSchema;

const FOLLOW: &str = "/v1/messages/{thread}/follow";
const ERRORS: &[Code] = &[Code::MessageNotFound];

parameters! {
    /// Lists the threads that the caller follows, in pages. A thread moves to the top with the caller's own reply, and
    /// with the first reply that the caller has not read.
    pub(super) struct ListThreads {
        /// The maximum number of threads on the page.
        limit: Limit,
        /// The `next` of the previous page.
        cursor: Cursor,
    }

    /// Lists the threads with unread replies in the caller's conversations, also those that the caller does not follow.
    ///
    /// A reply without `broadcast` is unread while it is newer than the caller's read positions in both the
    /// conversation and the thread. Muted conversations are left out, and so are replies that are the caller's own,
    /// done, deleted or imported. A request examines the newest 500 replies of each conversation, and 10,000 in all.
    pub(super) struct ListUnreadThreads {}

    /// Shows whether the caller follows a thread, and how far the caller has read it.
    pub(super) struct GetFollow {
        /// The id of any message of the thread.
        thread: Timestamp,
    }

    /// Follows a thread. Its replies reach the caller's inbox from now on.
    ///
    /// A user automatically follows a thread after beginning it, replying in it or being mentioned in it, and follows
    /// all threads of a direct message. After unfollowing, the user follows again after a mention, an own reply or a
    /// direct reply. In an imported thread, the first author and the authors of the last 50 replies follow.
    pub(super) struct Follow {
        /// The id of any message of the thread.
        thread: Timestamp,
    }

    /// Unfollows a thread. Its replies leave the caller's inbox.
    pub(super) struct Unfollow {
        /// The id of any message of the thread.
        thread: Timestamp,
    }

    /// Records that the caller has read a thread up to a reply.
    pub(super) struct SetThreadRead {
        /// The id of any message of the thread.
        thread: Timestamp,
        /// The last reply that the caller has read. It may be older than the stored one.
        id: Timestamp,
        /// With true, the caller follows the thread, and all later replies are new.
        unread: Option<bool>,
    }
}

#[derive(Serialize, ToSchema)]
struct FollowedThread<'a> {
    /// The first message.
    message: MessageJson<'a>,
    /// The last reply that the caller has read.
    read: Option<Id>,
}

#[derive(Serialize, ToSchema)]
pub(super) struct ThreadPage<'a> {
    threads: Vec<FollowedThread<'a>>,
    /// The `cursor` of the next page, if there is one.
    next: Option<String>,
    /// It can be true although the page is short or empty.
    has_more: bool,
}

impl Endpoint for ListThreads {
    const SPEC: Spec = Spec::new("threads", Method::GET, "/v1/threads", Rights::Read);
    type Body = ();
    type Answer<'a> = ThreadPage<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let Limit(limit) = self.limit;
        let before = OwnList::Threads.before(&self.cursor)?;
        let Annotated { page, by_id } = context.read_own(ReadThreads { user: context.me()?, limit, before }).await?;
        let page = ordered_by_time(page, |id| Some(by_id.get(&id)?.active_at));
        let threads = page.messages.iter().map(|message| FollowedThread {
            read: by_id.get(&message.id).and_then(|state| state.read).map(Id),
            message: MessageJson::new(message, page.notes_of(message.id)),
        });
        let next = OwnList::Threads.cursor(page.next());
        Reply::of(&ThreadPage { threads: threads.collect(), next, has_more: page.has_more })
    }
}

#[derive(Serialize, ToSchema)]
struct UnreadThread {
    channel: String,
    /// The id of the first message.
    thread: Id,
    /// The oldest unread reply.
    first: Id,
    /// The newest unread reply.
    last: Id,
    /// The number of unread replies.
    count: u32,
}

#[derive(Serialize, ToSchema)]
pub(super) struct UnreadThreadList {
    threads: Vec<UnreadThread>,
    /// Whether a limit has left replies out.
    has_more: bool,
}

impl Endpoint for ListUnreadThreads {
    const SPEC: Spec = Spec::new("unread_threads", Method::GET, "/v1/threads/unread", Rights::Read);
    type Body = ();
    type Answer<'a> = UnreadThreadList;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let user = context.me()?;
        let read = context.caller.asks_as(&user, ReadUnreadThreads { user: user.clone() });
        let found = context.api.service.read_or_empty(read).await?;
        let threads = found.threads.into_iter().map(|one| UnreadThread {
            channel: one.channel.to_string(),
            thread: Id(one.thread),
            first: Id(one.first),
            last: Id(one.last),
            count: one.count,
        });
        Reply::of(&UnreadThreadList { threads: threads.collect(), has_more: found.has_more })
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct ThreadState {
    following: bool,
    /// The last reply that the caller has read.
    read: Option<Id>,
}

impl Endpoint for GetFollow {
    const SPEC: Spec = Spec::new("thread_state", Method::GET, FOLLOW, Rights::Read).errors(ERRORS).answer_bytes(0);
    type Body = ();
    type Answer<'a> = ThreadState;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let state = context.read_own(ReadThreadState { user: context.me()?, thread: self.thread }).await?;
        Reply::of(&ThreadState { following: state.is_followed, read: state.read.map(Id) })
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct Following {
    following: bool,
}

impl Endpoint for Follow {
    const SPEC: Spec = Spec::new("follow_thread", Method::PUT, FOLLOW, Rights::All).errors(ERRORS).answer_bytes(0);
    type Body = ();
    type Answer<'a> = Following;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.write(FollowThread { thread: self.thread, is_followed: true }).await?;
        Reply::of(&Following { following: true })
    }
}

impl Endpoint for Unfollow {
    const SPEC: Spec = Spec::new("unfollow_thread", Method::DELETE, FOLLOW, Rights::All).errors(ERRORS).answer_bytes(0);
    type Body = ();
    type Answer<'a> = Following;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.write(FollowThread { thread: self.thread, is_followed: false }).await?;
        Reply::of(&Following { following: false })
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct ThreadPosition {
    read: Id,
}

impl Endpoint for SetThreadRead {
    const SPEC: Spec = Spec::new("mark_thread_read", Method::PUT, "/v1/messages/{thread}/read", Rights::All)
        .errors(ERRORS)
        .answer_bytes(0);
    type Body = ();
    type Answer<'a> = ThreadPosition;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let mark = MarkThreadRead { thread: self.thread, id: self.id };
        let done = match self.unread {
            Some(true) => context.write(MarkThreadUnread(mark)).await?,
            Some(false) | None => context.write(mark).await?,
        };
        Reply::of(&ThreadPosition { read: Id(self.id.min(done.at)) })
    }
}
