//! Decides the readers and the name of each conversation. Nobody reads more than at Mattermost.
//!
//! An open channel there is open only to its team. So it becomes a private channel of the team's members, unless that
//! team is everybody, or the operator opens it. A guest stays in their own channels.
//!
//! Old exports list bots as users with the email address `NAME@localhost`, and these never cause a channel to become
//! private. Channels of two teams never merge, and a private channel never becomes public.

use super::records::{Channel, has_role};
use super::survey::{Address, Conversation, Named, Team};
use super::{BulkExport, Known, text};
use crate::export::{Kind, Source};
use crate::names::{first, label};
use lockstep_chat::{Details, ImportLink, Origin, Timestamp, UserName};
use std::collections::{BTreeMap, BTreeSet};

/// Whether this person would gain access if a channel of another team became public.
/// Old releases have no lines for bots, and list them as users at localhost.
fn would_gain(named: &Named, lists_bots: bool) -> bool {
    let Some(record) = &named.record else { return false };
    let is_bot = if lists_bots { named.is_bot } else { record.email == format!("{}@localhost", named.name) };
    !is_bot && !named.is_guest && record.delete_at == 0 && !has_role(&record.roles, "system_admin")
}

/// The team and the name of an open channel.
fn open_channel(conversation: &Conversation) -> Option<(&str, &str)> {
    let Address::Channel { team, name } = &conversation.address else { return None };
    conversation.record.as_ref().is_some_and(Channel::is_open).then_some((team.as_str(), name.as_str()))
}

impl BulkExport {
    fn has_team_boundaries(&self) -> bool {
        let people = &self.survey.people;
        let lists_bots = people.iter().any(|named| named.is_bot);
        let has_outsiders = |team: &Team| {
            let mut all = people.iter().enumerate();
            all.any(|(person, named)| would_gain(named, lists_bots) && !team.members.contains(&person))
        };

        self.has_several_teams || self.survey.teams.values().any(|team| !team.is_open && has_outsiders(team))
    }

    /// Refuses to make an imported public channel private only because the operator has forgotten a flag.
    pub(super) fn check_public(&self, links: &[ImportLink]) -> Result<(), String> {
        if !self.has_team_boundaries() {
            return Ok(());
        }

        let public = links.iter().filter(|link| link.is_current && !link.is_removed && !link.channel.is_generated());
        let public = BTreeMap::from_iter(public.map(|link| (&link.source, &link.channel)));
        for conversation in self.survey.conversations.iter().filter(|one| !self.is_opened(one)) {
            if let Some((team, _)) = open_channel(conversation)
                && let Some(channel) = conversation.key.as_ref().and_then(|key| public.get(key))
                && !self.choices.closed_teams.iter().any(|closed| closed.trim().eq_ignore_ascii_case(team))
            {
                return Err(format!(
                    "nothing was written, because the history of #{channel} would become private to the team {team}. \
                     Keep it public with --open-team {team}, or allow that with --close-team {team}"
                ));
            }
        }
        Ok(())
    }

    fn is_opened(&self, conversation: &Conversation) -> bool {
        let Some((team, name)) = open_channel(conversation) else { return false };
        self.choices.open_teams.iter().any(|open| open == team)
            || self.choices.open_channels.iter().any(|open| open == name || *open == conversation.id)
    }

    /// The names of the channels that become public, by their indexes in the survey.
    fn public_names(&mut self) -> BTreeMap<usize, String> {
        let has_team_boundaries = self.has_team_boundaries();
        let mut by_name = BTreeMap::<&str, Vec<(usize, &str)>>::new();
        let mut contained = BTreeSet::new();
        for (index, conversation) in self.survey.conversations.iter().enumerate() {
            let Some((team, name)) = open_channel(conversation) else { continue };
            if has_team_boundaries && !self.is_opened(conversation) {
                contained.insert(team);
            } else {
                by_name.entry(name).or_default().push((index, team));
            }
        }

        for team in contained {
            let note = format!("The open channels of the team {team} are private to its members here");
            self.state.report.notes.push(format!("{note}; --open-team {team} makes them public"));
        }

        let mut names = BTreeMap::new();
        for (name, all) in by_name {
            for (index, team) in &all {
                names.insert(*index, if all.len() == 1 { name.to_owned() } else { format!("{team}-{name}") });
            }
        }
        names
    }

    pub(super) fn sources(&mut self) -> Vec<Source> {
        let mut public = self.public_names();
        let places = 0..self.survey.conversations.len();
        let mut all = Vec::from_iter(places.filter_map(|index| self.source(index, public.remove(&index))));
        all.sort_by(|one, other| one.id.cmp(&other.id));
        all
    }

    /// The members, as indexes into `Survey::people`. One may occur twice.
    pub(super) fn people_in(&self, index: usize, is_public: bool) -> Vec<usize> {
        let conversation = &self.survey.conversations[index];
        let mut people = Vec::from_iter(conversation.viewed_ms.keys().copied());
        if let Address::Direct(members) = &conversation.address {
            people.extend(members);
        }
        if !is_public && let Some(team) = open_channel(conversation).and_then(|(team, _)| self.survey.teams.get(team)) {
            people.extend(team.members.iter().filter(|person| !self.survey.people[**person].is_guest));
        }
        people
    }

    /// Sorted, and each only once.
    fn members(&mut self, index: usize, is_public: bool) -> Vec<UserName> {
        let place = self.survey.conversations[index].id.clone();
        let people = self.people_in(index, is_public);

        let members = people.into_iter().filter_map(|person| self.account_or_stand_in(person, &place));
        Vec::from_iter(BTreeSet::from_iter(members))
    }

    fn read_until(&self, conversation: &Conversation) -> BTreeMap<UserName, Timestamp> {
        let mut all = BTreeMap::new();
        for (&person, &viewed_ms) in &conversation.viewed_ms {
            if viewed_ms < conversation.newest_ms
                && let Some(user) = self.state.ids.users.get(&self.survey.people[person].id)
            {
                all.insert(user.clone(), Timestamp(viewed_ms * 1_000 + 999));
            }
        }
        all
    }

    fn title(&self, team: &str, record: &Channel) -> String {
        let own = first(&[&record.display_name, &record.name]);
        match self.survey.teams.get(team) {
            Some(found) if self.has_several_teams => format!("{own} ({})", first(&[&found.title, team])),
            Some(_) | None => own.to_owned(),
        }
    }

    /// None for a channel that no line lists, because its privacy is unknown.
    fn source(&mut self, index: usize, public_name: Option<String>) -> Option<Source> {
        let members = self.members(index, public_name.is_some());
        let conversation = &self.survey.conversations[index];
        let (kind, title) = match &conversation.address {
            Address::Channel { team, .. } => {
                let kind = if public_name.is_some() { Kind::Public } else { Kind::Private };
                (kind, self.title(team, conversation.record.as_ref()?))
            }
            Address::Direct(_) => {
                let handles = Vec::from_iter(members.iter().map(UserName::as_str));
                (Kind::Direct.for_members(members.len()), handles.join(", "))
            }
        };

        let purpose = conversation.record.as_ref().map_or("", |record| &record.purpose);
        let known = Known { export: self, team: None };
        let [header, purpose] = [conversation.header.as_str(), purpose].map(|one| text::converted(one.trim(), &known));
        let (topic, description) = self.state.describe(&header, &purpose, &conversation.id);

        let needs_title = kind != Kind::Direct && public_name.as_ref() != Some(&title);
        let details = Details {
            title: if needs_title { label(&title) } else { None },
            topic,
            is_archived: conversation.record.as_ref().is_some_and(|record| record.deleted_at > 0),
            retention_us: None,
        };
        Some(Source {
            kind,
            id: conversation.id.clone(),
            name: public_name.unwrap_or_else(|| conversation.id.clone()),
            title,
            origin: Origin { source: conversation.key.clone()?, created_by: UserName::operator(), details, members },
            description,
            lists_members: true,
            is_opened: self.is_opened(conversation),
            read_until: self.read_until(conversation),
        })
    }
}
