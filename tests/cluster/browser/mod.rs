//! The web page in real browsers. These tests are ignored by default, because they need Chromium and its driver.
//!
//! They use the page's hooks (`data-testid`) and its visible behaviour, not its code. Browsers are costly, so several
//! checks share one.

mod accessibility;
mod admin;
mod apps;
mod arrival;
mod assistants;
mod calls;
mod captures;
mod cards;
mod channel_lifecycle;
mod channels;
mod cluster;
mod composer;
mod conversation;
mod desktop;
mod engines;
mod entries;
mod extras;
mod files;
mod guests;
mod habits;
mod import_export;
mod journeys;
mod languages;
mod later;
mod member_webhooks;
mod messages;
mod moves;
mod offline;
mod on_call;
mod open_cluster;
mod passkeys;
mod people;
mod phone;
mod polls;
mod presence;
mod queue;
mod reaction_list;
mod requests;
mod screens;
mod search;
mod sending;
mod settings;
mod sharing;
mod shell;
mod slips;
mod steady;
mod switching;
mod unreached;
mod unread;
mod writing;
