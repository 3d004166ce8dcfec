//! Creates the first view, and prevents a second cluster (section 9).
//!
//! A node without a view keeps asking all seeds until one of them sends a view. A data node founds a cluster, as the
//! only replica of view 1, if all of these hold:
//!
//! - Its own address is among the seeds.
//! - Every other seed knows no view, and has the same list of seeds. Its answer must name a `Hello` of this process.
//!   An answer expires `ANSWER_ROUNDS_MAX` rounds after its arrival, because the seed may have learnt a view since.
//! - The seeds are data nodes with different ids, and its own id is the highest. So two seeds never both found a
//!   cluster.
//!
//! Otherwise the node waits, and reports the reason. A witness asks and answers too, but never founds a cluster.
//!
//! Not here: joining (`sync/`), and the durable view (`replica.rs`). A restarted node that cannot reach its peers knows
//! a view, so it takes part in that view's elections.

use crate::change::{Cause, Reason, join};
use crate::ids::{Address, ClusterId, Millis, Now, Peer, ViewNumber, Voter};
use crate::machine::{Effects, Input, Machine, Note, Setup, misrouted};
use crate::message::{PeerMessage, PeerMessage as P};
use crate::status::NodeStatus;
use crate::storage::Recovered;
use crate::view::{Seat, View};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Each `Hello` round drops the answers that arrived more than this multiple of `seek_interval_ms` ago.
const ANSWER_ROUNDS_MAX: u64 = 3;
/// Separates this machine's random numbers from those of other machines with the same seed.
const SEED_SALT: u64 = 0x6269_7274_6800;
/// The salt for the number of the first `Hello` round. `SEED_SALT` is for the cluster id.
const ROUND_SALT: u64 = 0x0050_4c1d;

/// The latest answer of a seed.
#[derive(Clone, Debug)]
struct SeedAnswer {
    voter: Voter,
    seeds: BTreeSet<Address>,
    knows_view: bool,
    round: u64,
    at: Millis,
}

#[derive(Clone, Debug)]
pub struct Bootstrap {
    setup: Setup,
    seeds: BTreeSet<Address>,
    /// The latest view in force here.
    view: Option<Arc<View>>,
    /// This node decided view 1, which is being made durable.
    founded: bool,
    answers: BTreeMap<Address, SeedAnswer>,
    /// The random start of this process's `Hello` rounds, and the latest round. Answers outside this range were meant
    /// for an earlier process at this address. The seed may have learnt a view since.
    rounds: (u64, u64),
    ask_at: Millis,
    waiting_for: String,
}

impl Bootstrap {
    /// The machine starts with its first `tick`.
    pub fn new(setup: &Setup, recovered: &Recovered) -> Self {
        let round = u64::from(fastrand::Rng::with_seed(setup.seed ^ ROUND_SALT).u32(..)) << 32;
        Self {
            setup: setup.clone(),
            seeds: setup.seeds.iter().cloned().collect(),
            rounds: (round, round),
            view: recovered.vote.as_ref().map(|vote| Arc::new(vote.view.clone())),
            founded: false,
            answers: BTreeMap::new(),
            ask_at: Millis(0),
            waiting_for: String::new(),
        }
    }

    fn is_asking(&self) -> bool {
        self.view.is_none() && !self.founded
    }

    fn other_seeds(&self) -> impl Iterator<Item = &Address> {
        self.seeds.iter().filter(|seed| **seed != self.setup.me.address)
    }

    /// A node without a view answers too, because the founder must know that it has none.
    fn on_hello(&self, from: &Peer, round: u64, out: &mut Effects) {
        let view = self.view.as_ref().map(|view| View::clone(view));
        let seeds = self.seeds.iter().cloned().collect();
        out.send(&from.address, PeerMessage::HelloAnswer { round, seeds, view });
    }

    /// The replica machine gets the answer's view separately. Here a view only prevents founding.
    fn on_answer(&mut self, now: Now, seed: Address, answer: SeedAnswer, out: &mut Effects) {
        if !self.is_asking() || !self.other_seeds().any(|other| *other == seed) {
            return;
        }
        let first = self.answers.get(&seed).map_or(self.rounds.0, |known| known.round);
        if answer.round < first || answer.round > self.rounds.1 {
            return;
        }
        self.answers.insert(seed, answer);
        self.judge(now, out)
    }

    fn judge(&mut self, now: Now, out: &mut Effects) {
        let obstacle = self.obstacle();
        let prefix = if obstacle.is_some() { "" } else { "waiting for " };
        let Some(reason) = obstacle.or_else(|| self.awaited()) else { return self.create_cluster(now, out) };
        if reason != self.waiting_for {
            out.log(format!("no cluster yet: {prefix}{reason}"));
            self.waiting_for = reason;
        }
    }

    /// The first reason not to found a cluster.
    fn obstacle(&self) -> Option<String> {
        let obstacles = [self.known_elsewhere(), self.duplicate_ids(), self.non_data_seed(), self.seed_mismatch()];
        obstacles.into_iter().flatten().next()
    }

    /// The answer or the view that this node still waits for.
    fn awaited(&self) -> Option<String> {
        self.not_a_seed().or_else(|| self.unheard()).or_else(|| self.outranked())
    }

    fn known_elsewhere(&self) -> Option<String> {
        let knows = self.answers.iter().find(|(_, answer)| answer.knows_view).map(|(seed, _)| seed)?;
        Some(format!("{knows} belongs to a cluster, whose view is on its way"))
    }

    /// Two seeds with the same id could both have the highest id, and found two clusters.
    fn duplicate_ids(&self) -> Option<String> {
        let me = (&self.setup.me.address, &self.setup.me.voter);
        let own = self.seeds.contains(me.0).then_some(me);
        let mut addresses: BTreeMap<&Voter, &Address> = BTreeMap::new();
        for (seed, voter) in own.into_iter().chain(self.answers.iter().map(|(seed, answer)| (seed, &answer.voter))) {
            if let Some(twin) = addresses.insert(voter, seed) {
                return Some(format!(
                    "{twin} and {seed} both say that they are {voter}: give each data node its own id"
                ));
            }
        }
        None
    }

    fn non_data_seed(&self) -> Option<String> {
        let (seed, answer) = self.answers.iter().find(|(_, answer)| answer.voter.node().is_none())?;
        Some(format!("the seed {seed} is {}, and seeds must be data nodes", answer.voter))
    }

    fn seed_mismatch(&self) -> Option<String> {
        self.setup.me.voter.node()?; // A gateway's settings need not list all seeds.
        let (seed, answer) = self.answers.iter().find(|(_, answer)| answer.seeds != self.seeds)?;
        let [ours, theirs] = [&self.seeds, &answer.seeds].map(|seeds| join(seeds, ", "));
        Some(format!("{seed} was told other seeds ({theirs}) than this node ({ours}): they must be the same"))
    }

    fn not_a_seed(&self) -> Option<String> {
        let me = &self.setup.me.address;
        let seeds = join(&self.seeds, ", ");
        match self.setup.me.voter.node() {
            None => Some(format!("a view from any of {seeds}")),
            Some(_) if self.seeds.contains(me) => None,
            Some(_) => Some(format!("a view from any of {seeds}; {me} is not among the seeds, and founds no cluster")),
        }
    }

    fn unheard(&self) -> Option<String> {
        let missing: Vec<_> = self.other_seeds().filter(|seed| !self.answers.contains_key(*seed)).collect();
        (!missing.is_empty()).then(|| format!("an answer from {}", join(missing, ", ")))
    }

    fn outranked(&self) -> Option<String> {
        let highest = self.answers.values().map(|answer| &answer.voter).max()?;
        (*highest > self.setup.me.voter).then(|| format!("{highest}, which has the highest id, to found the cluster"))
    }

    fn create_cluster(&mut self, now: Now, out: &mut Effects) {
        let Some(id) = self.setup.me.voter.node() else { return };
        assert!(self.is_asking(), "a node that knows a view founds no cluster");
        assert!(self.seeds.contains(&self.setup.me.address), "only a seed founds a cluster (section 9)");
        self.founded = true;
        let mut rng = fastrand::Rng::with_seed(self.setup.seed ^ SEED_SALT ^ now.wall.0);
        let view = View {
            cluster: ClusterId(rng.u128(..)),
            number: ViewNumber(1),
            primary: id,
            replicas: BTreeMap::from([(id, Seat::of(&self.setup.me))]),
            witnesses: BTreeMap::new(),
            cause: Cause::new(now.wall, id, vec![Reason::Founded]).into(),
        };
        assert_eq!(self.answers.len() + 1, self.seeds.len(), "all other seeds have answered (section 9)");
        assert!(self.answers.values().all(|answer| !answer.knows_view), "no seed knows a cluster (section 9)");
        assert!(self.answers.values().all(|answer| answer.seeds == self.seeds), "all seeds have one list (section 9)");
        assert!(self.answers.values().all(|answer| answer.voter < self.setup.me.voter), "the founder ranks highest");
        out.log(format!("founded cluster {}: all seeds answered, and none knew of one", view.cluster));
        out.notify(Note::Learnt { view });
    }

    fn ask(&mut self, now: Now, out: &mut Effects) {
        let interval = self.setup.timing.seek_interval_ms;
        self.ask_at = now.elapsed.plus(interval);
        self.answers.retain(|_, answer| now.elapsed.since(answer.at) <= interval * ANSWER_ROUNDS_MAX);
        self.rounds.1 += 1;
        for seed in self.other_seeds() {
            let seeds = self.seeds.iter().cloned().collect();
            out.send(seed, PeerMessage::Hello { round: self.rounds.1, seeds });
        }
        self.judge(now, out);
    }
}

impl Machine for Bootstrap {
    fn on_input(&mut self, now: Now, input: Input, out: &mut Effects) {
        match input {
            Input::Peer(from, P::Hello { round, seeds: _ }) => self.on_hello(&from, round, out),
            Input::Peer(from, P::HelloAnswer { round, seeds, view }) => {
                let seeds = seeds.into_iter().collect();
                let knows_view = view.is_some();
                let answer = SeedAnswer { voter: from.voter, seeds, knows_view, round, at: now.elapsed };
                self.on_answer(now, from.address, answer, out)
            }
            Input::Note(Note::ViewChanged { view }) => {
                if self.view.as_ref().is_none_or(|known| known.number < view.number) {
                    self.view = Some(view);
                    self.answers.clear();
                }
            }
            other => misrouted(&other),
        }
    }

    fn deadline(&self) -> Option<Millis> {
        self.is_asking().then_some(self.ask_at)
    }

    fn on_deadline(&mut self, now: Now, out: &mut Effects) {
        if self.is_asking() && self.ask_at <= now.elapsed {
            self.ask(now, out)
        }
    }

    fn check(&self) {
        assert!(self.answers.keys().all(|seed| self.seeds.contains(seed)), "only answers of seeds count (section 9)");
        assert!(!self.answers.contains_key(&self.setup.me.address), "a node's own answer does not count (section 9)");
        assert!(self.answers.values().all(|answer| answer.round <= self.rounds.1), "an answer follows its request");
    }

    fn observe(&self, status: &mut NodeStatus) {
        if self.is_asking() {
            status.waiting_for = self.waiting_for.clone().into();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::{Incarnation, NodeId, Timestamp, WitnessName};
    use crate::machine::{Effect, Limits, Timing};
    use crate::testing::observed;

    fn node(id: u32, place: u32) -> Peer {
        let address = Address::new(&format!("n{place}"));
        Peer { voter: Voter::Replica(NodeId(id)), incarnation: Incarnation(id.into()), address }
    }

    fn witness() -> Peer {
        let voter = Voter::Witness(WitnessName::new("gateway-1"));
        Peer { voter, incarnation: Incarnation(9), address: Address::new("w") }
    }

    fn seeds(addresses: &[u32]) -> Vec<Address> {
        addresses.iter().map(|n| Address::new(&format!("n{n}"))).collect()
    }

    fn view(number: u64) -> View {
        let seat = Seat { incarnation: Incarnation(1), address: Address::new("n1") };
        View {
            cluster: ClusterId(5),
            number: ViewNumber(number),
            primary: NodeId(1),
            replicas: BTreeMap::from([(NodeId(1), seat)]),
            witnesses: BTreeMap::new(),
            cause: Cause::new(Timestamp(0), NodeId(1), Vec::new()).into(),
        }
    }

    fn at(ms: u64) -> Now {
        Now { elapsed: Millis(ms), wall: Timestamp(0) }
    }

    fn bootstrap_with(me: &Peer, addresses: &[u32], vote: Option<View>, seed: u64) -> Bootstrap {
        let setup = Setup {
            me: me.clone(),
            seeds: seeds(addresses),
            timing: Timing::default(),
            limits: Limits::default(),
            seed,
        };
        Bootstrap::new(&setup, &crate::testing::recovered(me, vote))
    }

    fn bootstrap(me: &Peer, addresses: &[u32]) -> Bootstrap {
        bootstrap_with(me, addresses, None, 1)
    }

    fn lines(effects: Effects) -> Vec<String> {
        effects
            .into_iter()
            .map(|effect| match effect {
                Effect::Send { to, message: PeerMessage::Hello { seeds, .. } } => {
                    format!("hello {to} {}", join(seeds, ", "))
                }
                Effect::Send { to, message: PeerMessage::HelloAnswer { seeds, view, .. } } => {
                    format!("answer {to} {} {:?}", join(seeds, ", "), view.map(|view| view.number.0))
                }
                Effect::Tell(Note::Learnt { view }) => {
                    let ids: Vec<_> = view.replicas.keys().map(|id| id.0).collect();
                    format!("learnt {} {} {ids:?} {} {}", view.number, view.primary, view.witnesses.len(), view.cause)
                }
                Effect::Log(text) => text,
                other => panic!("unexpected {other:?}"),
            })
            .collect()
    }

    fn answers(bootstrap: &mut Bootstrap, ms: u64, from: Peer, addresses: &[u32], view: Option<View>) -> Vec<String> {
        let round = bootstrap.rounds.1;
        lines(
            bootstrap
                .step(at(ms), Input::Peer(from, PeerMessage::HelloAnswer { round, seeds: seeds(addresses), view })),
        )
    }

    fn waits_for(bootstrap: &Bootstrap) -> String {
        observed(|status| bootstrap.observe(status)).waiting_for.to_string()
    }

    const NONE: [&str; 0] = [];
    const ALL: [u32; 3] = [1, 2, 3];

    fn founds(reported: &[String]) -> bool {
        reported.iter().any(|line| line.starts_with("learnt"))
    }

    #[test]
    fn section_9_the_highest_seed_founds_when_all_answered_empty() {
        let mut bootstrap = bootstrap(&node(3, 3), &ALL);
        assert_eq!(bootstrap.deadline(), Some(Millis(0)));
        let asked = lines(bootstrap.tick(at(0)));
        let waits = "no cluster yet: waiting for an answer from n1, n2";
        assert_eq!(asked, ["hello n1 n1, n2, n3", "hello n2 n1, n2, n3", waits]);
        let reported = answers(&mut bootstrap, 5, node(1, 1), &ALL, None);
        assert_eq!(reported, ["no cluster yet: waiting for an answer from n2"]);
        assert_eq!(waits_for(&bootstrap), "an answer from n2");
        let reported = answers(&mut bootstrap, 6, node(2, 2), &ALL, None);
        assert!(reported[0].starts_with("founded cluster "), "{reported:?}");
        assert_eq!(reported[1..], ["learnt 1 3 [3] 0 node 3 founded the cluster"]);
        assert_eq!((bootstrap.deadline(), waits_for(&bootstrap).as_str()), (None, ""));
        assert_eq!(answers(&mut bootstrap, 7, node(2, 2), &ALL, None), NONE, "once");
        let hello = Input::Peer(node(1, 1), PeerMessage::Hello { round: 1, seeds: seeds(&ALL) });
        assert_eq!(lines(bootstrap.step(at(8), hello.clone())), ["answer n1 n1, n2, n3 None"], "not durable yet");
        assert_eq!(lines(bootstrap.step(at(9), Input::Note(Note::ViewChanged { view: Arc::new(view(1)) }))), NONE);
        assert_eq!(lines(bootstrap.step(at(9), hello)), ["answer n1 n1, n2, n3 Some(1)"]);
    }

    #[test]
    fn section_9_a_single_seed_founds_at_once_and_its_cluster_is_random() {
        let found = |seed| {
            let effects = bootstrap_with(&node(1, 1), &[1], None, seed).tick(at(0));
            let learnt = effects.into_iter().find_map(|effect| match effect {
                Effect::Tell(Note::Learnt { view }) => Some(view),
                _ => None,
            });
            learnt.expect("it founds")
        };
        assert!(found(1).is_well_formed());
        assert_eq!(found(1), found(1), "the same inputs, the same effects");
        assert_ne!(found(1).cluster, found(2).cluster);
    }

    #[test]
    fn section_9_a_lower_seed_waits_for_the_highest() {
        let mut bootstrap = bootstrap(&node(2, 2), &[1, 2, 3]);
        drop(bootstrap.tick(at(0)));
        answers(&mut bootstrap, 1, node(1, 1), &ALL, None);
        let reported = answers(&mut bootstrap, 1, node(3, 3), &ALL, None);
        assert_eq!(reported, ["no cluster yet: waiting for node 3, which has the highest id, to found the cluster"]);
        assert_eq!(lines(bootstrap.tick(at(500))), ["hello n1 n1, n2, n3", "hello n3 n1, n2, n3"], "said once");
        assert_eq!(lines(bootstrap.tick(at(501))), NONE, "too early");
    }

    #[test]
    fn section_9_a_node_that_hears_of_a_view_founds_nothing() {
        let mut bootstrap = bootstrap(&node(3, 3), &ALL);
        drop(bootstrap.tick(at(0)));
        answers(&mut bootstrap, 1, node(2, 2), &ALL, Some(view(7)));
        let reported = answers(&mut bootstrap, 1, node(1, 1), &ALL, None);
        assert!(!founds(&reported));
        assert_eq!(waits_for(&bootstrap), "n2 belongs to a cluster, whose view is on its way");
        drop(bootstrap.step(at(2), Input::Note(Note::ViewChanged { view: Arc::new(view(7)) })));
        assert_eq!((bootstrap.deadline(), waits_for(&bootstrap).as_str()), (None, ""));
    }

    #[test]
    fn section_9_answers_of_long_ago_do_not_count() {
        let mut bootstrap = bootstrap(&node(3, 3), &ALL);
        drop(bootstrap.tick(at(0)));
        answers(&mut bootstrap, 1, node(1, 1), &ALL, None);
        drop(bootstrap.tick(at(1_000)));
        drop(bootstrap.tick(at(2_000)));
        let reported = answers(&mut bootstrap, 2_001, node(2, 2), &ALL, None);
        assert!(!founds(&reported));
        assert_eq!(waits_for(&bootstrap), "an answer from n1");
        assert!(founds(&answers(&mut bootstrap, 2_002, node(1, 1), &ALL, None)));
    }

    #[test]
    fn d18_two_seeds_with_one_id_found_nothing_and_say_so() {
        let mut bootstrap = bootstrap(&node(3, 3), &ALL);
        drop(bootstrap.tick(at(0)));
        answers(&mut bootstrap, 1, node(1, 1), &ALL, None);
        let reported = answers(&mut bootstrap, 1, node(3, 2), &ALL, None);
        let twins = "n3 and n2 both say that they are node 3: give each data node its own id";
        assert_eq!(reported, [format!("no cluster yet: {twins}")]);
        assert_eq!(waits_for(&bootstrap), twins);
        let mut other = self::bootstrap(&node(3, 3), &ALL);
        drop(other.tick(at(0)));
        answers(&mut other, 1, node(1, 1), &ALL, None);
        assert!(!founds(&answers(&mut other, 1, node(1, 2), &ALL, None)), "lower ones too");
    }

    #[test]
    fn section_9_different_seeds_found_nothing() {
        let mut bootstrap = bootstrap(&node(3, 3), &ALL);
        drop(bootstrap.tick(at(0)));
        answers(&mut bootstrap, 1, node(1, 1), &ALL, None);
        let reported = answers(&mut bootstrap, 1, node(2, 2), &[1, 2], None);
        let reason = "n2 was told other seeds (n1, n2) than this node (n1, n2, n3): they must be the same";
        assert_eq!(reported, [format!("no cluster yet: {reason}")]);
        assert!(founds(&answers(&mut bootstrap, 2, node(2, 2), &ALL, None)), "mended");
    }

    #[test]
    fn section_9_a_node_outside_the_seeds_founds_nothing() {
        let mut bootstrap = bootstrap(&node(9, 9), &[1, 2]);
        drop(bootstrap.tick(at(0)));
        answers(&mut bootstrap, 1, node(1, 1), &[1, 2], None);
        assert!(!founds(&answers(&mut bootstrap, 1, node(2, 2), &[1, 2], None)));
        assert!(waits_for(&bootstrap).contains("n9 is not among the seeds"));
        assert!(!founds(&lines(self::bootstrap(&node(1, 1), &[]).tick(at(0)))), "no seeds at all");
    }

    #[test]
    fn section_9_a_witness_asks_answers_and_never_founds() {
        let mut bootstrap = bootstrap(&witness(), &[1, 2]);
        assert_eq!(lines(bootstrap.tick(at(0))).len(), 3);
        answers(&mut bootstrap, 1, node(1, 1), &ALL, None);
        assert!(!founds(&answers(&mut bootstrap, 1, node(2, 2), &ALL, None)));
        assert_eq!(waits_for(&bootstrap), "a view from any of n1, n2");
        let hello = Input::Peer(node(1, 1), PeerMessage::Hello { round: 1, seeds: seeds(&ALL) });
        assert_eq!(lines(bootstrap.step(at(2), hello)), ["answer n1 n1, n2 None"]);
        let mut lost = self::bootstrap(&node(3, 3), &[2, 3]);
        drop(lost.tick(at(0)));
        let reported = answers(&mut lost, 1, Peer { address: Address::new("n2"), ..witness() }, &[2, 3], None);
        assert_eq!(reported, ["no cluster yet: the seed n2 is witness gateway-1, and seeds must be data nodes"]);
    }

    #[test]
    fn section_9_an_answer_to_an_earlier_life_of_this_node_does_not_count() {
        let mut lost = bootstrap_with(&node(2, 2), &[1, 2], None, 1);
        drop(lost.tick(at(0)));
        let mut bootstrap = bootstrap_with(&node(2, 2), &[1, 2], None, 2);
        drop(bootstrap.tick(at(0)));
        let late =
            |round| Input::Peer(node(1, 1), PeerMessage::HelloAnswer { round, seeds: seeds(&[1, 2]), view: None });
        assert!(!founds(&lines(bootstrap.step(at(1), late(lost.rounds.1)))), "it was empty before the disk was lost");
        assert!(!founds(&lines(bootstrap.step(at(1), late(bootstrap.rounds.1 + 1)))));
        let round = bootstrap.rounds.1;
        assert!(founds(&lines(bootstrap.step(at(2), late(round)))));
    }

    #[test]
    fn section_9_only_answers_of_seeds_count() {
        let mut bootstrap = bootstrap(&node(3, 3), &[2, 3]);
        drop(bootstrap.tick(at(0)));
        assert_eq!(answers(&mut bootstrap, 1, node(1, 7), &[2, 3], None), NONE);
        assert_eq!(answers(&mut bootstrap, 1, node(3, 3), &[2, 3], None), NONE, "its own");
        assert_eq!(waits_for(&bootstrap), "an answer from n2");
    }

    #[test]
    fn section_9_a_restarted_node_with_a_view_asks_nobody_and_tells_the_latest() {
        let mut bootstrap = bootstrap_with(&node(1, 1), &[1, 2], Some(view(4)), 1);
        assert_eq!((bootstrap.deadline(), lines(bootstrap.tick(at(0)))), (None, Vec::new()));
        let hello = Input::Peer(witness(), PeerMessage::Hello { round: 1, seeds: Vec::new() });
        assert_eq!(lines(bootstrap.step(at(0), hello.clone())), ["answer w n1, n2 Some(4)"]);
        drop(bootstrap.step(at(1), Input::Note(Note::ViewChanged { view: Arc::new(view(6)) })));
        drop(bootstrap.step(at(1), Input::Note(Note::ViewChanged { view: Arc::new(view(5)) })));
        assert_eq!(lines(bootstrap.step(at(1), hello)), ["answer w n1, n2 Some(6)"]);
        assert_eq!(answers(&mut bootstrap, 2, node(2, 2), &[1, 2], None), NONE);
    }

    #[test]
    fn section_9_clusters_that_are_founded_apart_have_different_names() {
        let found = |seed: u64, wall: u64| {
            let now = Now { elapsed: Millis(0), wall: Timestamp(wall) };
            let learnt =
                bootstrap_with(&node(1, 1), &[1], None, seed).tick(now).into_iter().find_map(|effect| match effect {
                    Effect::Tell(Note::Learnt { view }) => Some(view.cluster),
                    _ => None,
                });
            learnt.expect("it founds")
        };
        let bits = || (0..u64::BITS).map(|bit| 1_u64 << bit);
        let by_seed: BTreeSet<_> = bits().map(|seed| found(seed, 0)).collect();
        let by_time: BTreeSet<_> = bits().map(|wall| found(0, wall)).collect();
        assert_eq!((by_seed.len(), by_time.len()), (64, 64), "whatever bit of the seed or the clock tells them apart");
    }

    #[test]
    fn section_9_an_answer_counts_for_three_rounds_of_questions() {
        let mut bootstrap = bootstrap(&node(3, 3), &ALL);
        drop(bootstrap.tick(at(0)));
        answers(&mut bootstrap, 1, node(1, 1), &ALL, None);
        for ms in [500, 1_000, 1_500] {
            drop(bootstrap.tick(at(ms)));
        }
        assert!(founds(&answers(&mut bootstrap, 1_501, node(2, 2), &ALL, None)), "seeds need not answer all at once");
    }

    #[test]
    fn section_9_an_answer_that_was_overtaken_takes_nothing_back() {
        let mut bootstrap = bootstrap(&node(3, 3), &ALL);
        drop(bootstrap.tick(at(0)));
        let first = bootstrap.rounds.1;
        drop(bootstrap.tick(at(500)));
        answers(&mut bootstrap, 501, node(1, 1), &ALL, Some(view(7)));
        let late = Input::Peer(node(1, 1), PeerMessage::HelloAnswer { round: first, seeds: seeds(&ALL), view: None });
        assert_eq!(lines(bootstrap.step(at(502), late)), NONE);
        assert!(!founds(&answers(&mut bootstrap, 503, node(2, 2), &ALL, None)), "node 1 belongs to a cluster since");
    }
}
