//! Groups of people: lists, adds, changes and removes them. A guest sees none.

use super::members::MemberList;
use actix_web::http::{Method, StatusCode};
use lockstep_chat::{
    AddGroup, Caller, DEFAULT_CHANNELS_MAX, FoundGroup, GroupChange, GroupOrigin, GroupRole, Label, NewGroup,
    PeopleRefusal, ReadGroupMembers, ReadGroups, Source, UserName, slack,
};
use lockstep_gateway::actions::passwords::confirm_admin;
use lockstep_gateway::endpoint::bodies::present;
use lockstep_gateway::endpoint::values::{Cursor, Limit};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::service::groups::GroupEditor;
use lockstep_parse::names::{self, group_handle};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

const ERRORS: &[Code] = &[
    Code::GroupNotFound,
    Code::GroupConflict,
    Code::ManagedByDirectory,
    Code::UserExists,
    Code::HandleReserved,
    Code::UserNotFound,
    Code::ChannelNotFound,
    Code::ClusterOpen,
];

parameters! {
    /// Lists all groups, sorted by key. A guest sees no groups.
    pub(super) struct ListGroups {}

    /// Lists the members of a group by name.
    pub(super) struct ListMembers {
        /// Any handle of the group.
        group: UserName,
        /// The maximum number of members on the page.
        limit: Limit,
        /// The `next` of the previous page.
        cursor: Cursor,
    }

    /// Adds a group. It takes the fields of a change, too.
    pub(super) struct Create {}

    /// Changes a group, one field after the other. After a failure, send the same request again. A large change runs in
    /// steps of 50 people.
    pub(super) struct Change {
        /// Any handle of the group.
        group: UserName,
    }

    /// Removes a group. Its members keep their channels, and guests stay guests.
    pub(super) struct Remove {
        /// Any handle of the group.
        group: UserName,
    }
}

#[derive(Clone, Copy, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
#[schema(as = GroupRole)]
pub enum RoleJson {
    Admin,
    Guest,
}

#[derive(Serialize, ToSchema)]
#[schema(as = Group)]
pub struct GroupJson {
    /// The first handle. It never changes, and all former handles keep working.
    pub key: String,
    pub handle: String,
    pub title: Option<String>,
    pub slack_id: String,
    /// `admin`, `sso`, `scim` or `ldap`. Only that source changes the title and the members.
    pub source: &'static str,
    /// The public channels that a new member joins.
    pub channels: Vec<String>,
    pub role: Option<RoleJson>,
    pub member_count: u32,
    /// Whether the caller is a member.
    pub joined: bool,
}

impl From<FoundGroup> for GroupJson {
    fn from(FoundGroup { group, is_joined }: FoundGroup) -> Self {
        Self {
            key: group.key.to_string(),
            handle: group.handle.to_string(),
            title: group.title.map(|title| title.to_string()),
            slack_id: slack::group_id(&group.key),
            source: group.origin.source.name(),
            channels: group.channels.iter().map(ToString::to_string).collect(),
            role: group.role.map(|role| if role == GroupRole::Admin { RoleJson::Admin } else { RoleJson::Guest }),
            member_count: group.member_count,
            joined: is_joined,
        }
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct GroupList {
    groups: Vec<GroupJson>,
}

impl Endpoint for ListGroups {
    const SPEC: Spec = Spec::new("groups", Method::GET, "/v1/groups", Rights::Read);
    type Body = ();
    type Answer<'a> = GroupList;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&GroupList { groups: context.read(ReadGroups::All).await?.into_iter().map(Into::into).collect() })
    }
}

impl Endpoint for ListMembers {
    const SPEC: Spec = Spec::new("group_members", Method::GET, "/v1/groups/{group}/members", Rights::Read)
        .errors(&[Code::GroupNotFound]);
    type Body = ();
    type Answer<'a> = MemberList<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let after = self.cursor.decode(|text| UserName::new(text).ok())?;
        Reply::of(&(&context.read(ReadGroupMembers { group: self.group, limit: self.limit.0, after }).await?).into())
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct GroupPatch {
    /// 1 to 40 of a-z, 0-9, dot, _ and -. A new group needs it.
    handle: Option<String>,
    /// Null or an empty text removes it.
    #[serde(default, deserialize_with = "present")]
    #[schema(value_type = Option<String>, max_length = 80)]
    title: Option<Option<String>>,
    /// Up to 20 public channels. All present members join them, too.
    channels: Option<Vec<String>>,
    /// Null removes it. Admins who had their role from the group lose it, and guests stay guests.
    #[serde(default, deserialize_with = "present")]
    #[schema(value_type = Option<RoleJson>)]
    role: Option<Option<RoleJson>>,
    /// The usernames of new members.
    #[serde(default)]
    add: Vec<String>,
    /// The usernames of members who leave.
    #[serde(default)]
    remove: Vec<String>,
    /// The caller's own password. A browser session needs it if the change can give a role.
    password: Option<String>,
}

impl JsonBody for GroupPatch {
    const EXAMPLE: &str = r#"{"handle": "backend", "add": ["ada"]}"#;
}

impl GroupPatch {
    /// Members leave before a new role, and join after it. The channels come first, because a new guest keeps them.
    fn changes(&self) -> Result<Vec<GroupChange>, ApiError> {
        names::check_channel_count("channels", self.channels.as_deref().unwrap_or_default(), DEFAULT_CHANNELS_MAX)?;
        let users = |all: &[String]| all.iter().map(|name| names::handle(name)).collect::<Result<Vec<_>, _>>();
        let title = self.title.as_ref().map(|title| names::line("title", title.as_deref(), Label::new)).transpose()?;
        let channels = self.channels.as_ref().map(|all| all.iter().map(|name| names::channel(name)).collect());
        let role = |role| if let RoleJson::Admin = role { GroupRole::Admin } else { GroupRole::Guest };
        let all = [
            self.handle.as_deref().map(group_handle).transpose()?.map(GroupChange::Handle),
            title.map(|title| GroupChange::Describe(title, String::new())),
            Some(GroupChange::Leave(users(&self.remove)?)),
            channels.transpose()?.map(GroupChange::Channels),
            self.role.map(|given| GroupChange::Role(given.map(role))),
            Some(GroupChange::Join(users(&self.add)?)),
        ];
        Ok(all.into_iter().flatten().collect())
    }

    /// A role, and the channels of guests, give lasting access.
    async fn confirm(&self, context: &Context<'_>, role: Option<GroupRole>) -> Result<(), ApiError> {
        let widens = role.is_some() && (!self.add.is_empty() || self.channels.is_some());
        if widens || self.role.flatten().is_some() {
            return confirm_admin(context, self.password.clone()).await;
        }
        context.require_admin().await
    }
}

async fn find(context: &Context<'_>, group: &UserName) -> Result<FoundGroup, ApiError> {
    let found = context.read(ReadGroups::Named(group.clone())).await?.pop();
    Ok(found.ok_or_else(|| PeopleRefusal::GroupNotFound(group.clone()))?)
}

async fn apply(context: &Context<'_>, group: &UserName, changes: Vec<GroupChange>) -> Result<(), ApiError> {
    let caller = Caller { user: context.me()?, proof: context.caller.proof };
    let editor = GroupEditor { service: &context.api.service, caller, source: Source::Admin, group: group.clone() };
    for change in changes {
        editor.change(change).await?;
    }
    Ok(())
}

impl Endpoint for Create {
    const SPEC: Spec = Spec::new("create_group", Method::POST, "/v1/groups", Rights::Admin)
        .statuses(&[StatusCode::CREATED])
        .errors(ERRORS)
        .confirmed()
        .answer_bytes(0);
    type Body = GroupPatch;
    type Answer<'a> = GroupJson;

    async fn handle(self, context: &Context<'_>, mut patch: GroupPatch) -> Answered<Self> {
        let handle = group_handle(&patch.handle.take().unwrap_or_default())?;
        let title = names::line("title", patch.title.take().flatten().as_deref(), Label::new)?;
        let changes = patch.changes()?;
        patch.confirm(context, None).await?;
        let group = NewGroup { handle: handle.clone(), title, origin: GroupOrigin::admin() };
        context.write(AddGroup { group: group.into() }).await?;
        if let Err(error) = apply(context, &handle, changes).await {
            // A corrected request would otherwise find its handle taken.
            let _ = apply(
                context,
                &handle,
                Vec::from_iter(error.status().is_client_error().then_some(GroupChange::Remove)),
            )
            .await;
            return Err(error);
        }
        Reply::of(&find(context, &handle).await?.into())
    }
}

impl Endpoint for Change {
    const SPEC: Spec = Spec::new("change_group", Method::PATCH, "/v1/groups/{group}", Rights::Admin)
        .errors(ERRORS)
        .confirmed()
        .answer_bytes(0);
    type Body = GroupPatch;
    type Answer<'a> = GroupJson;

    async fn handle(self, context: &Context<'_>, patch: GroupPatch) -> Answered<Self> {
        let changes = patch.changes()?;
        context.require_admin().await?;
        patch.confirm(context, find(context, &self.group).await?.group.role).await?;
        apply(context, &self.group, changes).await?;
        Reply::of(&find(context, &self.group).await?.into())
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct RemovedGroup<'a> {
    handle: &'a str,
    removed: bool,
}

impl Endpoint for Remove {
    const SPEC: Spec = Spec::new("remove_group", Method::DELETE, "/v1/groups/{group}", Rights::Admin)
        .errors(&[Code::GroupNotFound, Code::ManagedByDirectory])
        .answer_bytes(0);
    type Body = ();
    type Answer<'a> = RemovedGroup<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.require_admin().await?;
        apply(context, &self.group, vec![GroupChange::Remove]).await?;
        Reply::of(&RemovedGroup { handle: self.group.as_str(), removed: true })
    }
}
