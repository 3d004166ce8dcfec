//! Coverage counters: how often a run met each kind of fault and each corner case.
//!
//! The simulator proves nothing about a case that it never reaches. So `lockstep-sim` prints the counters, and a test
//! demands that each case occurs.
//!
//! Not here: the counting (`corners.rs`, `faults.rs`, `liveness.rs`).

/// Defines the enum, its list and its display names from one table.
macro_rules! case {
    ($($case:ident => $name:literal,)*) => {
        /// A kind of fault that took effect, or a corner case that was reached.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Case {
            $($case,)*
        }

        impl Case {
            pub const ALL: [Self; [$($name),*].len()] = [$(Self::$case),*];

            pub fn name(self) -> &'static str {
                match self {
                    $(Self::$case => $name,)*
                }
            }
        }
    };
}

case! {
    Crashes => "crashes",
    TornGroups => "crashes in the middle of a write or flush",
    LostUnflushed => "crashes that lost unflushed writes",
    CrashPoints => "crashes at a chosen peer message",
    Flaps => "crashes of a flapping node",
    Partitions => "partitions",
    PrimaryIsolated => "primaries cut off",
    CutsOneWay => "links cut in one direction",
    CutsOfPairs => "links cut in both directions",
    Deaf => "nodes that hear nobody",
    Mute => "nodes that nobody hears",
    TillTheEnd => "cuts until the faults end",
    ClockSteps => "wall clocks that jump",
    ClockStepsOfAnHour => "wall clocks that jump by an hour",
    ClocksThatDrift => "timers that drift",
    SlowDisks => "slow disks",
    SlowNodes => "slow nodes",
    HundredfoldSlow => "nodes 100 times slower",
    Slowdowns => "far, lossy or narrow links, hanging disks, freezes",
    FailedWrites => "failed writes",
    FailedFlushes => "failed flushes",
    FullDisks => "full disks",
    StartsOnFullDisks => "starts on a full disk",
    FlippedBits => "flipped bits, each detected",
    LostDisks => "lost disks",
    HeldLocks => "locks held by a fault",
    Preemptions => "preemptions between two effects of one step",
    LongPreemptions => "long preemptions",
    GarbledEntries => "garbled entries",
    Stops => "stops by an operator",
    Removals => "removals asked for",
    Upgrades => "entries that raise the cluster version",
    RemovedChannels => "removals of channels",
    ScheduledPosts => "posts of scheduled messages",
    Drains => "drains",
    Events => "events told to clients",
    OlderEvents => "reads of events that a gateway had dropped",
    Resets => "clients told to load their pages again",
    Views => "view changes",
    ViewsWhileAnotherIsDecided => "competing proposals for one view",
    Outbids => "ballots outbid",
    AcceptedTakenOver => "proposals taken over from a lost candidate",
    RestartsWithAccepted => "restarts with an accepted view",
    RestartsWithTail => "restarts with entries in doubt",
    Inherited => "primaries that found entries in doubt",
    Aborts => "aborts",
    HandOvers => "views handed over",
    TakeOvers => "takeovers asked for",
    JoinsBegun => "joins begun",
    JoinsFinished => "joins finished",
    JoinsWithSnapshot => "joins with a snapshot",
    JoinsWhileThePrimaryDies => "primaries that died during a join",
    WitnessesListed => "witnesses listed",
    StepDowns => "primaries that stepped down",
    SetOfflineSlow => "replicas set offline for being slow",
    SlowPrimaries => "primaries that handed over for being slow",
    Probations => "views with a learner",
    Survivors => "all but a quorum dead at once",
    Rollbacks => "machines that started from an older disk",
    RollbacksNoticed => "replicas that found that they were behind",
    EntriesFetched => "entries in doubt that a restarted candidate asked for",
    RollbacksUnnoticed => "runs that ended because no intact replica answered",
    NoIntactReplica => "runs that ended because the last view had only older disks",
    CoresChosen => "healthy cores that had to serve",
    CoresChosenAnew => "cores chosen anew: an earlier campaign left them out",
    InconclusiveRuns => "runs whose core was left out again and again",
    OutageDead => "for ever: dead",
    OutageCut => "for ever: cut off",
    OutageDeaf => "for ever: hears nobody",
    OutageMute => "for ever: nobody hears it",
    OutagePartial => "for ever: some links, some directions",
    OutageSlow => "for ever: 100 times slower",
    OutageFlapping => "for ever: crashes and restarts",
    OutageFullDisk => "for ever: disk full",
    OutageLossy => "for ever: loses peer messages",
    OutageBlinking => "for ever: cut off now and then",
    OutageWell => "outside the core, and well",
    MembersRemoved => "members removed from a private channel",
    FormerMembersRefused => "requests of former members, refused",
    EventsHidden => "private events that a client was not told",
}

impl Case {
    /// Whether only runs with older disks are sure to meet it.
    pub fn needs_rollbacks(self) -> bool {
        (Self::Rollbacks..Self::CoresChosen).contains(&self)
    }

    /// Whether only runs for liveness meet it.
    pub fn needs_liveness(self) -> bool {
        self >= Self::CoresChosen && !self.needs_accounts()
    }

    /// Whether only runs with accounts meet it.
    pub fn needs_accounts(self) -> bool {
        self >= Self::MembersRemoved
    }
}

/// The counters of one run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Coverage([u64; Case::ALL.len()]);

impl Default for Coverage {
    fn default() -> Self {
        Self([0; Case::ALL.len()])
    }
}

impl Coverage {
    pub fn add(&mut self, case: Case) {
        self.0[case as usize] += 1;
    }

    pub fn add_if(&mut self, has_occurred: bool, case: Case) {
        if has_occurred {
            self.add(case);
        }
    }

    pub fn count(&self, case: Case) -> u64 {
        self.0[case as usize]
    }
}

/// The counters of many runs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Totals {
    runs: u64,
    /// The number of runs in which each case occurred.
    runs_with: Coverage,
    times: Coverage,
}

impl Totals {
    pub fn add(&mut self, run: &Coverage) {
        self.runs += 1;
        for case in Case::ALL {
            self.runs_with.add_if(run.count(case) > 0, case);
            self.times.0[case as usize] += run.count(case);
        }
    }

    /// In how many runs this was met.
    pub fn runs_with(&self, case: Case) -> u64 {
        self.runs_with.count(case)
    }

    /// One line for each counter: percentage of runs, total count, name.
    pub fn table(&self) -> Vec<String> {
        let is_possible = |case: &Case| {
            (!case.needs_liveness() || self.runs_with(Case::CoresChosen) > 0)
                && (!case.needs_accounts() || self.runs_with(*case) > 0)
        };
        let case = Case::ALL.into_iter().filter(is_possible);
        let line = |case: Case| {
            let runs = self.runs_with(case);
            let times = self.times.count(case);
            format!("{:>6.2} % {times:>9}  {}", 100.0 * runs as f64 / self.runs.max(1) as f64, case.name())
        };
        case.map(line).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_are_listed_in_order_and_have_names_of_their_own() {
        assert!(Case::ALL.iter().enumerate().all(|(index, case)| *case as usize == index));
        let names: std::collections::BTreeSet<_> = Case::ALL.iter().map(|case| case.name()).collect();
        assert_eq!(names.len(), Case::ALL.len());
    }
}
