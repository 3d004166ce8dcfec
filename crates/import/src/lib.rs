//! Reads the export of another program into one neutral form: people, conversations, and the steps that write them.
//!
//! Reading order: [`files`] (a zip or a folder), [`names`], [`report`], [`state`] (finds an account for each person),
//! [`steps`], [`export`] (the contract of a reader), and then the readers [`slack`] and [`mattermost`].
//!
//! Not here: the comparison with the cluster, the writes and the undo (`src/cli/data/import`).

pub mod export;
pub mod files;
pub mod mattermost;
pub mod names;
pub mod report;
pub mod slack;
pub mod state;
pub mod steps;
pub mod unreadable;
