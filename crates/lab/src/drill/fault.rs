//! The kinds of faults, and their order for a seed. `nemesis.rs` injects them.
//!
//! As in a deck of cards, every kind comes up once before any repeats. The target is a role, because the seed does not
//! determine which node is primary.

use fastrand::Rng;
use serde::Serialize;
use std::time::Duration;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Kind {
    /// Kill -9 of one data node.
    Kill,
    /// Kill -9 of all data nodes but one, at one moment.
    KillSeveral,
    /// Kill -9 of all data nodes, at one moment.
    KillAll,
    /// A data node is frozen, and resumed later.
    Pause,
    /// A data node is frozen and resumed repeatedly, like an overloaded machine.
    Stutter,
    /// A data node is cut off from all others.
    Cut,
    /// A data node can no longer send, or no longer receive.
    CutOneWay,
    /// All traffic to a data node is delayed.
    Delay,
    /// The traffic to a data node loses packets.
    Loss,
    /// Each flush of a data node takes long.
    SlowDisk,
    /// A data node's disk does not flush any more: its process ends by itself.
    FailedFlush,
    /// A data node's disk is full: its process ends by itself.
    FullDisk,
    /// A fourth data node joins, and is removed again.
    Join,
    /// A data node is killed, loses its disk, and comes back with an empty one.
    Wipe,
    /// Kill -9 of a gateway, and so of its witness.
    KillGateway,
    /// Every process is asked to stop and started again, one after the other.
    RollingRestart,
    /// Like `Kill`, always of the primary.
    KillPrimary,
    /// Like `Pause`, always of the primary.
    PausePrimary,
    /// A gateway is frozen, and resumed later.
    PauseGateway,
}

/// These come up only if `--faults` names them, so that the seed of an older report gives the same faults.
const BY_NAME: [Kind; 3] = [Kind::KillPrimary, Kind::PausePrimary, Kind::PauseGateway];

/// The faults of a drill without `--faults`.
pub const KINDS: [Kind; 16] = [
    Kind::Kill,
    Kind::KillSeveral,
    Kind::KillAll,
    Kind::Pause,
    Kind::Stutter,
    Kind::Cut,
    Kind::CutOneWay,
    Kind::Delay,
    Kind::Loss,
    Kind::SlowDisk,
    Kind::FailedFlush,
    Kind::FullDisk,
    Kind::Join,
    Kind::Wipe,
    Kind::KillGateway,
    Kind::RollingRestart,
];

impl Kind {
    /// The name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Self::Kill => "kill",
            Self::KillSeveral => "kill-several",
            Self::KillAll => "kill-all",
            Self::Pause => "pause",
            Self::Stutter => "stutter",
            Self::Cut => "cut",
            Self::CutOneWay => "cut-one-way",
            Self::Delay => "delay",
            Self::Loss => "loss",
            Self::SlowDisk => "slow-disk",
            Self::FailedFlush => "failed-flush",
            Self::FullDisk => "full-disk",
            Self::Join => "join",
            Self::Wipe => "wipe",
            Self::KillGateway => "kill-gateway",
            Self::RollingRestart => "rolling-restart",
            Self::KillPrimary => "kill-primary",
            Self::PausePrimary => "pause-primary",
            Self::PauseGateway => "pause-gateway",
        }
    }

    /// The error lists the valid names.
    pub fn parse(text: &str) -> Result<Self, String> {
        let all = || KINDS.into_iter().chain(BY_NAME);
        let known = all().find(|kind| kind.name() == text);
        known.ok_or_else(|| {
            format!("there is no such fault; there are {}", Vec::from_iter(all().map(Self::name)).join(", "))
        })
    }
}

/// Which data node is hit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Who {
    Primary,
    /// The node with the lowest or the highest id, apart from the primary.
    Replica {
        highest: bool,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DrillFault {
    pub kind: Kind,
    pub who: Who,
    /// Excludes the time that it takes to inject the fault.
    pub lasts: Duration,
    /// Selects the direction of a one-way cut, a hanging instead of a slow disk, or the first instead of the last gateway.
    pub other_way: bool,
}

/// The duration of a fault. The maximum is longer than a failover after a heartbeat timeout.
const LASTS_MS: std::ops::RangeInclusive<u64> = 1_500..=6_000;

/// The endless sequence of faults for a seed.
#[derive(Debug)]
pub struct Deck {
    random: Rng,
    kinds: Vec<Kind>,
    left: Vec<Kind>,
}

impl Deck {
    pub fn new(seed: u64, kinds: &[Kind]) -> Self {
        Self { random: Rng::with_seed(seed), kinds: kinds.to_vec(), left: Vec::new() }
    }
}

impl Iterator for Deck {
    type Item = DrillFault;

    fn next(&mut self) -> Option<DrillFault> {
        if self.left.is_empty() {
            self.left.clone_from(&self.kinds);
            self.random.shuffle(&mut self.left);
        }
        let kind = self.left.pop()?;
        let (is_primary, highest) = (self.random.bool(), self.random.bool());
        let who = if is_primary { Who::Primary } else { Who::Replica { highest } };
        let lasts = Duration::from_millis(self.random.u64(LASTS_MS));
        Some(DrillFault { kind, who, lasts, other_way: self.random.bool() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn the_seed_determines_the_order_of_faults() {
        let of = |seed| Deck::new(seed, &KINDS).take(40).collect::<Vec<_>>();
        assert_eq!(of(7), of(7));
        assert_ne!(of(7), of(8));
    }

    #[test]
    fn every_kind_comes_up_once_before_any_comes_up_again() {
        let faults: Vec<_> = Deck::new(3, &KINDS).take(3 * KINDS.len()).collect();
        for round in faults.chunks(KINDS.len()) {
            assert_eq!(round.iter().map(|fault| fault.kind).collect::<BTreeSet<_>>().len(), KINDS.len());
        }
        assert!(faults.iter().all(|fault| LASTS_MS.contains(&u64::try_from(fault.lasts.as_millis()).expect("short"))));
        let of_primary = faults.iter().filter(|fault| fault.who == Who::Primary).count();
        assert!((1..faults.len()).contains(&of_primary), "both are hit");
    }

    #[test]
    fn without_kinds_there_are_no_faults() {
        assert_eq!(Deck::new(1, &[]).next(), None);
    }

    #[test]
    fn a_fault_is_typed_by_its_name() {
        for kind in KINDS.into_iter().chain(BY_NAME) {
            assert_eq!(Kind::parse(kind.name()), Ok(kind));
        }
        assert!(Kind::parse("flood").is_err_and(|why| why.contains("kill-gateway, rolling-restart, kill-primary")));
    }
}
