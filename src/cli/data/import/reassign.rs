//! Checks a `--user` that gives a person another account than an earlier import did. Writes nothing.
//!
//! An import changes no authors, mentions, reactions or stars. So the change is refused until an undo has removed those
//! of the old account. The memberships must follow in the same run, so the archive must count as the newest.

use super::cluster::Cluster;
use crate::cli::common::CommandError;
use crate::cli::common::progress::Phase;
use lockstep_chat::{ImportLink, ImportedDetail, ImportedMessage, UserName, slack};
use lockstep_import::export::Source;
use lockstep_import::state::State;

/// `links` are the conversations of the workspace, and `sources` those of this archive.
pub async fn check(
    cluster: &Cluster,
    state: &mut State,
    links: &[&ImportLink],
    sources: &[Source],
    is_newest: bool,
) -> Result<(), CommandError> {
    for (id, old, new) in std::mem::take(&mut state.people.reassigned) {
        let refuse = |problem: &str| {
            CommandError::new(format!(
                "--user: nothing was written. An earlier import gave {id} the account @{old} and not @{new}. {problem}"
            ))
        };
        if has_messages_with(cluster, links, &old).await? {
            return Err(refuse(
                "Imported messages name that account. Remove them with `lockstep import undo`, for each import of this \
                 workspace in `lockstep import list`. Then import the newest archive with this --user and --newest",
            ));
        }
        if !is_newest {
            return Err(refuse(
                "To change the memberships too, import the newest archive with this --user and --newest",
            ));
        }
        for link in links.iter().filter(|link| sources.iter().all(|source| source.origin.source != link.source)) {
            let channel = &link.channel;
            if channel.is_generated() && cluster.members(channel, true).await?.contains(&old) {
                let note = format!("@{old} stays a member of {channel}, which is not in this archive");
                state.report.notes.push(format!("{note}. Import an archive that has it with --newest"));
            }
        }
    }
    Ok(())
}

/// Whether a message that an undo would remove names this account.
async fn has_messages_with(cluster: &Cluster, links: &[&ImportLink], user: &UserName) -> Result<bool, CommandError> {
    let phase = Phase::of(format!("looking for @{user} in conversations"), links.len());
    let mention = format!("<@{}", slack::user_id(user.as_str()));
    let names_user = |message: &ImportedMessage| {
        let has_user = |part: &ImportedDetail| matches!(part, ImportedDetail::Reaction(_, users) | ImportedDetail::Stars(users) if users.contains(user));
        let stays = message.with.iter().any(|part| matches!(part, ImportedDetail::ChangedHere(_)));
        !stays
            && (message.user == *user || message.text.as_str().contains(&mention) || message.with.iter().any(has_user))
    };
    for link in links {
        let held = cluster.held(&link.channel).await?;
        let mut rest = held.as_slice();
        while !rest.is_empty() {
            let copies = cluster.copies(&link.channel, rest.iter().map(|held| held.posted_at)).await?;
            if copies.iter().flatten().any(|(message, _)| names_user(message)) {
                return Ok(true);
            }
            rest = rest.get(copies.len()..).unwrap_or_default();
        }
        phase.advance(1);
    }
    Ok(false)
}
