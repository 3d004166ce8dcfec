//! Adds the files that lie beside the store to a backup or an export. The pieces travel through the paced pipes.
//!
//! The source deletes no file while it keeps the snapshot. The other replicas stand in for its damaged copies.

use super::{Put, Source};
use crate::cli::common::Failure;
use futures_util::{StreamExt, stream};
use lockstep_actors::files::{FileAnswer, FileRequest};
use lockstep_chat::files::stored;
use lockstep_chat::{Action, Manifest, Packed, Piece};
use lockstep_console::output::complain;
use lockstep_protocol::backup::{CopyFrom, Record};
use lockstep_protocol::log::Batch;
use lockstep_protocol::storage::StorageError;
use std::time::Duration;

const PIECES_AT_ONCE: usize = 8;
/// A node drops a snapshot that is unused for a minute.
const KEEP_ALIVE: Duration = Duration::from_secs(15);
const PIECE_TIMEOUT: Duration = Duration::from_secs(120);

/// The files that a record lists or seals.
pub(super) fn manifests_in(record: &Record) -> Result<Vec<Manifest>, Failure> {
    match record {
        Record::Pairs(pairs) => {
            let found = pairs.iter().filter_map(|(key, value)| stored::manifest_in(key, value).transpose());
            Ok(found.collect::<Result<_, _>>().map_err(StorageError::from)?)
        }
        Record::Entries(entries) => {
            let batches = entries.iter().filter_map(|entry| {
                if let Batch::Operations { operations, .. } = &entry.batch { Some(operations) } else { None }
            });
            let actions = batches.flatten().map(|logged| &logged.operation.action);
            Ok(actions
                .filter_map(
                    |action| if let Action::SealFile(seal) = action { Some((*seal.manifest).clone()) } else { None },
                )
                .collect())
        }
        Record::Head(_) | Record::End(_) | Record::Piece(..) => Ok(Vec::new()),
    }
}

enum Fetched {
    Bytes(Vec<u8>),
    /// The source's store no longer has the file.
    Removed,
    Lost,
}

impl Source {
    /// A lost file must not stop all later backups, so it only causes a warning.
    pub(super) async fn files(&self, manifests: &[Manifest], put: Put<'_>) -> Result<(), Failure> {
        let pieces =
            manifests.iter().flat_map(|manifest| manifest.pieces().map(|piece| (piece, manifest.hashes.len())));
        let mut fetched = stream::iter(pieces)
            .map(async |(piece, count)| (piece, count, self.fetch(piece).await))
            .buffered(PIECES_AT_ONCE);
        let copy = async {
            let mut skipped = None;
            while let Some((piece, count, fetched)) = fetched.next().await {
                match fetched? {
                    _ if skipped == Some(piece.copy) => {}
                    Fetched::Bytes(bytes) => {
                        put(Record::Piece(piece, Packed(bytes), piece.number as usize + 1 == count))?
                    }
                    Fetched::Removed => skipped = Some(piece.copy),
                    Fetched::Lost => {
                        complain(format_args!(
                            "lockstep: WARNING: no replica has file {} intact, so it is left out",
                            piece.copy.id
                        ));
                        skipped = Some(piece.copy);
                    }
                }
            }
            // Without its snapshot, the source may have deleted files that the backup lists.
            if manifests.is_empty() { Ok(()) } else { self.keep_snapshot().await }
        };
        let keep_alive = async {
            loop {
                tokio::time::sleep(KEEP_ALIVE).await;
                self.keep_snapshot().await?;
            }
        };
        tokio::select! {
            copied = copy => copied,
            failed = keep_alive => failed,
        }
    }

    /// No key follows this one, so the request costs nothing.
    async fn keep_snapshot(&self) -> Result<(), Failure> {
        self.part(CopyFrom::Pair(Some(vec![u8::MAX]))).await.map(drop)
    }

    async fn fetch(&self, piece: Piece) -> Result<Fetched, Failure> {
        let mut silent = None;
        for node in std::iter::once(&self.address).chain(&self.others) {
            let asked = self.operator.port.files.ask(node, FileRequest::Get(piece));
            match tokio::time::timeout(PIECE_TIMEOUT, asked).await.ok().and_then(Result::ok) {
                Some(FileAnswer::Piece(bytes)) => return Ok(Fetched::Bytes(bytes.into())),
                Some(FileAnswer::Lacks { is_removed: true, .. }) if *node == self.address => {
                    return Ok(Fetched::Removed);
                }
                Some(FileAnswer::Lacks { .. }) => {}
                Some(_) | None => silent = Some(node),
            }
        }
        let Some(node) = silent else { return Ok(Fetched::Lost) };
        Err(Failure::new(format!("{node} has stopped sending files; try again")))
    }
}
