//! Notifies the primary of a disk that fills up.
//!
//! A secondary repeats its report once an interval, and the primary forgets a report after the heartbeat timeout. So a
//! lost message or a new primary needs no rule, and a disk with enough free space costs no message.

use super::Coordinator;
use crate::disk_level::DiskLevel;
use crate::ids::{Millis, NodeId, Now, Peer, Voter};
use crate::machine::Effects;
use crate::message::PeerMessage;
use std::collections::BTreeMap;

#[derive(Clone, Debug, Default)]
pub(super) struct DiskLevels {
    pub own: DiskLevel,
    /// When to repeat the report of this node.
    pub report_at: Option<Millis>,
    /// The last report of each secondary, with its time.
    reported: BTreeMap<NodeId, (DiskLevel, Millis)>,
}

impl Coordinator {
    pub(super) fn on_own_disk_level(&mut self, now: Now, disk_level: DiskLevel, out: &mut Effects) {
        self.disk_levels.own = disk_level;
        self.report_disk_level(now, out);
    }

    pub(super) fn report_disk_level(&mut self, now: Now, out: &mut Effects) {
        let disk_level = self.disk_levels.own;
        self.disk_levels.report_at =
            (disk_level != DiskLevel::Enough).then(|| now.elapsed.plus(self.timing.heartbeat_interval_ms));
        let Some(view) = &self.view else { return };
        if let Some(primary) = view.primary_peer().filter(|primary| *primary != self.me && view.lists_replica(&self.me))
        {
            out.send(&primary.address, PeerMessage::RoomIs { disk_level });
        }
    }

    pub(super) fn on_disk_report(&mut self, now: Now, from: &Peer, disk_level: DiskLevel) {
        if let Some(id) = self.voting_replica(from, self.view_number()) {
            self.disk_levels.reported.insert(id, (disk_level, now.elapsed));
        }
    }

    /// The combined disk level of the view's replicas.
    pub(super) fn disk_level(&self, now: Now) -> DiskLevel {
        let is_recent = |(_, at): &&(DiskLevel, Millis)| now.elapsed.since(*at) < self.timing.heartbeat_timeout_ms;
        let disk_level_of = |id: &NodeId| match self.disk_levels.reported.get(id).filter(is_recent) {
            _ if Voter::Replica(*id) == self.me.voter => self.disk_levels.own,
            Some((disk_level, _)) => *disk_level,
            None => DiskLevel::Enough,
        };
        DiskLevel::of_replicas(self.view.iter().flat_map(|view| view.replicas.keys()).map(disk_level_of))
    }
}
