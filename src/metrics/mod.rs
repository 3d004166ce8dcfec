//! Metrics for Prometheus.
//!
//! Reading order: [`sources`] (the values), [`page`] (names and format), [`server`] (the metrics port).

pub mod page;
pub mod server;
pub mod sources;
