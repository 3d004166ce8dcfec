//! Model checking of small clusters: every order of peer messages, crashes and timers, within bounds.
//!
//! `cargo test --profile bench -p lockstep-sim --test model -- --ignored --nocapture` runs the large
//! models, each for at most `LOCKSTEP_MODEL_SECONDS` (default 60). It prints the number of states, the depth, and
//! whether the search was exhaustive.
//!
//! Not here: the model itself (`model/cluster.rs`), and long runs with many faults (the simulator).
//!
//! Source: the crate `stateright`; Lamport, "Specifying Systems", 2002, for the meaning of exhaustive.

#![allow(clippy::disallowed_types, reason = "a run is bounded by time; no machine sees that clock")]

mod model {
    pub mod cluster;
}
use model::cluster::{Budget, Cluster};
use stateright::{Checker, Model};
use std::sync::Arc;
use std::sync::atomic::Ordering as MemoryOrdering;
use std::time::{Duration, Instant};

/// Breadth-first search finds the shortest counterexample. Depth-first search needs little memory.
#[derive(Clone, Copy)]
enum Order {
    NearestFirst,
    DeepestFirst,
}

/// The result of a search.
struct Found {
    states: usize,
    /// Nothing was left out, within the model's bounds.
    is_exhaustive: bool,
    /// The `sometimes` properties that were reached.
    reached: Vec<&'static str>,
}

/// One write of a client, and up to three views.
const ONE_WRITE: Budget =
    Budget { writes: 1, reads: 0, crashes: 0, starts: 0, losses: 0, repeats: 0, timers: 0, resets: 0, views: 2 };
/// Two data nodes and a witness; three data nodes.
const SHAPES: [(u32, u32); 2] = [(2, 1), (3, 0)];
/// Deeper than any model goes by itself.
const DEPTH_MAX: usize = 10_000;

/// Searches all states, unless `depth_max` or `time_max` is reached first.
fn check(shape: (u32, u32), budget: Budget, order: Order, depth_max: usize, time_max: Duration) -> Found {
    let began = Instant::now();
    let (data, witnesses) = shape;
    let until = began.checked_add(time_max);
    let cluster = Cluster { data, witnesses, budget, until, is_done: Arc::default() };
    let builder = cluster.clone().checker().target_max_depth(depth_max);
    match order {
        Order::NearestFirst => judge(&cluster, &builder.spawn_bfs().join(), depth_max, began, time_max),
        Order::DeepestFirst => judge(&cluster, &builder.spawn_dfs().join(), depth_max, began, time_max),
    }
}

fn judge(
    cluster: &Cluster,
    checker: &impl Checker<Cluster>,
    depth_max: usize,
    began: Instant,
    time_max: Duration,
) -> Found {
    let took = began.elapsed();
    cluster.is_done.store(true, MemoryOrdering::Relaxed);
    let Cluster { data, witnesses, budget, .. } = cluster;
    let (states, depth) = (checker.unique_state_count(), checker.max_depth());
    let mut reached = Vec::new();
    for (property, path) in checker.discoveries() {
        let (last, steps) = (path.last_state().clone(), path.into_actions());
        let story: Vec<String> = steps.iter().map(|step| format!("{step:?}")).collect();
        assert!(last.broken.is_none(), "{property}: {:?}, after\n  {}", last.broken, story.join("\n  "));
        reached.push(property);
    }
    let is_exhaustive = depth < depth_max && took < time_max;
    let ending = if is_exhaustive { "exhaustive" } else { "cut off" };
    println!(
        "{data} data nodes, {witnesses} witnesses, {budget:?}: {states} states, {} transitions, depth {depth}, {} s, {ending}",
        checker.state_count(),
        took.as_secs()
    );
    Found { states, is_exhaustive, reached }
}

#[test]
fn one_write_and_one_small_fault_in_every_order_keep_every_promise() {
    let faults = [
        Budget { reads: 1, repeats: 1, ..ONE_WRITE },
        Budget { reads: 1, losses: 1, ..ONE_WRITE },
        Budget { timers: 1, views: 0, ..ONE_WRITE },
    ];
    for shape in SHAPES {
        for budget in faults {
            let found = check(shape, budget, Order::NearestFirst, DEPTH_MAX, Duration::MAX);
            assert!(found.is_exhaustive && found.states > 20, "{} states", found.states);
            assert!(found.reached.contains(&"a write is acknowledged"), "{:?}", found.reached);
        }
    }
}

#[test]
#[ignore = "half a minute; `.ci/full models` runs it"]
fn one_silence_and_the_view_that_follows_in_every_order_keep_every_promise() {
    for shape in SHAPES {
        let budget = Budget { timers: 1, writes: 0, views: 1, ..ONE_WRITE };
        let found = check(shape, budget, Order::NearestFirst, DEPTH_MAX, Duration::MAX);
        assert!(found.is_exhaustive && found.states > 500, "{} states", found.states);
        assert!(found.reached.contains(&"another view is in force"), "{:?}", found.reached);
    }
}

/// One write, its retry and one crash.
const RETRY_AND_CRASH: Budget = Budget { writes: 2, crashes: 1, ..ONE_WRITE };

#[test]
#[ignore = "half a minute; `.ci/full models` runs it"]
fn a_write_a_retry_and_one_crash_keep_every_promise_with_a_witness() {
    let found = check((2, 1), RETRY_AND_CRASH, Order::NearestFirst, DEPTH_MAX, Duration::MAX);
    assert!(found.is_exhaustive && found.states > 100, "{} states", found.states);
    assert!(found.reached.contains(&"another view is in force"), "{:?}", found.reached);
}

#[test]
fn a_write_a_retry_and_one_crash_keep_every_promise_without_a_witness() {
    let found = check((2, 0), RETRY_AND_CRASH, Order::NearestFirst, DEPTH_MAX, Duration::MAX);
    assert!(found.is_exhaustive && found.states > 100, "{} states", found.states);
}

#[test]
fn a_write_and_one_crash_of_three_data_nodes_keep_every_promise() {
    let found = check((3, 0), Budget { crashes: 1, ..ONE_WRITE }, Order::NearestFirst, 12, Duration::MAX);
    assert!(found.states > 100, "{} states", found.states);
}

#[test]
#[ignore = "minutes; see the opening"]
fn large_models_keep_every_promise() {
    let seconds = std::env::var("LOCKSTEP_MODEL_SECONDS").ok().and_then(|seconds| seconds.parse().ok()).unwrap_or(60);
    let faults = [
        Budget { crashes: 1, starts: 1, ..ONE_WRITE },
        Budget { timers: 1, views: 1, ..ONE_WRITE },
        Budget { reads: 1, timers: 1, repeats: 1, ..ONE_WRITE },
        Budget { reads: 1, timers: 1, resets: 2, ..ONE_WRITE },
        Budget { reads: 1, crashes: 1, starts: 1, losses: 1, repeats: 1, timers: 2, resets: 1, ..ONE_WRITE },
    ];
    for shape in SHAPES {
        for budget in faults {
            check(shape, budget, Order::DeepestFirst, DEPTH_MAX, Duration::from_secs(seconds));
        }
    }
}
