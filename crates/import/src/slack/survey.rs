//! The first look at an archive, before anything is written: its lists, its workspace, its day files and its age.

use super::message::{instant, parse};
use super::root::{self, CHANNELS};
use super::walk::Walk;
use super::{OURS, UPLOADS, text};
use crate::export::split;
use crate::files::Files;
use crate::state::as_of_max;
use crate::unreadable::Unreadable;
use lockstep_chat::{ImportLink, Timestamp};
use lockstep_parse::slack::archive::LISTS;
use serde_json::Value;
use serde_json::value::RawValue;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// The workspace of an archive whose users name none.
const UNNAMED: &str = "slack";
const USERS: &str = "users.json";
/// A longer id of a workspace would leave no room for the id of a channel in a source.
const TEAM_BYTES_MAX: usize = 40;

/// The number of users of each team. The list may also have guests from other workspaces, in any order.
fn teams(users: &[Value]) -> BTreeMap<&str, usize> {
    let mut teams = BTreeMap::new();
    let named = users.iter().map(|user| text(user, "team_id"));
    let is_id = |team: &&str| (1..=TEAM_BYTES_MAX).contains(&team.len()) && !team.contains(['/', '\0']);
    named.filter(is_id).for_each(|team| *teams.entry(team).or_default() += 1);
    teams
}

/// The records of a file. None unless the whole file consists of JSON lists.
fn whole_list(files: &mut Files, path: &str) -> Option<Vec<Value>> {
    let content = files.read(path).filter(|content| !content.trim().is_empty())?;
    let lists = serde_json::Deserializer::from_str(&content).into_iter::<Vec<&RawValue>>();
    Some(lists.collect::<Result<Vec<_>, _>>().ok()?.into_iter().flatten().map(parse).collect())
}

/// Whether the name has the form `2024-01-02.json`. Copies such as `2024-01-02 (1).JSON` count, too.
pub(super) fn is_day(name: &str) -> bool {
    let is_date = |day: &[u8; 10]| day.iter().all(|byte| byte.is_ascii_digit() || *byte == b'-');
    name.as_bytes().first_chunk().is_some_and(is_date) && name.to_ascii_lowercase().ends_with(".json")
}

/// The day files of each folder, oldest first. A copy follows its original.
pub(super) fn days_by_folder(files: &Files) -> BTreeMap<String, Vec<String>> {
    let mut folders: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for path in files.paths().filter(|path| !path.starts_with(UPLOADS)) {
        if let Some((folder, _)) = path.rsplit_once('/').filter(|(_, name)| is_day(name)) {
            folders.entry(folder.to_owned()).or_default().push(path.to_owned());
        }
    }
    for (folder, days) in &mut folders {
        days.sort_by_cached_key(|path| (path[..folder.len() + "/2024-01-02".len()].to_owned(), path.len()));
    }
    folders
}

/// The times that a record of any kind mentions. Users have `updated` in seconds, and channels in milliseconds.
fn times(record: &Value) -> impl Iterator<Item = Timestamp> {
    const SECONDS_MAX: u64 = 100_000_000_000;
    let updated =
        record["updated"].as_u64().map(|at| at.saturating_mul(if at < SECONDS_MAX { 1_000_000 } else { 1_000 }));
    let others = [&record["ts"], &record["edited"]["ts"], &record["created"], &record[OURS]["exported_at"]];
    others.map(instant).into_iter().flatten().chain(updated.map(Timestamp))
}

impl Walk {
    /// Reads the lists of an archive.
    ///
    /// # Errors
    /// If `users.json` or a list of conversations is there but unreadable, or if every day file is unreadable.
    pub fn open(archive: &Path) -> Result<Self, Unreadable> {
        let mut files = root::open(archive)?;
        let users = match files.size(USERS) {
            Some(_) => whole_list(&mut files, USERS).ok_or(Unreadable::List(USERS))?,
            None => Vec::new(),
        };
        whole_list(&mut files, CHANNELS).ok_or(Unreadable::List(CHANNELS))?;
        // Without a list of private conversations, members who have left them would stay.
        for path in LISTS.into_iter().filter(|path| *path != CHANNELS) {
            if files.size(path).is_some() {
                whole_list(&mut files, path).ok_or(Unreadable::List(path))?;
            }
        }
        let mut walk = Self::of(files, users);
        let reason = "file that another one hides, or that is outside of the export";
        walk.state.report.lose_many(reason, "the archive", walk.files.passed_over as u64);
        let most = teams(&walk.users).into_iter().max_by_key(|(_, users)| *users);
        walk.state.report.workspace = most.map_or(UNNAMED, |(team, _)| team).to_owned();
        walk.lists = LISTS.map(|path| walk.list(path));
        walk.state.as_of = walk.newest_time()?;
        Ok(walk)
    }

    /// The records of a list. An archive may lack any list.
    fn list(&mut self, path: &str) -> Vec<Value> {
        let content = self.files.size(path).map(|_| self.content(path)).unwrap_or_default();
        self.records(path, &content).into_iter().map(parse).collect()
    }

    /// Slack does not say when it made an export. So the newest time in it stands for that.
    fn newest_time(&mut self) -> Result<Timestamp, Unreadable> {
        let limit = as_of_max();
        let newest_of = |records: &[Value]| records.iter().flat_map(times).filter(|at| *at <= limit).max();
        let mut newest = self.lists.iter().chain([&self.users]).filter_map(|list| newest_of(list)).max();
        let folders = days_by_folder(&self.files);
        let mut is_any_readable = false;
        for (folder, days) in &folders {
            let mut last_date = None;
            for path in days.iter().rev() {
                let date = &path[..folder.len() + "/2024-01-02".len()];
                if last_date.is_some_and(|last| last != date) {
                    break;
                }
                let records = whole_list(&mut self.files, path);
                is_any_readable |= records.is_some() || self.files.size(path) == Some(0);
                let found = records.as_deref().and_then(newest_of);
                newest = newest.max(found);
                last_date = last_date.or(found.map(|_| date));
            }
        }
        if is_any_readable || folders.is_empty() { Ok(newest.unwrap_or_default()) } else { Err(Unreadable::Days) }
    }

    /// Whether a workspace of an earlier import can be this one under another name. That happens if `users.json` was
    /// missing, or if the guests from another team have become the majority.
    fn may_be(&self, workspace: &str) -> bool {
        [workspace, &self.state.report.workspace].contains(&UNNAMED) || teams(&self.users).contains_key(workspace)
    }

    /// The ids of all conversations.
    fn conversation_ids(&self) -> BTreeSet<&str> {
        self.lists.iter().flatten().map(|channel| text(channel, "id")).collect()
    }

    /// Continues an earlier import that has the same conversations under another workspace. Else they would be doubled.
    pub(super) fn recognize_workspace(&mut self, links: &[ImportLink]) {
        let ids = self.conversation_ids();
        let same = links.iter().map(|link| split(&link.source)).filter(|(_, id)| ids.contains(id));
        let workspaces: BTreeSet<_> = same.map(|(workspace, _)| workspace).collect();
        if !workspaces.contains(self.state.report.workspace.as_str())
            && let Some(earlier) = workspaces.into_iter().find(|workspace| self.may_be(workspace))
        {
            let note =
                format!("An earlier import has these conversations under the workspace {earlier}, and is continued");
            self.state.report.notes.push(note);
            earlier.clone_into(&mut self.state.report.workspace);
        }
    }
}
