//! Reads all day files of an archive, one at a time, and cuts their messages into writes.

use super::files::Files;
use super::markup::Ids;
use super::message::{Reader, Upload, parse};
use super::people::{People, Person};
use super::report::Report;
use lockstep_protocol::operation::{ChannelName, Import, ImportedMessage, UserName, fold};
use serde_json::Value;
use serde_json::value::RawValue;
use std::collections::BTreeMap;
use std::mem::take;
use tokio::sync::mpsc::Sender;

/// The bounds of one write, unless a single message is larger. Other writes wait while the replicas apply it.
const BATCH_MESSAGES: usize = 500;
const BATCH_BYTES: usize = 256 << 10;

/// The next step of an import. `People` and `File` may need several writes.
pub enum Step {
    People(Vec<Person>),
    Messages(Import),
    /// A file with its content. It follows its message.
    File(ChannelName, Upload, Vec<u8>),
}

/// An archive that is being read, with the ids and the report so far.
pub struct Walk {
    pub files: Files,
    pub ids: Ids,
    pub people: People,
    pub report: Report,
    /// The user who made the export: `is_starred` means this user's star.
    pub stars_of: Option<UserName>,
}

impl Walk {
    /// Reads the users of an archive.
    pub fn new(files: Files) -> Self {
        let mut report = Report::default();
        let reason = "file that another one hides, or that is outside of the export";
        report.lose_many(reason, "the archive", files.passed_over as u64);
        let mut walk = Self { files, ids: Ids::default(), people: People::default(), report, stars_of: None };
        walk.read_users();
        walk
    }

    /// The records of a list. An archive may lack any list.
    pub(super) fn list(&mut self, path: &str) -> Vec<Value> {
        let mut list = Vec::new();
        if self.files.size(path).is_some() {
            let content = self.content(path);
            list.extend(self.records(path, &content).into_iter().map(parse));
        }
        list
    }

    pub(super) fn content(&mut self, path: &str) -> String {
        self.files.read(path).unwrap_or_else(|| {
            self.report.lose("file that is damaged, or larger than 256 MiB", path);
            String::new()
        })
    }

    /// Splits a file into records without parsing them, so that a malformed record does not affect the others.
    pub(super) fn records<'c>(&mut self, path: &str, content: &'c str) -> Vec<&'c RawValue> {
        let lists = serde_json::Deserializer::from_str(content).into_iter::<Vec<&RawValue>>();
        let lists = lists.filter_map(|list| list.map_err(|_| self.report.lose("file that is no JSON list", path)).ok());
        lists.flatten().collect()
    }

    /// Sends the messages of each folder to its channel, and leaves out all other folders. None if the receiver stops.
    pub fn run(mut self, channels: &[(String, ChannelName)], steps: &Sender<Step>) -> Option<Report> {
        let mut folders = self.days_by_folder();
        let exact: Vec<_> = channels.iter().map(|(folder, _)| folders.remove(folder)).collect();
        for ((folder, channel), days) in channels.iter().zip(exact) {
            // macOS stores accents as characters of their own.
            let is_like = |other: &String| !other.is_ascii() && fold(other) == fold(folder);
            let days = days.or_else(|| Some(folders.extract_if(.., |other, _| is_like(other)).next()?.1));
            self.channel(channel, &days.unwrap_or_default(), steps)?;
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

    fn days_by_folder(&self) -> BTreeMap<String, Vec<String>> {
        let mut folders: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for path in self.files.paths().filter(|path| !path.starts_with(super::UPLOADS)) {
            if let Some((folder, _)) = path.rsplit_once('/').filter(|(_, name)| is_day(name)) {
                folders.entry(folder.to_owned()).or_default().push(path.to_owned());
            }
        }
        folders
    }

    fn channel(&mut self, channel: &ChannelName, days: &[String], steps: &Sender<Step>) -> Option<()> {
        let send = |step| steps.blocking_send(step).ok();
        let write = |messages| send(Step::Messages(Import { channel: channel.clone(), messages }));
        let (mut reader, mut batch) = (Reader::new(self), Batch::default());
        for day in days {
            let messages = reader.read(day);
            if !reader.walk.people.new.is_empty() {
                send(Step::People(take(&mut reader.walk.people.new)))?;
            }
            messages.into_iter().filter_map(|message| batch.add(message)).try_for_each(write)?;
        }
        batch.finish().into_iter().try_for_each(write)?;
        for upload in reader.uploads {
            match self.files.bytes(&upload.path) {
                Some(content) => send(Step::File(channel.clone(), upload, content))?,
                None => self.report.lose("file that cannot be read", &upload.path),
            }
        }
        Some(())
    }
}

/// Whether the name has the form `2024-01-02.json`.
fn is_day(name: &str) -> bool {
    name.strip_suffix(".json")
        .is_some_and(|day| day.len() == 10 && day.bytes().all(|byte| byte.is_ascii_digit() || byte == b'-'))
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
    use lockstep_protocol::ids::Timestamp;
    use lockstep_protocol::operation::{Extras, ImportedDetail, Text};

    #[test]
    fn extras_count_in_the_size_of_a_write() {
        let extras = Extras::new(&format!(r#"{{"a":"{}"}}"#, "x".repeat(30_000))).expect("an object");
        let (text, with) = (Text::new("hi").expect("a text"), vec![ImportedDetail::Extras(extras)]);
        let message = ImportedMessage { posted_at: Timestamp(1), user: UserName::anonymous(), text, with };
        let mut batch = Batch::default();
        let sizes: Vec<_> = (0..20).filter_map(|_| batch.add(message.clone())).map(|full| full.len()).collect();
        assert_eq!(sizes, [8, 8]);
    }
}
