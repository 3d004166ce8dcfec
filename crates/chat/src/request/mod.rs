//! The traits that each operation and each read implements, and the values that they work with.

pub mod context;
pub mod operation;
pub mod policy;
pub mod reach;
pub mod read;
pub mod restrictions;
pub mod right;
