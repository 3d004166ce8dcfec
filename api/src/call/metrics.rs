//! Counts and times the requests at the client port, by call and by class of the answer's status.
//!
//! The time runs from when the request's header is read until the answer's header is ready. A request costs two atomic
//! additions.
//!
//! Not here: the names of the calls (`api/routes.rs`), and calls inside the gateway
//! (`lockstep_actors::gateway::metrics`).

use crate::call::routes::ROUTES;
use actix_web::http::StatusCode;
use lockstep_actors::metrics::SharedHistogram;
use lockstep_protocol::tally::Histogram;
use std::time::Instant;

/// The label of a request that has no route.
const OTHER: &str = "other";

const CLASSES: [&str; 4] = ["2xx", "3xx", "4xx", "5xx"];

/// The upper bounds of the histogram's buckets.
const BOUNDS_US: &[u64] = &[
    500, 1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 500_000, 1_000_000, 2_500_000, 5_000_000,
    10_000_000, 30_000_000,
];

/// How long the requests of one call took, by class.
type Classes = [SharedHistogram; CLASSES.len()];

/// How long requests took, by call and class.
#[derive(Debug)]
pub struct CallMetrics {
    /// In the order of [`ROUTES`].
    calls: Vec<Classes>,
    others: Classes,
}

impl Default for CallMetrics {
    fn default() -> Self {
        let classes = || std::array::from_fn(|_| SharedHistogram::new(BOUNDS_US));
        Self { calls: ROUTES.iter().map(|_| classes()).collect(), others: classes() }
    }
}

impl CallMetrics {
    /// Records an answer. `route` is the request's index in [`ROUTES`], if it has a route.
    pub fn answered(&self, route: Option<usize>, status: StatusCode, begun: Instant) {
        let class = usize::from(status.as_u16() / 100).saturating_sub(2).min(CLASSES.len() - 1);
        let classes = route.and_then(|index| self.calls.get(index)).unwrap_or(&self.others);
        classes[class].add_duration(begun.elapsed());
    }

    /// The durations in microseconds, by call and class. Empty histograms are left out.
    pub fn read(&self) -> Vec<(Vec<(&'static str, &'static str)>, Histogram)> {
        let calls = ROUTES.iter().map(|route| route.label).zip(&self.calls).chain([(OTHER, &self.others)]);
        let each = calls.flat_map(|(call, classes)| CLASSES.into_iter().zip(classes).map(move |at| (call, at)));
        let read = each.map(|(call, (class, times))| (vec![("call", call), ("class", class)], times.read()));
        read.filter(|(_, times)| times.count() > 0).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Dashboards and alerts of users rely on these names.
    #[test]
    fn each_call_keeps_its_label() {
        let metrics = CallMetrics::default();
        (0..ROUTES.len()).map(Some).chain([None]).for_each(|route| {
            metrics.answered(route, StatusCode::OK, Instant::now());
        });
        let labels: Vec<_> = metrics.read().into_iter().map(|(labels, _)| labels[0].1).collect();
        let first = ["history", "stars", "post", "star", "unstar", "message"];
        let last = [
            "replies",
            "edit_message",
            "delete_message",
            "react",
            "unreact",
            "create_channel",
            "mark_read",
            "remove_channel",
            "channel",
            "channels",
            "upload",
            "file",
            "own_stars",
            "search",
            "events",
            "socket",
            "session",
            "sign_in",
            "sign_out",
            "set_password",
            "users",
            "add_user",
            "link_user",
            "disable_user",
            "change_user",
            "change_me",
            "tokens",
            "create_token",
            "revoke_token",
            "audit",
            "me",
            "open_conversation",
            "members",
            "add_member",
            "remove_member",
            "change_channel",
            "cluster",
            "cluster_changes",
            "healthz",
            "readyz",
            "metrics",
            "slack",
            "slack_get",
            "slack_socket",
            "webhook",
            "webhook_by_secret",
            "other",
        ];
        assert_eq!(labels, [&first[..], &last[..]].concat());
    }

    #[test]
    fn every_status_has_a_class() {
        let metrics = CallMetrics::default();
        for status in [100, 200, 204, 302, 404, 503, 999] {
            metrics.answered(Some(0), StatusCode::from_u16(status).expect("a status"), Instant::now());
        }
        let classes: Vec<_> = metrics.read().into_iter().map(|(labels, times)| (labels[1].1, times.count())).collect();
        assert_eq!(classes, [("2xx", 3), ("3xx", 1), ("4xx", 1), ("5xx", 2)]);
    }
}
