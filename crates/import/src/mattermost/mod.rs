//! Reads Mattermost's bulk export: `import.jsonl` with one record on each line, and the files below `data`.
//!
//! The export has no ids, and its posts come in random order. The first pass keeps the people and the conversations in
//! memory, and groups the posts in a temporary file. The second pass sends one conversation after the other.
//!
//! - A line of an unknown kind is counted, but not as a loss. A line above 32 MiB, one with a list of more than 200,000
//!   items, and a post whose time is in seconds instead of milliseconds count as damaged. One line holds a whole
//!   thread.
//! - A direct conversation or post that lists no members is left out, because its readers are unknown. Notes to oneself
//!   are imported.
//! - A file without its content is named in the message, and a later import that has the content adds the file.
//! - A post is identified by its conversation, author and creation time. A later import keeps the posts and pins that
//!   were removed in Mattermost.
//! - A header or purpose of more than 250 characters loses its markup, its links become bookmarks, and the report names
//!   the words that are still cut.
//! - A profile picture or emoji above 128 KiB or 1,024 pixels becomes a smaller, still image.
//!
//! Reading order: `input` (finds the lines), `records`, `spool`, `survey`, `lines` (the first pass), `order`
//! (identifies a post), `people` and `identity` (renames), `earlier` (teams), `damage`, `conversations` (their readers), `posts` with
//! `text` and `emoji`, `profiles`.

mod conversations;
mod damage;
mod earlier;
mod emoji;
mod identity;
mod input;
mod lines;
mod order;
mod people;
mod posts;
mod profiles;
mod records;
mod spool;
mod survey;
mod text;

use crate::export::{Earlier, Export, Source};
use crate::files::Files;
use crate::report::{Program, Report};
use crate::state::State;
use crate::state::people::Person;
use crate::steps::Steps;
use crate::unreadable::Unreadable;
use lockstep_chat::{ChannelName, Timestamp, UserName};
use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};
use survey::Survey;

/// A longer name would leave no room in the key of a conversation.
pub const SERVER_BYTES_MAX: usize = 20;
const WORKSPACE: &str = "mattermost";

/// The flags of the operator.
#[derive(Clone, Debug, Default)]
pub struct Choices {
    /// An export does not name its server.
    pub server: Option<String>,
    /// User names of the export, each with the account that the operator has chosen.
    pub accounts: Vec<(String, String)>,
    /// The teams whose open channels become public.
    pub open_teams: Vec<String>,
    /// The teams whose open channels may become private, after an earlier import has made them public.
    pub closed_teams: Vec<String>,
    /// Single open channels that become public, as `NAME` or `TEAM/NAME`.
    pub open_channels: Vec<String>,
}

pub struct BulkExport {
    state: State,
    files: Files,
    survey: Survey,
    choices: Choices,
    /// The teams of earlier imports count, too.
    has_several_teams: bool,
}

/// Our names for the mentions in a text of one team.
struct Known<'a> {
    export: &'a BulkExport,
    /// None in a direct conversation among several teams.
    team: Option<&'a str>,
}

impl text::Mentions for Known<'_> {
    fn user(&self, name: &str) -> Option<&UserName> {
        self.export.account(name)
    }

    fn channel(&self, name: &str) -> Option<&ChannelName> {
        self.export.state.ids.channels.get(&format!("{}/{name}", self.team?))
    }
}

impl BulkExport {
    /// Makes the first pass, and counts its progress in `lines_read`.
    ///
    /// # Errors
    /// If the path holds no export, or not one that can be read to its end. `damage` decides about a damaged line.
    pub fn open(path: &Path, choices: Choices, lines_read: &AtomicU64) -> Result<Self, Unreadable> {
        let mut state = State::new(Program::Mattermost);
        state.report.workspace = match &choices.server {
            Some(server) => format!("{WORKSPACE}-{server}"),
            None => WORKSPACE.to_owned(),
        };

        let mut survey = Survey::new()?;
        let files = input::read(path, &mut state.report, &mut |number, line, report| {
            lines_read.store(number, Ordering::Relaxed);
            survey.take(number, line, report)
        })?;
        state.as_of = Timestamp(survey.finish(&state.report)? * 1_000);

        let has_several_teams = survey.teams.len() > 1;
        Ok(Self { state, files, survey, choices, has_several_teams })
    }

    /// The account of a person whom the export lists.
    fn account(&self, name: &str) -> Option<&UserName> {
        self.state.ids.users.get(&self.survey.listed(name)?.id)
    }

    /// `person` is an index into `Survey::people`.
    fn account_or_stand_in(&mut self, person: usize, place: &str) -> Option<UserName> {
        let named = self.survey.people.get(person)?;
        self.state.user(&named.id, (&named.name, ""), place)
    }
}

impl Export for BulkExport {
    fn state(&mut self) -> &mut State {
        &mut self.state
    }

    fn recognize(&mut self, earlier: &Earlier) -> Result<(), String> {
        let unreadable = |error| format!("the export {}", Unreadable::Spool(error));
        let has_only_strangers = self.recognize_people(earlier).map_err(unreadable)?;
        self.recognize_conversations(earlier).map_err(unreadable)?;
        self.check_missing_posts(&earlier.histories)?;
        self.check_teams(&earlier.links, has_only_strangers)?;
        self.check_public(&earlier.links)
    }

    fn people(&self) -> Vec<Person> {
        let mut all = Vec::from_iter(self.survey.people.iter().filter_map(profiles::person));
        all.sort_by(|one, other| one.handle.cmp(&other.handle));
        all
    }

    fn conversations(&mut self) -> Vec<Source> {
        self.sources()
    }

    fn size(&self) -> (usize, &'static str) {
        (self.survey.conversations.iter().map(|one| one.posts).sum(), "posts")
    }

    /// `State::ids` has the same channels, by id.
    fn run(mut self: Box<Self>, _: &[(String, Option<ChannelName>)], steps: Steps<'_>) -> Option<Report> {
        self.send_profiles(steps)?;
        self.send_emoji(steps)?;
        for index in 0..self.survey.conversations.len() {
            self.send_posts(index, steps)?;
        }
        Some(self.state.report)
    }
}

#[cfg(test)]
mod tests;
