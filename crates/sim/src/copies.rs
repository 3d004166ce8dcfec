//! The bytes of files, which lie beside the store. A gateway's transfer takes no time here. A node fetches the
//! files of its backlog one at a time, slowly enough that entries and faults come between them.
//! A request to erase takes as long as one file.

use super::world::{Event, World};
use lockstep_chat::{FileId, SealFile};
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::invariant::{Checked, Invariant, Violation};
use lockstep_protocol::route;

impl World {
    /// Stores the bytes on most running data nodes, also on those outside the view, and names them as holders.
    pub(super) fn send_copies(&mut self, seal: &mut SealFile) {
        let mut holders = Vec::new();
        for node in self.nodes.iter().filter(|node| node.is_data() && node.process.is_some()) {
            let is_listed = self.checker.views.last().is_some_and(|view| view.lists_replica(&node.me));
            if self.rng.u8(0..16) < if is_listed { 15 } else { 4 } {
                node.disk.put_copy(seal.manifest.name());
                holders.push(node.me.incarnation.0);
            }
        }
        seal.holders = holders.into();
    }

    pub(super) fn schedule_fetch(&mut self, node: usize) {
        let life = self.nodes[node].life;
        let Some(process) = self.nodes[node].process.as_mut() else { return };
        let backlog = process.storage.backlog();
        if (backlog.lacking_files > 0 || backlog.must_erase()) && !std::mem::replace(&mut process.is_fetching, true) {
            let wait_us = 1 + self.rng.u64(0..=self.plan.timeout_us() / 4);
            self.after(wait_us, Event::Fetch { node, life });
        }
    }

    /// Copies a lacking file from the bucket, or from any running node that this one reaches. Also erases.
    pub(super) fn fetch(&mut self, node: usize) -> Checked {
        let stopped = |error| Violation::new(Invariant::Stopped, format!("the backlog cannot be read: {error}"));
        let Some(process) = self.nodes[node].process.as_ref() else { return Ok(()) };
        let lacking = process.storage.lacking_files(FileId(Timestamp(0)), usize::MAX).map_err(stopped)?;
        let is_reached = |other: usize| self.network.is_connected(node, other);
        let sources =
            self.nodes.iter().enumerate().filter(|(other, known)| known.process.is_some() && is_reached(*other));
        let mut names = lacking.iter().map(|manifest| manifest.name());
        let fetched =
            names.find(|name| name.generation > 0 || sources.clone().any(|(_, source)| source.has_copy(name)));
        let known = &mut self.nodes[node];
        let Some(process) = known.process.as_mut() else { return Ok(()) };
        process.is_fetching = false;
        let backlog = process.storage.backlog();
        if let Err(error) = process.storage.record_erased(backlog.erase_request) {
            return self.disk_failed(node, &error);
        }
        if let Some(name) = fetched {
            known.disk.put_copy(name);
            process.storage.check_file(name.id).map_err(stopped)?;
        }
        if fetched.is_some() || backlog.must_erase() {
            let deliveries = process.storage.backlog_event().into_iter().flat_map(route::storage).collect();
            self.hear(node, super::node::Executor::Disk, deliveries);
        }
        self.schedule_fetch(node);
        Ok(())
    }
}
