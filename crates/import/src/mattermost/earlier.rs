//! Compares the teams of an export with those of earlier imports.
//!
//! The import stops if a known team has none of its earlier people, because the export may come from another server.
//! Teams that were imported from another server count as earlier teams too.

use super::{BulkExport, WORKSPACE};
use crate::export::split;
use lockstep_chat::{ImportLink, Label};
use std::collections::BTreeSet;

/// The part of a team's name that fits into a key.
pub(super) fn short(team: &str) -> String {
    format!("{team:.24}")
}

/// None for a direct conversation.
pub(super) fn team_of(key: &Label) -> Option<&str> {
    Some(split(key).1.split_once('/')?.0)
}

impl BulkExport {
    /// Teams that arrive in separate exports are access boundaries, too, also those of another server.
    /// With `has_only_strangers`, the name of a team is no proof that it is the earlier one.
    pub(super) fn check_teams(&mut self, links: &[ImportLink], has_only_strangers: bool) -> Result<(), String> {
        let present = BTreeSet::from_iter(self.survey.teams.keys().map(String::as_str).map(short));
        let keys = BTreeSet::from_iter(self.survey.conversations.iter().filter_map(|one| one.key.as_ref()));
        let mut links = Vec::from_iter(links.iter().filter(|link| split(&link.source).0.starts_with(WORKSPACE)));
        links.retain(|link| link.is_current && !link.is_removed);
        let is_own = |key: &Label| split(key).0 == self.state.report.workspace;
        let sources = Vec::from_iter(links.iter().copied().map(|link| &link.source));
        let continued =
            BTreeSet::from_iter(sources.iter().copied().filter(|key| keys.contains(key)).filter_map(team_of));
        let earlier = BTreeSet::from_iter(sources.iter().copied().filter_map(team_of));
        let own_earlier = BTreeSet::from_iter(sources.into_iter().filter(|key| is_own(key)).filter_map(team_of));

        for team in &mut self.choices.open_teams {
            *team = team.trim().to_lowercase();
            if !self.survey.teams.contains_key(team.as_str()) && !earlier.contains(short(team).as_str()) {
                let all = Vec::from_iter(self.survey.teams.keys().map(String::as_str)).join(", ");
                return Err(format!("--open-team {team}: the export has no such team; take one of these: {all}"));
            }
        }

        if has_only_strangers && let Some(team) = present.iter().find(|team| own_earlier.contains(team.as_str())) {
            return Err(format!(
                "nothing was written, because the team {team} was imported before, with other people. \
                 If this export is of another server, name it with --server. Otherwise name a person with --user"
            ));
        }

        let brings_team = present.iter().any(|team| !own_earlier.contains(team.as_str()));
        for link in links {
            let Some(team) = team_of(&link.source) else { continue };
            if is_own(&link.source) && (present.contains(team) || continued.contains(team)) {
                continue;
            }

            self.has_several_teams = true;
            if brings_team
                && !link.channel.is_generated()
                && !self.choices.open_teams.iter().any(|open| short(open) == team)
            {
                return Err(format!(
                    "nothing was written, because the people of this export would read #{} of the team {team}. Import one \
                     export of all teams, or allow that with --open-team {team}",
                    link.channel
                ));
            }
        }
        Ok(())
    }
}
