//! The graph of "must come before" between calls, and its check against real time.
//!
//! Each call needs a linearization point between its start and its return, in the order of the edges. Such points exist
//! exactly if there is no cycle, and no path ends at a call that returned before the path's first call began.
//!
//! `order.rs` adds the edges, and `explain.rs` describes conflicts.

use super::super::history::{ClientRequest, Flag, Id, Moment};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// Why one call comes before another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reason {
    /// Both are posts, and `from` has the lower id.
    LowerId,
    /// `to` shows the message that `from` posted.
    Shows(Id),
    /// `from` would show the message that `to` posted, if it already existed.
    Misses(Id),
    /// `to` shows the version of a flag that `from` wrote.
    SawFlag(Id),
    /// `from` shows the version of a flag that `to` overwrote.
    BeforeFlag(Id),
    /// `to` changes the message that `from` posted.
    NeedsPost(Id),
}

/// `from` comes before `to`. Both are indexes of calls.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Edge {
    pub from: usize,
    pub to: usize,
    pub reason: Reason,
}

/// Why there is no order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Conflict {
    /// A cycle.
    Circle(Vec<Edge>),
    /// The last call of the path returned before the first one began.
    TooLate(Vec<Edge>),
    /// A read saw a state that the flag had at no possible linearization point of the read.
    NoVersion { read: usize, message: Id, flag: Flag },
}

/// The range of each call's linearization point.
#[derive(Debug)]
pub struct Bounds {
    pub earliest: Vec<Moment>,
    pub latest: Vec<Moment>,
}

#[derive(Debug)]
pub struct Graph<'a> {
    calls: &'a [ClientRequest],
    edges: Vec<Edge>,
}

impl<'a> Graph<'a> {
    pub fn new(calls: &'a [ClientRequest]) -> Self {
        Self { calls, edges: Vec::new() }
    }

    /// Adds an edge, unless real time already implies it.
    pub fn add(&mut self, from: usize, to: usize, reason: Reason) {
        if self.calls[from].returned() >= self.calls[to].called {
            self.edges.push(Edge { from, to, reason });
        }
    }

    /// How many edges there are.
    pub fn len(&self) -> usize {
        self.edges.len()
    }

    /// Keeps only the first `len` edges.
    pub fn truncate(&mut self, len: usize) {
        self.edges.truncate(len);
    }

    /// Finds the bounds of all calls. Fails if no order is possible.
    pub fn schedule(&self) -> Result<Bounds, Conflict> {
        let out = self.out();
        let sorted = self.sort(&out)?;
        let mut earliest: Vec<_> = self.calls.iter().map(|call| call.called).collect();
        let mut latest: Vec<_> = self.calls.iter().map(ClientRequest::returned).collect();
        let mut after: Vec<Option<usize>> = vec![None; self.calls.len()];
        for place in &sorted {
            if earliest[*place] > self.calls[*place].returned() {
                return Err(self.too_late(*place, &after));
            }
            for edge in out.of(*place) {
                let Edge { from, to, .. } = self.edges[edge];
                if earliest[from] > earliest[to] {
                    (earliest[to], after[to]) = (earliest[from], Some(edge));
                }
            }
        }
        for place in sorted.iter().rev() {
            for edge in out.of(*place) {
                latest[*place] = latest[*place].min(latest[self.edges[edge].to]);
            }
        }
        Ok(Bounds { earliest, latest })
    }

    fn out(&self) -> Out {
        let mut starts = vec![0; self.calls.len() + 1];
        self.edges.iter().for_each(|edge| starts[edge.from + 1] += 1);
        (1..starts.len()).for_each(|place| starts[place] += starts[place - 1]);
        let (mut edges, mut free) = (vec![0; self.edges.len()], starts.clone());
        for (number, edge) in self.edges.iter().enumerate() {
            edges[free[edge.from]] = number;
            free[edge.from] += 1;
        }
        Out { starts, edges }
    }

    /// Sorts the calls topologically (Kahn, 1962).
    fn sort(&self, out: &Out) -> Result<Vec<usize>, Conflict> {
        let mut waits_for = vec![0_usize; self.calls.len()];
        self.edges.iter().for_each(|edge| waits_for[edge.to] += 1);
        let mut sorted: Vec<_> = (0..self.calls.len()).filter(|place| waits_for[*place] == 0).collect();
        let mut next = 0;
        while next < sorted.len() {
            for edge in out.of(sorted[next]) {
                let to = self.edges[edge].to;
                waits_for[to] -= 1;
                if waits_for[to] == 0 {
                    sorted.push(to);
                }
            }
            next += 1;
        }
        if sorted.len() == self.calls.len() {
            return Ok(sorted);
        }
        let left: BTreeSet<_> = (0..self.calls.len()).filter(|place| waits_for[*place] > 0).collect();
        Err(Conflict::Circle(self.circle(out, &left)))
    }

    /// Finds a short cycle. Each call in `left` has a predecessor there, so walking backwards reaches a cycle. The
    /// result is the shortest cycle through one of its calls.
    fn circle(&self, out: &Out, left: &BTreeSet<usize>) -> Vec<Edge> {
        let into: BTreeMap<usize, usize> = self
            .edges
            .iter()
            .filter(|e| left.contains(&e.from) && left.contains(&e.to))
            .map(|e| (e.to, e.from))
            .collect();
        let (mut met, mut place) = (BTreeSet::new(), left.first().copied().unwrap_or_default());
        while met.insert(place) {
            place = into.get(&place).copied().unwrap_or(place);
        }
        let mut on_it = vec![place];
        while let Some(before) = on_it.last().and_then(|last| into.get(last)).filter(|before| **before != place) {
            on_it.push(*before);
        }
        let shortest = |place: &usize| self.path(out, *place, *place);
        on_it.iter().take(SHORTENED_MAX).filter_map(shortest).min_by_key(|path| steps(path)).unwrap_or_default()
    }

    /// A shortest path of at least one edge.
    fn path(&self, out: &Out, from: usize, to: usize) -> Option<Vec<Edge>> {
        let mut reached: BTreeMap<usize, usize> = BTreeMap::new();
        let mut waiting = VecDeque::from([from]);
        while let Some(place) = waiting.pop_front() {
            for number in out.of(place) {
                let next = self.edges[number].to;
                if reached.contains_key(&next) {
                    continue;
                }
                reached.insert(next, number);
                if next == to {
                    return Some(self.trace(from, to, &reached));
                }
                waiting.push_back(next);
            }
        }
        None
    }

    fn trace(&self, from: usize, to: usize, reached: &BTreeMap<usize, usize>) -> Vec<Edge> {
        let mut path = Vec::new();
        let mut place = to;
        while let Some(edge) = reached.get(&place).map(|number| self.edges[*number]) {
            path.push(edge);
            place = edge.from;
            if place == from {
                break;
            }
        }
        path.reverse();
        path
    }

    /// Traces the path that pushed the earliest point of the call at `place` past its return.
    fn too_late(&self, place: usize, after: &[Option<usize>]) -> Conflict {
        let mut path = Vec::new();
        let mut first = place;
        while let Some(edge) = after[first].map(|number| self.edges[number]) {
            path.push(edge);
            first = edge.from;
        }
        path.reverse();
        Conflict::TooLate(path)
    }
}

/// How many calls of a cycle are tried as the start of a shorter cycle.
const SHORTENED_MAX: usize = 50;

/// The length of a path in the report, where consecutive `LowerId` edges are one step.
fn steps(path: &[Edge]) -> usize {
    let is_step = |place: &usize| {
        *place == 0 || path[*place].reason != Reason::LowerId || path[*place - 1].reason != Reason::LowerId
    };
    (0..path.len()).filter(is_step).count()
}

/// The edges out of each call, by their numbers.
struct Out {
    starts: Vec<usize>,
    edges: Vec<usize>,
}

impl Out {
    fn of(&self, place: usize) -> impl Iterator<Item = usize> + '_ {
        self.edges[self.starts[place]..self.starts[place + 1]].iter().copied()
    }
}
