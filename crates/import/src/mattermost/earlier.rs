//! Compares an export with the earlier imports of its server. Names are its only keys, so a rename would double the posts.

use super::BulkExport;
use super::survey::{Address, Conversation, digest};
use crate::export::split;
use crate::names::label;
use crate::state::people::{address_of, folded};
use lockstep_chat::{ImportLink, ImportedPerson, Label};
use std::collections::{BTreeMap, BTreeSet};
use std::io;

/// The part of a team's name that fits into a key.
fn short(team: &str) -> String {
    format!("{team:.24}")
}

/// None for a direct conversation.
fn team_of(link: &ImportLink) -> Option<&str> {
    Some(split(&link.source).1.split_once('/')?.0)
}

impl BulkExport {
    /// A new name with the address of a name that is gone belongs to the same person.
    pub(super) fn recognize_people(&mut self, people: &[ImportedPerson]) {
        let own = people.iter().filter(|person| split(&person.source).0 == self.state.report.workspace);
        let known = BTreeMap::from_iter(own.map(|person| (split(&person.source).1, person)));
        let present = BTreeSet::from_iter(self.survey.people.iter().map(|named| named.id.clone()));
        let gone = known.iter().filter(|(id, _)| !present.contains(**id));
        let mut gone = BTreeMap::from_iter(gone.filter_map(|(id, person)| Some((address_of(person)?, *id))));

        for named in &mut self.survey.people {
            if !known.contains_key(named.id.as_str())
                && let Some(id) = named.record.as_ref().and_then(|record| gone.remove(&folded(&record.email)))
            {
                named.id = id.to_owned();
            }
        }
    }

    /// `again` makes another key for a name that a renamed channel has left behind.
    fn key(&self, conversation: &Conversation, again: &str) -> Option<Label> {
        let workspace = &self.state.report.workspace;
        match &conversation.address {
            Address::Channel { team, .. } => {
                label(&format!("{workspace}/{}/{}", short(team), digest(&format!("{}{again}", conversation.id))))
            }
            Address::Direct(members) => {
                let mut ids = Vec::from_iter(members.iter().map(|member| self.survey.people[*member].id.as_str()));
                ids.sort_unstable();
                label(&format!("{workspace}/{}", digest(&ids.concat())))
            }
        }
    }

    fn own_channels<'l>(&self, links: &'l [ImportLink]) -> Vec<&'l ImportLink> {
        let own = links.iter().filter(|link| split(&link.source).0 == self.state.report.workspace);
        own.filter(|link| link.is_current && team_of(link).is_some()).collect()
    }

    /// Gives each conversation its key. A channel with a new name continues the one whose newest post it alone has.
    pub(super) fn recognize_conversations(&mut self, links: &[ImportLink]) -> io::Result<()> {
        for index in 0..self.survey.conversations.len() {
            self.survey.conversations[index].key = self.key(&self.survey.conversations[index], "");
        }

        for (link, index) in self.renamed(&self.own_channels(links))? {
            let namesake = self.survey.conversations.iter().position(|one| one.key.as_ref() == Some(&link.source));
            if let Some(namesake) = namesake {
                self.survey.conversations[namesake].key = self.key(&self.survey.conversations[namesake], "/again");
            }

            let conversation = &mut self.survey.conversations[index];
            conversation.key = Some(link.source.clone());
            self.state
                .report
                .notes
                .push(format!("{} had another name in an earlier import, and is continued", conversation.id));
        }
        Ok(())
    }

    /// Each link of a renamed channel, with that channel's place in the survey.
    fn renamed<'l>(&self, links: &[&'l ImportLink]) -> io::Result<Vec<(&'l ImportLink, usize)>> {
        let known = BTreeSet::from_iter(links.iter().map(|link| &link.source));
        let all = &self.survey.conversations;
        let is_new =
            |one: &Conversation| one.record.is_some() && one.key.as_ref().is_some_and(|key| !known.contains(key));
        if links.is_empty() || !all.iter().any(is_new) {
            return Ok(Vec::new());
        }

        let mut holders =
            BTreeMap::from_iter(links.iter().filter_map(|link| Some((link.newest?, Vec::<usize>::new()))));
        for index in 0..all.len() {
            for entry in self.survey.ordered(index)? {
                holders.entry(entry.posted_at).and_modify(|found| found.push(index));
            }
        }

        let mut renamed = Vec::new();
        for link in links {
            if let Some(&[index]) = link.newest.and_then(|at| holders.get(&at)).map(Vec::as_slice)
                && is_new(&all[index])
            {
                renamed.push((*link, index));
            }
        }
        Ok(renamed)
    }

    /// Teams that arrive in separate exports are walls, too.
    pub(super) fn check_teams(&mut self, links: &[ImportLink]) -> Result<(), String> {
        let present = BTreeSet::from_iter(self.survey.teams.keys().map(String::as_str).map(short));
        let keys = BTreeSet::from_iter(self.survey.conversations.iter().filter_map(|one| one.key.as_ref()));
        let mut links = self.own_channels(links);
        links.retain(|link| !link.is_removed);
        let continued =
            BTreeSet::from_iter(links.iter().copied().filter(|link| keys.contains(&link.source)).filter_map(team_of));
        let earlier = BTreeSet::from_iter(links.iter().copied().filter_map(team_of));

        for team in &mut self.choices.open_teams {
            *team = team.trim().to_lowercase();
            if !self.survey.teams.contains_key(team.as_str()) && !earlier.contains(short(team).as_str()) {
                let all = Vec::from_iter(self.survey.teams.keys().map(String::as_str)).join(", ");
                return Err(format!("--open-team {team}: the export has no such team; take one of these: {all}"));
            }
        }

        let brings_team = present.iter().any(|team| !earlier.contains(team.as_str()));
        for link in links {
            let Some(team) = team_of(link).filter(|team| !present.contains(*team) && !continued.contains(team)) else {
                continue;
            };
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
