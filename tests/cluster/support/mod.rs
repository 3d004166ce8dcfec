//! The fixtures and clients that tests share.

pub mod accounts;
pub mod axe;
pub mod basic_calls;
pub mod bots;
pub mod browser;
pub mod check;
pub mod client_port;
pub mod element;
pub mod fill;
pub mod gate;
pub mod harness;
pub mod http;
pub mod load;
pub mod mailpit;
pub mod page;
pub mod process;
pub mod push_service;
pub mod relay;
pub mod samples;
pub mod site;
pub mod slack;
pub mod small_disk;
pub mod streams;
pub mod team;
pub mod view;
pub mod web_socket;
