//! Lists, adds, changes and removes on-call teams.

use super::{find_team, team_to_change, updates};
use crate::proposals::team_now;
use crate::shifts::{OnCallTeamJson, PolicyJson, RotationJson, default_rotation, named};
use actix_web::http::{Method, StatusCode};
use lockstep_chat::{
    AddOnCallTeam, ChangeOnCallTeam, EscalationPolicy, NewOnCallTeam, OnCallChange, OnCallRefusal, Packed, PolicyStep,
    ROTATION_PEOPLE_MAX, ReadOnCallTeams, Refusal, Rotation, StepTarget, TeamId, TeamView, UserName,
};
use lockstep_gateway::auth::secrets;
use lockstep_gateway::endpoint::bodies::only_one;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Route, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_parse::names;
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

pub(super) fn routes() -> Vec<Route> {
    vec![Route::of::<List>(), Route::of::<Add>(), Route::of::<Change>(), Route::of::<Remove>()]
}

parameters! {
    /// Lists the on-call teams with their shifts. The caller must see a team's channel, and a guest sees none.
    struct List {}

    /// Makes a group an on-call team.
    ///
    /// There can be 100 teams, each with 100 overrides and 50 sources. A step rings at most 100 people. If the group is
    /// removed, `everybody` means the rotation. A new group of that name does not take over, so remove the team and add
    /// it again. A team's channel cannot be archived or removed, and an open alert cannot be edited or deleted
    /// (`on_call_in_use`).
    struct Add {}

    /// Changes an on-call team. Its members and the admins may do this. Open alerts keep their policy until it starts
    /// again, and prevent a change of the channel.
    struct Change {
        /// The key or the handle of the team's group.
        team: UserName,
    }

    /// Removes an on-call team with its sources. Resolve its alerts first. The group and the messages stay.
    struct Remove {
        /// The key or the handle of the team's group.
        team: UserName,
    }
}

#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = OnCall)]
pub struct OnCallJson {
    pub teams: Vec<OnCallTeamJson>,
}

async fn list(context: &Context<'_>) -> Result<OnCallJson, ApiError> {
    let views = context.read(ReadOnCallTeams { team: None }).await?;
    let now = team_now(context.api);
    Ok(OnCallJson { teams: views.iter().map(|view| OnCallTeamJson::of(view, now)).collect() })
}

pub(super) async fn read(context: &Context<'_>, team: TeamId) -> Result<TeamView, ApiError> {
    let found = context.read(ReadOnCallTeams { team: Some(team) }).await?.pop();
    found.ok_or_else(|| Refusal::OnCall(OnCallRefusal::TeamNotFound).into())
}

/// Returns the team as it is afterwards.
pub(super) async fn change_team(
    context: &Context<'_>,
    name: &UserName,
    mut change: OnCallChange,
) -> Result<OnCallTeamJson, ApiError> {
    let before = team_to_change(context, name).await?;
    if let OnCallChange::Policy(policy) = &mut change {
        find_other_teams(context, policy, &before.team.policy.steps).await?;
    }

    let done = context.write(ChangeOnCallTeam { team: before.team.id, change: Box::new(change) }).await?;
    let after = read(context, before.team.id).await?;

    updates::notify(context, &before, &after, done.at).await;
    Ok(OnCallTeamJson::of(&after, team_now(context.api)))
}

impl Endpoint for List {
    const SPEC: Spec = Spec::new("on_call", Method::GET, "/v1/on-call", Rights::Read);
    type Body = ();
    type Answer<'a> = OnCallJson;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&list(context).await?)
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = NewOnCallTeam)]
struct NewTeamJson {
    /// Any handle of a group.
    group: String,
    /// The channel of the team's alerts.
    channel: String,
    /// The zone of the default rotation. UTC by default.
    time_zone: Option<String>,
    /// By default, the members who can be rung take turns, with a handover on Monday at 09:00.
    rotation: Option<RotationJson>,
    /// By default, a round of 15 minutes rings the person on call, and everybody 5 minutes later. It repeats until somebody answers.
    policy: Option<PolicyJson>,
}

impl JsonBody for NewTeamJson {
    const EXAMPLE: &str = r#"{"group": "payments", "channel": "general", "time_zone": "Europe/Berlin"}"#;
}

impl NewTeamJson {
    fn parse(self, now: Timestamp) -> Result<NewOnCallTeam, ApiError> {
        let zone = names::time_zone(self.time_zone.as_deref().unwrap_or("UTC"))?;
        let rotation = self.rotation.map(Rotation::try_from).transpose()?;
        let policy = self.policy.map(EscalationPolicy::try_from).transpose()?;

        Ok(NewOnCallTeam {
            group: names::handle(&self.group)?,
            channel: names::channel(&self.channel)?,
            rotation: rotation.unwrap_or_else(|| default_rotation(zone, now)),
            policy: policy.unwrap_or_else(default_policy),
            ring_key: Packed(secrets::random::<32>()?.to_vec()),
        })
    }
}

fn default_policy() -> EscalationPolicy {
    let first = PolicyStep { after_s: 0, target: StepTarget::OnCall };
    let second = PolicyStep { after_s: 300, target: StepTarget::Everybody };
    EscalationPolicy { steps: vec![first, second], round_s: 900, repeats: 2, until_answered: true }
}

/// Gives each step for another team that team's id. A step of the `former` policy may name one that the caller cannot see.
async fn find_other_teams(
    context: &Context<'_>,
    policy: &mut EscalationPolicy,
    former: &[PolicyStep],
) -> Result<(), ApiError> {
    for step in &mut policy.steps {
        let StepTarget::Team(_, name) = &step.target else { continue };
        let known = former.iter().find(|old| matches!(&old.target, StepTarget::Team(_, group) if group == name));
        step.target = match (find_team(context, name).await, known) {
            (Ok(TeamView { team, .. }), _) => StepTarget::Team(team.id, team.group),
            (Err(error), Some(old)) if error.code() == Code::OnCallTeamNotFound => old.target.clone(),
            (Err(error), _) => return Err(error),
        };
    }
    Ok(())
}

/// Only the stored team tells which members can be rung. A repeated request leaves a changed team alone.
async fn fill_rotation(context: &Context<'_>, id: TeamId) -> Result<(), ApiError> {
    let TeamView { team, people, .. } = read(context, id).await?;
    if team.revision != id.0 {
        return Ok(());
    }

    let members = people.into_iter().filter(|one| one.is_member && one.can_ring);
    let people = members.map(|one| one.user).take(ROTATION_PEOPLE_MAX).collect();
    let change = Box::new(OnCallChange::Rotation(Rotation { people, ..team.rotation }));
    context.write_with_fresh_key(ChangeOnCallTeam { team: id, change }).await.map(drop)
}

impl Endpoint for Add {
    const SPEC: Spec = Spec::new("add_on_call_team", Method::POST, "/v1/on-call/teams", Rights::Admin)
        .statuses(&[StatusCode::CREATED])
        .errors(&[
            Code::GroupNotFound,
            Code::ChannelNotFound,
            Code::ChannelArchived,
            Code::OnCallTeamExists,
            Code::OnCallTeamNotFound,
            Code::CannotBeRung,
            Code::InvalidOnCall,
            Code::ClusterOpen,
        ]);
    type Body = NewTeamJson;
    type Answer<'a> = OnCallTeamJson;

    async fn handle(self, context: &Context<'_>, body: NewTeamJson) -> Answered<Self> {
        let now = team_now(context.api);
        let has_rotation = body.rotation.is_some();

        let mut team = Box::new(body.parse(now)?);
        find_other_teams(context, &mut team.policy, &[]).await?;

        let id = TeamId(context.write(AddOnCallTeam { team }).await?.at);
        if !has_rotation {
            fill_rotation(context, id).await?;
        }

        let added = read(context, id).await?;
        let mut empty = added.clone();
        empty.team.rotation.people.clear();
        updates::notify(context, &empty, &added, id.0).await;
        Reply::of(&OnCallTeamJson::of(&added, now))
    }
}

/// Send exactly one field.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct OnCallTeamChange {
    /// Only an admin may change it.
    channel: Option<String>,
    rotation: Option<RotationJson>,
    policy: Option<PolicyJson>,
    /// The seconds after which an acknowledged alert rings again, up to 7 days. A new team has 4 hours. With 0, only a
    /// new firing ends an acknowledgement.
    acknowledged_s: Option<u32>,
}

impl JsonBody for OnCallTeamChange {
    const EXAMPLE: &str =
        r#"{"policy": {"steps": [{"after_s": 0, "target": "on_call"}], "round_s": 600, "repeats": 2}}"#;
}

impl Endpoint for Change {
    const SPEC: Spec =
        Spec::new("change_on_call_team", Method::PATCH, "/v1/on-call/teams/{team}", Rights::All).errors(&[
            Code::OnCallTeamNotFound,
            Code::NotInOnCallTeam,
            Code::AdminNeeded,
            Code::ChannelNotFound,
            Code::ChannelArchived,
            Code::CannotBeRung,
            Code::InvalidOnCall,
            Code::ClusterOpen,
        ]);
    type Body = OnCallTeamChange;
    type Answer<'a> = OnCallTeamJson;

    async fn handle(self, context: &Context<'_>, body: OnCallTeamChange) -> Answered<Self> {
        let change = only_one::<OnCallTeamChange, _>([
            body.channel.as_deref().map(names::channel).transpose()?.map(OnCallChange::Channel),
            body.rotation.map(Rotation::try_from).transpose()?.map(OnCallChange::Rotation),
            body.policy.map(EscalationPolicy::try_from).transpose()?.map(OnCallChange::Policy),
            body.acknowledged_s.map(|seconds| OnCallChange::AcknowledgedS((seconds > 0).then_some(seconds))),
        ])?;
        Reply::of(&change_team(context, &self.team, change).await?)
    }
}

impl Endpoint for Remove {
    const SPEC: Spec = Spec::new("remove_on_call_team", Method::DELETE, "/v1/on-call/teams/{team}", Rights::Admin)
        .errors(&[Code::OnCallTeamNotFound, Code::OnCallInUse, Code::ClusterOpen]);
    type Body = ();
    type Answer<'a> = OnCallJson;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.require_admin().await?;

        // An admin may also remove the team of a private channel that all its members have left.
        let views = context.api.service.read_as_operator(ReadOnCallTeams { team: None }).await?;
        let team = named(views, &self.team)?.team.id;
        context.write(ChangeOnCallTeam { team, change: Box::new(OnCallChange::Remove) }).await?;

        Reply::of(&list(context).await?)
    }
}
