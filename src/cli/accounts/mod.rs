//! An operator's commands for accounts, access and retention.
//!
//! These commands use the peer ports and the cluster's secret. So they also work before there is any admin, and after
//! the last password was lost.

pub mod app;
pub mod audit;
pub mod auth;
pub mod emoji;
pub mod group;
mod guests;
pub mod invitations;
mod leavers;
pub mod lookup;
pub mod private_channels;
mod resets;
pub mod retain;
pub mod sign_in;
mod suspensions;
pub mod target;
pub mod token;
pub mod user;
pub mod webhook;
