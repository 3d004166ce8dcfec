//! The steps of an import, in the order in which they must be written.

use crate::files::Files;
use crate::report::Report;
use lockstep_chat::{
    ChannelName, Emoji, FileName, IMPORT_ITEMS_MAX, Import, ImportMarks, ImportedMessage, ImportedPerson,
    SetAccountAttribute, Timestamp, UserName,
};
use std::mem::take;

/// The bounds of one write, unless a single message is larger. Other writes wait while the replicas apply it.
const BATCH_MESSAGES: usize = IMPORT_ITEMS_MAX;
const BATCH_BYTES: usize = 256 << 10;

/// The next step of an import. `People` and `File` may need several writes.
pub enum Step {
    People(Vec<ImportedPerson>),
    Messages(Import),
    /// The `posted_at` of messages that have neither a text nor a file now.
    Bare(ChannelName, Vec<Timestamp>),
    /// A file with its content. It follows its message.
    File(ChannelName, Upload, Vec<u8>),
    /// They follow their messages.
    Marks(ImportMarks),
    Attribute(SetAccountAttribute),
    /// A profile picture, as the export has it.
    Picture(UserName, Vec<u8>),
    Emoji(Emoji, Vec<u8>),
}

/// Takes a step. Returns None to stop the reader.
pub type Steps<'a> = &'a mut dyn FnMut(Step) -> Option<()>;

/// A file whose content is in the archive.
#[derive(Debug)]
pub struct Upload {
    /// The `posted_at` of its message.
    pub posted_at: Timestamp,
    /// Its position among the uploads of this message.
    pub position: usize,
    /// The number of files that its message has at the source, with this one.
    pub siblings: usize,
    pub name: FileName,
    pub media_type: String,
    pub path: String,
}

impl Upload {
    pub(crate) fn step(self, channel: &ChannelName, files: &mut Files, report: &mut Report) -> Option<Step> {
        let Some(content) = files.bytes(&self.path) else {
            report.lose("file that cannot be read", &self.path);
            return None;
        };
        Some(Step::File(channel.clone(), self, content))
    }
}

/// The messages of one write.
#[derive(Default)]
pub(crate) struct Batch {
    messages: Vec<ImportedMessage>,
    bytes: usize,
}

impl Batch {
    /// Adds a message. Returns the earlier ones if it does not fit beside them.
    pub(crate) fn add(&mut self, message: ImportedMessage) -> Option<Vec<ImportedMessage>> {
        let is_full = self.messages.len() >= BATCH_MESSAGES || self.bytes + message.bytes() > BATCH_BYTES;
        let full = if is_full { take(self).finish() } else { None };
        self.bytes += message.bytes();
        self.messages.push(message);
        full
    }

    pub(crate) fn finish(self) -> Option<Vec<ImportedMessage>> {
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
