//! Lockstep beside programs of others: bots, mail, sign-on, nginx and systemd. Most tests are ignored by default.

mod agents;
mod assistants;
mod bucket_repairs;
mod buckets;
mod clients;
mod directories;
mod firefox_push;
mod frameworks;
mod gitea;
mod installed;
mod mail;
mod nginx;
mod on_call;
mod recipes;
mod servers;
mod sign_on;
