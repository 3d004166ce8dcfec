//! Reads a snapshot in chunks at the source, and installs it at the joiner or for a restore.
//!
//! A snapshot consists of the pairs of the store table, which include its last applied index. A marker is on disk from
//! `InstallBegin` until `InstallEnd`, and is flushed before any data is dropped. A restart in between finds an empty
//! log and store, and keeps the vote.
//!
//! `sync/` handles sessions, checksums and retries.

use crate::ids::{Hash, Index, SessionId, WriteId};
use crate::log::seal;
use crate::message::Pair;
use crate::storage::recover::{INSTALLING, LAYOUT, write_meta};
use crate::storage::serve::{Pinned, Served};
use crate::storage::slots::LogTable;
use crate::storage::{Storage, StorageEvent, Writer};
use crate::store::keys::VERSION;
use crate::store::{self, Hints, State};
use crate::version::layout;
use lockstep_chat::search::revisions;
use lockstep_chat::table::kv::{KeyRange, Kv, Table, TableError, WriteBatch};
use lockstep_chat::table::overlay::decode;
use std::ops::ControlFlow;

impl<K: Kv> Storage<K> {
    pub(super) fn pin(&mut self, session: SessionId) -> Served {
        if self.installing {
            return Ok(None);
        }
        self.kv.pin()?;
        let State { index, hash, last_timestamp, .. } = self.state;
        self.pinned = Some(Pinned { session, index, has_store: true });
        Ok(Some(StorageEvent::Pinned { session, index, hash, last_timestamp, bytes: self.kv.store_bytes() }))
    }

    pub(super) fn unpin(&mut self, session: SessionId) {
        if self.pinned.take_if(|pinned| pinned.session == session).is_some() {
            self.kv.unpin();
        }
    }

    pub(super) fn read_chunk(&self, session: SessionId, cursor: Option<Vec<u8>>, bytes_max: usize) -> Served {
        if !self.pinned.is_some_and(|pinned| pinned.has_store && pinned.session == session) {
            return Ok(Some(StorageEvent::ChunkRead { session, cursor, chunk: None }));
        }
        let range = cursor.as_deref().map_or_else(KeyRange::all, KeyRange::after);
        let (mut pairs, mut bytes, mut is_last) = (Vec::new(), 0_usize, true);
        self.kv.scan_pinned(&range, &mut |key, value| {
            bytes = bytes.saturating_add(key.len() + value.len());
            if bytes > bytes_max && !pairs.is_empty() {
                is_last = false;
                return Ok(ControlFlow::Break(()));
            }
            pairs.push((key.to_vec(), value.to_vec()));
            Ok(ControlFlow::Continue(()))
        })?;
        assert!(is_last || !pairs.is_empty(), "only the last chunk may be empty");
        Ok(Some(StorageEvent::ChunkRead { session, cursor, chunk: Some((pairs, is_last)) }))
    }

    pub(super) fn install_begin(&mut self) -> Result<(), TableError> {
        self.begin_backlog_of_snapshot()?;
        self.pinned = None;
        self.kv.unpin();
        let mut batch = WriteBatch::default();
        batch.put(Table::Meta, INSTALLING.to_vec(), Vec::new());
        if K::KEEPS_REVISIONS {
            revisions::lose_all(&self.kv, &mut batch)?;
        }
        self.kv.write(batch)?;
        self.kv.flush()?;
        self.kv.clear(Table::Log)?;
        self.kv.clear(Table::Store)?;
        self.installing = true;
        self.state = State::default();
        self.slots = LogTable::after(Index(0));
        self.hints = Hints::default();
        self.is_dirty = true;
        Ok(())
    }

    pub(super) fn install_chunk(&mut self, write: WriteId, pairs: Vec<Pair>) -> Served {
        if !self.installing {
            return Ok(None);
        }
        let mut batch = WriteBatch::default();
        for (key, value) in pairs {
            if key == VERSION
                && let Ok(version) = decode(&key, &value)
            {
                batch.put(Table::Meta, LAYOUT.to_vec(), seal(&layout(version)));
            }
            batch.put(Table::Store, key, value);
        }
        self.kv.write(batch)?;
        Ok(Some(self.durable(write, Writer::Sync)))
    }

    pub(super) fn install_end(&mut self, write: WriteId, index: Index, hash: Hash) -> Served {
        if !self.installing {
            return Ok(None);
        }
        // An unreadable state counts as an empty store, so it matches no entry.
        let state = store::state(&self.kv).unwrap_or_default();
        if (state.index, state.hash) != (index, hash) {
            return Ok(Some(StorageEvent::Mismatch { write }));
        }
        write_meta(&mut self.kv, INSTALLING, None)?;
        self.installing = false;
        self.state = state;
        self.slots = LogTable::after(index);
        self.end_backlog_of_snapshot()?;
        self.must_report_metadata = true;
        Ok(Some(self.durable(write, Writer::Sync)))
    }
}
