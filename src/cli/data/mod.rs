//! Commands that back up, restore, import and export data.

pub mod backup;
pub mod export;
pub mod import;
pub mod restore;
