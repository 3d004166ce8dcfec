//! Lists the caller's new items without their content. Clients count them for their badges.

use super::choices::LevelJson;
use super::reason_name;
use actix_web::http::Method;
use lockstep_chat::{Item, ReadSummary, Summary};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Spec, parameters};
use lockstep_gateway::json::Id;
use serde::Serialize;
use std::collections::BTreeMap;
use std::ops::Not;
use utoipa::ToSchema;

parameters! {
    /// Lists the caller's new inbox items, without the texts.
    ///
    /// Count the items for a badge. Read the summary again after a message that may concern the user, and after the
    /// events `inbox_changed`, `inbox_item` and `conversation_read`, which need a token.
    pub(super) struct GetSummary {}
}

#[derive(Serialize, ToSchema)]
struct NewItem<'a> {
    id: Id,
    channel: &'a str,
    /// `mention`, `direct`, `reply`, `everyone`, `channel`, `keyword` or `reminder`. Reading does not remove a
    /// `reminder`.
    reason: &'static str,
    /// For a reply: the first message of its thread.
    #[serde(skip_serializing_if = "Option::is_none")]
    thread: Option<Id>,
    /// For a reply: whether the channel shows it, too.
    #[serde(skip_serializing_if = "Not::not")]
    broadcast: bool,
    /// An edit added the mention, or a streamed message ended behind the read position. Reading does not remove such an
    /// item, so mark it as done.
    #[serde(skip_serializing_if = "Not::not")]
    edited: bool,
}

impl<'a> From<&'a Item> for NewItem<'a> {
    fn from(Item { id, channel, reason, thread, is_from_edit }: &'a Item) -> Self {
        Self {
            id: Id(*id),
            channel: channel.as_str(),
            reason: reason_name(*reason),
            thread: thread.map(|(thread, _)| Id(thread)),
            broadcast: thread.is_some_and(|(_, is_shown)| is_shown),
            edited: *is_from_edit,
        }
    }
}

#[derive(Serialize, ToSchema)]
pub(in crate::v1) struct InboxSummary<'a> {
    /// Newest first. Up to 100 of each thread and of each reason in a conversation, and 5,000 in all.
    items: Vec<NewItem<'a>>,
    /// Whether there may be more than these.
    has_more: bool,
    /// The caller's conversations whose level is not `mentions`.
    levels: BTreeMap<&'a str, LevelJson>,
}

impl<'a> From<&'a Summary> for InboxSummary<'a> {
    fn from(summary: &'a Summary) -> Self {
        let levels = summary.levels.iter().map(|(channel, level)| (channel.as_str(), (*level).into())).collect();
        let items = summary.items.iter().map(NewItem::from).collect();
        Self { items, has_more: summary.has_more, levels }
    }
}

impl Endpoint for GetSummary {
    const SPEC: Spec = Spec::new("inbox_summary", Method::GET, "/v1/inbox/summary", Rights::Read);
    type Body = ();
    type Answer<'a> = InboxSummary<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.api.service.batcher.wait(&context.me()?).await;
        let summary = context.read_own(ReadSummary { user: context.me()? }).await?;
        Reply::of(&InboxSummary::from(&summary))
    }
}
