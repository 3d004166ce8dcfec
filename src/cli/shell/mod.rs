//! Completions and manual pages for the user's shell.

pub mod completions;
pub mod manual;
