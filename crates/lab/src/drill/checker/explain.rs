//! Explains a conflict that `order.rs` or `graph.rs` found, with as few calls as possible.

use super::super::history::{ClientRequest, Flag, Id, Moment, Operation};
use super::flags::Register;
use super::graph::{Conflict, Edge, Reason};
use super::violation::{Broken, Violation, flag_name, id_text};
use std::fmt::Write as _;

/// Whether a call that began after `than` shows this message.
pub fn is_shown_later(calls: &[ClientRequest], message: Id, than: Moment) -> bool {
    let shows = |call: &&ClientRequest| call.shown().iter().any(|shown| shown.id == message);
    calls
        .iter()
        .filter(|call| call.called > than && !matches!(call.operation, Operation::Post { .. }))
        .any(|call| shows(&call))
}

pub fn conflict(calls: &[ClientRequest], conflict: &Conflict) -> Violation {
    match conflict {
        Conflict::Circle(path) => {
            let text = format!("each must come before the next, and the last before the first: {}", reasons(path));
            Violation::new(Broken::Contradiction, text, &places(path))
        }
        Conflict::TooLate(path) => {
            let (Some(first), Some(last)) = (path.first(), path.last()) else {
                return Violation::new(Broken::Contradiction, "a call cannot stand anywhere", &[]);
            };
            let (late, early) = (first.from, last.to);
            let text = format!(
                "#{early} had ended before #{late} was called, and yet #{late} must come before it: {}",
                reasons(path)
            );
            Violation::new(kind(calls, path), text, &places(path))
        }
        Conflict::NoVersion { read, message, flag } => {
            let text = format!("at no time at which this can stand was {} as it is shown", flag_name(*message, *flag));
            Violation::new(Broken::FlagStale, text, &[*read])
        }
    }
}

fn kind(calls: &[ClientRequest], path: &[Edge]) -> Broken {
    let missed = path.iter().find_map(|edge| match edge.reason {
        Reason::Misses(message) => Some((edge.from, message)),
        Reason::LowerId | Reason::Shows(_) | Reason::SawFlag(_) | Reason::BeforeFlag(_) | Reason::NeedsPost(_) => None,
    });
    if let Some((read, message)) = missed {
        let is_later = is_shown_later(calls, message, calls[read].called);
        return if is_later { Broken::Stale } else { Broken::Lost };
    }
    let has = |wanted: fn(&Reason) -> bool| path.iter().any(|edge| wanted(&edge.reason));
    if has(|reason| matches!(reason, Reason::BeforeFlag(_) | Reason::SawFlag(_))) {
        Broken::FlagStale
    } else if has(|reason| matches!(reason, Reason::NeedsPost(_))) {
        Broken::FlagBeforePost
    } else if has(|reason| matches!(reason, Reason::Shows(_))) {
        Broken::FromTheFuture
    } else {
        Broken::Reordered
    }
}

/// The calls on the shortened path.
fn places(path: &[Edge]) -> Vec<usize> {
    let mut places = Vec::new();
    for edge in shortened(path) {
        for place in [edge.from, edge.to] {
            if !places.contains(&place) {
                places.push(place);
            }
        }
    }
    places
}

/// Merges consecutive `LowerId` edges into one.
fn shortened(path: &[Edge]) -> Vec<Edge> {
    let mut short: Vec<Edge> = Vec::new();
    for edge in path {
        match short.last_mut() {
            Some(last) if last.reason == Reason::LowerId && edge.reason == Reason::LowerId => last.to = edge.to,
            Some(_) | None => short.push(*edge),
        }
    }
    short
}

fn reasons(path: &[Edge]) -> String {
    let mut text = String::new();
    for Edge { from, to, reason } in shortened(path) {
        let separator = if text.is_empty() { "" } else { "; " };
        let why = match reason {
            Reason::LowerId => format!("#{from} has a lower id than #{to}"),
            Reason::Shows(id) => format!("#{to} shows {}, which #{from} posted", id_text(id)),
            Reason::Misses(id) => format!("#{from} does not show {}, which #{to} posted", id_text(id)),
            Reason::SawFlag(id) => format!("#{to} shows what #{from} did to its flag on {}", id_text(id)),
            Reason::BeforeFlag(id) => format!("#{from} does not show what #{to} did to its flag on {}", id_text(id)),
            Reason::NeedsPost(id) => format!("#{to} found {}, which #{from} posted", id_text(id)),
        };
        // Writing to a String cannot fail.
        let _ = write!(text, "{separator}{why}");
    }
    text
}

/// The violation for an answer that shows a flag in a state that it never had during the call.
pub fn no_version(calls: &[ClientRequest], register: &Register, seen: (usize, Id, Flag), on: bool) -> Violation {
    let (read, message, flag) = seen;
    let name = flag_name(message, flag);
    let before = register.writes.iter().rev().find(|(call, _)| calls[*call].returned() < calls[read].called);
    let after = register.writes.iter().find(|(call, _)| calls[*call].called > calls[read].returned());
    let shown: Vec<_> = before.into_iter().chain(after).map(|(call, _)| *call).chain([read]).collect();
    let (broken, text) = match (on, before) {
        (false, _) => (Broken::FlagLost, format!("{name} was given before, not taken back, and is not shown")),
        (true, Some(_)) => (Broken::FlagStale, format!("{name} was taken back before, and is shown")),
        (true, None) => (Broken::FlagStale, format!("{name} was given only later, and is shown")),
    };
    Violation::new(broken, text, &shown)
}
