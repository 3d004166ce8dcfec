//! Apps: bots with commands, buttons and views, whose events wait for them. `docs/internals/apps.md` has the design.
//!
//! Reading order: `settings`, `manifest`, `rights` and `app` (what an app is), `admin` (its endpoints), `request_url` and `socket` (the
//! two ways to it), `delivery` (events), `interactions` (people).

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
