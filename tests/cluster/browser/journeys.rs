//! The main journeys through the page. Every change runs them, so they are few, and need no program but the browser.

mod edits;
mod failover;
mod first_day;
mod inbox;
mod names;
mod seen;
mod threads;
mod typing;
mod unsent;
