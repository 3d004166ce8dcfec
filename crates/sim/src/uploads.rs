//! The oracle's model of uploaded files.

use super::access::Access;
use super::oracle::draw::DrawnFile;
use fastrand::Rng;
use lockstep_chat::types::packed::Packed;
use lockstep_chat::{
    AddPart, BeginFile, ChannelName, CopyName, File, FileId, FileInfo, Found, Query, ReadFilePart, Refusal, SealFile,
    UserName,
};
use lockstep_protocol::ids::{Index, Timestamp};
use std::collections::BTreeMap;

const INCOMPLETE_US: u64 = 30 * 60 * 1_000_000;
const DAY_US: u64 = 24 * 3_600 * 1_000_000;
/// The largest file size and the smallest total quota that clients draw, in bytes.
const SIZE_MAX: u64 = 19;
const SPACE_MIN: u64 = 30;

/// A file, and when its parts came.
#[derive(Clone, Debug)]
struct Upload {
    index: Index,
    channel: ChannelName,
    user: UserName,
    info: FileInfo,
    parts: Vec<(Index, u32, Packed)>,
    message: Option<Index>,
    /// The entry that gave the file its manifest, and deleted its parts.
    sealed: Option<(Index, CopyName)>,
    removed: Option<Index>,
    /// The limit for all files. This file counts against it part by part.
    bytes_max: u64,
}

impl Upload {
    fn is_sealed(&self, at: Index) -> bool {
        self.sealed.is_some_and(|(index, _)| index <= at)
    }

    fn received(&self, at: Index) -> u32 {
        if self.is_sealed(at) {
            return self.info.bytes;
        }
        let parts = self.parts.iter().filter(|(index, ..)| *index <= at);
        parts.map(|(.., part)| u32::try_from(part.0.len()).unwrap_or(u32::MAX)).sum()
    }

    fn is_there(&self, at: Index) -> bool {
        self.index <= at && self.removed.is_none_or(|removed| removed > at)
    }
}

/// All files, including removed ones.
#[derive(Clone, Debug, Default)]
pub struct Uploads {
    all: BTreeMap<FileId, Upload>,
}

impl Uploads {
    /// Removes the 10 newest uploads that no message took within a day, and the 10 newest that are incomplete too long.
    pub fn expire(&mut self, index: Index, now: Timestamp) {
        let newest = |age_us: u64, is_chosen: &dyn Fn(&Upload) -> bool| -> Vec<FileId> {
            let late = self.all.iter().rev().filter(|(old, _)| old.0.0.saturating_add(age_us) <= now.0);
            late.filter(|(_, upload)| upload.is_there(index) && is_chosen(upload)).map(|(id, _)| *id).take(10).collect()
        };
        let is_incomplete = |upload: &Upload| upload.received(index) < upload.info.bytes;
        let late = [newest(DAY_US, &|upload| upload.message.is_none()), newest(INCOMPLETE_US, &is_incomplete)].concat();
        self.all.iter_mut().filter(|(id, _)| late.contains(id)).for_each(|(_, upload)| upload.removed = Some(index));
    }

    fn bytes(&self, at: Index) -> u64 {
        self.all.values().filter(|upload| upload.is_there(at)).map(|upload| u64::from(upload.received(at))).sum()
    }

    /// Whether another user has uploaded the file, and no message had it after this entry.
    pub fn is_foreign_draft(&self, id: FileId, user: &UserName, at: Index) -> bool {
        self.all
            .get(&id)
            .is_some_and(|upload| upload.user != *user && upload.message.is_none_or(|message| message > at))
    }

    /// Begins an upload. Returns false if the quota does not allow it.
    pub fn begin(&mut self, index: Index, id: FileId, user: &UserName, begun: &BeginFile) -> bool {
        let BeginFile { channel, info, bytes_max } = begun;
        if self.bytes(index) + u64::from(info.bytes) > *bytes_max {
            return false;
        }
        let channel = channel.clone();
        let user = user.clone();
        let info = (**info).clone();
        let bytes_max = *bytes_max;
        let upload = Upload {
            index,
            channel,
            user,
            info,
            parts: Vec::new(),
            message: None,
            sealed: None,
            removed: None,
            bytes_max,
        };
        self.all.insert(id, upload);
        self.keep_quota(index, id, bytes_max / 4);
        true
    }

    /// Keeps the file `newest`, and as many of its user's latest unattached files as fit into the quota.
    fn keep_quota(&mut self, index: Index, newest: FileId, quota_bytes: u64) {
        let (user, mut bytes) = (self.all[&newest].user.clone(), 0);
        for (id, upload) in self.all.iter_mut().rev() {
            if upload.user == user && upload.message.is_none() && upload.is_there(index) {
                bytes += u64::from(upload.info.bytes);
                upload.removed = if bytes > quota_bytes && *id != newest { Some(index) } else { None };
            }
        }
    }

    /// Returns true if the part is the next one, or is already stored.
    pub fn add(&mut self, index: Index, user: &UserName, added: &AddPart, access: &Access) -> bool {
        let used = self.bytes(index);
        let Some(upload) = self.all.get_mut(&added.id).filter(|upload| upload.is_there(index)) else { return false };
        if upload.user != *user || !access.sees(&upload.channel, user, index) {
            return false;
        }
        let received = upload.received(index);
        let bytes = u32::try_from(added.part.0.len()).unwrap_or(u32::MAX);
        if added.offset.saturating_add(bytes) <= received {
            return true;
        }
        let is_next = added.offset == received
            && received + bytes <= upload.info.bytes
            && used + u64::from(bytes) <= upload.bytes_max;
        if is_next {
            upload.parts.push((index, received, (*added.part).clone()));
        }
        is_next
    }

    /// Returns true if the file gets this manifest, or has it already.
    pub fn seal(&mut self, index: Index, user: &UserName, seal: &SealFile, access: &Access) -> bool {
        let used = self.bytes(index);
        let Some(upload) = self.all.get_mut(&seal.manifest.id).filter(|upload| upload.is_there(index)) else {
            return false;
        };
        if !seal.is_operator && (upload.user != *user || !access.sees(&upload.channel, user, index)) {
            return false;
        }
        let missing = upload.info.bytes - upload.received(index);
        let has_space = used + u64::from(missing) <= upload.bytes_max;
        if upload.sealed.is_none() && if missing > 0 { has_space } else { seal.is_operator } {
            upload.sealed = Some((index, seal.manifest.name()));
        }
        upload.sealed.is_some_and(|(_, name)| name == seal.manifest.name())
    }

    /// The files beside the store that are not removed, each with the entry that sealed it.
    pub fn sealed(&self) -> impl Iterator<Item = (Index, CopyName)> {
        self.all.values().filter(|upload| upload.removed.is_none()).filter_map(|upload| upload.sealed)
    }

    /// Attaches files to a message. `None` if one of them cannot be attached.
    pub fn take(&mut self, index: Index, channel: &ChannelName, user: &UserName, ids: &[FileId]) -> Option<Vec<File>> {
        let may = |upload: &&Upload| {
            upload.is_there(index)
                && (&upload.channel, &upload.user) == (channel, user)
                && upload.message.is_none()
                && upload.received(index) == upload.info.bytes
        };
        let info = |id: &FileId| Some(File { id: *id, info: self.all.get(id).filter(may)?.info.clone() });
        let files = ids.iter().map(info).collect::<Option<Vec<_>>>()?;
        for id in ids {
            self.all.get_mut(id)?.message = Some(index);
        }
        Some(files)
    }

    /// The message of these files is deleted.
    pub fn remove(&mut self, index: Index, files: &[File]) {
        for file in files {
            if let Some(upload) = self.all.get_mut(&file.id) {
                upload.removed = Some(index);
            }
        }
    }

    /// The properties of a file, or its part that begins at `offset`. `None` if it is missing or hidden.
    pub fn find(
        &self,
        id: FileId,
        offset: Option<u32>,
        at: Index,
        sees: impl Fn(&ChannelName) -> bool,
    ) -> Option<Found> {
        let upload = self.all.get(&id).filter(|upload| upload.is_there(at) && sees(&upload.channel))?;
        let Some(offset) = offset else {
            return Some(Found::File { file: File { id, info: upload.info.clone() }, received: upload.received(at) });
        };
        let (.., part) = upload.parts.iter().find(|(index, begins, _)| *index <= at && *begins == offset)?;
        (!upload.is_sealed(at)).then(|| Found::FilePart(part.clone()))
    }

    /// Whether this refusal is justified in some state since `floor`. `query` is `None` for a write.
    pub fn explain(
        &self,
        refusal: &Refusal,
        user: &UserName,
        query: Option<&Query>,
        floor: Index,
        access: &Access,
    ) -> bool {
        let there = |id: &FileId| self.all.get(id).filter(|upload| upload.index <= floor);
        match refusal {
            Refusal::FileNotFound(id) => there(id).is_none_or(|upload| {
                let is_unavailable = match query {
                    Some(Query::FilePart(ReadFilePart { offset, .. })) => {
                        upload.sealed.is_some() || self.find(*id, Some(*offset), floor, |_| true).is_none()
                    }
                    Some(_) => false,
                    None => upload.user != *user, // Only the uploader may extend or attach a file.
                };
                let is_draft = access.has_accounts(Index(u64::MAX)) && self.is_foreign_draft(*id, user, floor);
                is_unavailable
                    || is_draft
                    || upload.removed.is_some()
                    || access.was_hidden_since(&upload.channel, user, floor)
            }),
            Refusal::FileIncomplete(id) => there(id).is_none_or(|upload| upload.received(floor) < upload.info.bytes),
            // A complete file refuses other bytes, too.
            Refusal::FileTaken(id) => {
                self.all.get(id).is_some_and(|upload| upload.received(Index(u64::MAX)) == upload.info.bytes)
            }
            // The holders are drawn, so they often lack a replica. The checker sees if the operation has an effect.
            Refusal::FileNotCopied(_) => query.is_none(),
            Refusal::PartMisplaced(id, received) => there(id).is_none_or(|upload| upload.received(floor) <= *received),
            Refusal::FilesFull => {
                let changes = self
                    .all
                    .values()
                    .flat_map(|upload| {
                        upload
                            .parts
                            .iter()
                            .map(|(index, ..)| *index)
                            .chain([upload.index])
                            .chain(upload.sealed.map(|(index, _)| index))
                    })
                    .filter(|index| *index > floor);
                std::iter::once(floor).chain(changes).any(|at| self.bytes(at) + SIZE_MAX > SPACE_MIN)
            }
            _ => false,
        }
    }

    /// Draws one of the last files.
    pub fn draw(&self, rng: &mut Rng) -> Option<DrawnFile> {
        let (id, upload) = self.all.iter().rev().nth(rng.usize(0..3))?;
        let received = upload.received(Index(u64::MAX));
        Some(DrawnFile { id: *id, channel: upload.channel.clone(), received, rest: upload.info.bytes - received })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_chat::ReadFile;
    use lockstep_chat::types::names::{FileName, MimeType};

    #[test]
    fn a_visible_file_is_missing_only_where_no_part_begins() {
        let (mut uploads, access, id) = (Uploads::default(), Access::default(), Timestamp(1));
        let [ada, bob] = ["ada", "bob"].map(|name| UserName::new(name).expect("a name"));
        let (name, kind) = (FileName::new("a.pdf").expect("a name"), MimeType::new("application/pdf").expect("a kind"));
        let info = FileInfo { name, kind, bytes: 2, pixels: None }.into();
        let begun = BeginFile { channel: ChannelName::new("general").expect("a name"), info, bytes_max: 9 };
        assert!(uploads.begin(Index(1), FileId(id), &ada, &begun));
        assert!(uploads.add(
            Index(2),
            &ada,
            &AddPart { id: FileId(id), offset: 0, part: Packed(vec![1, 2]).into() },
            &access
        ));
        let explains = |user, query: Option<Query>, floor| {
            uploads.explain(&Refusal::FileNotFound(FileId(id)), user, query.as_ref(), Index(floor), &access)
        };
        assert!(explains(&ada, None, 0) && !explains(&ada, None, 1) && explains(&bob, None, 1));
        assert!(!explains(&bob, Some(Query::File(ReadFile { id: FileId(id) })), 2));
        let part = |offset| Some(Query::FilePart(ReadFilePart { id: FileId(id), offset }));
        assert!(explains(&ada, part(0), 1) && !explains(&ada, part(0), 2) && explains(&ada, part(1), 2));
    }
}
