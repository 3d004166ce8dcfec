//! `lockstep group`: adds, lists, changes and removes groups of people.

use super::lookup::{account, all_profiles};
use super::target::{Output, Target};
use crate::cli::common::channel_names::ChannelNames;
use crate::cli::common::confirmation::{Confirmation, announce};
use crate::cli::common::operator::Operator;
use crate::cli::common::terminal::{counted, join_non_empty, print, safe_or_empty};
use crate::cli::common::{CommandError, block_on};
use clap::{Args, Subcommand};
use lockstep_api::v1::groups::{GroupJson, RoleJson};
use lockstep_chat::{
    AddGroup, GroupChange, GroupOrigin, GroupRole, Label, NewGroup, Reach, ReadGroupMembers, ReadGroups, Source,
    UserName,
};
use lockstep_gateway::service::groups::GroupEditor;
use lockstep_gateway::service::operator;
use lockstep_parse::names;
use lockstep_parse::names::group_handle;
use serde_json::json;
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Arguments {
    #[command(subcommand)]
    what: GroupCommand,
    #[command(flatten)]
    target: Target,
}

#[derive(Debug, Subcommand)]
enum GroupCommand {
    /// Add a group
    Add {
        #[command(flatten)]
        named: Named,
        #[command(flatten)]
        flags: Flags,
    },
    /// List the groups
    List,
    /// List the members of a group
    Members(Named),
    /// Change a group
    Change {
        #[command(flatten)]
        named: Named,
        /// A new name for mentions. The old name keeps working
        #[arg(long, value_name = "HANDLE")]
        rename: Option<String>,
        /// Remove this member. May be repeated
        #[arg(long, value_name = "HANDLE", value_delimiter = ',')]
        remove: Vec<String>,
        #[command(flatten)]
        flags: Flags,
    },
    /// Remove a group. Its members keep their channels, and guests stay guests
    Remove {
        #[command(flatten)]
        named: Named,
        #[command(flatten)]
        confirmation: Confirmation,
    },
}

#[derive(Debug, Args)]
struct Named {
    /// The group's name for mentions, such as backend
    handle: String,
}

#[derive(Debug, Args)]
struct Flags {
    /// The display name. An empty value removes it
    #[arg(long)]
    title: Option<String>,
    /// Add this member. May be repeated
    #[arg(long, value_name = "HANDLE", value_delimiter = ',')]
    add: Vec<String>,
    /// The complete list of public channels that the members join. An empty value clears it
    #[arg(long, value_name = "CHANNEL", value_delimiter = ',')]
    channels: Option<Vec<String>>,
    /// The role that the members get
    #[arg(long, value_parser = ["admin", "guest", "none"])]
    role: Option<String>,
}

async fn users(operator: &Operator, handles: &[String]) -> Result<Vec<UserName>, CommandError> {
    let mut all = Vec::new();
    for handle in handles {
        all.push(account(operator, handle.trim()).await?.user);
    }
    Ok(all)
}

impl Flags {
    /// The channels come before the role, because a new guest keeps them.
    async fn changes(&self, operator: &Operator) -> Result<Vec<GroupChange>, CommandError> {
        let title = self.title.as_deref().map(|title| names::line("title", Some(title), Label::new)).transpose()?;
        let channels = self
            .channels
            .as_ref()
            .map(|all| all.iter().filter(|name| !name.is_empty()).map(|name| names::channel(name)).collect());
        let role = self.role.as_deref().map(|role| match role {
            "admin" => Some(GroupRole::Admin),
            "guest" => Some(GroupRole::Guest),
            _ => None,
        });
        let all = [
            title.map(|title| GroupChange::Describe(title, String::new())),
            channels.transpose()?.map(GroupChange::Channels),
            role.map(GroupChange::Role),
            Some(GroupChange::Join(users(operator, &self.add).await?)),
        ];
        Ok(all.into_iter().flatten().collect())
    }
}

fn line(group: &GroupJson, names: &ChannelNames) -> String {
    let title = safe_or_empty(group.title.as_ref());
    let mut parts = vec![format!("@{}", group.handle), title, format!("members: {}", group.member_count)];
    parts.extend((group.source != Source::Admin.name()).then(|| format!("from {}", group.source)));
    parts.extend(group.role.as_ref().map(|role| match role {
        RoleJson::Admin => "role: admin".to_owned(),
        RoleJson::Guest => "role: guest".to_owned(),
    }));
    parts.extend(group.channels.iter().map(|key| format!("#{}", names.get(key))));
    join_non_empty(parts, "  ")
}

async fn listed(operator: &Operator, read: ReadGroups) -> Result<Output, CommandError> {
    let all = Vec::from_iter(operator.read(read).await?.into_iter().map(GroupJson::from));
    let names = ChannelNames::of(operator, all.iter().flat_map(|group| &group.channels).map(String::as_str)).await;
    Ok((json!({ "groups": all }), all.iter().map(|group| line(group, &names)).collect()))
}

/// A member who becomes a guest leaves channels, and the end of the role does not bring them back.
async fn announce_guests(
    operator: &Operator,
    flags: &Flags,
    mut people: Vec<UserName>,
    present_role: Option<GroupRole>,
) -> Result<(), CommandError> {
    if !flags.role.as_deref().map_or(present_role == Some(GroupRole::Guest), |role| role == "guest") {
        return Ok(());
    }

    people.extend(users(operator, &flags.add).await?);
    let all = all_profiles(operator).await?;
    let members =
        all.iter().filter(|one| people.contains(&one.account.user) && one.attributes.reach != Some(Reach::Guest));
    let names = Vec::from_iter(members.map(|one| one.account.user.as_str()));

    let effect = format!(
        "these members become guests, and leave the public channels that no group gives them: {}",
        names.join(", ")
    );
    announce((!names.is_empty()).then_some(effect).as_slice());
    Ok(())
}

async fn carry_out(operator: &Operator, what: &GroupCommand) -> Result<Output, CommandError> {
    let (GroupCommand::Add { named, .. }
    | GroupCommand::Change { named, .. }
    | GroupCommand::Members(named)
    | GroupCommand::Remove { named, .. }) = what
    else {
        return listed(operator, ReadGroups::All).await;
    };
    let group = group_handle(&named.handle)?;
    let editor = GroupEditor {
        service: &operator.service(),
        caller: operator::caller(),
        source: Source::Admin,
        group: group.clone(),
    };
    let mut changes = Vec::new();
    match what {
        GroupCommand::Add { flags, .. } => {
            changes = flags.changes(operator).await?;
            announce_guests(operator, flags, Vec::new(), None).await?;
            let group = NewGroup { handle: group.clone(), title: None, origin: GroupOrigin::admin() };
            operator.write(AddGroup { group: group.into() }).await?;
        }
        GroupCommand::Change { rename, remove, flags, .. } => {
            changes.extend(rename.as_deref().map(group_handle).transpose()?.map(GroupChange::Handle));
            let leaving = users(operator, remove).await?;
            changes.push(GroupChange::Leave(leaving.clone()));
            changes.extend(flags.changes(operator).await?);

            let role = operator.read(ReadGroups::Named(group.clone())).await?.pop().and_then(|found| found.group.role);
            let mut staying = editor.members().await?;
            staying.retain(|member| !leaving.contains(member));
            announce_guests(operator, flags, Vec::from_iter(staying), role).await?;
        }
        GroupCommand::Remove { confirmation, .. } => {
            let count = editor.members().await?.len();
            let loss = format!("this removes @{group} with its list of {} for good", counted(count, "member"));
            confirmation.require((count > 0).then_some(loss).as_slice()).await?;
            editor.change(GroupChange::Remove).await?;
            return Ok((json!({ "handle": group, "removed": true }), vec![format!("@{group} is removed")]));
        }
        GroupCommand::Members(_) | GroupCommand::List => {
            let members = editor.members().await?;
            return Ok((json!({ "members": members }), members.iter().map(ToString::to_string).collect()));
        }
    }
    for change in changes {
        editor.change(change).await?;
    }
    // Refuses an unknown group.
    editor.service.read_as_operator(ReadGroupMembers { group: group.clone(), limit: 1, after: None }).await?;
    listed(operator, ReadGroups::Named(group)).await
}

pub fn run(Arguments { what, target }: &Arguments) -> Result<ExitCode, CommandError> {
    let (answer, lines) = block_on(async { carry_out(&target.operator()?, what).await })?;
    print(target.json, &answer, lines);
    Ok(ExitCode::SUCCESS)
}
