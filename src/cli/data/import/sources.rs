//! Opens the export of each program, and carries out the flags that only this program has.

use super::arguments::{Common, Mattermost, Slack};
use super::cluster::Cluster;
use super::prepare::prepare;
use super::{fetch, import, show};
use crate::cli::common::CommandError;
use crate::cli::common::progress::{self, Phase};
use lockstep_chat::UserName;
use lockstep_import::mattermost::{BulkExport, Choices};
use lockstep_import::slack::walk::Walk;
use lockstep_import::state::State;
use lockstep_import::unreadable::Unreadable;
use std::process::ExitCode;

fn open<E>(common: &Common, read: impl FnOnce(&Phase) -> Result<E, Unreadable>) -> Result<(E, Cluster), CommandError> {
    if !common.dry_run {
        progress::report_interruption("import")?;
    }

    let export = read(&Phase::open("reading the archive", "lines"));
    let export = export.map_err(|error| CommandError::new(format!("{} {error}", common.archive.display())))?;
    let config = if common.dry_run && common.config.is_absent() { None } else { Some(common.config.find()?) };
    Ok((export, Cluster::new(config.as_deref(), common.dry_run)?))
}

pub async fn slack(Slack { common, fetch_files, file_host, stars_of }: &Slack) -> Result<ExitCode, CommandError> {
    let (mut walk, cluster) = open(common, |_| Walk::open(&common.archive))?;
    let prepared = prepare(&cluster, &mut walk, common).await?;
    walk.stars_of = stars_of.as_deref().map(|handle| listed_user(&walk.state, handle)).transpose()?;

    if *fetch_files && common.dry_run {
        fetch::preview(&mut walk);
    } else if *fetch_files && !walk.state.report.needs_confirmation() {
        fetch::all(&mut walk, &common.archive, file_host, &common.config.find()?).await?;
    }
    let report = import(&cluster, Box::new(walk), prepared, common).await?;
    Ok(show(common, &report, cluster.mode()))
}

/// Takes the username at Slack, or else the one here.
fn listed_user(state: &State, handle: &str) -> Result<UserName, CommandError> {
    let bare = handle.trim_start_matches('@');
    let ours = state.report.renamed.get(&format!("@{bare}")).map_or(bare, |ours| ours.trim_start_matches('@'));
    let user = state.ids.users.values().find(|user| user.as_str() == ours);
    let unknown =
        || CommandError::new(format!("--stars-of: the archive has no user {handle}; take a name from users.json"));
    user.cloned().ok_or_else(unknown)
}

pub async fn mattermost(
    Mattermost { common, open_team, close_team, server }: &Mattermost,
) -> Result<ExitCode, CommandError> {
    let choices = Choices {
        server: server.clone(),
        accounts: common.user.clone(),
        open_teams: open_team.clone(),
        closed_teams: close_team.clone(),
        open_channels: common.channel.iter().map(|(theirs, _)| theirs.clone()).collect(),
    };
    let (mut export, cluster) = open(common, |phase| BulkExport::open(&common.archive, choices, &phase.done))?;

    let prepared = prepare(&cluster, &mut export, common).await?;
    let report = import(&cluster, Box::new(export), prepared, common).await?;
    Ok(show(common, &report, cluster.mode()))
}
