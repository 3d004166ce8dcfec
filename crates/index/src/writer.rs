//! Brings the index up to date in bounded steps. Each step commits its messages together with the new coverage.

use crate::files::Files;
use crate::names::Names;
use crate::removal::WithIds;
use crate::view::View;
use crate::{Error, Result, fields, memory};
use lockstep_chat::search::documents::{self, Document};
use lockstep_chat::search::revisions::{self, Revision};
use lockstep_chat::types::index::Coverage;
use lockstep_chat::{ReadKv, Timestamp};
use std::collections::{BTreeMap, BTreeSet};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::sync::atomic::Ordering;
use tantivy::index::{SegmentComponent, SegmentId, SegmentMeta};
use tantivy::indexer::{IndexWriterOptions, LogMergePolicy, MergePolicy, NoMergePolicy, UserOperation};
use tantivy::{Index, IndexWriter};

/// Another release may cut or fold texts differently. Raise the last number after such a change within a release.
const FORMAT: &str = concat!(env!("CARGO_PKG_VERSION"), "/3");
/// One step takes messages of this size. It bounds the memory, and the wait of a node that stops.
const STEP_BYTES_MAX: usize = 12 << 20;
/// The bytes that a message counts beside its text.
const MESSAGE_BYTES: usize = 200;
const STEP_REVISIONS_MAX: usize = 20_000;
/// How many revisions are read between two looks at the size of the step.
const REVISIONS_AT_ONCE: usize = 32;
/// A merge loads the dictionaries of its segments once more. So one with a larger dictionary grows no further.
const MERGED_TERMS_BYTES_MAX: u64 = 16 << 20;
/// Tantivy's list of segments.
const MANIFEST: &str = "meta.json";

fn merge_policy() -> LogMergePolicy {
    let mut policy = LogMergePolicy::default();
    policy.set_min_num_segments(5);
    policy.set_min_layer_size(2_000);
    policy.set_max_docs_before_merge(500_000);
    policy
}

/// Drops the largest segments from a merge, until its dictionaries have twice the limit at most. So two segments remain.
fn within_limit<S>(mut segments: Vec<S>, terms_bytes: impl Fn(&S) -> u64) -> Vec<S> {
    segments.sort_by_key(&terms_bytes);
    while segments.iter().map(&terms_bytes).sum::<u64>() > 2 * MERGED_TERMS_BYTES_MAX {
        segments.pop();
    }
    segments
}

/// The messages of one step.
#[derive(Default)]
struct Step {
    added: Vec<UserOperation>,
    bytes: usize,
}

impl Step {
    fn add(&mut self, message: &Document<'_>) {
        self.bytes += MESSAGE_BYTES + message.text.len();
        self.added.push(UserOperation::Add(fields::document(message)));
    }
}

pub struct Writer {
    folder: PathBuf,
    /// Names the format and the data directory.
    label: String,
    writer: IndexWriter,
    pub view: View,
}

impl Writer {
    /// Opens the index, or creates it if the folder does not exist.
    pub fn open(folder: &Path, owner: &str, memory_bytes: u64, store: &dyn ReadKv) -> Result<Self> {
        let (files, label, is_new) = (Files(folder.into()), format!("{FORMAT} {owner} "), !folder.try_exists()?);
        let mut coverage = Coverage { through: Timestamp(0), revisions: revisions::next(store)? };
        let index = if is_new {
            std::fs::DirBuilder::new().mode(0o700).create(folder)?;
            Index::create(files, fields::schema(), fields::settings())?
        } else {
            let index = Index::open(files)?;
            let stored = index.load_metas()?.payload.and_then(|text| parse(text.strip_prefix(&label)?));
            // A crash can take the store's last entries back.
            coverage = stored.filter(|stored| stored.revisions <= coverage.revisions).ok_or(Error::Outdated)?;
            coverage.through =
                coverage.through.min(documents::count_after(store, Timestamp(0), 1)?.1.unwrap_or_default());
            index
        };
        let options = IndexWriterOptions::builder().num_merge_threads(1).memory_budget_per_thread(3 * STEP_BYTES_MAX);
        let writer = index.writer_with_options(options.build())?;
        writer.set_merge_policy(Box::new(NoMergePolicy));
        let names = Names::default().with(&documents::display_names(store)?).into();
        let view = View { names, memory_bytes, ..View::default() };
        let mut opened = Self { folder: folder.into(), label, writer, view };
        opened.commit(coverage)?;
        Ok(opened)
    }

    pub fn check(&self) -> Result<()> {
        let is_damaged = self.view.is_damaged.load(Ordering::Relaxed) || !self.folder.join(MANIFEST).try_exists()?;
        if is_damaged { Err(Error::Damaged) } else { Ok(()) }
    }

    /// Returns whether the index now has all of this store. Without `takes_new`, it follows only the revisions.
    pub fn advance(&mut self, store: &dyn ReadKv, takes_new: bool) -> Result<bool> {
        let (mut step, mut through, mut is_at_end) = (Step::default(), self.view.coverage.through, false);
        let revisions = self.revise(store, &mut step)?;
        while takes_new && !is_at_end && step.bytes < STEP_BYTES_MAX {
            let reached = documents::after(store, through, &mut |message| step.add(&message))?;
            (through, is_at_end) = (reached.unwrap_or(through), reached.is_none());
            step.bytes += MESSAGE_BYTES; // Deleted messages cost time, too.
        }
        let coverage = Coverage { through, revisions };
        if coverage != self.view.coverage {
            self.writer.run(step.added)?;
            self.commit(coverage)?;
        }
        Ok(is_at_end && revisions == revisions::next(store)?)
    }

    /// Removes the messages that have changed, and adds their new state to the step. Returns the next revision.
    fn revise(&mut self, store: &dyn ReadKv, step: &mut Step) -> Result<u64> {
        let (Coverage { through, mut revisions }, end) = (self.view.coverage, revisions::next(store)?);
        let (mut ids, mut names) = (BTreeSet::new(), BTreeSet::new());
        while revisions < end && ids.len() < STEP_REVISIONS_MAX && step.bytes < STEP_BYTES_MAX {
            let revised;
            (revised, revisions) = revisions::since(store, revisions, REVISIONS_AT_ONCE)?.ok_or(Error::Outdated)?;
            for revision in revised {
                match revision {
                    Revision::Message(id) if id > through || !ids.insert(id.0) => {}
                    Revision::Message(id) => documents::one(store, id, &mut |message| step.add(&message))?,
                    Revision::Name(user) => drop(names.insert(user)),
                }
            }
        }
        if !names.is_empty() {
            let names = names.into_iter().map(|user| documents::display_name(store, &user).map(|name| (user, name)));
            self.view.names = self.view.names.with(&names.collect::<lockstep_chat::Result<Vec<_>>>()?).into();
        }
        if !ids.is_empty() {
            let all = self.view.segments.iter().map(|segment| &segment.summary);
            let may_have = all.filter(|segment| ids.range(segment.ids.clone()).next().is_some());
            let segments = may_have.map(|segment| segment.id).collect();
            self.writer.delete_query(Box::new(WithIds(ids.into_iter().collect(), segments)))?;
        }
        Ok(revisions)
    }

    fn commit(&mut self, coverage: Coverage) -> Result<()> {
        let mut commit = self.writer.prepare_commit()?;
        commit.set_payload(&format!("{}{} {}", self.label, coverage.through.0, coverage.revisions));
        commit.commit()?;
        self.view.coverage = coverage;
        self.reload()
    }

    /// Merges some segments, if that is due. Returns whether it was.
    pub fn merge(&mut self) -> Result<bool> {
        let mut segments = self.writer.index().searchable_segment_metas()?;
        let worn = segments.iter().find(|one| one.num_deleted_docs() > one.max_doc() / 5).map(|one| vec![one.id()]);
        let terms_bytes = |segment: &SegmentMeta| {
            let file = self.folder.join(segment.relative_path(SegmentComponent::Terms)).metadata();
            (segment.id(), file.map_or(0, |file| file.len()))
        };
        let sizes = BTreeMap::from_iter(segments.iter().map(terms_bytes));
        segments.retain(|segment| sizes[&segment.id()] <= MERGED_TERMS_BYTES_MAX);
        let due = || Some(within_limit(merge_policy().compute_merge_candidates(&segments).pop()?.0, |id| sizes[id]));
        let Some(due) = worn.or_else(due) else { return Ok(false) };
        drop(segments); // Their files could not be deleted.
        self.writer.merge(&due).wait()?;
        self.reload().map(|()| true)
    }

    /// Follows all revisions, and then writes each segment with a removed message anew.
    pub fn merge_removals(&mut self, store: &dyn ReadKv) -> Result<()> {
        while self.view.coverage.revisions < revisions::next(store)? {
            self.advance(store, false)?;
        }
        let segments = self.writer.index().searchable_segment_metas()?.into_iter();
        for id in Vec::from_iter(segments.filter(SegmentMeta::has_deletes).map(|segment| segment.id())) {
            self.writer.merge(&[id]).wait()?;
            self.reload()?;
        }
        Ok(())
    }

    /// Whether the folder has a file of a segment that is no longer part of the index.
    pub fn has_former_files(&self) -> Result<bool> {
        let current = Vec::from_iter(self.view.segments.iter().map(|segment| segment.summary.id));
        for entry in std::fs::read_dir(&self.folder)? {
            let name = entry?.file_name();
            let segment = name.to_str().and_then(|name| SegmentId::from_uuid_string(name.split('.').next()?).ok());
            if segment.is_some_and(|segment| !current.contains(&segment)) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Deletes the files that an earlier view still needed at their merge.
    pub fn collect_garbage(&self) -> Result<()> {
        self.writer.garbage_collect_files().wait()?;
        Ok(())
    }

    fn reload(&mut self) -> Result<()> {
        let sources = self.writer.index().searchable_segments()?;
        self.view.segments = memory::place(sources, &self.view.segments, self.view.memory_bytes)?;
        Ok(())
    }
}

fn parse(text: &str) -> Option<Coverage> {
    let (through, revisions) = text.split_once(' ')?;
    Some(Coverage { through: Timestamp(through.parse().ok()?), revisions: revisions.parse().ok()? })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_merge_of_large_dictionaries_takes_only_some() {
        let merged = |mib: &[u64]| within_limit(mib.to_vec(), |mib| mib << 20);
        assert_eq!(merged(&[16, 16, 16, 16, 16]), [16, 16]);
        assert_eq!(merged(&[12, 1, 12, 12, 2]), [1, 2, 12, 12]);
    }
}
