//! Apps: bots with commands, buttons and views, compatible with those of Slack.
//!
//! An app has two kinds of traffic. *Events* come from the log, and wait for the app until it has handled them.
//! *Interactions*, such as a click, never enter the log. A `trigger_id`, a `response_url`, a view and an ephemeral
//! message each carry their state in a token, which is encrypted with ChaCha20-Poly1305 under a key derived from the
//! cluster's secret. A half-filled form therefore survives the restart of every gateway.
//!
//! The uses of these tokens and the versions of views are kept only in memory (`signals/token_records.rs` of the
//! gateway). A gateway that has just started, or has lost signals in a failover, may accept a used URL or a closed view
//! again from its rightful holder. It responds to `views.update` with `not_found` until the person next acts in that
//! view. The lifetimes of tokens depend on the gateways' clocks, which should agree to within a second.
//!
//! Reading order: `settings`, `manifest`, `rights` and `app` (what an app is), `admin` (its endpoints), `request_url`
//! and `socket` (the two ways to it), `delivery` (events), `interactions` (people).

pub mod admin;
pub mod app;
pub(crate) mod delivery;
mod interactions;
pub mod manifest;
mod outbox;
mod request_url;
pub mod rights;
pub mod settings;
pub(crate) mod socket;
pub(crate) mod unacknowledged;

pub use delivery::AppsJob;

use lockstep_gateway::endpoint::Route;

pub(crate) fn routes() -> Vec<Route> {
    vec![
        Route::of::<interactions::ListCommands>(),
        Route::of::<interactions::Interact>(),
        Route::of::<admin::List>(),
        Route::of::<admin::Create>(),
        Route::of::<admin::Change>(),
        Route::of::<admin::Renew>(),
        Route::of::<admin::Check>(),
        Route::of::<admin::Remove>(),
        interactions::responses::route(),
    ]
}
