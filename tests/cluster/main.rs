//! Real data nodes, gateways and witnesses, under every fault that the README promises to survive.
//!
//! Each test ends with the same check (`check.rs`). Every replica must hold every acknowledged message once, in the
//! same order, and no aborted one. Timeouts are generous, and measurements are printed, not asserted. Several clusters
//! run at once, within the budget of `gate.rs`.
//!
//! `cargo test --release --test cluster bars -- --ignored --nocapture` measures failover, hand-over, joins and size.

pub mod browser;
pub mod check;
pub mod four;
pub mod gate;
pub mod harness;
pub mod http;
pub mod load;
pub mod mailpit;
pub mod pinned;
pub mod process;
pub mod push_service;
pub mod view;

mod accounts;
mod admin_page;
mod apps;
mod apps_page;
mod attributes;
mod axe_page;
mod bars;
mod bench;
mod calls;
mod cards_page;
mod channels_page;
mod clients;
mod cluster_page;
mod company;
mod composer_page;
mod crashes;
mod demo;
mod directory;
mod disks;
mod drill;
mod edits_page;
mod files;
mod files_page;
mod firefox_push;
mod first_day;
mod first_day_page;
mod followers;
mod frameworks;
mod inbox;
mod inbox_bars;
mod inbox_page;
mod init;
mod joined;
mod joins;
mod leaving;
mod mail;
mod message_bars;
mod metrics;
mod move_bars;
mod moves;
mod moves_page;
mod offline_page;
mod other_browsers;
mod page;
mod page_bars;
mod partitions;
mod people_page;
mod presence_page;
mod push;
mod push_bars;
mod relay;
mod rights;
mod search_index;
mod search_page;
mod servers;
mod shell_page;
mod sign_on;
mod signals;
mod slack;
mod slack_bots;
mod threads_page;
mod tls;
mod unread_page;
mod verify;
mod why;

mod docker;
mod gateway_guards;
mod operation;
mod page_guards;
mod reimport;
mod release1;
mod release2;
mod slack_guards;
mod store_guards;
mod upgrade;
