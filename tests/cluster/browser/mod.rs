//! The web page in real browsers. These tests are ignored by default, because they need Chromium and its driver.
//!
//! They use the page's hooks (`data-testid`) and its visible behaviour, not its code. Browsers are costly, so several
//! checks share one.

mod accessibility;
pub mod admin;
mod apps;
mod cards;
mod channels;
mod cluster;
mod composer;
pub mod conversation;
mod edits;
pub mod engines;
mod files;
mod first_day;
mod import_export;
mod inbox;
mod messages;
mod offline;
pub mod people;
mod presence;
mod search;
mod shell;
mod threads;
mod unread;
