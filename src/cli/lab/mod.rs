//! Commands that use the test laboratory.

pub mod company;
pub mod demo;
