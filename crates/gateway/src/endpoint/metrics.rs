//! Counts and times the requests at the client port, by endpoint and by class of the response's status.
//!
//! The time runs from when the request's header is read until the response's header is ready. A request costs two
//! atomic additions.
//!
//! Not here: requests inside the gateway (`lockstep_actors::gateway::metrics`).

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

/// How long the requests of one endpoint took, by class.
type Classes = [SharedHistogram; CLASSES.len()];

/// How long requests took, by endpoint and class.
#[derive(Debug)]
pub struct EndpointMetrics {
    /// By label, in the order of the routes.
    endpoints: Vec<(&'static str, Classes)>,
    others: Classes,
}

impl EndpointMetrics {
    pub fn new(labels: impl Iterator<Item = &'static str>) -> Self {
        let classes = || std::array::from_fn(|_| SharedHistogram::new(BOUNDS_US));
        Self { endpoints: labels.map(|label| (label, classes())).collect(), others: classes() }
    }

    /// Records a response. `route` is the request's index in the table of routes, if it has a route.
    pub fn answered(&self, route: Option<usize>, status: StatusCode, begun: Instant) {
        let class = usize::from(status.as_u16() / 100).saturating_sub(2).min(CLASSES.len() - 1);
        let classes = route.and_then(|index| self.endpoints.get(index)).map_or(&self.others, |(_, classes)| classes);
        classes[class].add_duration(begun.elapsed());
    }

    /// The durations in microseconds, by endpoint and class. Empty histograms are left out.
    pub fn read(&self) -> Vec<(Vec<(&'static str, &'static str)>, Histogram)> {
        let endpoints = self.endpoints.iter().map(|(label, classes)| (*label, classes)).chain([(OTHER, &self.others)]);
        let each =
            endpoints.flat_map(|(endpoint, classes)| CLASSES.into_iter().zip(classes).map(move |at| (endpoint, at)));
        let read = each.map(|(endpoint, (class, times))| (vec![("call", endpoint), ("class", class)], times.read()));
        read.filter(|(_, times)| times.count() > 0).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_status_has_a_class() {
        let metrics = EndpointMetrics::new(["history"].into_iter());
        for status in [100, 200, 204, 302, 404, 503, 999] {
            metrics.answered(Some(0), StatusCode::from_u16(status).expect("a status"), Instant::now());
        }
        let classes: Vec<_> = metrics.read().into_iter().map(|(labels, times)| (labels[1].1, times.count())).collect();
        assert_eq!(classes, [("2xx", 3), ("3xx", 1), ("4xx", 1), ("5xx", 2)]);
    }
}
