//! Overrides and swaps, and the link to a person's shifts.
//!
//! Not here: the feed behind that link (`calendar.rs`).

use super::EDIT_ERRORS;
use super::teams::change_team;
use crate::proposals::{new_secret, secret_text, team_now};
use crate::shifts::{OnCallTeamJson, OverrideJson};
use crate::v1::rings::devices::own_pager;
use actix_web::http::Method;
use lockstep_chat::{ChangePager, Invalid, OVERRIDES_MAX, OnCallChange, PagerChange, Refusal, ShiftOverride, UserName};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Route, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

pub(super) fn routes() -> Vec<Route> {
    vec![Route::of::<ChangeOverrides>(), Route::of::<LinkCalendar>()]
}

parameters! {
    /// Adds and removes overrides in one write. A swap adds two. The team's members and the admins may do this.
    struct ChangeOverrides {
        /// The key or the handle of the team's group.
        team: UserName,
    }

    /// Returns the URL of a calendar feed with the caller's shifts. The first request creates it. The feed covers the
    /// last 7 days and the next 180.
    struct LinkCalendar {
        /// With true, a new URL replaces the old one.
        renew: Option<bool>,
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct OverridesChange {
    /// A new override wins over the older ones.
    #[serde(default)]
    add: Vec<OverrideJson>,
    /// Each as the team lists it.
    #[serde(default)]
    remove: Vec<OverrideJson>,
}

impl JsonBody for OverridesChange {
    const EXAMPLE: &str =
        r#"{"add": [{"user": "ada", "from": "2027-03-16T08:00:00Z", "until": "2027-03-17T08:00:00Z"}]}"#;
}

fn overrides(field: &str, all: Vec<OverrideJson>) -> Result<Vec<ShiftOverride>, ApiError> {
    if all.len() > OVERRIDES_MAX {
        return Err(Invalid::new(field, format!("has {OVERRIDES_MAX} overrides at most; leave some out")).into());
    }
    all.into_iter().map(ShiftOverride::try_from).collect()
}

impl Endpoint for ChangeOverrides {
    const SPEC: Spec = Spec::new("change_overrides", Method::POST, "/v1/on-call/teams/{team}/overrides", Rights::All)
        .errors(EDIT_ERRORS);
    type Body = OverridesChange;
    type Answer<'a> = OnCallTeamJson;

    async fn handle(self, context: &Context<'_>, body: OverridesChange) -> Answered<Self> {
        let add = overrides("add", body.add)?;
        let remove = overrides("remove", body.remove)?;

        let change = OnCallChange::Overrides { add, remove, now: team_now(context.api) };
        Reply::of(&change_team(context, &self.team, change).await?)
    }
}

#[derive(Serialize, ToSchema)]
struct CalendarLink {
    /// It needs no sign-in, so keep it secret. It is revoked by a new password, and when the person loses access.
    url: String,
}

impl Endpoint for LinkCalendar {
    const SPEC: Spec = Spec::new("shift_calendar_link", Method::POST, "/v1/me/shifts/link", Rights::All)
        .errors(&[Code::InvalidOnCall])
        .answer_bytes(0);
    type Body = ();
    type Answer<'a> = CalendarLink;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.check_writer(None).await?;

        if self.renew == Some(true) || own_pager(context).await?.calendar.is_none() {
            let change = Box::new(PagerChange::Calendar(Some(new_secret()?)));
            context.write(ChangePager { user: context.me()?, change }).await?;
        }

        // A retry draws a secret that is not stored. The stored one is missing only if the access has just ended.
        let code = own_pager(context).await?.calendar.ok_or(Refusal::Unauthenticated)?;
        Reply::of(&CalendarLink { url: format!("{}/v1/shifts/{}", context.api.url, secret_text(&code)) })
    }
}
