//! Lists, shows and exports alerts. An alert is a message, so the readers of its channel see it.

mod acts;
mod open;

pub use open::{AnsweredAlerts, OpenAlertsJson};

use super::on_call::find_team;
use crate::export::Export;
use actix_web::http::Method;
use lockstep_chat::{
    AlertId, AlertList, AlertPage, Page, ReadAlert, ReadAlerts, ReadMessage, ReadReplies, TeamId, UserName,
};
use lockstep_gateway::endpoint::values::Limit;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Route, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::Id;
use lockstep_gateway::json::alerts::{AlertDetailsJson, AlertJson};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

const REPLIES_PER_READ: u32 = 200;

pub(super) fn routes() -> Vec<Route> {
    [Route::of::<List>(), Route::of::<Get>(), Route::of::<GetExport>()]
        .into_iter()
        .chain(acts::routes())
        .chain(open::routes())
        .collect()
}

parameters! {
    /// Lists alerts, the newest first.
    struct List {
        /// `open` by default: the alerts that are firing or acknowledged.
        state: AlertList,
        /// Only the alerts of this on-call team.
        team: Option<UserName>,
        /// The maximum number of alerts on the page. A page never has more than 100.
        limit: Limit,
        /// The `next` of the previous page.
        before: Option<AlertId>,
    }

    /// Reads an alert with its timeline.
    struct Get {
        /// The alert's id.
        id: AlertId,
    }

    /// Exports an alert as Markdown. The timeline and the replies of its thread are in one list, by time.
    struct GetExport {
        /// The alert's id.
        id: AlertId,
    }
}

#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = AlertList)]
pub struct AlertListJson {
    pub alerts: Vec<AlertJson>,
    /// The `before` of the next page, if there is one.
    pub next: Option<Id>,
    /// The number of open alerts, on all pages.
    pub open: u32,
    /// The number of open alerts that are not acknowledged.
    pub firing: u32,
}

async fn id_of_team(context: &Context<'_>, name: Option<&UserName>) -> Result<Option<TeamId>, ApiError> {
    let Some(name) = name else { return Ok(None) };
    Ok(Some(find_team(context, name).await?.team.id))
}

impl Endpoint for List {
    const SPEC: Spec = Spec::new("alerts", Method::GET, "/v1/alerts", Rights::Read).errors(&[Code::OnCallTeamNotFound]);
    type Body = ();
    type Answer<'a> = AlertListJson;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let team = id_of_team(context, self.team.as_ref()).await?;
        let read = ReadAlerts { list: self.state, team, before: self.before, limit: self.limit.0 };
        let AlertPage { alerts, next, open, firing, .. } = context.read(read).await?;
        let alerts = alerts.iter().map(AlertJson::from).collect();
        Reply::of(&AlertListJson { alerts, next: next.map(|id| Id(id.0)), open, firing })
    }
}

impl Endpoint for Get {
    const SPEC: Spec = Spec::new("alert", Method::GET, "/v1/alerts/{id}", Rights::Read).errors(&[Code::AlertNotFound]);
    type Body = ();
    type Answer<'a> = AlertDetailsJson;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&AlertDetailsJson::from(&context.read(ReadAlert { id: self.id }).await?))
    }
}

#[derive(Serialize, Deserialize, ToSchema)]
pub struct AlertExport {
    /// A name for the file.
    pub name: String,
    /// All times are in UTC. It has the first 512 KiB of the replies, and says so if there are more.
    pub markdown: String,
}

async fn markdown(context: &Context<'_>, id: AlertId) -> Result<String, ApiError> {
    let story = context.read(ReadAlert { id }).await?;
    let author = context.read(ReadMessage { id: id.0 }).await?.message.user;
    let mut export = Export::new(&story, &author);

    let mut page = Page { limit: REPLIES_PER_READ, before: None, after: None, ascending: true };
    loop {
        let replies = context.read(ReadReplies { id: id.0, page }).await?;
        for reply in replies.messages.iter() {
            export.add_reply(reply, replies.notes_of(reply.id));
        }

        match replies.next() {
            Some(last) if !export.is_cut => page = page.beyond(last),
            Some(_) | None => return Ok(export.finish()),
        }
    }
}

impl Endpoint for GetExport {
    const SPEC: Spec = Spec::new("export_alert", Method::GET, "/v1/alerts/{id}/export", Rights::Read)
        .errors(&[Code::AlertNotFound, Code::MessageNotFound]);
    type Body = ();
    type Answer<'a> = AlertExport;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let markdown = markdown(context, self.id).await?;
        Reply::of(&AlertExport { name: format!("alert-{}.md", self.id), markdown })
    }
}
