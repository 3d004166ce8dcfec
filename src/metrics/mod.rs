//! Metrics for Prometheus.
//!
//! Reading order: [`sources`] (the values), [`page`] (names and format), [`calls`] (requests at the client port),
//! [`server`] (the metrics port).

pub mod calls;
pub mod page;
pub mod server;
pub mod sources;
