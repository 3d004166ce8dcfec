//! Metrics for Prometheus.
//!
//! Reading order: [`families`] (names and labels), [`sources`] (the values), [`page`] (the format), [`server`] (the
//! metrics port).

pub mod families;
pub mod page;
pub mod server;
pub mod sources;
