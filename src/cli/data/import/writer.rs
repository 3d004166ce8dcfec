//! Carries out the plan of an import, and counts what the cluster has taken. Every write is safe to repeat.

use super::cluster::{Cluster, REQUESTS_AT_ONCE, at_once, stopped, unexpected};
use super::plan::Target;
use super::{personal, undo};
use crate::cli::common::CommandError;
use crate::cli::common::progress::Phase;
use lockstep_chat::{
    Caller, ChangeChannel, ChannelChange, ChannelName, CreateChannel, Difference, File, FileInfo, IMPORT_ITEMS_MAX,
    Import, ImportAnswer, ImportConversation, ImportMarks, ImportPeople, ImportQuery, ImportedDetail, ImportedMessage,
    ImportedPart, ImportedPerson, ListedFile, Origin, Outcome, Proof, Refusal, ReleaseImport, SourceChange, Text,
    UpdateImported, UserName,
};
use lockstep_import::report::Report;
use lockstep_import::steps::{Step, Upload};
use lockstep_parse::file_type::kind_of;
use lockstep_parse::media_type::MediaType;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::packed::Packed;
use std::cell::RefCell;
use std::collections::BTreeMap;

const WAITING_BYTES_MAX: usize = 1 << 20;
const FILE_DIFFERS: &str = "file that differs from the one of an earlier import";

pub struct Writer<'c> {
    cluster: &'c Cluster,
    answers: Report,
    /// In a dry run, the conversations that have the earlier messages of a target that is about to move.
    pub unmoved: BTreeMap<ChannelName, ChannelName>,
    /// Whether a newer archive of the workspace was imported before.
    pub is_outdated: bool,
    /// The message of the last file, and the positions that its files have got in this run.
    placed: (Timestamp, Vec<usize>),
    /// Messages that will be written together, each list for another conversation.
    waiting: Vec<Import>,
    /// They wait for their messages, and for the marks of further conversations.
    marks: Vec<ImportMarks>,
}

/// A message without the long parts, which `ImportQuery::Differences` ignores.
fn outline(message: &ImportedMessage) -> ImportedMessage {
    let with = message.with.iter().filter(|part| !matches!(part, ImportedDetail::Extras(_) | ImportedDetail::Stars(_)));
    let posted_at = message.posted_at;
    let user = message.user.clone();
    ImportedMessage { posted_at, user, text: Text::deleted(), with: with.cloned().collect() }
}

/// A message without an author and a text.
fn blank(posted_at: Timestamp, with: Vec<ImportedDetail>) -> ImportedMessage {
    ImportedMessage { posted_at, user: UserName::operator(), text: Text::deleted(), with }
}

impl<'c> Writer<'c> {
    pub fn new(cluster: &'c Cluster) -> Self {
        Self {
            cluster,
            answers: Report::default(),
            unmoved: BTreeMap::new(),
            is_outdated: false,
            placed: Default::default(),
            waiting: Vec::new(),
            marks: Vec::new(),
        }
    }

    pub async fn people(&self, people: &[ImportedPerson]) -> Result<(), CommandError> {
        for people in people.chunks(IMPORT_ITEMS_MAX) {
            self.cluster.write(ImportPeople { people: people.to_vec() }).await?;
        }
        Ok(())
    }

    /// Creates each channel first, because a move may have removed it. A webhook's post would bring it back.
    pub async fn archive(&self, channels: &[ChannelName]) -> Result<(), CommandError> {
        for channel in channels {
            self.cluster.write(CreateChannel { channel: channel.clone() }).await?;
            let change = ChannelChange::Archived(true).into();
            let archive = ChangeChannel { channel: channel.clone(), change };
            if self.cluster.try_write(archive.clone()).await?.is_err()
                && let Some(service) = self.cluster.service()
            {
                // In a cluster with accounts, only its creator and the admins archive a channel.
                let no_admin = || {
                    CommandError::new(format!(
                        "only an admin can archive #{channel}; add one with `lockstep user add --admin`"
                    ))
                };
                let user = service.admins().await?.pop().ok_or_else(no_admin)?;
                service.write_by(&Caller { user, proof: Proof::Operator }, archive).await?;
            }
        }
        Ok(())
    }

    /// Creates the conversation, and changes its members.
    pub async fn conversation(&self, target: &Target, as_of: Timestamp) -> Result<(), CommandError> {
        let Target { channel, origin, leaving, .. } = target;
        if target.is_taken_over {
            self.cluster.write(ReleaseImport { channel: channel.clone(), keeps_source: false }).await?;
        }
        let mut joining = origin.members.chunks(IMPORT_ITEMS_MAX);
        let mut leaving = leaving.chunks(IMPORT_ITEMS_MAX);
        let writes = joining.len().max(leaving.len()).max(1) * usize::from(target.needs_write);
        for rest in (0..writes).rev() {
            let origin = Origin { members: joining.next().unwrap_or_default().to_vec(), ..origin.clone() };
            // Until the last write, the archive must count as newer for a run that continues after a crash.
            let as_of = Timestamp(as_of.0.saturating_sub(u64::from(rest > 0)));
            let change = SourceChange { origin, leaving: leaving.next().unwrap_or_default().to_vec(), as_of };
            self.cluster.write(ImportConversation { channel: channel.clone(), change: change.into() }).await?;
        }
        if target.retention_us.is_some() {
            let change = ChannelChange::Retention(target.retention_us).into();
            self.cluster.write(ChangeChannel { channel: channel.clone(), change }).await?;
        }
        Ok(())
    }

    /// Copies the imported messages of one conversation into another, and only then removes them. The archive alone
    /// may lack some of them.
    pub async fn move_messages(&self, from: &ChannelName, to: &ChannelName) -> Result<(), CommandError> {
        let held = self.cluster.held(from).await?;
        let name = if from.is_generated() { "a private conversation".to_owned() } else { format!("#{from}") };
        let phase =
            Phase::of(format!("moving the messages of {name}, whose readers see them until the end"), held.len());
        let mut rest = held.as_slice();
        while !rest.is_empty() {
            let copies = self.cluster.copies(from, rest.iter().map(|held| held.posted_at)).await?;
            rest = rest.get(copies.len()..).unwrap_or_default();
            let (messages, files): (Vec<_>, Vec<_>) = copies.into_iter().flatten().unzip();
            // The messages may return to a conversation that has kept placeholders of them.
            self.cluster.write(UpdateImported { channel: to.clone(), messages: messages.clone() }).await?;
            self.cluster.write(Import { channel: to.clone(), messages: messages.clone() }).await?;
            for (message, files) in messages.iter().zip(files) {
                for (position, file) in files.into_iter().enumerate() {
                    self.copy_file(to, (message.posted_at, position), file).await?;
                }
            }
            phase.advance(messages.len());
        }
        for part in self.cluster.gone(from).await?.chunks(IMPORT_ITEMS_MAX) {
            let messages = part.iter().map(|at| blank(*at, vec![ImportedDetail::Gone])).collect();
            self.cluster.write(Import { channel: to.clone(), messages }).await?;
        }
        undo::remove(self.cluster, from, &held, true).await?;
        self.cluster.write(ReleaseImport { channel: from.clone(), keeps_source: false }).await.map(drop)
    }

    async fn copy_file(&self, to: &ChannelName, place: (Timestamp, usize), file: File) -> Result<(), CommandError> {
        let content = self.cluster.content(&file).await?;
        // The original goes soon, so the copy needs no room of its own.
        self.put_file(to, place, file.info, &content, u64::MAX).await?.map_err(stopped)
    }

    pub async fn take(&mut self, step: Step) -> Result<(), CommandError> {
        let fits = matches!(&step, Step::Messages(import) if self.has_space(import));
        if !fits && !matches!(step, Step::Marks(_)) {
            self.flush().await?;
        }
        match step {
            Step::People(people) => self.people(&people).await,
            Step::Messages(import) => {
                self.waiting.push(import);
                Ok(())
            }
            Step::Bare(channel, posted_at) => self.bare(channel, posted_at).await,
            Step::File(channel, upload, content) => self.upload(&channel, upload, &content).await,
            Step::Marks(marks) => {
                self.marks.push(marks);
                let count: usize = self.marks.iter().map(|write| write.marks.len()).sum();
                if count < IMPORT_ITEMS_MAX { Ok(()) } else { self.flush_all().await }
            }
            Step::Attribute(set) => personal::attribute(self.cluster, set, &mut self.answers).await,
            Step::Picture(user, content) => personal::picture(self.cluster, user, &content, &mut self.answers).await,
            Step::Emoji(name, content) => personal::emoji(self.cluster, name, &content, &mut self.answers).await,
        }
    }

    /// Marks a message without files as such, so that its stored files go. An outdated archive proves no deletion.
    fn with_files(&self, mut message: ImportedMessage) -> ImportedMessage {
        if !self.is_outdated && !message.with.iter().any(|part| matches!(part, ImportedDetail::Files(_))) {
            message.with.push(ImportedDetail::Files(Vec::new()));
        }
        message
    }

    async fn compare(
        &self,
        channel: &ChannelName,
        messages: Vec<ImportedMessage>,
    ) -> Result<Vec<(ImportedMessage, Difference)>, CommandError> {
        let compared = self.unmoved.get(channel).unwrap_or(channel).clone();
        let query = ImportQuery::Differences { channel: compared, messages: messages.iter().map(outline).collect() };
        let differences = match self.cluster.ask(query).await? {
            Some(ImportAnswer::Differences(all)) => all,
            Some(_) => return Err(unexpected()),
            None => vec![Difference::New; messages.len()],
        };
        Ok(messages.into_iter().zip(differences).collect())
    }

    fn has_space(&self, next: &Import) -> bool {
        let messages = || self.waiting.iter().chain([next]).flat_map(|import| &import.messages);
        self.waiting.iter().all(|import| import.channel != next.channel)
            && messages().count() <= IMPORT_ITEMS_MAX
            && messages().map(ImportedMessage::bytes).sum::<usize>() <= WAITING_BYTES_MAX
    }

    /// Writes the waiting messages, and then the marks.
    pub async fn flush_all(&mut self) -> Result<(), CommandError> {
        self.flush().await?;
        personal::marks(self.cluster, std::mem::take(&mut self.marks), &mut self.answers).await
    }

    /// Writes the waiting messages.
    async fn flush(&mut self) -> Result<(), CommandError> {
        let waiting = std::mem::take(&mut self.waiting);
        let answers = RefCell::new(std::mem::take(&mut self.answers));
        at_once(REQUESTS_AT_ONCE, waiting, async |import| self.messages(import, &answers).await).await?;
        self.answers = answers.into_inner();
        Ok(())
    }

    /// Writes only the messages that are new or have changed.
    async fn messages(
        &self,
        Import { channel, messages }: Import,
        answers: &RefCell<Report>,
    ) -> Result<(), CommandError> {
        let messages = messages.into_iter().map(|message| self.with_files(message)).collect();
        let (mut new, mut changed) = (Vec::new(), Vec::new());
        for (message, difference) in self.compare(&channel, messages).await? {
            answers.borrow_mut().count(&message, difference);
            match difference {
                Difference::New => new.push(message),
                Difference::Emptied | Difference::Changed { .. } => changed.push(message),
                Difference::Same => {}
            }
        }
        if !changed.is_empty() {
            self.cluster.write(UpdateImported { channel: channel.clone(), messages: changed }).await?;
        }
        let count = new.len() as u64;
        if count > 0
            && let Some(Outcome::Imported(written)) = self.cluster.write(Import { channel, messages: new }).await?
        {
            // Another import can bring the same messages at the same time.
            let known = count.saturating_sub(written.into());
            let answers = &mut *answers.borrow_mut();
            (answers.new, answers.known) = (answers.new - known, answers.known + known);
        }
        Ok(())
    }

    /// Removes the files that empty messages had in an earlier import.
    async fn bare(&mut self, channel: ChannelName, posted_at: Vec<Timestamp>) -> Result<(), CommandError> {
        let messages = posted_at.into_iter().map(|at| self.with_files(blank(at, Vec::new()))).collect();
        let mut changed = Vec::new();
        for (message, difference) in self.compare(&channel, messages).await? {
            if let Difference::Changed { deleted_files: count @ 1.., .. } = difference {
                self.answers.deleted_files += u64::from(count);
                changed.push(message);
            }
        }
        if !changed.is_empty() {
            self.cluster.write(UpdateImported { channel, messages: changed }).await?;
        }
        Ok(())
    }

    async fn upload(&mut self, channel: &ChannelName, upload: Upload, content: &[u8]) -> Result<(), CommandError> {
        let Upload { posted_at, position, siblings, name, media_type, path } = upload;
        let (kind, pixels) = kind_of(content, MediaType(&media_type)).map_err(stopped)?;
        let info = FileInfo { name, kind, bytes: u32::try_from(content.len()).map_err(stopped)?, pixels };
        if position == 0 || self.placed.0 != posted_at {
            self.placed = (posted_at, Vec::new());
        }
        let (stored, remaining) = self.cluster.files(self.unmoved.get(channel).unwrap_or(channel), posted_at).await?;
        // Positions differ between archives, because a file can be deleted, or come without its content.
        let unplaced = || stored.iter().enumerate().filter(|(position, _)| !self.placed.1.contains(position));
        let is_deleted = |all: Vec<ListedFile>| stored.len() >= all.len() || !all.iter().any(|file| file.is(&info));
        let position = match unplaced().find(|(_, file)| file.info == info) {
            Some((position, _)) => position,
            None if remaining.is_some_and(is_deleted) => return Ok(()),
            // A renamed file keeps its size.
            None if stored.len() >= siblings || unplaced().any(|(_, file)| file.info.bytes == info.bytes) => {
                self.answers.lose(FILE_DIFFERS, &path);
                return Ok(());
            }
            None => stored.len(),
        };
        self.placed.1.push(position);
        let bytes_max = self.cluster.file_limits().await?.max_bytes;
        match self.put_file(channel, (posted_at, position), info, content, bytes_max).await? {
            Ok(()) => self.answers.files += 1,
            Err(Refusal::FilesFull) => {
                self.answers.lose(
                    "file that exceeds the quota: raise the limit with `lockstep set files`, and import again",
                    &path,
                );
            }
            Err(Refusal::NoRoomForFiles) => {
                self.answers.lose("file that does not fit on the disks: free some disk space, and import again", &path);
            }
            Err(_) => self.answers.lose(FILE_DIFFERS, &path),
        }
        Ok(())
    }

    async fn put_file(
        &self,
        channel: &ChannelName,
        (posted_at, position): (Timestamp, usize),
        info: FileInfo,
        content: &[u8],
        bytes_max: u64,
    ) -> Result<Result<(), Refusal>, CommandError> {
        let place = ImportedPart { posted_at, position, info, offset: 0, content: Packed::default(), bytes_max };
        self.cluster.put_file(channel, place, content).await
    }

    /// Adds the cluster's answers to the report of the reader.
    pub fn complete(self, mut report: Report) -> Report {
        let Report { new, known, replies, edits, deletions, reactions, stars, files, losses, .. } = self.answers;
        report.losses.extend(losses);
        report.deleted_files = self.answers.deleted_files;
        report.saved = self.answers.saved;
        report.pictures = self.answers.pictures;
        report.emoji = self.answers.emoji;
        Report { new, known: known + report.known, replies, edits, deletions, reactions, stars, files, ..report }
    }
}
