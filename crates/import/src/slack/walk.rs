//! Reads all day files of an archive, one at a time, and cuts their messages into writes.

use super::channels;
use super::message::Reader;
use super::people::person;
use super::survey::{days_by_folder, is_day};
use crate::export::{Earlier, Export, Source};
use crate::files::Files;
use crate::report::{Program, Report};
use crate::state::State;
use crate::state::people::Person;
use crate::steps::{Batch, Step, Steps};
use lockstep_chat::{ChannelName, IMPORT_ITEMS_MAX, Import, UserName};
use lockstep_parse::slack::archive::LISTS;
use lockstep_text::without_accents;
use serde_json::Value;
use serde_json::value::RawValue;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::mem::take;
use std::sync::atomic::Ordering;

/// An archive that is being read.
pub struct Walk {
    pub state: State,
    /// The user who made the export: `is_starred` means this user's star.
    pub stars_of: Option<UserName>,
    pub(super) files: Files,
    /// The records of `users.json`, until `note_bots` takes them.
    pub(super) users: Vec<Value>,
    /// Bots of `users.json` by their `bot_id`, and other bots by their names. `author` looks up an id only if the
    /// message gives no name.
    pub(super) bots: HashMap<String, UserName>,
    /// The records of each of `LISTS`, until `channels::read` takes them.
    pub(super) lists: [Vec<Value>; LISTS.len()],
}

impl Export for Walk {
    fn state(&mut self) -> &mut State {
        &mut self.state
    }

    fn recognize(&mut self, earlier: &Earlier) -> Result<(), String> {
        self.recognize_workspace(&earlier.links);
        Ok(())
    }

    fn people(&self) -> Vec<Person> {
        self.users.iter().map(person).collect()
    }

    fn conversations(&mut self) -> Vec<Source> {
        self.note_bots();
        channels::read(self)
    }

    fn size(&self) -> (usize, &'static str) {
        (days_by_folder(&self.files).values().map(Vec::len).sum(), "day files")
    }

    fn run(self: Box<Self>, channels: &[(String, Option<ChannelName>)], steps: Steps<'_>) -> Option<Report> {
        self.folders(channels, steps)
    }
}

impl Walk {
    pub(super) fn of(files: Files, users: Vec<Value>) -> Self {
        let state = State::new(Program::Slack);
        Self { state, stars_of: None, files, users, bots: HashMap::new(), lists: Default::default() }
    }

    pub(super) fn content(&mut self, path: &str) -> String {
        let content = self.files.read(path);
        match &content {
            None => self.state.report.lose("file that is damaged, or larger than 256 MiB", path),
            Some(content) if content.trim().is_empty() => self.state.report.lose("file that is empty", path),
            Some(_) => {}
        }
        content.unwrap_or_default()
    }

    /// Splits a file into records without parsing them, so that a malformed record does not affect the others.
    pub(super) fn records<'c>(&mut self, path: &str, content: &'c str) -> Vec<&'c RawValue> {
        let lists = serde_json::Deserializer::from_str(content).into_iter::<Vec<&RawValue>>();
        let lists = lists
            .filter_map(|list| list.map_err(|_| self.state.report.lose("file that is not a JSON list", path)).ok());
        lists.flatten().collect()
    }

    /// Sends the messages of each folder to its channel, and leaves out all other folders. None if `steps` stops.
    fn folders(mut self, channels: &[(String, Option<ChannelName>)], steps: Steps<'_>) -> Option<Report> {
        let mut folders = days_by_folder(&self.files);
        let owners = owners(&folders, channels);
        self.report_unread(&channels.iter().map(|(folder, _)| folder).chain(owners.iter().map(|one| &one.0)).collect());
        for (folder, channel) in owners {
            self.channel(channel, &folders.remove(&folder).unwrap_or_default(), steps)?;
        }
        for day in folders.into_values().flatten() {
            let content = self.content(&day);
            let count = self.records(&day, &content).len() as u64;
            self.state.report.read += count;
            self.state.report.left_out += count;
            self.state.report.lose_many(
                "record of a canvas, or of a conversation that is left out or not listed",
                &day,
                count,
            );
        }
        Some(self.state.report)
    }

    /// Reports the files in the folders of conversations that are neither day files nor attachments.
    fn report_unread(&mut self, folders: &BTreeSet<&String>) {
        for path in self.files.paths() {
            let Some((folder, name)) = path.split_once('/') else { continue };
            let is_read = name.starts_with("attachments/") || is_day(name.rsplit('/').next().unwrap_or(name));
            if !is_read && folders.contains(&folder.to_owned()) {
                self.state.report.lose("file that was not read, because its name is not like 2024-01-02.json", path);
            }
        }
    }

    fn channel(&mut self, channel: &ChannelName, days: &[String], send: Steps<'_>) -> Option<()> {
        let write = |messages| Step::Messages(Import { channel: channel.clone(), messages });
        let mut reader = Reader::new(self);
        let mut batch = Batch::default();
        for day in days {
            let messages = reader.read(day);
            if !reader.walk.state.people.new.is_empty() {
                send(Step::People(take(&mut reader.walk.state.people.new)))?;
            }
            messages.into_iter().filter_map(|message| batch.add(message)).map(write).try_for_each(&mut *send)?;
            reader.walk.state.done.fetch_add(1, Ordering::Relaxed);
        }
        batch.finish().into_iter().map(write).try_for_each(&mut *send)?;
        reader.bare().chunks(IMPORT_ITEMS_MAX).try_for_each(|all| send(Step::Bare(channel.clone(), all.to_vec())))?;
        for upload in reader.uploads {
            if let Some(step) = upload.step(channel, &mut self.files, &mut self.state.report) {
                send(step)?;
            }
        }
        Some(())
    }
}

/// The channel of each folder, in the order of `channels`. A folder that fits several conversations goes to the first
/// one only if all are public. Otherwise its messages could reach the wrong readers.
fn owners<'c>(
    folders: &BTreeMap<String, Vec<String>>,
    channels: &'c [(String, Option<ChannelName>)],
) -> Vec<(String, &'c ChannelName)> {
    let named: BTreeSet<_> = channels.iter().map(|(folder, _)| folder).collect();
    // macOS stores accents as combining characters.
    let others = folders.keys().filter(|folder| !folder.is_ascii() && !named.contains(folder));
    let others: Vec<_> = others.map(|folder| (without_accents(folder), folder)).collect();
    let mut claims = BTreeMap::<&String, Vec<_>>::new();
    for (index, (name, channel)) in channels.iter().enumerate() {
        let folded = without_accents(name);
        let alike = others.iter().filter(|(other, _)| *other == folded && !folders.contains_key(name));
        for folder in alike.map(|(_, folder)| *folder).chain([name]) {
            claims.entry(folder).or_default().push((index, channel.as_ref()));
        }
    }
    let mut owners = BTreeMap::new();
    for (folder, claims) in claims.into_iter().filter(|(folder, _)| folders.contains_key(*folder)) {
        let are_public = claims.iter().all(|(_, channel)| channel.is_some_and(|channel| !channel.is_generated()));
        if (are_public || claims.len() == 1)
            && let Some((index, Some(channel))) = claims.first()
        {
            owners.entry(*index).or_insert((folder.clone(), *channel));
        }
    }
    owners.into_values().collect()
}
