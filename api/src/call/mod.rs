//! The routes of the calls, and their metrics.

pub mod ignored;
pub mod metrics;
pub mod routes;
