//! Compares the people and the teams of an export with the earlier imports of its server.

use super::{BulkExport, WORKSPACE};
use crate::export::split;
use crate::state::people::{address_of, folded};
use lockstep_chat::{ImportLink, ImportedPerson, Label};
use std::collections::{BTreeMap, BTreeSet};

/// The part of a team's name that fits into a key.
pub(super) fn short(team: &str) -> String {
    format!("{team:.24}")
}

/// None for a direct conversation.
pub(super) fn team_of(key: &Label) -> Option<&str> {
    Some(split(key).1.split_once('/')?.0)
}

impl BulkExport {
    /// A new name continues a name that is gone, if it has its address, or if the operator gives it its account.
    pub(super) fn recognize_people(&mut self, people: &[ImportedPerson]) {
        let own = people.iter().filter(|person| split(&person.source).0 == self.state.report.workspace);
        let known = BTreeMap::from_iter(own.map(|person| (split(&person.source).1, person)));
        let present = BTreeSet::from_iter(self.survey.people.iter().map(|named| named.id.clone()));
        let mut gone = Vec::from_iter(known.iter().filter(|(id, _)| !present.contains(**id)));

        for named in self.survey.people.iter_mut().filter(|named| !known.contains_key(named.id.as_str())) {
            let Some(record) = &named.record else { continue };
            let address = Some(folded(&record.email));
            let chosen = self.choices.accounts.iter().find(|(theirs, _)| *theirs == named.name);

            let by_choice = gone.iter().position(|(_, old)| chosen.is_some_and(|(_, ours)| ours == old.user.as_str()));
            if let Some(place) = by_choice.or_else(|| gone.iter().position(|(_, old)| address_of(old) == address)) {
                named.id = (*gone.remove(place).0).to_owned();
            }
        }

        let active = gone.into_iter().filter(|(_, old)| !old.is_disabled);
        let missing = Vec::from_iter(active.map(|(_, old)| format!("@{}", old.user))).join(", ");
        if !missing.is_empty() {
            let remedy = "If one has a new name, --user NEW-NAME=ACCOUNT keeps their posts from coming twice";
            self.state.report.notes.push(format!("This export lacks earlier people: {missing}. {remedy}"));
        }
    }

    /// Teams that arrive in separate exports are walls, too, also those of another server.
    pub(super) fn check_teams(&mut self, links: &[ImportLink]) -> Result<(), String> {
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

        let brings_team = present.iter().any(|team| !own_earlier.contains(team.as_str()));
        for link in links {
            let Some(team) = team_of(&link.source) else { continue };
            if is_own(&link.source) && (present.contains(team) || continued.contains(team)) {
                continue;
            }

            self.has_several_teams = true;
            if brings_team
                && !link.channel.is_private()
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
