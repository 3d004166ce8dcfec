//! Fault tolerance for operators: how many more nodes may fail, and which nodes a stalled cluster needs.
//!
//! The search removes each possible set of failed nodes, and checks the rest for a quorum (section 3). For failures in
//! sequence, it simulates the view change after each one. No rule depends on the result.
//!
//! Not here: finding out which voters answer (the gateway does), and whether a primary serves.

use crate::change::join;
use crate::ids::{NodeId, Voter};
use crate::view::{View, machine_of};
use std::collections::{BTreeMap, BTreeSet};

/// The search stops at this number of failures. More would be expensive, and add little.
pub const FAILURES_MAX: usize = 3;

/// Bounds the search. With more voters, it tries only single failures; with more dead voters, only one way to recover.
const VOTERS_MAX: usize = 16;

/// The most ways to recover that are reported.
const WAYS_MAX: usize = 3;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FaultTolerance {
    /// Whether the live voters can decide a next view, and hold enough copies for writes.
    pub can_serve: bool,
    /// How many arbitrary data nodes may fail at the same moment; at most `FAILURES_MAX`.
    pub at_once: usize,
    /// How many arbitrary data nodes may fail in sequence, with a view change after each; at most `FAILURES_MAX`.
    pub one_by_one: usize,
    /// The single points of failure. Empty if the cluster cannot serve.
    pub needed: BTreeSet<Voter>,
    /// If a quorum exists but writes are refused: the number of copies, and `replication.min_replicas`.
    pub too_few_copies: Option<(usize, usize)>,
    /// If the cluster cannot serve: up to `WAYS_MAX` smallest sets of missing voters whose return would suffice.
    pub waits_for: Vec<BTreeSet<Voter>>,
}

impl FaultTolerance {
    /// `answers` are the live voters of the last view, and `copies_min` is `replication.min_replicas`.
    pub fn new(view: &View, answers: &BTreeSet<Voter>, copies_min: u32) -> Self {
        let copies_min = usize::try_from(copies_min).unwrap_or(usize::MAX).max(1);
        let all: BTreeSet<Voter> = view.voters().map(|peer| peer.voter).collect();
        let alive: BTreeSet<Voter> = answers.intersection(&all).cloned().collect();
        let can_serve = serves(view, &alive, copies_min);
        if !can_serve {
            let dead: Vec<Voter> = all.difference(&alive).cloned().collect();
            let waits_for = recovery_sets(view, &alive, &dead, copies_min);
            let too_few_copies = view.is_quorum(&alive).then_some((copies(&alive), copies_min));
            let needed = BTreeSet::new();
            return Self { can_serve, at_once: 0, one_by_one: 0, needed, too_few_copies, waits_for };
        }
        let without = |gone: &[Voter]| alive.iter().filter(|voter| !gone.contains(voter)).cloned().collect();
        let fails = |gone: &[Voter]| !serves(view, &without(gone), copies_min);
        let tries_max = if all.len() > VOTERS_MAX { 1 } else { FAILURES_MAX };
        let data: Vec<Voter> = alive.iter().filter(|voter| voter.node().is_some()).cloned().collect();
        let holds = |count: &usize| subsets(&data, *count).iter().all(|gone| !fails(gone));
        let at_once = (1..=tries_max.min(data.len())).take_while(holds).last().unwrap_or(0);
        let one_by_one = one_by_one(view, &alive, copies_min, tries_max);
        let needed = alive.iter().filter(|voter| fails(std::slice::from_ref(voter))).cloned().collect();
        Self { can_serve, at_once, one_by_one, needed, too_few_copies: None, waits_for: Vec::new() }
    }

    /// A summary for operators, in a sentence or two.
    pub fn text(&self) -> String {
        if let Some((copies, copies_min)) = self.too_few_copies {
            let are = if copies == 1 { "one data node is" } else { &format!("{copies} data nodes are") };
            return format!(
                "writes are refused: {are} up, but `replication.min_replicas` is {copies_min}. Start another"
            );
        }
        if !self.can_serve {
            let ways: Vec<String> = self.waits_for.iter().map(|way| join(way.iter().map(name_of), " and ")).collect();
            return match ways.is_empty() {
                true => "cannot form a quorum, even if all voters return".to_owned(),
                false => format!("cannot form a quorum: waiting for {}", ways.join(", or for ")),
            };
        }
        let data: Vec<_> = self.needed.iter().filter(|voter| voter.node().is_some()).map(name_of).collect();
        let verb = if data.len() == 1 { "is" } else { "are" };
        let may_fail = match (self.at_once, self.one_by_one) {
            (0, _) => format!("no more data node may fail: {} {verb} needed", data.join(" and ")),
            (1, 1) => "any one data node may fail".to_owned(),
            (1, more) => format!("any one data node may fail; {}, one after the other", number(more)),
            (count, _) if count >= FAILURES_MAX => {
                format!("any {} data nodes may fail at once, or more", number(count))
            }
            (count, _) => format!("any {} data nodes may fail at once", number(count)),
        };
        let gateways: Vec<_> = self.needed.iter().filter(|voter| voter.node().is_none()).map(name_of).collect();
        match gateways.is_empty() {
            true => may_fail,
            false => format!("{may_fail}; without {} there is no quorum", gateways.join(" or ")),
        }
    }
}

/// The failures of whole machines that a cluster survives. A machine takes all its voters with it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MachineTolerance {
    /// The machines with a live voter. Voters with the same host in their address share a machine.
    pub count: usize,
    /// How many arbitrary machines may fail at the same moment; at most `FAILURES_MAX`.
    pub at_once: usize,
    /// The hosts whose single failure would stop the cluster.
    pub needed: Vec<String>,
}

impl MachineTolerance {
    /// Takes the arguments of [`FaultTolerance::new`]. None if the cluster cannot serve.
    pub fn new(view: &View, answers: &BTreeSet<Voter>, copies_min: u32) -> Option<Self> {
        let copies_min = usize::try_from(copies_min).unwrap_or(usize::MAX).max(1);
        let live = view.voters().filter(|peer| answers.contains(&peer.voter));
        let host_of: BTreeMap<Voter, String> = live.map(|peer| (peer.voter, machine_of(&peer.address))).collect();
        let hosts: Vec<&String> = BTreeSet::from_iter(host_of.values()).into_iter().collect();
        let survives = |gone: &[&String]| {
            let rest = host_of.iter().filter(|(_, host)| !gone.contains(host));
            serves(view, &rest.map(|(voter, _)| voter.clone()).collect(), copies_min)
        };
        let tries_max = if hosts.len() > VOTERS_MAX { 1 } else { FAILURES_MAX.min(hosts.len()) };
        let holds = |count: &usize| subsets(&hosts, *count).iter().all(|gone| survives(gone));
        let at_once = (0..=tries_max).take_while(holds).last()?;
        let needed = hosts.iter().copied().filter(|host| !survives(&[host])).cloned().collect();
        Some(Self { count: hosts.len(), at_once, needed })
    }

    /// A summary for operators.
    pub fn text(&self) -> String {
        let count = self.count;
        let needed = self.needed.join(" or ");
        match self.at_once {
            0 if count == 1 => format!("all voters run on {needed}, so the cluster stops with that machine"),
            0 => format!("the cluster stops without {needed}"),
            1 => format!("any one of the {count} machines may fail"),
            more => format!("any {} of the {count} machines may fail at once", number(more)),
        }
    }
}

/// Whether the live voters could decide the next view, and hold enough copies in it.
fn serves(view: &View, alive: &BTreeSet<Voter>, copies_min: usize) -> bool {
    view.is_quorum(alive) && copies(alive) >= copies_min
}

fn copies(alive: &BTreeSet<Voter>) -> usize {
    alive.iter().filter(|voter| voter.node().is_some()).count()
}

/// Up to `WAYS_MAX` smallest sets of dead voters whose return would restore service. Only one set if more than
/// `VOTERS_MAX` are dead.
fn recovery_sets(view: &View, alive: &BTreeSet<Voter>, dead: &[Voter], copies_min: usize) -> Vec<BTreeSet<Voter>> {
    let enough = |back: &[Voter]| serves(view, &alive.iter().chain(back).cloned().collect(), copies_min);
    // Sort the most useful voters first: the primary breaks a tie, and only data nodes are copies.
    let mut best = dead.to_vec();
    best.sort_by_key(|voter| (voter.node() != Some(view.primary), voter.node().is_none()));
    while best.split_last().is_some_and(|(_, fewer)| enough(fewer)) {
        best.pop();
    }
    let ways = if dead.len() > VOTERS_MAX { vec![best] } else { subsets(dead, best.len()) };
    ways.into_iter().filter(|way| enough(way)).take(WAYS_MAX).map(|way| way.into_iter().collect()).collect()
}

/// How many data nodes may fail in the worst order, up to `depth`. After each failure the survivors change the view.
fn one_by_one(view: &View, alive: &BTreeSet<Voter>, copies_min: usize, depth: usize) -> usize {
    if depth == 0 {
        return 0;
    }
    let Some(view) = next_view(view, alive) else { return 0 };
    let alive: BTreeSet<Voter> = view.voters().map(|peer| peer.voter).collect();
    let after = |gone: &Voter| {
        let rest: BTreeSet<Voter> = alive.iter().filter(|voter| *voter != gone).cloned().collect();
        serves(&view, &rest, copies_min).then(|| 1 + one_by_one(&view, &rest, copies_min, depth - 1))
    };
    alive.iter().filter(|voter| voter.node().is_some()).map(|gone| after(gone).unwrap_or(0)).min().unwrap_or(0)
}

/// The view that the survivors would decide. The primary stays, or the highest id leads. Section 3 limits the
/// witnesses.
fn next_view(view: &View, alive: &BTreeSet<Voter>) -> Option<View> {
    let mut next = view.clone();
    next.replicas.retain(|id, _| alive.contains(&Voter::Replica(*id)));
    next.witnesses.retain(|name, _| alive.contains(&Voter::Witness(name.clone())));
    let highest: NodeId = next.replicas.keys().next_back().copied()?;
    if !next.replicas.contains_key(&next.primary) {
        next.primary = highest;
    }
    while next.witnesses.len() >= next.replicas.len() {
        next.witnesses.pop_last();
    }
    Some(next)
}

/// All subsets of size `count`.
fn subsets<T: Clone>(of: &[T], count: usize) -> Vec<Vec<T>> {
    match (count, of) {
        (0, _) => vec![Vec::new()],
        (_, []) => Vec::new(),
        (_, [first, rest @ ..]) => {
            let with = subsets(rest, count - 1).into_iter().map(|set| [vec![first.clone()], set].concat());
            with.chain(subsets(rest, count)).collect()
        }
    }
}

fn name_of(voter: &Voter) -> String {
    match voter {
        Voter::Replica(id) => format!("node {id}"),
        Voter::Witness(name) => name.to_string(),
    }
}

fn number(count: usize) -> String {
    match count {
        2 => "two".to_owned(),
        3 => "three".to_owned(),
        more => more.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{node, view, witness};

    /// For view 1 with primary 3: replicas, witnesses, `min_replicas`, live nodes, live witnesses, and the expected
    /// text.
    type Row = (&'static [u32], u32, u32, &'static [u32], &'static [u32], &'static str);

    #[test]
    fn section_3_the_outlook_is_what_the_quorum_rule_says() {
        let table: &[Row] = &[
            (&[1, 2, 3], 2, 1, &[1, 2, 3], &[1, 2], "any two data nodes may fail at once"),
            (&[1, 2, 3], 1, 1, &[1, 2, 3], &[1], "any one data node may fail; two, one after the other"),
            (&[1, 2, 3], 0, 1, &[1, 2, 3], &[], "any one data node may fail"),
            (&[1, 3], 1, 1, &[1, 3], &[1], "any one data node may fail"),
            (&[1, 3], 0, 1, &[1, 3], &[], "no more data node may fail: node 3 is needed"),
            (&[1, 3], 1, 1, &[1, 3], &[], "no more data node may fail: node 1 and node 3 are needed"),
            (&[3], 0, 1, &[3], &[], "no more data node may fail: node 3 is needed"),
            (&[1, 2, 3], 2, 2, &[1, 2, 3], &[1, 2], "any one data node may fail"),
            (
                &[3],
                0,
                2,
                &[3],
                &[],
                "writes are refused: one data node is up, but `replication.min_replicas` is 2. Start another",
            ),
            (&[1, 2, 3], 0, 1, &[1], &[], "cannot form a quorum: waiting for node 2, or for node 3"),
            (
                &[1, 2, 3],
                2,
                1,
                &[1],
                &[],
                "cannot form a quorum: waiting for node 2 and node 3, or for node 2 and w1, or for node 2 and w2",
            ),
            (&[1, 3], 0, 1, &[1], &[], "cannot form a quorum: waiting for node 3"),
            (&[1, 3], 1, 1, &[], &[1], "cannot form a quorum: waiting for node 1, or for node 3"),
            (&[1, 2, 3, 4, 5], 4, 1, &[1, 2, 3, 4, 5], &[1, 2, 3, 4], "any three data nodes may fail at once, or more"),
            (&[1, 2, 3, 4, 5], 0, 1, &[1, 2, 3, 4, 5], &[], "any two data nodes may fail at once"),
            (
                &[1, 2, 3],
                2,
                1,
                &[3],
                &[1, 2],
                "no more data node may fail: node 3 is needed; without w1 or w2 there is no quorum",
            ),
        ];
        for (replicas, witnesses, copies_min, nodes, gateways, expected_text) in table {
            let view = view(1, 3, replicas, *witnesses);
            let answers = nodes.iter().map(|n| node(*n).voter).chain(gateways.iter().map(|n| witness(*n).voter));
            let outlook = FaultTolerance::new(&view, &answers.collect(), *copies_min);
            assert_eq!(
                outlook.text(),
                *expected_text,
                "{replicas:?} and {witnesses}, {nodes:?} and {gateways:?} answer"
            );
        }
    }

    #[test]
    fn section_3_a_gateway_that_is_needed_is_named() {
        let view = view(1, 3, &[1, 2, 3], 2);
        let outlook = |answers: &[Voter]| FaultTolerance::new(&view, &answers.iter().cloned().collect(), 1);
        let few = outlook(&[node(1).voter, node(2).voter, witness(1).voter]);
        assert!(few.can_serve && few.needed.len() == 3, "three of five, without the primary: {few:?}");
        assert!(few.text().ends_with("without w1 there is no quorum"), "{}", few.text());
        assert!(!outlook(&[witness(1).voter, witness(2).voter, node(9).voter]).can_serve, "no copy, and a stranger");
    }

    #[test]
    fn section_3_the_search_stops_at_failures_max() {
        let view = view(1, 5, &[1, 2, 3, 4, 5], 4);
        let outlook = FaultTolerance::new(&view, &view.voters().map(|peer| peer.voter).collect(), 1);
        assert_eq!((outlook.at_once, outlook.one_by_one), (FAILURES_MAX, FAILURES_MAX), "four would be survived too");
    }

    #[test]
    fn section_3_all_sets_are_tried_up_to_voters_max_missing() {
        let replicas: Vec<u32> = (1..=34).collect();
        let missing = u32::try_from(VOTERS_MAX).expect("few");
        let answers = (missing + 1..=34).map(|n| node(n).voter).collect();
        let outlook = FaultTolerance::new(&view(1, 34, &replicas, 0), &answers, 20);
        assert!(!outlook.can_serve, "18 copies of 20");
        assert_eq!(outlook.waits_for.len(), WAYS_MAX);
        assert!(outlook.waits_for.iter().all(|way| way.len() == 2), "{outlook:?}");
    }

    #[test]
    fn section_12_one_smallest_set_is_reported_when_very_many_voters_are_missing() {
        let view = view(1, 3, &[1, 2, 3, 4, 5, 6, 7, 8, 9, 10], 9);
        let alone = [node(10).voter].into();
        let waits_for = |copies_min| FaultTolerance::new(&view, &alone, copies_min).waits_for;
        let [way] = &waits_for(1)[..] else { panic!("one way is told") };
        assert!(way.len() == 9 && way.contains(&node(3).voter), "ten of 19 are a quorum: {way:?}");
        let [way] = &waits_for(10)[..] else { panic!("one way is told") };
        assert!(way.iter().all(|voter| voter.node().is_some()) && way.len() == 9, "all copies: {way:?}");
        assert_eq!(waits_for(11), Vec::<BTreeSet<Voter>>::new(), "so many were never listed");
    }
}
