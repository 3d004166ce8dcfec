//! Reads all day files of an archive, one at a time, and cuts their messages into writes.

use super::channels::LISTS;
use super::files::Files;
use super::markup::Ids;
use super::message::{Reader, Upload};
use super::people::People;
use super::report::Report;
use super::survey::{days_by_folder, is_day};
use lockstep_chat::{
    ChannelName, FILE_BYTES_DEFAULT, IMPORT_ITEMS_MAX, Import, ImportedMessage, ImportedPerson, UserName,
};
use lockstep_protocol::ids::Timestamp;
use lockstep_text::without_accents;
use serde_json::Value;
use serde_json::value::RawValue;
use std::collections::{BTreeMap, BTreeSet};
use std::mem::take;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

/// The bounds of one write, unless a single message is larger. Other writes wait while the replicas apply it.
const BATCH_MESSAGES: usize = IMPORT_ITEMS_MAX;
const BATCH_BYTES: usize = 256 << 10;

/// The next step of an import. `People` and `File` may need several writes.
pub enum Step {
    People(Vec<ImportedPerson>),
    Messages(Import),
    /// The `ts` of messages that have neither a text nor a file now.
    Bare(ChannelName, Vec<Timestamp>),
    /// A file with its content. It follows its message.
    File(ChannelName, Upload, Vec<u8>),
}

/// Takes a step. Returns None to stop the walk.
type Steps<'a> = &'a mut dyn FnMut(Step) -> Option<()>;

/// An archive that is being read, with the ids and the report so far.
pub struct Walk {
    pub files: Files,
    pub ids: Ids,
    pub people: People,
    pub report: Report,
    /// The user who made the export: `is_starred` means this user's star.
    pub stars_of: Option<UserName>,
    /// The newest time that the archive mentions.
    pub as_of: Timestamp,
    /// Whether a newer archive of the workspace was imported before.
    pub is_outdated: bool,
    /// A larger file comes as a link.
    pub file_bytes_max: u32,
    /// The number of day files so far, for the progress.
    pub days_read: Arc<AtomicU64>,
    /// The records of `users.json`, until `read_users` takes them.
    pub(super) users: Vec<Value>,
    /// The records of each of `LISTS`, until `channels::read` takes them.
    pub(super) lists: [Vec<Value>; LISTS.len()],
}

impl Walk {
    pub(super) fn of(files: Files, users: Vec<Value>) -> Self {
        let (ids, people, report, as_of, days_read, lists) = Default::default();
        Self {
            files,
            ids,
            people,
            report,
            stars_of: None,
            as_of,
            is_outdated: false,
            file_bytes_max: FILE_BYTES_DEFAULT,
            days_read,
            users,
            lists,
        }
    }

    pub(super) fn content(&mut self, path: &str) -> String {
        let content = self.files.read(path);
        match &content {
            None => self.report.lose("file that is damaged, or larger than 256 MiB", path),
            Some(content) if content.trim().is_empty() => self.report.lose("file that is empty", path),
            Some(_) => {}
        }
        content.unwrap_or_default()
    }

    /// Splits a file into records without parsing them, so that a malformed record does not affect the others.
    pub(super) fn records<'c>(&mut self, path: &str, content: &'c str) -> Vec<&'c RawValue> {
        let lists = serde_json::Deserializer::from_str(content).into_iter::<Vec<&RawValue>>();
        let lists = lists.filter_map(|list| list.map_err(|_| self.report.lose("file that is no JSON list", path)).ok());
        lists.flatten().collect()
    }

    /// Sends the messages of each folder to its channel, and leaves out all other folders. None if `steps` stops.
    pub fn run(mut self, channels: &[(String, Option<ChannelName>)], steps: Steps<'_>) -> Option<Report> {
        let mut folders = days_by_folder(&self.files);
        let owners = owners(&folders, channels);
        self.report_unread(&channels.iter().map(|(folder, _)| folder).chain(owners.iter().map(|one| &one.0)).collect());
        for (folder, channel) in owners {
            self.channel(channel, &folders.remove(&folder).unwrap_or_default(), steps)?;
        }
        for day in folders.into_values().flatten() {
            let content = self.content(&day);
            let count = self.records(&day, &content).len() as u64;
            self.report.read += count;
            self.report.left_out += count;
            self.report.lose_many(
                "record of a canvas, or of a conversation that is left out or not listed",
                &day,
                count,
            );
        }
        Some(self.report)
    }

    /// Reports the files in the folders of conversations that are neither day files nor attachments.
    fn report_unread(&mut self, folders: &BTreeSet<&String>) {
        for path in self.files.paths() {
            let Some((folder, name)) = path.split_once('/') else { continue };
            let is_read = name.starts_with("attachments/") || is_day(name.rsplit('/').next().unwrap_or(name));
            if !is_read && folders.contains(&folder.to_owned()) {
                self.report.lose("file that was not read, because its name is not like 2024-01-02.json", path);
            }
        }
    }

    fn channel(&mut self, channel: &ChannelName, days: &[String], send: Steps<'_>) -> Option<()> {
        let write = |messages| Step::Messages(Import { channel: channel.clone(), messages });
        let mut reader = Reader::new(self);
        let mut batch = Batch::default();
        for day in days {
            let messages = reader.read(day);
            if !reader.walk.people.new.is_empty() {
                send(Step::People(take(&mut reader.walk.people.new)))?;
            }
            messages.into_iter().filter_map(|message| batch.add(message)).map(write).try_for_each(&mut *send)?;
            reader.walk.days_read.fetch_add(1, Ordering::Relaxed);
        }
        batch.finish().into_iter().map(write).try_for_each(&mut *send)?;
        reader.bare().chunks(BATCH_MESSAGES).try_for_each(|all| send(Step::Bare(channel.clone(), all.to_vec())))?;
        for upload in reader.uploads {
            match self.files.bytes(&upload.path) {
                Some(content) => send(Step::File(channel.clone(), upload, content))?,
                None => self.report.lose("file that cannot be read", &upload.path),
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
    // macOS stores accents as characters of their own.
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
        let are_public = claims.iter().all(|(_, channel)| channel.is_some_and(|channel| !channel.is_private()));
        if let Some((index, Some(channel))) = claims.first().filter(|_| are_public || claims.len() == 1) {
            owners.entry(*index).or_insert((folder.clone(), *channel));
        }
    }
    owners.into_values().collect()
}

/// Messages of several days. Most days have few, and each write waits for all replicas.
#[derive(Default)]
struct Batch {
    messages: Vec<ImportedMessage>,
    bytes: usize,
}

impl Batch {
    /// Adds a message. Returns the earlier ones if it does not fit beside them.
    fn add(&mut self, message: ImportedMessage) -> Option<Vec<ImportedMessage>> {
        let is_full = self.messages.len() >= BATCH_MESSAGES || self.bytes + message.bytes() > BATCH_BYTES;
        let full = if is_full { take(self).finish() } else { None };
        self.bytes += message.bytes();
        self.messages.push(message);
        full
    }

    fn finish(self) -> Option<Vec<ImportedMessage>> {
        Some(self.messages).filter(|messages| !messages.is_empty())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_chat::{Extras, ImportedDetail, Text};

    #[test]
    fn extras_count_in_the_size_of_a_write() {
        let extras = Extras::new(&format!(r#"{{"a":"{}"}}"#, "x".repeat(30_000))).expect("an object");
        let text = Text::new("hi").expect("a text");
        let with = vec![ImportedDetail::Extras(extras)];
        let message = ImportedMessage { posted_at: Timestamp(1), user: UserName::anonymous(), text, with };
        let mut batch = Batch::default();
        let sizes: Vec<_> = (0..20).filter_map(|_| batch.add(message.clone())).map(|full| full.len()).collect();
        assert_eq!(sizes, [8, 8]);
    }
}
