//! `lockstep import list` and `lockstep import undo`: the imports of a cluster, and the removal of their messages.
//!
//! An import owns the messages of its workspace that arrived from its start up to the next import of that workspace.
//! The imports from before cluster version 10 have no records, so they count as one for each workspace.
//!
//! An undo keeps profile pictures, and the edits and reactions that the import wrote into earlier messages. It gives
//! nobody access again: the next import restores a private conversation as private, with its last members, and needs
//! `--newest` to add members from an archive that is not newer. Moved messages do not move back, so the undo removes
//! them, and an import of the earlier archive restores them. The next import fills a placeholder again, at its old
//! position.

use super::cluster::{Cluster, Held};
use crate::cli::common::confirmation::Confirmation;
use crate::cli::common::progress::{self, Phase};
use crate::cli::common::settings_file::SettingsFile;
use crate::cli::common::terminal::{counted, moment, print, safe};
use crate::cli::common::{CommandError, block_on};
use clap::Args;
use lockstep_chat::{
    Act, ChannelName, IMPORT_ITEMS_MAX, ImportLink, ImportedArchive, Outcome, ReleaseImport, UndoImport,
};
use lockstep_gateway::json::instant;
use lockstep_import::export::split;
use lockstep_protocol::ids::Timestamp;
use serde_json::json;
use std::collections::BTreeSet;
use std::ops::Range;

#[derive(Debug, Args)]
pub struct List {
    #[command(flatten)]
    config: SettingsFile,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
}

#[derive(Debug, Args)]
pub struct Undo {
    /// The import, as `lockstep import list` names it. The default is the latest one, if all are of one workspace
    import: Option<String>,
    /// Only count the messages
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    confirmation: Confirmation,
    #[command(flatten)]
    common: List,
}

/// One import.
struct Run {
    name: String,
    workspace: String,
    /// None before cluster version 10.
    archive: Option<String>,
    time: Range<Timestamp>,
}

impl Run {
    fn has(&self, link: &ImportLink, at: Timestamp) -> bool {
        self.workspace == split(&link.source).0 && self.time.contains(&at)
    }
}

fn linked_at(link: &ImportLink) -> Timestamp {
    link.progress.map_or(Timestamp(0), |progress| progress.linked_at)
}

/// All imports, oldest first.
fn runs(archives: &[(Timestamp, ImportedArchive)], links: &[ImportLink]) -> Vec<Run> {
    let next = |workspace: &str, after: Timestamp| {
        let mut later = archives.iter().filter(|(at, archive)| *at > after && archive.workspace.as_str() == workspace);
        later.next().map_or(Timestamp(u64::MAX), |(at, _)| *at)
    };
    let earlier = links.iter().filter(|link| linked_at(link) == Timestamp(0)).map(|link| split(&link.source).0);
    let earlier = BTreeSet::from_iter(earlier).into_iter().map(|workspace| Run {
        name: format!("earlier-{workspace}"),
        workspace: workspace.to_owned(),
        archive: None,
        time: Timestamp(0)..next(workspace, Timestamp(0)),
    });
    let recorded = archives.iter().enumerate().map(|(index, (at, archive))| Run {
        name: (index + 1).to_string(),
        workspace: archive.workspace.to_string(),
        archive: Some(archive.name.to_string()),
        time: *at..next(archive.workspace.as_str(), *at),
    });
    earlier.chain(recorded).collect()
}

pub fn list(List { config, json }: &List) -> Result<(), CommandError> {
    let runs = block_on(async {
        let cluster = Cluster::new(Some(&config.find()?), true)?;
        let links = cluster.links().await?;
        let mut runs: Vec<_> = runs(&cluster.archives().await?, &links).into_iter().map(|run| (run, 0)).collect();
        for link in &links {
            let held = cluster.held(&link.channel).await?;
            for (run, count) in &mut runs {
                *count += held.iter().filter(|held| run.has(link, held.brought_at)).count();
            }
        }
        Ok::<_, CommandError>(runs)
    })?;
    let began = |run: &Run| run.archive.as_ref().map(|_| instant(run.time.start));
    let rows = runs.iter().map(|(run, messages)| {
        let Run { name, workspace, archive, .. } = run;
        json!({ "import": name, "workspace": workspace, "archive": archive, "at": began(run), "messages": messages })
    });
    let lines = runs.iter().map(|(run, messages)| {
        let source = run.archive.as_ref().zip(began(run)).map(|(archive, at)| format!("{archive}, {}", moment(&at)));
        let source = source.unwrap_or_else(|| "imported by an earlier release".to_owned());
        safe(&format!("{}: {messages} messages of workspace {} ({source})", run.name, run.workspace))
    });
    let none = runs.is_empty().then(|| "This cluster has no imports.".to_owned());
    print(*json, &json!({ "imports": rows.collect::<Vec<_>>() }), lines.chain(none));
    Ok(())
}

fn choose(mut runs: Vec<Run>, name: Option<&str>) -> Result<Run, CommandError> {
    // A repeated import keeps its number, so the order is known only within one workspace.
    let is_clear = runs.windows(2).all(|pair| pair[0].workspace == pair[1].workspace);
    let (found, problem) = match name {
        Some(name) => (runs.into_iter().find(|run| run.name == name), format!("there is no import {name}")),
        None if runs.is_empty() => return Err(CommandError::new("this cluster has no imports")),
        None => (if is_clear { runs.pop() } else { None }, "name the import to undo".to_owned()),
    };
    found.ok_or_else(|| CommandError::new(format!("{problem}; `lockstep import list` shows all")))
}

/// A new import brings the messages back, but not the reactions and stars that they have got here.
async fn effect(cluster: &Cluster, run: &Run, links: &[&ImportLink]) -> Result<Option<String>, CommandError> {
    let mut count = 0;
    for link in links {
        count += cluster.held(&link.channel).await?.iter().filter(|held| run.has(link, held.brought_at)).count();
    }
    Ok((count > 0).then(|| format!("this removes up to {} of import {}", counted(count, "message"), run.name)))
}

pub fn undo(Undo { import, dry_run, confirmation, common: List { config, json } }: &Undo) -> Result<(), CommandError> {
    let (name, found, removed) = block_on(async {
        let cluster = Cluster::new(Some(&config.find()?), *dry_run)?;
        let links = cluster.links().await?;
        let run = choose(runs(&cluster.archives().await?, &links), import.as_deref())?;
        let links: Vec<_> = links.iter().filter(|link| split(&link.source).0 == run.workspace).collect();
        if !dry_run {
            confirmation.require(effect(&cluster, &run, &links).await?.as_slice()).await?;
            progress::report_interruption("undo")?;
        }

        cluster.record(Act::ImportUndo).await;
        let phase = Phase::of("undoing conversations", links.len());
        let mut found = 0;
        let mut removed = 0;
        for link in links {
            let mut held = cluster.held(&link.channel).await?;
            held.retain(|held| run.has(link, held.brought_at));
            found += held.len();
            removed += remove(&cluster, &link.channel, &held, false).await?;
            // A conversation with messages keeps its source, so that the next import finds it again.
            if (!held.is_empty() || run.has(link, linked_at(link))) && !cluster.has_messages(&link.channel).await? {
                // Under a new name, the next import would forget the privacy, the removed members and the deletions.
                let keeps_source = link.channel.is_generated() || !cluster.gone(&link.channel).await?.is_empty();
                cluster.write(ReleaseImport { channel: link.channel.clone(), keeps_source }).await?;
            }
            phase.advance(1);
        }
        Ok::<_, CommandError>((run.name, found, removed))
    })?;
    let kept = found.saturating_sub(removed);
    let mut lines = vec![safe(&match dry_run {
        true => format!("Nothing was written. Import {name} has {found} messages."),
        false => format!("Removed {removed} messages of import {name}. Accounts and messages written here stay."),
    })];
    lines.extend((kept > 0).then(|| format!("{kept} messages stay, because their authors have edited them here.")));
    lines.extend((found == 0).then(|| "`lockstep import list` shows the other imports.".to_owned()));
    print(*json, &json!({ "import": name, "removed": removed, "kept": kept }), lines);
    Ok(())
}

/// Removes imported messages, and returns their number. It takes the newest first, so that replies go before the first
/// message of their thread.
pub async fn remove(
    cluster: &Cluster,
    channel: &ChannelName,
    held: &[Held],
    is_copied: bool,
) -> Result<usize, CommandError> {
    debug_assert!(held.is_sorted_by_key(|held| held.id), "the messages are sorted, oldest first");
    let mut removed = 0;
    for part in held.rchunks(IMPORT_ITEMS_MAX) {
        let posted_at = part.iter().rev().map(|held| held.posted_at).collect();
        removed += match cluster.write(UndoImport { channel: channel.clone(), posted_at, is_copied }).await? {
            Some(Outcome::Imported(count)) => count as usize,
            _ => part.len(),
        };
    }
    Ok(removed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn among_several_workspaces_an_undo_needs_the_name_of_its_import() {
        let chosen = |workspaces: [&str; 2], name| {
            let run = |(name, workspace): (&str, &str)| Run {
                name: name.into(),
                workspace: workspace.into(),
                archive: Some("export.zip".into()),
                time: Timestamp(0)..Timestamp(1),
            };
            choose(["1", "2"].into_iter().zip(workspaces).map(run).collect(), name).ok().map(|run| run.name)
        };
        assert_eq!(chosen(["T1", "T1"], None), Some("2".into()));
        assert_eq!([None, Some("1")].map(|name| chosen(["T1", "T2"], name)), [None, Some("1".into())]);
    }
}
