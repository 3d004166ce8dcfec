//! The features of the product, through the API and the commands. These tests need only Rust.

mod accounts;
mod apps;
mod attributes;
mod backups;
mod basic_calls;
mod client_port;
mod commands;
mod demo;
mod diagnosis;
mod directory;
mod files;
mod first_day;
mod import_export;
mod inbox;
mod init;
mod joined;
mod metrics;
mod peer_certificates;
mod push;
pub mod reimport;
mod rights;
mod search_index;
mod signals;
mod slack;
mod slack_bots;
mod tls;
mod webhooks;
