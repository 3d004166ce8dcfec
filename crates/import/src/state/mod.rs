//! The state of an import that all readers share: our names for the export's ids, the limits, and the report so far.

pub mod description;
pub mod people;

use crate::files::FILE_BYTES_MAX;
use crate::report::{Program, Report};
use lockstep_actors::wall_clock::now;
use lockstep_chat::{
    ChannelName, FILE_BYTES_DEFAULT, ImportedDetail, ImportedMessage, TEXT_CHARS_MAX, Text, Timestamp, UserName,
};
use lockstep_parse::instants::DAY_US;
use people::People;
use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;

/// The mark at the end of a text that was cut.
const CUT: &str = " […]";

/// Our names for the ids of an archive.
#[derive(Debug, Default)]
pub struct Ids {
    pub users: HashMap<String, UserName>,
    pub channels: HashMap<String, ChannelName>,
    /// The keys of our groups, by handle. An export lists no groups, so only the label of a mention names one.
    pub groups: HashMap<String, UserName>,
}

pub struct State {
    pub ids: Ids,
    pub people: People,
    pub report: Report,
    /// The newest time that the archive mentions.
    pub as_of: Timestamp,
    /// Whether a newer archive of the workspace was imported before.
    pub is_outdated: bool,
    /// The content of a larger file is left out.
    pub file_bytes_max: u32,
    /// The progress, in the unit of `Export::size`.
    pub done: Arc<AtomicU64>,
}

/// A time in the future would make all later archives look older.
pub(crate) fn as_of_max() -> Timestamp {
    Timestamp(now().0.saturating_add(DAY_US))
}

impl State {
    pub(crate) fn new(program: Program) -> Self {
        Self {
            ids: Ids::default(),
            people: People::default(),
            report: Report { program, ..Report::default() },
            as_of: Timestamp(0),
            is_outdated: false,
            file_bytes_max: FILE_BYTES_DEFAULT,
            done: Arc::default(),
        }
    }

    pub fn content_bytes_max(&self) -> u64 {
        FILE_BYTES_MAX.min(self.file_bytes_max.into())
    }

    pub(crate) fn cut(&mut self, text: String, place: &str) -> String {
        if text.chars().count() <= TEXT_CHARS_MAX {
            return text;
        }
        self.report.lose("text that was cut to 40,000 characters", place);
        text.chars().take(TEXT_CHARS_MAX - CUT.len()).chain(CUT.chars()).collect()
    }

    /// Stands for a deleted or missing message.
    pub(crate) fn deleted(&mut self, at: Timestamp) -> Option<ImportedMessage> {
        let user = self.nobody()?;
        Some(ImportedMessage { posted_at: at, user, text: Text::deleted(), with: vec![ImportedDetail::DeletedAt(at)] })
    }
}
